/** How signals and `sys.exit` end a run of flockstep.mpi. The programs mostly sleep. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { describe, test, type TestContext } from 'node:test';
import { temporaryDirectory } from '../../support/fs.ts';
import { PACKAGE_PATH, PYTHON } from '../../support/python.ts';
import { launch, programNamed } from '../mpi-helpers.ts';
import { tagIf } from '../../support/tags.ts';

const ENDINGS = programNamed('endings.py');
const CHECKPOINT = 'checkpoint [0, 1]\n';

const run = (context: TestContext, masters: number, ranks: number, ...words: string[]) =>
  launch(context, masters, ['-n', `${ranks}`, ENDINGS, ...words]).ended;

/** Runs each rank through a shell script, in which `"$@"` runs endings.py. */
const wrapped = (context: TestContext, ranks: number, script: string) => {
  const shell = ['sh', '-c', `export MASTER=$PPID; ${script}`, 'sh', PYTHON, ENDINGS];
  return launch(context, 1, ['-n', `${ranks}`, ...shell]).ended;
};

describe('how MPI ranks exit', { concurrency: true, timeout: 240_000 }, () => {
  for (const [receivers, signals, status] of [
    ['all', ['SIGUSR1', 'SIGUSR2', 'SIGTERM'], 143],
    ['one', ['SIGHUP'], 129],
  ] as const)
    test(`ranks on two masters can still communicate after ${signals.join()} is sent to ${receivers} of the masters${tagIf(receivers === 'all', '@gate')}`, async (context) => {
      const { statuses, stdout, stderr } = await run(
        context,
        2,
        2,
        'checkpoint',
        receivers,
        ...signals,
      );
      assert.deepEqual([statuses, stdout], [[status, status], CHECKPOINT], stderr);
    });

  // `timeout` is a distinct case because it creates its own process group.
  for (const [signal, status, prefix] of [
    ['SIGUSR2', 0, ''],
    ['SIGTERM', 143, 'timeout -s KILL 200'],
  ] as const)
    test(`an MPI program started by a wrapper script can handle ${signal} @gate`, async (context) => {
      const { statuses, stdout, stderr } = await wrapped(
        context,
        2,
        `${prefix} "$@" checkpoint one ${signal}; true`,
      );
      assert.deepEqual([statuses, stdout], [[status], CHECKPOINT], stderr);
    });

  for (const how of ['forked', 'under a wrapper'])
    test(`when one rank calls sys.exit, ranks that are still computing can finish (${how})${tagIf(how !== 'forked', '@gate')}`, async (context) => {
      const ended =
        how === 'forked'
          ? run(context, 1, 3, 'finishes')
          : wrapped(context, 3, '"$@" finishes; exit $?');
      const { statuses, stdout, stderr } = await ended;
      assert.deepEqual([statuses, stdout], [[1], 'result\n'], stderr);
      assert.match(stderr, /^nothing to do\nflockstep: rank 2 on \S+ exited with status 1\n$/);
    });

  for (const [how, masters, ranks] of [
    ['waits', 1, 3],
    ['polls', 1, 3],
    ['polls for any rank', 2, 2],
  ] as const)
    test(`after one rank calls sys.exit, the run ends if another rank ${how} and can never proceed @gate`, async (context) => {
      const { statuses, stderr } = await run(context, masters, ranks, 'in_vain', how);
      assert.deepEqual(statuses, Array(masters).fill(3), stderr);
    });

  for (const runner of ['unittest', 'pytest'])
    test(
      `the log shows the failed ${runner} assertions that caused the ranks to diverge`,
      { skip: spawnSync(PYTHON, ['-c', `import ${runner}`]).status !== 0 && `needs ${runner}` },
      async (context) => {
        const words = ['-n', '4', 'env', '-C', programNamed(''), PYTHON, '-m', runner];
        const options = runner === 'pytest' ? ['-p', 'no:cacheprovider'] : [];
        const ended = await launch(context, 1, [...words, ...options, 'uneven_tests.py']).ended;
        assert.deepEqual(ended.statuses, [1]);
        assert.doesNotMatch(ended.stderr, /rank 0 .* failed a test/);
        const reports = ended.stderr.split('flockstep: ');
        for (const [index, when] of [
          'in an earlier test',
          'before tearDown',
          'before finally',
        ].entries()) {
          const expected = new RegExp(`^rank ${index + 1} .*AssertionError: ${when}`, 's');
          assert.ok(
            reports.some((report) => expected.test(report)),
            ended.stderr,
          );
        }
      },
    );

  test('no message files remain after the receiving rank is killed @gate', async (context) => {
    const { directory, ended } = launch(context, 2, [ENDINGS, 'loses_receiver']);
    assert.match((await ended).stderr, /exited or stopped responding/);
    assert.doesNotMatch(readdirSync(`${directory}/masters/.flockstep/payloads`).join(), /value/);
  });

  test('P-390: the run waits for a suspended master beyond the TTL, and names its host @gate', async (context) => {
    const timing = ['--member-ttl', '6', '--outage-timeout', '5m'];
    const { ended } = launch(context, 3, [...timing, ENDINGS, 'suspends_root']);
    const { statuses, stdout, stderr } = await ended;
    assert.deepEqual([statuses, stdout], [[0, 0, 0], '100000\n'], stderr);
    assert.match(stderr, /warning: the master on \S+ has sent no heartbeat .*--outage-timeout/);
    assert.match(stderr, /the master on \S+ is responding again/);
  });

  test('TERM ends a master whose ranks wait for a suspended master', async (context) => {
    const { statuses, stderr } = await run(context, 2, 2, 'stopped_beside_silent_root');
    assert.ok(statuses.includes(143) && !statuses.includes(0), `${statuses.join()}: ${stderr}`);
    assert.match(stderr, /was stopped by SIGTERM/);
  });

  test('TERM ends a master whose output nobody reads', (context) => {
    const code = `import subprocess, sys, time
words = ["-m", "flockstep.mpi", "-n", "1", "yes"]
with subprocess.Popen([sys.executable, *words], stdout=subprocess.PIPE) as master:
    master.stdout.read(1)
    time.sleep(2)
    master.terminate()
    sys.exit(master.wait())`;
    const options = { cwd: temporaryDirectory(context), timeout: 120_000 };
    const env = { ...process.env, PYTHONPATH: PACKAGE_PATH };
    assert.equal(spawnSync(PYTHON, ['-c', code], { ...options, env }).status, 143);
  });

  test('a killed MPI program is reported even if its wrapper script exits with 0 @gate', async (context) => {
    const { statuses, stderr } = await wrapped(context, 1, '"$@" killed; true');
    assert.deepEqual(statuses, [1]);
    assert.match(stderr, /the program of rank 0 on \S+ crashed or was killed/);
  });

  test("MPI programs run in sequence by one wrapper script do not receive each other's messages @gate", async (context) => {
    const ended = await wrapped(context, 2, '"$@" step a && "$@" step b && "$@" step c');
    assert.deepEqual(ended, { statuses: [0], stdout: 'a\nb\nc\n', stderr: '' });
  });
});

