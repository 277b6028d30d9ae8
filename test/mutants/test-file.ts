/** Runs one test file in a copy of the project, and removes what it leaves behind. */
import { spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { capture, cleanEnvironment, processesWith, signalEach } from '../support/processes.ts';
import { removeTree } from '../support/remove-tree.ts';
import type { Tag } from '../support/tags.ts';

/** In TAP, a failed test comes before its suite, and its details end with a line of three dots. */
const FIRST_FAILURE = /^( *)not ok \d+ - (.*)\n[^]*?^\1 {2}\.\.\.$/m;

interface RunOptions {
  readonly tag: Tag | undefined;
  readonly limitSeconds: number;
  readonly signal: AbortSignal;
}

interface Failure {
  /** The quoted title of the failed test, or a description of the hang. */
  readonly cause: string;
  readonly details: string;
}

/**
 * Repeats until none is left, because a process may start another between being listed and being
 * killed.
 */
const killProcessesUsing = (directory: string): void => {
  for (let pids = processesWith(directory); pids.length > 0; pids = processesWith(directory))
    signalEach(pids, 'SIGKILL');
};

/** Resolves to the first failure, or to null if tests ran and passed. Rejects in any other case. */
export const runTestFile = async (
  root: string,
  name: string,
  { tag, limitSeconds, signal }: RunOptions,
): Promise<Failure | null> => {
  if (!existsSync(join(root, `test/${name}.test.ts`))) throw new Error(`${name} does not exist`);
  const temporary = mkdtempSync(join(dirname(root), 'tmp-'));
  // Some tests run commands as another user.
  chmodSync(temporary, 0o1777);
  try {
    const filter = tag === undefined ? [] : [`--test-name-pattern=${tag}`];
    const words = ['--test-reporter=tap', ...filter, `dist/test/${name}.test.js`];
    const child = spawn(process.execPath, words, {
      cwd: root,
      // Extra certificates slow down each start of Node.
      env: {
        ...cleanEnvironment,
        TMPDIR: temporary,
        FLOCKSTEP_CODE_CACHE: dirname(root),
        NODE_EXTRA_CA_CERTS: undefined,
      },
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: 1000 * limitSeconds,
      killSignal: 'SIGKILL',
      signal,
    });
    // Kill leftover processes, which would keep the test's output pipes open.
    child.once('exit', () => killProcessesUsing(temporary));
    const { status, stdout, stderr } = await capture(child).ended;
    const failure = FIRST_FAILURE.exec(stdout);
    if (failure !== null) return { cause: `"${failure[2]}"`, details: failure[0] };
    if (child.killed) return { cause: `a hang of ${limitSeconds} s`, details: '' };
    if (status !== 0) throw new Error(`${name} failed outside its tests\n${stderr}`);
    if (!/^# pass [1-9]/m.test(stdout))
      throw new Error(`${name} ran no test: all are skipped, or none has the tag`);
    return null;
  } finally {
    killProcessesUsing(temporary);
    removeTree(temporary);
  }
};
