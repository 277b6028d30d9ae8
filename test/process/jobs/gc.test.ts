/**
 * Tests `gc` on real directories with finished, dead and live runs. Also covers a `gc` that is
 * killed, exhausts its budget or refuses to run.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, renameSync, writeFileSync, utimesSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import { isCollection, type Collection } from '../../../src/base/records/generated/collection.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { CollectionBudget, removeWithinBudget } from '../../../src/host/fs/collect.ts';
import { golden } from '../../support/golden.ts';
import {
  flockstep,
  makeFixture,
  reportIn,
  waitUntil,
  type Ended,
  type Fixture,
} from '../cli-helpers.ts';
import { Shell } from '../pipeline-helpers.ts';
import { command } from '../../support/command.ts';
import { shimForSuite, shimMissing } from '../../fault/shim.ts';
import { skippingClock } from '../../support/observer-wait.ts';
import { survey } from '../../../src/jobs/gc/survey.ts';
import { openJob } from '../../../src/jobs/reader/open.ts';
import { processFacts } from '../../../src/host/process/process-facts.ts';

const directoryOf = ({ path }: Fixture): string => join(path, 'dir');

const runWords = (fixture: Fixture, program: string, masters = 1): string[] => [
  ...['run', '--input', fixture.input, '--output', fixture.output, '--dir', directoryOf(fixture)],
  ...['--masters', String(masters), '--workers', '1', '--member-ttl', '15', '--json'],
  ...['--progress', 'none', '--', program, '{}'],
];

const run = (fixture: Fixture): Promise<Ended> => command(runWords(fixture, fixture.quick));

const gcWords = (fixture: Fixture, words: readonly string[]): string[] => [
  ...['gc', '--dir', directoryOf(fixture), '--member-ttl', '2', '--json', ...words],
];

const gc = async (
  fixture: Fixture,
  ...words: string[]
): Promise<{ status: number | null; record: Collection; words: string }> => {
  const ended = await command(gcWords(fixture, words));
  const record: unknown = ended.stdout === '' ? null : JSON.parse(ended.stdout);
  if (record !== null) assert.ok(isCollection(record), ended.stdout);
  return { status: ended.status, record: record as Collection, words: ended.stderr };
};

/** Everything below a directory. */
const treeOf = (path: string): string[] =>
  readdirSync(path, { recursive: true, encoding: 'utf8' }).sort();

test('gc --retire removes a job only with --yes, and the next run then starts a new job', async (t) => {
  const fixture = makeFixture(t, 3);
  const first = await run(fixture);
  assert.equal(first.status, 0, first.stderr);
  const { epoch } = reportIn(first);
  const dir = directoryOf(fixture);
  writeFileSync(join(dir, 'tmp', 'f'.repeat(32)), 'left by a crash');
  const before = treeOf(fixture.path);
  const dry = await gc(fixture, '--retire', '--output', fixture.output);
  assert.equal(dry.status, 0, dry.words);
  assert.ok(dry.record.dryRun && dry.record.open === 0 && dry.record.epoch === epoch);
  assert.ok(dry.record.actions.some(({ kind }) => kind === 'retire'));
  assert.deepEqual(treeOf(fixture.path), before, 'nothing was changed');
  const results = treeOf(fixture.output);
  const swept = await gc(fixture, '--yes');
  assert.equal(swept.status, 0, swept.words);
  assert.ok(existsSync(join(dir, 'epochs', epoch ?? '')), 'the job itself stays');
  assert.deepEqual(readdirSync(join(dir, 'tmp')), []);
  const again = await run(fixture);
  assert.deepEqual([again.status, reportIn(again).epoch], [0, epoch], 'and is resumed');
  const done = await gc(fixture, '--yes', '--retire');
  assert.equal(done.status, 0, done.words);
  for (const folder of ['epochs', 'retired', 'registers', 'roster', 'tmp'])
    assert.deepEqual(
      treeOf(join(dir, folder)).filter((name) => name.endsWith('.json')),
      [],
      folder,
    );
  assert.deepEqual(
    treeOf(fixture.output),
    [...results, '.flockstep-retired'].toSorted(),
    'results are never touched',
  );
  const nothing = await gc(fixture, '--yes');
  assert.deepEqual([nothing.status, nothing.record.removed], [0, 0]);
  assert.equal((await gc(fixture, '--yes', '--retire')).status, 69, 'no job is left');
  for (const name of ['status', 'verify'])
    assert.equal((await command([name, dir])).status, 69, name);
  const fresh = await run(fixture);
  assert.notEqual(reportIn(fresh).epoch, epoch);
  assert.deepEqual([fresh.status, reportIn(fresh).resumed], [0, false]);
  const verified = await command(['verify', dir]);
  assert.equal(verified.status, 0, verified.stdout);
});