const outputOf = (code: string): string =>
  spawnSync(PYTHON, ['-B', '-c', code], { env: { PYTHONPATH: PACKAGE_PATH }, encoding: 'utf8' })
    .stdout;

test("a rank's progress bar updates are forwarded immediately, while ordinary output is line-buffered", () => {
  const code = String.raw`from flockstep.mpi._master.output import Output
output = Output(1)
for rank, data in [(1, b"\rdone\nheld"), (0, b"\r1%"), (0, b"\r"), (0, b"2%")]:
    output.take(rank, data)`;
  assert.equal(outputOf(code), '\rdone\n\r1%\r2%');
});

test('an MPI master forwards only the signals that its children have not already received', () => {
  const code = `import os, signal
from flockstep.mpi._master.signals import PendingSignals
signals = PendingSignals()
child = int(open("/proc/thread-self/children").read())
for number in (signal.SIGHUP, signal.SIGTERM, signal.SIGTERM):
    signals.add(int(number))
os.kill(child, signal.SIGTERM)
os.waitid(os.P_PID, child, os.WEXITED | os.WNOWAIT)
print([signals.take_due() for _ in range(3)])
signals.close()`;
  assert.equal(outputOf(code), '[1, None, 15]\n');
  const withoutCat = `import os; os.environ["PATH"] = "/dev/null"\n${code}`;
  assert.equal(outputOf(withoutCat), '[1, None, 15]\n');
});

test('on a network file system, buffered messages leave no visible files, and none is lost to a delayed write error', (context) => {
  const code = `import errno, os
from flockstep.mpi._store import Store
def fail(_): raise OSError(errno.EDQUOT, "over quota")
os.dup2(1, 2)
os.O_TMPFILE = os.O_DIRECTORY
store = Store(0)
store._directory = ${JSON.stringify(temporaryDirectory(context))}
large = bytes(range(256)) * 20_000
first, second = store.put(large), store.put(b"second")
print(os.listdir(store._directory), store.take(first) == large, store.error)
os.fdatasync = fail
third = store.put(large)
print(store.take(second), store.take(third) == large, store.error)`;
  assert.match(outputOf(code), /^\[\] True None\nb'second' True .* in \/.*: over quota.*\n$/);
});
