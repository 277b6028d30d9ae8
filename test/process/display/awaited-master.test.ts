/** What the log, `status` and `why` say while masters wait for one that is silent. */
import assert from 'node:assert/strict';
import { copyFileSync, cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { OUTAGE_MS_MIN } from '../../../src/base/records/timing.ts';
import { JobFollower } from '../../../src/jobs/reader/follow.ts';
import { command } from '../../support/command.ts';
import { askUntil, begun, flockstep, makeFixture, waitUntil } from '../cli-helpers.ts';

/** Starts masters that each run one endless command. */
const startMasters = async (t: TestContext, size: number, ...options: string[]) => {
  const fixture = makeFixture(t, size);
  const dir = join(fixture.path, 'dir');
  const masters = Array.from({ length: size }, (_, rank) =>
    flockstep(t, [
      ...['master', '--create', '--input', fixture.input, '--output', fixture.output],
      ...['--dir', dir, '--size', `${size}`, '--rank', `${rank}`, '--workers', '1', ...options],
      ...['--quiet', '--', fixture.patient, '{}'],
    ]),
  );
  await waitUntil(() => begun(fixture) === size, 'the commands to start');
  return { fixture, dir, masters };
};

describe('a silent master', { concurrency: true }, () => {
  test('is named by the log, status and why, with the time that the others will wait @gate', async (t) => {
    const { dir, masters } = await startMasters(t, 2);
    const [root, survivor] = masters;
    assert.ok(root !== undefined && survivor !== undefined);
    for (const { child } of masters) child.kill('SIGSTOP');
    await sleep(OUTAGE_MS_MIN + 1_000);
    survivor.child.kill('SIGCONT');
    const warning = /warning: master 0 \(host .*no heartbeat for .*waiting up to 2 min \d+ s more/;
    await waitUntil(() => warning.test(survivor.words()), 'the warning');
    const { stdout: status } = await command(['status', dir]);
    assert.match(status, /: waiting for the silent master 0 on \S+; up to [12] min.* more\n/);
    const why = (await command(['why', dir])).stdout.replaceAll('\n', ' ');
    assert.match(why, /^Master 0 on .* waiting for it, for up to [12] min.* more/);
    assert.doesNotMatch(why, /proving/);
    root.child.kill('SIGCONT');
    await waitUntil(() => /master 0 .* is responding again/.test(survivor.words()), 'the return');
  });

  test('is shown as running again once it returns, even in the same view', async (t) => {
    const { fixture, dir } = await startMasters(t, 1, '--member-ttl', '8');
    // A copy of the job gets no heartbeats, although its master's process exists.
    const copy = join(fixture.path, 'copy');
    cpSync(dir, copy, { recursive: true });
    await sleep(8_000);
    const follower = await JobFollower.open(copy);
    assert.deepEqual([follower.state.phase, follower.isSuspended], ['resumable', false]);
    const [name = ''] = readdirSync(join(dir, 'registers')).filter((it) => it.endsWith('.json'));
    const heartbeat = setInterval(
      () => copyFileSync(join(dir, 'registers', name), join(copy, 'registers', name)),
      250,
    );
    try {
      await askUntil(
        () => follower.poll(),
        () => follower.state.phase === 'running',
      );
    } finally {
      clearInterval(heartbeat);
    }
  });
});
