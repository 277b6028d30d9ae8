/** Runs a Node program in a separate process, and checks that it exits by itself. */
import assert from 'node:assert/strict';
import { spawn, type ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { TestContext } from 'node:test';
import { capture } from '../support/processes.ts';

const LEFT_TIMERS = fileURLToPath(new URL('../support/left-timers.js', import.meta.url));
const LIMIT_MS = 60_000;

export interface OwnProcess {
  readonly child: ChildProcess;
  /**
   * Resolves to the standard output. Rejects unless the program exits with status 0 and leaves no
   * timers.
   */
  readonly ended: Promise<string>;
}

export const startProgram = (
  context: TestContext,
  words: readonly string[],
  cwd: string,
): OwnProcess => {
  // Remove this variable, or an example that uses node:test would report to this test's runner.
  const { NODE_TEST_CONTEXT: _, ...environment } = process.env;
  const child = spawn(process.execPath, ['--import', LEFT_TIMERS, ...words], {
    cwd,
    env: { ...environment, TMPDIR: cwd },
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: LIMIT_MS,
    killSignal: 'SIGKILL',
  });
  context.after(() => void child.kill('SIGKILL'));
  const ended = capture(child).ended.then(({ stdout, stderr }) => {
    const said = `${words.join(' ')}\n${stdout}${stderr}`;
    assert.equal(child.signalCode, null, `it did not end by itself: ${said}`);
    assert.equal(child.exitCode, 0, said);
    return stdout;
  });
  return { child, ended };
};
