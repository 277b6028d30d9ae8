/**
 * Tests an agent that cannot be reaped because it hangs in a file system call. A shell that closes
 * its output and then sleeps simulates this.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { PACKAGE_PATH, PYTHON } from '../../support/python.ts';

const PROGRAM = `
import sys
from flockstep._member import lines
lines._EXIT_SECONDS = 0.05
agent = lines.Lines(["sh", "-c", 'printf "$0"; exec sleep 60 >&-', sys.argv[1]], id, id)
agent.listen()
try:
    print(agent.close(20))
finally:
    agent.agent.kill()`;

const statusAfter = (output: string): number =>
  Number(
    execFileSync(PYTHON, ['-B', '-c', PROGRAM, output], {
      encoding: 'utf8',
      env: { ...process.env, PYTHONPATH: PACKAGE_PATH },
    }),
  );

test('the Python client does not block on an exited agent that cannot be reaped', () => {
  assert.equal(statusAfter(''), -9);
  assert.equal(statusAfter('{"type":"ended","exitCode":70,"error":null}\n'), 70);
});
