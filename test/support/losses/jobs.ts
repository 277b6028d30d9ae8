/**
 * Small jobs that are recorded and resumed. What an item does stands in its only line, which is its name too:
 * `text-1` prints a line, `silent-1` nothing, and so on. Each execution adds that line to the file `ran`, and
 * whoever was told that an item is done adds it to `told`. Some items end differently when their command is
 * given another word than `one`.
 */
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { sha256 } from '../fs.ts';
import { CLI } from '../processes.ts';

export const LONG_BYTES = 100_000;

const COMMAND = `#!/bin/sh
# input, {out}, a word to say
read -r label <"$1"
echo "$label" >>"$FLOCKSTEP_TEST_LOSSES/ran"
case $label:$3 in
  silent-* | hushed-*:two | healed-*:two) ;;
  broken-*:two) exit 3 ;;
  bad-* | healed-*) echo "$label fails"; exit 3 ;;
  loud-*) yes "$label says $3" 2>/dev/null | head -c ${LONG_BYTES}; exit 3 ;;
  mended-*)
    yes "$label fails" 2>/dev/null | head -c ${LONG_BYTES}
    [ "$3" = two ] || exit 3 ;;
  slow-*) sleep 0.35; echo "$label says $3" ;;
  flaky-*)
    [ "$(grep -cx "$label" "$FLOCKSTEP_TEST_LOSSES/ran")" -gt 1 ] || { echo "$label fails"; exit 3; }
    echo "$label says $3" ;;
  long-*) yes "$label says $3" 2>/dev/null | head -c ${LONG_BYTES} ;;
  files-*)
    echo "text-of-$label" >"$2/text-of-$label"
    mkdir "$2/sub"
    echo "silent-of-$label" >"$2/sub/silent-of-$label"
    # A file with a second name is stored as a copy.
    ln "$2/sub/silent-of-$label" "$FLOCKSTEP_TEST_LOSSES/linked-$$"
    echo "$label says $3" ;;
  *) echo "$label says $3" ;;
esac
`;

/** What an item leaves in {out}, by the rules above. */
export const filesOf = (label: string): string[] =>
  label.startsWith('files-') ? [`sub/silent-of-${label}`, `text-of-${label}`] : [];

const repeated = (line: string): string =>
  line.repeat(Math.ceil(LONG_BYTES / line.length)).slice(0, LONG_BYTES);

/** How an item ends in the last run of its job, by the rules above. */
export const endingOf = (
  label: string,
  word: string,
): { readonly status: 'done' | 'failed'; readonly output: string } => {
  const kind = label.replace(/-.*/, '');
  const isAgain = word === 'two';
  if (kind === 'silent' || (isAgain && (kind === 'hushed' || kind === 'healed')))
    return { status: 'done', output: '' };
  if (kind === 'broken' && isAgain) return { status: 'failed', output: '' };
  if (kind === 'bad' || kind === 'healed') return { status: 'failed', output: `${label} fails\n` };
  if (kind === 'mended')
    return { status: isAgain ? 'done' : 'failed', output: repeated(`${label} fails\n`) };
  const line = `${label} says ${word}\n`;
  if (kind === 'loud') return { status: 'failed', output: repeated(line) };
  return { status: 'done', output: kind === 'long' ? repeated(line) : line };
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

const client = resolve(import.meta.dirname, 'client.js');
const damage = resolve(import.meta.dirname, 'damage.js');
const asReleased = resolve(import.meta.dirname, 'as-released.js');

const INPUTS = ['text-1', 'text-2', 'silent-1', 'flaky-1', 'long-1', 'files-1', 'text-3'];

const run = (word: string, ...options: readonly string[]): string[] => [
  ...[CLI, 'run', '--input', 'in', '--output', 'out', '--workers', '2', '--json'],
  ...['--progress', 'live', '--max-attempts', '9', '--renew-interval', '0', '--member-ttl', '20'],
  ...[...options, '--', './command', '{}', '{out}', word],
];

const job = (name: string, runs: readonly string[][], more: Partial<Job> = {}): Job => ({
  name,
  runs,
  inputs: INPUTS,
  hasChildren: false,
  word: 'one',
  resumed: ['--member-ttl', '2', '--masters', '1'],
  ...more,
});

/** Each way in which a second run can change how an item has ended. */
const failures = (name: string, ...options: readonly string[]): Job =>
  job(
    name,
    [
      run('one', '--max-attempts', '1', ...options),
      run('two', '--max-attempts', '1', '--rerun', 'changed', ...options),
    ],
    {
      word: 'two',
      inputs: 'bad-1 broken-1 files-1 healed-1 hushed-1 long-1 loud-1 mended-1 text-1'.split(' '),
    },
  );

const COMPACTING = ['--shards', '1', '--snapshot-every', '2'];

export const jobs: readonly Job[] = [
  job('one', [run('one')]),
  job('two', [run('one', '--masters', '2', '--feedback')], { hasChildren: true }),
  // Run again by another command: the newer results count.
  job('again', [run('one'), run('two', '--rerun', 'changed')], { word: 'two' }),
  job('table', [run('one', '--results', 'table')], {
    inputs: Array.from({ length: 16 }, (_, index) => `files-${index + 1}`),
  }),
  failures('failures'),
  failures('failures-table', '--results', 'table'),
  // Slow items, so that each run writes enough transactions for its snapshots.
  job(
    'damaged',
    [run('one', ...COMPACTING, '--include', 'slow-[1-4]'), [damage], run('one', ...COMPACTING)],
    { inputs: Array.from({ length: 14 }, (_, index) => `slow-${index + 1}`) },
  ),
  // Whose program is told of each item that it is done.
  job('client', [[client]]),
  // One item each, so that no sync of another item stands in for a missing one.
  job('failed', [run('one', '--max-attempts', '1')], { inputs: ['bad-1'] }),
  job('hushed', [run('one'), run('two', '--rerun', 'changed')], {
    word: 'two',
    inputs: ['hushed-1'],
  }),
  job('upgraded', [[asReleased, ...run('one')], run('one')], { inputs: ['files-1'] }),
];

/** A program that is not resumed: it is judged by the names that a crash leaves. */
export const keptNames: Job = job('kept-names', [[resolve(import.meta.dirname, 'kept-names.js')]]);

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

export const failedOf = (job: Job): string[] =>
  itemsOf(job).filter((label) => endingOf(label, job.word).status === 'failed');

export const hasTables = ({ runs }: Job): boolean => runs.flat().includes('table');

const fannedOut = (text: string): string => `${sha256(text).slice(0, 2)}/${sha256(text)}`;

/** By the step of the commit path: which fsync of each run fails, as the fault shim selects it. */
export const FAILING_SYNCS: Readonly<Record<string, string>> = {
  'staged-file': '1 /out/text-of-files-1$',
  'long-output': '1 /stdout$',
  'long-output-of-failure': `1 ${sha256('loud-1\n')}-`,
  stage: '1 /.flockstep-stage$',
  'content-folder': `1 /files/${sha256('text-of-files-1\n').slice(0, 2)}$`,
  transaction: '3+9 /.flockstep/tmp/',
  'transaction-name': '3+4 /ledger/',
  content: `1 /files/${fannedOut(repeated('mended-1 fails\n'))}`,
  'content-name': '1 /out/files$',
  result: '1 /out/results/',
  'result-name': '1 /out/results$',
  failure: '1 /out/failures/',
  'failure-name': '1 /out/failures$',
  history: '1 /out/history$',
};