test('gc leaves an active run alone, and a killed run can still be resumed after gc', async (t) => {
  const fixture = makeFixture(t, 2);
  const running = flockstep(t, runWords(fixture, fixture.patient));
  await waitUntil(() => fixture.executions().length > 0, 'a command to run');
  const patiently = ['--member-ttl', '3600'];
  const refused = await gc(fixture, '--yes', '--retire', ...patiently);
  assert.equal(refused.status, 69);
  golden(t, refused.words);
  const swept = await gc(fixture, '--yes', ...patiently);
  assert.deepEqual([swept.status, swept.record.live, swept.record.removed], [0, 1, 0]);
  running.child.kill('SIGKILL');
  await running.ended;
  const unfinished = await gc(fixture, '--yes', '--retire');
  assert.equal(unfinished.status, 69);
  golden(t, unfinished.words);
  assert.equal((await gc(fixture, '--yes', '--output', fixture.output)).status, 0);
  fixture.allow();
  const resumed = await run(fixture);
  assert.equal(resumed.status, 0, resumed.stderr);
  assert.ok(reportIn(resumed).resumed);
});

test('a master that stalls past its TTL during gc reruns the item and produces a complete result', async (t) => {
  const fixture = makeFixture(t, 1);
  const [began, go] = [join(fixture.path, 'began'), join(fixture.path, 'go')];
  const script = `echo 1 >"$1/first"; touch ${began}; until [ -e ${go} ]; do sleep 0.1; done; mkdir -p "$1"; echo 2 >"$1/second"`;
  const running = flockstep(t, [
    ...['master', '--join', '--create', '--input', fixture.input, '--output', fixture.output],
    ...['--workers', '1', '--member-ttl', '8', '--', 'sh', '-c', script, 'sh', '{out}', '{}'],
  ]);
  await waitUntil(() => existsSync(began), 'the command');
  running.child.kill('SIGSTOP');
  await waitUntil(() => processFacts(running.child.pid ?? 0).state === 'stopped', 'the stop');
  const { ports } = await openJob(join(fixture.output, '.flockstep'), 'status');
  const clock = skippingClock();
  await survey({ ...ports, clock, output: null, removeTree: removeWithinBudget }, null);
  const collected = await command(['gc', fixture.output, '--yes']);
  const stages = treeOf(join(fixture.output, '.flockstep-stage'));
  running.child.kill('SIGCONT');
  assert.equal(collected.status, 0, collected.stderr);
  assert.equal(clock.now(), 8_000, 'it waits for the TTL of the job');
  assert.equal(stages.length, 1, 'only the folder of the stage is left');
  const leases = await command(['leases', 'list', fixture.output, '--json']);
  assert.doesNotMatch(leases.stdout, /"token": ?1\b/, 'the lease was revoked');
  writeFileSync(go, '');
  const ended = await running.ended;
  assert.equal(ended.status, 0, ended.stderr);
  const exported = join(fixture.path, 'exported');
  await command(['results', fixture.output, '--export', exported]);
  const files = treeOf(exported).map((path) => basename(path));
  assert.ok(files.includes('first') && files.includes('second'), files.join());
});

test('gc --retire needs --unfinished if results are outdated or an earlier step has failed @gate', async (t) => {
  const shell = new Shell(t);
  shell.write('check.sh', 'test "$1" = ann');
  await shell.expect(1, 'run --output first -- sh check.sh ::: ann bob');
  await shell.expect(1, 'run --output second --from first -- echo');
  assert.match((await shell.expect(69, 'gc second --retire --yes')).stderr, /earlier step/);
  shell.write('check.sh', 'true');
  assert.match((await shell.expect(69, 'gc first --retire --yes')).stderr, /check\.sh/);
  await shell.expect(0, 'gc first --retire --yes --unfinished');
});

test('register files left by a run with --carrier fresh-name are removed by the next run and by gc --retire (P-146)', async (t) => {
  const fixture = makeFixture(t, 1);
  const trails = (): string[] =>
    readdirSync(join(directoryOf(fixture), 'registers')).filter((name) => name.endsWith('.d'));
  const once = async (): Promise<Ended> =>
    command([
      ...runWords(fixture, fixture.quick, 2).slice(0, -3),
      '--carrier',
      'fresh-name',
      '--',
      fixture.quick,
      '{}',
    ]);
  const first = await once();
  assert.equal(first.status, 0, first.stderr);
  const [one, two, more] = trails();
  assert.ok(one !== undefined && two !== undefined && more === undefined, 'one for each master');
  assert.equal((await once()).status, 0);
  const after = trails();
  assert.ok(after.length === 2 && !after.includes(one) && !after.includes(two), after.join());
  const retired = await gc(fixture, '--yes', '--retire', '--output', fixture.output);
  assert.equal(retired.status, 0, retired.words);
  assert.deepEqual(trails(), []);
});

