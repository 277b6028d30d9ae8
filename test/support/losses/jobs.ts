/**
 * Small jobs that are recorded and resumed. What an item does stands in its only line, which is its name too:
 * `text-1` prints a line, `silent-1` nothing, and so on. Each execution adds that line to the file `ran`, and
 * whoever was told that an item is done adds it to `told`.
 */
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const LONG_BYTES = 100_000;

const COMMAND = `#!/bin/sh
# input, {out}, a word to say
read -r label <"$1"
echo "$label" >>"$FLOCKSTEP_TEST_LOSSES/ran"
case $label in
  silent-*) ;;
  bad-*) echo "$label fails"; exit 3 ;;
  flaky-*)
    [ "$(grep -cx "$label" "$FLOCKSTEP_TEST_LOSSES/ran")" -gt 1 ] || { echo "$label fails"; exit 3; }
    echo "$label says $3" ;;
  long-*) yes "$label says $3" 2>/dev/null | head -c ${LONG_BYTES} ;;
  files-*)
    echo "text-of-$label" >"$2/text-of-$label"
    mkdir "$2/sub"
    echo "silent-of-$label" >"$2/sub/silent-of-$label"
    echo "$label says $3" ;;
  *) echo "$label says $3" ;;
esac
`;

/** What an item leaves in {out}, by the rules above. */
export const filesOf = (label: string): string[] =>
  label.startsWith('files-') ? [`sub/silent-of-${label}`, `text-of-${label}`] : [];

export const outputOf = (label: string, word: string): string => {
  if (label.startsWith('silent-')) return '';
  const line = `${label} says ${word}\n`;
  if (!label.startsWith('long-')) return line;
  return line.repeat(Math.ceil(LONG_BYTES / line.length)).slice(0, LONG_BYTES);
};

export interface Job {
  readonly name: string;
  readonly inputs: readonly string[];
  /** Files that items leave become items. */
  readonly hasChildren: boolean;
  /** Programs with their words, one after the other; calls are counted in the last, which is resumed. */
  readonly runs: readonly (readonly string[])[];
  /** What the commands of the last run say. */
  readonly word: string;
  /** Words that a resume has instead of others: it need not be as patient as a run under a tracer. */
  readonly resumed: readonly string[];
}

const main = resolve(import.meta.dirname, '../../../src/cli/main.js');
const client = resolve(import.meta.dirname, 'client.js');

const INPUTS = ['text-1', 'text-2', 'silent-1', 'flaky-1', 'long-1', 'files-1', 'text-3'];

const run = (word: string, ...options: readonly string[]): string[] => [
  ...[main, 'run', '--input', 'in', '--output', 'out', '--workers', '2', '--json'],
  ...['--progress', 'live', '--max-attempts', '9', '--renew-interval', '0', '--member-ttl', '20'],
  ...[...options, '--', './command', '{}', '{out}', word],
];

const job = (name: string, runs: readonly string[][], more: Partial<Job> = {}): Job => ({
  ...{ name, runs, inputs: INPUTS, hasChildren: false, word: 'one' },
  resumed: ['--member-ttl', '2', '--masters', '1'],
  ...more,
});

export const jobs: readonly Job[] = [
  job('one', [run('one')]),
  job('two', [run('one', '--masters', '2', '--feedback')], { hasChildren: true }),
  // Run again by another command: the newer results count.
  job('again', [run('one'), run('two', '--rerun', 'changed')], { word: 'two' }),
  // So many items with files that they share one sync of the file system.
  job('table', [run('one', '--results', 'table')], {
    inputs: Array.from({ length: 16 }, (_, index) => `files-${index + 1}`),
  }),
  // Whose program is told of each item that it is done.
  job('client', [[client]]),
];

/** What there is before the first run. */
export const layOut = (job: Job, directory: string): void => {
  mkdirSync(join(directory, 'in'), { recursive: true });
  for (const label of job.inputs) writeFileSync(join(directory, 'in', label), `${label}\n`);
  writeFileSync(join(directory, 'command'), COMMAND);
  chmodSync(join(directory, 'command'), 0o755);
};

export const itemsOf = ({ inputs, hasChildren }: Job): string[] => [
  ...inputs,
  ...(hasChildren ? inputs.flatMap(filesOf).map((name) => name.replace(/^.*\//, '')) : []),
];
