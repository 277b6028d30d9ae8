/**
 * Small jobs that the crash tests record and resume. Each input contains one line, which is also
 * its name and selects the command's behaviour: `text-1` prints a line, `silent-1` prints nothing,
 * and so on. Each execution appends that line to the file `ran`. A program that is notified that an
 * item is done appends the line to `told`. Some items have a different outcome when the command's
 * last argument is not `one`.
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

/** The files that `COMMAND` writes to {out} for an item. */
export const filesOf = (label: string): string[] =>
  label.startsWith('files-') ? [`sub/silent-of-${label}`, `text-of-${label}`] : [];

const repeated = (line: string): string =>
  line.repeat(Math.ceil(LONG_BYTES / line.length)).slice(0, LONG_BYTES);

/** The outcome that `COMMAND` produces for an item in the job's last run. */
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
  /** Whether the items' output files become new items. */
  readonly hasChildren: boolean;
  /** The command lines to run, in order. Only the last one is crashed and resumed. */
  readonly runs: readonly (readonly string[])[];
  /** The final argument of `COMMAND` in the last run, which the command includes in its output. */
  readonly word: string;
  /**
   * Options that override the original ones on resume. A resumed run can use shorter timeouts than
   * a run under strace.
   */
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

/** A job that covers every way in which a second run can change an item's outcome. */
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
  // The items are rerun with a different command, and the newer results must win.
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
  // A job whose program is notified of each item that is done.
  job('client', [[client]]),
  // These jobs have only one item, so that a sync for another item cannot hide a missing sync.
  job('failed', [run('one', '--max-attempts', '1')], { inputs: ['bad-1'] }),
  job('hushed', [run('one'), run('two', '--rerun', 'changed')], {
    word: 'two',
    inputs: ['hushed-1'],
  }),
  job('upgraded', [[asReleased, ...run('one')], run('one')], { inputs: ['files-1'] }),
];

/** A program that is not resumed. Its test checks only which paths survive a crash. */
export const keptNames: Job = job('kept-names', [[resolve(import.meta.dirname, 'kept-names.js')]]);

/** Creates the inputs and the command script that the first run needs. */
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

/**
 * For each step of committing a result, selects the fsync calls that the fault shim (a preloaded
 * library that injects errors) makes fail. Each value has the form `WHEN PATH` (see
 * src/testing/faults/shim.c). For example, `3+4 /ledger/` selects the third fsync of a path that
 * contains `/ledger/`, and every fourth one after it.
 */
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
