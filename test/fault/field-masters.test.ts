/**
 * Tests complete runs under host, process and quota faults that have been reported on real
 * clusters. `row N` in a title refers to the table in test/fault/field-reports.md.
 */
import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statfsSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, it, test, type TestContext } from 'node:test';
import {
  assertComplete,
  assertExecutedOnce,
  visibleResults,
} from '../process/bad-input-helpers.ts';
import {
  flockstep,
  makeFixture,
  reportIn,
  waitUntil,
  type Ended,
  type Fixture,
} from '../process/cli-helpers.ts';
import { lyingMissing, pairsForSuite } from '../support/lying-mounts.ts';
import { runToEnd, startRun } from '../support/shimmed-run.ts';
import { faketime } from '../support/storm-processes.ts';
import { shimForSuite, shimMissing } from './shim.ts';
import { childrenOf, isRunning } from '../support/processes.ts';
import { mountSmall } from '../support/mounts.ts';
import { command as runCommand } from '../support/command.ts';

const ITEMS = 12;

/**
 * Kills a master so that it cannot announce its exit. `gc` must then watch for its heartbeat for
 * one member TTL.
 */
const killInItsFirstCommand = async (
  test: TestContext,
  fixture: Fixture,
  place: string,
): Promise<void> => {
  const command = [fixture.patient, '{}'];
  const [dead] = startRun(test, fixture, {
    masters: 1,
    places: [place],
    command,
    more: ['--member-ttl', '3'],
  });
  await waitUntil(() => fixture.executions().length > 0, 'its first command');
  dead?.child.kill('SIGKILL');
  await dead?.ended;
};

const wrongClock = (offset: string): Record<string, string> => ({
  LD_PRELOAD: faketime,
  FAKETIME: offset,
  FAKETIME_DONT_FAKE_MONOTONIC: '1',
  NO_FAKE_STAT: '1',
});

test(
  'row 26: a clock skew of 40 minutes between hosts drops no master and runs no item twice',
  { skip: faketime === '' && 'faketime is missing (Debian package faketime)' },
  async (t) => {
    const fixture = makeFixture(t, 40);
    const command = ['sh', '-c', 'sleep 0.1; exec "$1" "$2"', 'sh', fixture.quick, '{}'];
    const ends = await runToEnd(t, fixture, {
      masters: 3,
      environments: [wrongClock('+40m'), {}, wrongClock('-40m')],
      command,
      more: ['--member-ttl', '60'],
    });
    for (const { status, stderr } of ends) assert.equal(status, 0, stderr);
    assertComplete(ends[0]!, fixture.output, 40);
    assertExecutedOnce(fixture, 40);
    const views = readdirSync(join(fixture.path, 'dir', 'views'));
    assert.deepEqual(views, ['1.json'], 'nobody was taken for dead');
    // Despite the wrong clocks, each item needed only one attempt.
    const report = reportIn(ends[0]!);
    assert.equal(report.attempts, 40);
  },
);

test('row 36: commands that ignore SIGTERM exit when their masters are killed, and the job can be resumed', async (t) => {
  const fixture = makeFixture(t, ITEMS);
  for (const name of ['dir', 'out']) mkdirSync(join(fixture.path, name), { mode: 0o700 });
  const deaf = `trap '' TERM INT HUP; echo $$ >>"$1"; sleep 300 & wait; sleep 300`;
  const pids = join(fixture.path, 'pids');
  const running = startRun(t, fixture, {
    command: ['sh', '-c', deaf, 'sh', pids, '{}'],
    more: ['--member-ttl', '10'],
  });
  const commands = (): number[] =>
    existsSync(pids) ? readFileSync(pids, 'utf8').trim().split('\n').map(Number) : [];
  await waitUntil(() => commands().length === 2, 'a command of each master');
  const masters = running.map(({ child }) => child.pid ?? 0);
  const family = masters.flatMap((pid) => [pid, ...childrenOf(pid)]);
  const groups = commands().flatMap((pid) => [pid, ...childrenOf(pid)]);
  for (const pid of masters) process.kill(pid, 'SIGTERM');
  await new Promise((wake) => setTimeout(wake, 1_500));
  assert.ok(commands().every(isRunning), 'what runs may still end by itself');
  for (const pid of masters) process.kill(pid, 'SIGKILL');
  await waitUntil(() => ![...family, ...groups].some(isRunning), 'everything of theirs to be gone');
  assert.deepEqual(visibleResults(fixture.output), []);
  const [root] = await runToEnd(t, fixture, { masters: 1, more: ['--member-ttl', '3'] });
  assertComplete(root!, fixture.output, ITEMS);
  assertExecutedOnce(fixture, ITEMS);
});

