/**
 * Tests `stop`, `pause`, `status` and `wait` with a skewed clock, and with a master suspended by
 * SIGSTOP.
 */
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import type { Status } from '../../../src/base/records/generated/status.ts';
import { bindfsMissing, MountFixture } from '../../support/mounts.ts';
import { faketime } from '../../support/storm-processes.ts';
import { otherHostsMissing, type Ended } from '../cli-helpers.ts';
import { steeredJob } from '../steering-helpers.ts';

const faketimeMissing = faketime === '' && 'the Debian package faketime is missing';

/** Only the wall clock is wrong: file times and the monotonic clock stay as they are. */
const clockAt = (offset: string): Record<string, string> => ({
  LD_PRELOAD: faketime,
  FAKETIME: offset,
  FAKETIME_DONT_FAKE_MONOTONIC: '1',
  NO_FAKE_STAT: '1',
});

const assertConfirmed = ({ status, stdout, stderr }: Ended, live: boolean): void => {
  assert.equal(status, 0, stdout + stderr);
  const answer = JSON.parse(stdout) as object;
  assert.deepEqual(answer, { ...answer, live, confirmed: true, unconfirmed: 0 });
};

/**
 * Returns the output directory's path on two mounts, which represent the master's host and the
 * user's host.
 */
const twoMounts = (t: TestContext): [string, string] => {
  const fixture = new MountFixture(t);
  mkdirSync(join(fixture.root, 'back'));
  const mount = (name: string): string =>
    join(fixture.bindfs('back', name, ['--multithreaded', '--enable-lock-forwarding']), 'out');
  return [mount('node'), mount('user')];
};

for (const isShared of [false, true])
  test(
    `stop, pause, status and wait tolerate clock skew for a job ${isShared ? 'of another host' : 'on a local disk'}`,
    { skip: faketimeMissing || (isShared && (bindfsMissing || otherHostsMissing)) },
    async (t) => {
      const job = steeredJob(t, 3);
      const [own, seen] = isShared ? twoMounts(t) : ['out', 'out'];
      const line = `master --join --create --input in --output ${own} --shards 2`;
      const master = job.work(line, isShared ? { host: 'node' } : {});
      await job.untilBegun(1);
      const at = (offset: string, command: string) =>
        job.start([command, seen, '--json'], { environment: clockAt(offset) });
      const offsets = ['+6m', '-6m'];
      const waits = offsets.map((offset) => at(offset, 'wait'));
      for (const offset of offsets) {
        const { stdout } = await at(offset, 'status').ended;
        assert.equal((JSON.parse(stdout) as Status).state, 'running', offset);
        assertConfirmed(await at(offset, 'pause').ended, true);
      }
      for (const offset of offsets) assertConfirmed(await at(offset, 'stop').ended, true);
      for (const { child, words } of waits) assert.equal(child.exitCode, null, words());
      job.allow();
      assert.equal((await master.ended).status, 75);
      assert.equal(job.began().length, 1);
      for (const { ended } of waits) assert.equal((await ended).status, 75);
    },
  );

test('a master suspended within its TTL is not presumed dead, and obeys a stop request on waking', async (t) => {
  const job = steeredJob(t, 3);
  const master = job.work('master --join --create --input in --member-ttl 1h');
  await job.untilBegun(1);
  master.child.kill('SIGSTOP');
  t.after(() => master.child.kill('SIGCONT'));
  job.allow();
  // By this clock, the master has been silent for longer than its TTL.
  const environment = faketime === '' ? {} : clockAt('+2h');
  // The two timeouts must add up to more than 5.4 s, the longest suspension that a master on a slow
  // host can overlook. After a shorter one, it may start commands until its next heartbeat.
  for (const command of ['pause', 'stop']) {
    const words = [command, '--answer-timeout', '3', '--json'];
    const { status, stdout } = await job.start(words, { environment }).ended;
    const answer = JSON.parse(stdout) as object;
    assert.deepEqual([status, answer], [1, { ...answer, confirmed: false, unconfirmed: 1 }]);
  }
  master.child.kill('SIGCONT');
  assert.equal((await master.ended).status, 75);
  assert.equal(job.began().length, 1);
});

test('stop waits only one TTL for a suspended master, which still stops on waking', async (t) => {
  const job = steeredJob(t, 3);
  const master = job.work('master --join --create --input in --member-ttl 3');
  await job.untilBegun(1);
  master.child.kill('SIGSTOP');
  t.after(() => master.child.kill('SIGCONT'));
  job.allow();
  assertConfirmed(await job.call('stop --answer-timeout 1h --json'), false);
  master.child.kill('SIGCONT');
  assert.equal((await master.ended).status, 75);
  assert.equal(job.began().length, 1);
});
