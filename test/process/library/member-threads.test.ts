/**
 * Tests a real agent's thread count, and the error that a program gets when the process limit is
 * too low.
 */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { LockHelper, type LockProcessCall } from '../../../src/host/fs/locks/lock-helper.ts';
import { lockFailure, type FailureKind } from '../../../src/base/errors/failure-kinds.ts';
import { LockProcess } from '../../../src/host/fs/locks/lock-process.ts';
import { probeCapabilities } from '../../../src/host/fs/mount/probes.ts';
import { taskLimitText } from '../../../src/host/process/task-limits.ts';
import { agentPoolVariables } from '../../../src/jobs/site/agent-threads.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { CLI } from '../../support/processes.ts';
import { projectRoot } from '../../tidy/files.ts';

test('an agent enlarges its own thread pool when the job is not on a local disk @gate', async (context) => {
  const cwd = temporaryDirectory(context);
  // /proc does not count as a local disk, so the agent chooses a large pool. It opens no files
  // there until its client joins.
  const words = ['--join', '--output', '/proc/out'];
  const size = agentPoolVariables(words)['UV_THREADPOOL_SIZE'];
  if (size !== '64') return context.skip('the pool is smaller under these limits');
  const agent = spawn(process.execPath, [CLI, 'agent', ...words], { cwd });
  const ended = once(agent, 'close');
  agent.stdin.write('{"type":"hello","v":1}\n');
  await Promise.race([once(agent.stdout, 'data'), ended]);
  const threads = readdirSync(`/proc/${agent.pid}/task`).length;
  agent.kill('SIGKILL');
  await ended;
  assert.ok(threads > 64, `${threads} threads`);
});

const LIBRARY = JSON.stringify(join(projectRoot, 'dist/library/group.js'));
const IN_TYPESCRIPT = `const { join } = await import(${LIBRARY});
await join({ dir: 'job', output: 'out', create: true }).catch((error) => console.log(error.code, error.message));`;

const inPython = (command: string): string => `
import sys
sys.path.insert(0, ${JSON.stringify(join(projectRoot, 'docs/examples/python'))})
from flockstep import FlockstepError, Master
try:
    Master("job", "out", command=[${JSON.stringify(command)}], create=True)
except FlockstepError as error:
    print(error.code, error)`;

/**
 * Runs a program under `ulimit -u` and returns its output. The root user is exempt from that limit,
 * so switch to a user ID reserved for process limit tests.
 */
const printedUnder = (context: TestContext, limit: number, ...program: string[]): string => {
  const cwd = temporaryDirectory(context);
  chmodSync(cwd, 0o777);
  const script = `ulimit -u ${limit} && exec setpriv --reuid=61235 --regid=61235 --clear-groups "$@"`;
  const options = { cwd, encoding: 'utf8', timeout: 60_000 } as const;
  const { stdout, stderr } = spawnSync('bash', ['-c', script, 'bash', ...program], options);
  return stdout + stderr;
};

test('a lock process that hits the thread limit is reported as E_LIMIT, not as a file system fault', async (context) => {
  const root = temporaryDirectory(context);
  const locks = new LockProcess({ root, callTimeoutMs: 30_000 });
  context.after(() => locks.close());
  const probe = (kind: FailureKind): Promise<unknown> => {
    const limit = taskLimitText({ name: 'ulimit -u', max: 50, free: 2 });
    const ended = lockFailure(kind, `the lock process ended with SIGABRT; ${limit}`);
    context.mock.method(LockHelper.prototype, 'submit', (call: LockProcessCall) =>
      call.reject(ended),
    );
    return probeCapabilities({ stateRoot: root, publicationRoot: root, locks });
  };
  await assert.rejects(probe('task-limit'), {
    code: 'E_LIMIT',
    message: /^the lock process .*ulimit -u\)$/,
  });
  await assert.rejects(probe('lock-process-lost'), { code: 'E_NOT_QUALIFIED' });
});

const skip = process.getuid?.() !== 0 && 'needs another user';

test('join reports E_LIMIT if ulimit -u is too low @gate', { skip }, (context) => {
  assert.match(
    printedUnder(context, 20, process.execPath, '--input-type=module', '-e', IN_TYPESCRIPT),
    /^E_LIMIT .* too low to start a member: only \d+ of 20 processes and threads are left here \(ulimit -u\)/,
  );
});

test(
  "Python's Master reports a low ulimit -u, even if its agent exits without a message",
  { skip },
  (context) => {
    const printed = (limit: number, command: string): string =>
      printedUnder(context, limit, '/usr/bin/python3', '-B', '-c', inPython(command));
    assert.match(printed(10, CLI), /^E_LIMIT .*only 9 of 10 .*\(ulimit -u\)/);
    assert.match(
      printed(100, 'false'),
      /^E_CONTROL .*its agent \(a background flockstep process\) has exited; .* of 100 .*\(ulimit -u\)/,
    );
  },
);
