/**
 * Runs files without AFL++ to learn their exit statuses. No version of `afl-showmap` shows these,
 * although it reads AFL_CRASH_EXITCODE.
 */
import { Child } from '../../process/child.ts';
import type { CoverageBuild } from '../../../base/records/exploration/options.ts';
import { AFL_INPUT } from './harness.ts';

/** Reads one path a line, and prints one status a line. The program may change its copy. */
const EACH = `ulimit -c 0; while IFS= read -r file; do
rm -f "$0"; cat "$file" >"$0" || exit; "$@" </dev/null >/dev/null 2>&1; echo $?; done`;

export interface StatusRun {
  readonly child: Child;
  /** In the order of the files. It lacks those that were not reached. */
  readonly statuses: Promise<number[]>;
}

interface RunContext {
  /** The file that the program gets. */
  readonly current: string;
  /** The words that start the program with that file as standard input. */
  readonly starter: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

export const runForStatuses = (
  { argv, hangMs }: CoverageBuild,
  files: readonly string[],
  { current, starter, cwd, env }: RunContext,
): StatusRun => {
  const words = argv.map((word) => word.replace(AFL_INPUT, () => current));
  // Without a fork server, the program needs time to start.
  const limit = ['timeout', '-s', 'KILL', `${Math.ceil(hangMs / 1000) + 1}`];
  const child = new Child('/bin/sh', ['-c', EACH, current, ...limit, ...starter, ...words], {
    detached: true,
    signalsGroup: true,
    stdio: ['pipe', 'pipe', 'ignore'],
    cwd,
    env,
  });
  const statuses: number[] = [];
  child.readLines((line) => statuses.push(Number(line)));
  child.process.stdin?.end(files.map((file) => `${file}\n`).join(''));
  return { child, statuses: child.ended.then(() => statuses) };
};