test('row 38: a job of 500 items completes on a file system with only 400 inodes', async (t) => {
  const mount = mountSmall(t, 'size=64m,nr_inodes=400');
  if (mount === null) return;
  const items = 500;
  const fixture = makeFixture(t, items);
  for (const name of ['dir', 'out']) mkdirSync(join(mount, name), { mode: 0o700 });
  const run = flockstep(t, [
    ...['run', '--input', fixture.input, '--output', join(mount, 'out')],
    ...['--dir', join(mount, 'dir'), '--masters', '2', '--workers', '2'],
    ...[
      '--shards',
      '2',
      '--snapshot-every',
      '8',
      '--json',
      '--progress',
      'none',
      '--',
      'true',
      '{}',
    ],
  ]);
  let fewest = Infinity;
  const watch = setInterval(() => (fewest = Math.min(fewest, statfsSync(mount).ffree)), 20);
  const ended = await run.ended;
  clearInterval(watch);
  assert.equal(ended.status, 0, ended.stderr);
  const report = reportIn(ended);
  assert.deepEqual([report.items, report.remaining, report.failed], [items, 0, 0]);
  t.diagnostic(`${items} items, at most ${400 - fewest} inodes in use`);
});

describe('two processes breaking the same stale lock', { skip: shimMissing }, () => {
  const shim = shimForSuite();

  it('row 11: two gc commands that take over the same stale lock remove nothing that the job needs', async (t) => {
    const fixture = makeFixture(t, ITEMS);
    const dir = join(fixture.path, 'dir');
    for (const path of [dir, fixture.output]) mkdirSync(path, { mode: 0o700 });
    await killInItsFirstCommand(t, fixture, fixture.path);
    for (let count = 0; count < 200; count += 1)
      writeFileSync(join(dir, 'tmp', `${count}`.padStart(32, 'f')), 'left by a crash');
    const lock = join(dir, 'gc.lock');
    mkdirSync(lock);
    utimesSync(lock, 1, 1);
    const collect = (rulesFile: string, rules: readonly string[]): Promise<Ended> => {
      const environment = { ...shim.alone(join(fixture.path, rulesFile), rules) };
      const words = ['gc', '--dir', dir, '--member-ttl', '6', '--json', '--yes'];
      return flockstep(t, words, { environment }).ended;
    };
    // The slow `gc` finds the lock stale, but its delayed rmdir removes the new lock that the quick
    // `gc` has created in the meantime.
    const slow = collect('slow', ['rmdir delay 4000 1 gc.lock']);
    await waitUntil(() => shim.struck(join(fixture.path, 'slow')).length > 0, 'the slow one');
    const quick = collect('quick', []);
    for (const { status, stderr } of await Promise.all([slow, quick]))
      assert.equal(status, 0, stderr);
    assert.deepEqual(readdirSync(join(dir, 'tmp')), []);
    const [again] = await runToEnd(t, fixture, { masters: 1, more: ['--member-ttl', '3'] });
    assertComplete(again!, fixture.output, ITEMS);
    const audit = await runCommand(['verify', dir, '--json']);
    assert.equal(audit.status, 0, audit.stdout + audit.stderr);
  });
});

describe('timestamps with one-second resolution', { skip: lyingMissing }, () => {
  const pairOf = pairsForSuite();

  it('row 27: gc keeps its lock and completes when timestamps have one-second resolution', async (t) => {
    const pair = await pairOf(t, { 'whole-seconds': 1 });
    const fixture = makeFixture(t, ITEMS);
    for (const name of ['dir', 'out']) mkdirSync(join(pair.backing, name), { mode: 0o700 });
    await killInItsFirstCommand(t, fixture, pair.a.point);
    // The killed master never announced its exit, so `gc` watches it for one member TTL while
    // holding the lock.
    const words = ['--member-ttl', '8', '--json', '--yes'];
    const held = flockstep(t, ['gc', '--dir', join(pair.a.point, 'dir'), ...words]);
    await waitUntil(() => existsSync(join(pair.backing, 'dir', 'gc.lock')), 'the lock');
    const beside = await runCommand(['gc', '--dir', join(pair.b.point, 'dir'), ...words]);
    assert.match(beside.stderr, /E_IN_USE/);
    const ended = await held.ended;
    assert.equal(ended.status, 0, ended.stderr);
    assert.ok(!existsSync(join(pair.backing, 'dir', 'gc.lock')));
  });
});