/** Creates a job whose `retired` directory contains many files. */
const withRetired = async (t: TestContext, files: number): Promise<Fixture> => {
  const fixture = makeFixture(t, 1);
  assert.equal((await run(fixture)).status, 0);
  for (let folder = 0; folder * 500 < files; folder++) {
    const path = join(directoryOf(fixture), 'retired', 'f'.repeat(64), String(folder));
    mkdirSync(path, { recursive: true });
    for (let index = 0; index < 500; index++) writeFileSync(join(path, String(index)), '');
  }
  return fixture;
};

test('gc exits with 68 when it reaches --max-files, and the next gc continues the work', async (t) => {
  const fixture = await withRetired(t, 1000);
  const retired = join(directoryOf(fixture), 'retired');
  const first = await gc(fixture, '--yes', '--max-files', '300');
  assert.deepEqual([first.status, first.record.removed, first.record.budgetEnded], [68, 300, true]);
  assert.ok(treeOf(retired).length > 600);
  const rest = await gc(fixture, '--yes', '--max-files', '100000');
  assert.deepEqual([rest.status, rest.record.budgetEnded], [0, false]);
  assert.deepEqual(treeOf(retired), []);
});

describe('under the fault shim', { skip: shimMissing }, () => {
  const shim = shimForSuite();

  test('a gc that was killed partway can be rerun once its lock expires @gate', async (t) => {
    const fixture = await withRetired(t, 500);
    const retired = join(directoryOf(fixture), 'retired');
    const whole = treeOf(retired).length;
    shim.set(['unlink kill after 100 *']);
    const { environment } = shim;
    const killed = await flockstep(t, gcWords(fixture, ['--yes']), { environment }).ended;
    assert.equal(killed.status, null, killed.stderr);
    const left = treeOf(retired).length;
    assert.ok(left > 0 && left < whole, `${left} of ${whole} names are left`);
    const dateLock = (fromNowMs: number): void => {
      const time = new Date(Date.now() + fromNowMs);
      utimesSync(join(directoryOf(fixture), 'gc.lock'), time, time);
    };
    dateLock(3_600_000);
    const beside = await gc(fixture, '--yes');
    assert.equal(beside.status, 69, 'its lock stands until it expires');
    assert.match(beside.words, /gc\.lock is held by another gc process/);
    dateLock(-40_000);
    const last = await gc(fixture, '--yes');
    assert.equal(last.status, 0, last.words);
    assert.deepEqual(treeOf(retired), []);
  });
});

test("gc --retire never overwrites a job it moved aside, and gc finishes an older release's interrupted removal", async (t) => {
  const fixture = makeFixture(t, 1);
  const epoch = reportIn(await run(fixture)).epoch ?? '';
  const dir = directoryOf(fixture);
  const target = join(dir, 'retired', epoch);
  mkdirSync(target, { recursive: true });
  const refused = await gc(fixture, '--yes', '--retire');
  assert.equal(refused.status, 67, refused.words);
  golden(t, refused.words);
  assert.ok(existsSync(join(dir, layout.view(1))), 'nothing was moved');
  // Without --retire, `gc` takes `target` for a job that was retired earlier, and removes it.
  assert.equal((await gc(fixture, '--yes')).status, 0);

  // Simulate an older release's `gc` that was killed after moving the views into the epoch
  // directory.
  renameSync(join(dir, layout.views), join(dir, layout.state(epoch), layout.views));
  const orphaned = await gc(fixture, '--yes');
  assert.equal(orphaned.status, 0, orphaned.words);
  assert.deepEqual(readdirSync(join(dir, 'epochs')), []);
  assert.equal((await run(fixture)).status, 0);
});

test('gc reports what it cannot remove, continues, and exits 66', async (t) => {
  const { path } = makeFixture(t, 2);
  const budget = new CollectionBudget({ filesMax: 1000, secondsMax: 1000 }, () => 0);
  // Not even the root user can remove this file.
  await removeWithinBudget('/proc/version', budget);
  await removeWithinBudget(join(path, 'in'), budget);
  await removeWithinBudget(join(path, 'absent'), budget);
  assert.deepEqual([budget.exitCode, budget.failures.length, budget.removed], [66, 1, 3]);
  assert.ok(!existsSync(join(path, 'in')));
});
