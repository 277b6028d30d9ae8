/**
 * Tests `flockstep status` on running, dead, finished and failed jobs, and on a directory without a
 * job.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join, resolve } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { JobFollower } from '../../../src/jobs/reader/follow.ts';
import { sealRecord } from '../../../src/base/records/envelope.ts';
import { isStatus, type Status } from '../../../src/base/records/generated/status.ts';
import { golden } from '../../support/golden.ts';
import { untilListed } from '../../support/listed.ts';
import {
  askUntil,
  flockstep,
  makeFixture,
  masterOf,
  waitUntil,
  type Fixture,
  begun,
} from '../cli-helpers.ts';
import { command } from '../../support/command.ts';
import { statusWaitMs } from '../../support/observer-wait.ts';

const asUser = resolve(import.meta.dirname, '../../support/as-user.js');
const NOBODY = '65534';

const statusOf = async (dir: string): Promise<Status> => {
  const ended = await command(['status', dir, '--json']);
  const record: unknown = JSON.parse(ended.stdout);
  assert.ok(isStatus(record), ended.stdout);
  assert.equal(ended.status, record.exitCode);
  return record;
};

const run = (t: TestContext, { path, input, output }: Fixture, program: string) =>
  flockstep(t, [
    ...['run', '--input', input, '--output', output, '--dir', join(path, 'dir')],
    ...['--masters', '2', '--workers', '1', '--run-id', 'night'],
    ...['--timeout', '300', '--progress', 'none', '--', program, '{}'],
  ]);

test('status distinguishes running, killed and failed jobs', async (t) => {
  const fixture = makeFixture(t, 3);
  const dir = join(fixture.path, 'dir');
  const running = run(t, fixture, fixture.patient);
  await waitUntil(() => begun(fixture) === 2, 'two items to run');
  await untilListed(fixture.output, dir);
  const live = await askUntil(
    () => statusOf(dir),
    ({ masters, items, incomplete }) =>
      incomplete !== true &&
      items?.items === 3 &&
      items.leased === 2 &&
      masters.every(({ busy }) => busy === 1),
  );
  assert.deepEqual([live.state, live.exitCode, live.run, live.view], ['running', 0, 'night', 1]);
  assert.deepEqual(
    live.masters.map(({ rank, alive, lifecycle, held }) => [rank, alive, lifecycle, held]),
    [
      [0, true, 'running', 1],
      [1, true, 'running', 1],
    ],
  );
  assert.equal(live.masters[1]?.pid, masterOf(running.child, 1));
  assert.deepEqual(live.items, {
    items: 3,
    pending: 1,
    leased: 2,
    committing: 0,
    done: 0,
    failed: 0,
  });
  assert.deepEqual([live.proof?.verified, live.proof?.clients], [false, 1]);
  assert.equal(live.abort, null);
  const words = await flockstep(t, ['status', dir]).ended;
  assert.equal(words.status, 0);
  assert.match(words.stdout, /run night: running.*\n {2}items {2}0 done, 0 failed, 3 left of 3\n/);
  assert.match(
    words.stdout,
    / 2\/2 +0 +0 +[0-9]+ s +[0-9]+ s {2}[0-2]\.txt\n/,
    'what the host does',
  );

  if (process.getuid?.() === 0) {
    chmodSync(fixture.path, 0o755);
    const asColleague = [asUser, NOBODY, 'status', dir];
    const { status, stdout } = spawnSync(process.execPath, asColleague, { encoding: 'utf8' });
    assert.deepEqual([status, stdout.includes('run night: running')], [0, true], 'may only read');
  }

  for (const rank of [0, 1]) process.kill(masterOf(running.child, rank) ?? 0, 'SIGKILL');
  await running.ended;
  const dead = await statusOf(dir);
  assert.deepEqual([dead.state, dead.exitCode], ['resumable', 1]);
  assert.deepEqual(
    dead.masters.map(({ alive, lifecycle }) => [alive, lifecycle]),
    [
      [false, 'running'],
      [false, 'running'],
    ],
    'what its registers say is no sign of life',
  );
  assert.ok(
    dead.masters.every(({ silentSeconds = 0 }) => silentSeconds >= 3),
    'no sign was seen for as long as one may take',
  );
  const again = await statusOf(dir);
  assert.deepEqual([again.state, await statusWaitMs(dir)], ['resumable', 0], 'told by the age');

  mkdirSync(join(dir, 'aborts'), { recursive: true });
  const abort = {
    schema: 'flockstep-abort-v1',
    epoch: dead.epoch,
    view: 1,
    rank: 1,
    incarnation: dead.masters[1]?.incarnation ?? '',
    failedGeneration: '4',
    code: 'E_CONTROL',
    text: 'the lock \u001b[31mfailed',
  };
  writeFileSync(join(dir, 'aborts', '1.json'), sealRecord(abort));
  const failed = await command(['status', dir]);
  assert.equal(failed.status, 1);
  assert.match(
    failed.stdout,
    /ended {2}by master 1 with error E_CONTROL: the lock \?\[31mfailed\n/,
  );
  assert.equal((await statusOf(dir)).state, 'failed');
});

test("status shows a finished job's latest failures and their age", async (t) => {
  const fixture = makeFixture(t, 12);
  const script = 'case $1 in *10.txt) exit 0; esac; echo "no luck with $1" >&2; exit 3';
  await command([
    ...['run', '--input', fixture.input, '--output', fixture.output, '--max-attempts', '1'],
    ...['--progress', 'none', '--', 'sh', '-c', script, 'sh', '{}'],
  ]);
  const { state, items, failures = [] } = await statusOf(fixture.output);
  assert.deepEqual([state, items.done, items.failed, failures.length], ['done', 1, 11, 10]);
  const ages = failures.map(({ secondsAgo }) => secondsAgo);
  assert.deepEqual(
    ages,
    ages.toSorted((a, b) => b - a),
    'the newest last',
  );
  const [first] = failures;
  assert.deepEqual([first?.reason, first?.host], ['exit status 3', hostname()]);
  assert.match(first?.lastLine ?? '', /^no luck with /);
  const words = (await command(['status', fixture.output])).stdout;
  assert.match(words, /\n {2}failed item .*\n {2}\d+\.txt .* exit status 3: no luck with /);

  const follower = await JobFollower.open(join(fixture.output, '.flockstep'));
  const ageOf = (): number => follower.state.failures.at(-1)?.agoMs ?? 0;
  const before = ageOf();
  await sleep(50);
  assert.ok(ageOf() >= before + 40, 'it grows also when nobody speaks for the job');
});

test('status reports a finished job as done, and exits with 69 if the directory has no job', async (t) => {
  const fixture = makeFixture(t, 2);
  const ended = await run(t, fixture, 'true').ended;
  assert.equal(ended.status, 0, ended.stderr);
  const done = await statusOf(join(fixture.path, 'dir'));
  assert.deepEqual([done.state, done.exitCode, done.items.done], ['done', 0, 2]);
  assert.ok(done.masters.every(({ alive, lifecycle }) => !alive && lifecycle === 'left'));
  if (process.getuid?.() === 0) {
    chmodSync(fixture.path, 0o755);
    chmodSync(fixture.output, 0o700);
    const asStranger = [asUser, NOBODY, 'status', fixture.output];
    const { status, stderr } = spawnSync(process.execPath, asStranger, { encoding: 'utf8' });
    assert.equal(status, 69);
    assert.ok(stderr.includes(`permission denied: this user may not access ${fixture.output}.`));
  }
  const empty = await command(['status', fixture.input]);
  assert.equal(empty.status, 69);
  assert.equal(empty.stderr.trimEnd().split('\n').length, 1);
  const none = await command(['status', join(fixture.path, 'nowhere')]);
  assert.equal(none.status, 69);
  const nothing = await command(['status'], { cwd: fixture.input });
  assert.deepEqual([nothing.status, nothing.stdout], [69, '']);
  golden(t, nothing.stderr);
});
