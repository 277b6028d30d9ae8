/** Tests `flockstep leases` on running and dead jobs, and with invalid arguments or directories. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, readdirSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { sealRecord } from '../../../src/base/records/envelope.ts';
import { isLeases, type Leases } from '../../../src/base/records/generated/leases.ts';
import { golden } from '../../support/golden.ts';
import {
  askUntil,
  flockstep,
  makeFixture,
  masterOf,
  reportIn,
  waitUntil,
  type Ended,
  type Fixture,
  type Running,
  begun,
} from '../cli-helpers.ts';
import { command } from '../../support/command.ts';

const directoryOf = ({ path }: Fixture): string => join(path, 'dir');

/**
 * Starts a run. With such a long TTL, a master notices that a lease was released only when it
 * completes the item.
 */
const run = (t: TestContext, fixture: Fixture, program: string, masters = 1): Running =>
  flockstep(t, [
    ...['run', '--input', fixture.input, '--output', fixture.output, '--dir', directoryOf(fixture)],
    ...['--masters', String(masters), '--workers', '1', '--member-ttl', '3600', '--json'],
    ...['--timeout', '300', '--progress', 'none', '--', program, '{}'],
  ]);

const leases = (...words: readonly string[]): Promise<Ended> => command(['leases', ...words]);

const recordIn = (ended: Ended): Leases => {
  const record: unknown = JSON.parse(ended.stdout);
  assert.ok(isLeases(record), ended.stdout);
  return record;
};

/** Kills every master of a run, and waits for the run to exit. */
const killAll = async (running: Running, masters: number): Promise<void> => {
  const { child } = running;
  const pids = Array.from({ length: masters }, (_, rank) => masterOf(child, rank) ?? child.pid);
  for (const pid of pids) process.kill(pid ?? 0, 'SIGKILL');
  await running.ended;
};

test("releasing a lease in a running job reruns the item and rejects the previous holder's result @gate", async (t) => {
  const fixture = makeFixture(t, 2);
  const dir = directoryOf(fixture);
  const running = run(t, fixture, fixture.patient, 2);
  await waitUntil(() => begun(fixture) === 2, 'both items to run');
  const listed = await askUntil(
    async () => recordIn(await leases('list', dir, '--json')),
    (record) => record.leases.every(({ lifecycle }) => lifecycle !== 'qualifying'),
  );
  assert.deepEqual([listed.exitCode, listed.leasesCount, listed.dryRun], [0, 2, true]);
  assert.deepEqual(new Set(listed.leases.map(({ master }) => master?.rank)), new Set([0, 1]));
  for (const lease of listed.leases) {
    assert.deepEqual([lease.phase, lease.token, lease.expired], ['leased', 1, false]);
    assert.deepEqual([lease.lifecycle, lease.since?.view, lease.outcome], ['running', 1, null]);
    assert.equal(lease.alive, true);
  }
  const [target] = listed.leases.filter(({ master }) => master?.rank === 1);
  assert.ok(target !== undefined);
  const one = recordIn(await leases('list', dir, '--json', '--master', '1'));
  assert.deepEqual(one.leases, [target]);
  const dry = await flockstep(t, ['leases', 'release', dir, target.name ?? '']).ended;
  assert.equal(dry.status, 0, dry.stderr);
  assert.match(dry.stdout, /would release 1 lease in job \w+; pass --yes/);
  const unchanged = recordIn(await leases('list', dir, '--json'));
  assert.deepEqual(unchanged.leases, listed.leases, 'and nothing was changed');
  const done = recordIn(await leases('release', dir, target.item.slice(0, 8), '--yes', '--json'));
  assert.deepEqual([done.exitCode, done.leases[0]?.outcome], [0, 'released']);
  const left = await leases('list', dir, target.item, '--json');
  assert.deepEqual([left.status, recordIn(left).leasesCount], [1, 0]);
  const again = await leases('release', dir, target.item, '--yes');
  assert.equal(again.status, 1);
  golden(t, again.stderr);
  fixture.allow();
  const ended = await running.ended;
  assert.equal(ended.status, 0, ended.stderr);
  const report = reportIn(ended);
  assert.equal(report.published, 2);
  const inputs = fixture.executions().filter((line) => line.startsWith('input'));
  assert.equal(inputs.length, 3, 'the released item ran twice');
  const results = readdirSync(join(fixture.output, 'results'), { recursive: true });
  assert.equal(results.filter((name) => String(name).endsWith('.json')).length, 2);
  const refused = report.staleRefused;
  assert.equal(refused, 1, 'the old completion is refused and counted');
  const verified = await command(['verify', dir, '--output', fixture.output]);
  assert.equal(verified.status, 0, verified.stdout + verified.stderr);
});

/** Returns the path and content of the last transaction in each shard. */
const lastTransactions = (dir: string): { path: string; record: Record<string, unknown> }[] => {
  const epochs = join(dir, 'epochs');
  const ledger = join(epochs, readdirSync(epochs)[0] ?? '', 'ledger');
  return readdirSync(ledger).flatMap((shard) => {
    const [segment = ''] = readdirSync(join(ledger, shard));
    const folder = join(ledger, shard, segment);
    const numbers = readdirSync(folder)
      .filter((name) => name.endsWith('.json'))
      .map((name) => Number.parseInt(name, 10));
    const path = join(folder, `${Math.max(0, ...numbers)}.json`);
    if (numbers.length === 0) return [];
    return [{ path, record: JSON.parse(readFileSync(path, 'utf8')) as Record<string, unknown> }];
  });
};

test('leases release frees the leases of a dead job, except those already committing', async (t) => {
  const fixture = makeFixture(t, 2);
  const dir = directoryOf(fixture);
  const running = run(t, fixture, fixture.patient, 2);
  await waitUntil(() => begun(fixture) === 2, 'both items to run');
  await askUntil(
    async () => recordIn(await leases('list', dir, '--json')),
    (record) => record.leases.every(({ lifecycle }) => lifecycle === 'running'),
  );
  await killAll(running, 2);
  const listed = recordIn(await leases('list', dir, '--json'));
  assert.equal(listed.leasesCount, 2);
  assert.ok(
    listed.leases.every(({ alive, lifecycle }) => alive === false && lifecycle === 'running'),
    'what their registers say is no sign of life',
  );
  assert.match((await leases('list', dir)).stdout, /by master 0 \(.*, no heartbeat\)/);
  const table = await command(['results', fixture.output, '--dir', dir, '--all']);
  assert.match(table.stdout, /waiting/);
  assert.doesNotMatch(table.stdout, /running/, 'nobody runs them any more');
  // Simulate a master that committed a result in its last transaction before dying.
  const decided = listed.leases[0];
  const place = lastTransactions(dir).find(({ record }) =>
    JSON.stringify(record['operations']).includes(decided?.item ?? ''),
  );
  assert.ok(decided !== undefined && place !== undefined);
  const { digest: previous, ...rest } = place.record;
  const { item, token } = decided;
  const commit = { kind: 'commit', item, token, record: 'a'.repeat(64) };
  const next = {
    ...rest,
    number: (rest['number'] as number) + 1,
    previous,
    incarnation: decided.incarnation,
    operations: [commit],
  };
  writeFileSync(
    join(place.path, `../${next.number}.json`),
    sealRecord(next as Parameters<typeof sealRecord>[0]),
  );
  const named = await leases('release', dir, item, '--yes');
  assert.equal(named.status, 1);
  golden(t, named.stderr);
  const all = await leases('release', dir, '--all', '--yes', '--json');
  assert.equal(all.status, 1);
  const outcomes = new Map(recordIn(all).leases.map((lease) => [lease.item, lease.outcome]));
  assert.equal(outcomes.get(item), 'decided');
  assert.equal([...outcomes.values()].filter((outcome) => outcome === 'released').length, 1);
  const after = recordIn(await leases('list', dir, '--json'));
  assert.deepEqual(
    after.leases.map(({ phase }) => phase),
    ['committing'],
  );
});

test('flockstep leases rejects invalid arguments and directories', async (t) => {
  const fixture = makeFixture(t, 1);
  const dir = directoryOf(fixture);
  const finished = await run(t, fixture, fixture.quick).ended;
  assert.equal(finished.status, 0, finished.stderr);
  const empty = join(fixture.path, 'empty');
  mkdirSync(empty);
  const table: readonly (readonly [string[], number])[] = [
    [[], 2],
    [['list'], 69],
    [['show', dir], 2],
    [['release', dir], 2],
    [['release', dir, '--all', '--master', '0'], 2],
    [['release', dir, 'abcd', '--all'], 2],
    [['release', dir, ''], 2],
    [['list', dir, '--yes'], 2],
    [['list', dir, '--master', '7'], 2],
    [['list', dir, '--master', 'x'], 2],
    [['release', dir, 'abc', '--yes'], 2],
    [['release', dir, 'nothing\nsuch'], 2],
    [['list', join(fixture.path, 'absent')], 69],
    [['list', empty], 69],
    [['release', empty, '--all', '--yes'], 69],
    [['list', dir, 'nope'], 2],
    [['list', dir], 0],
    [['release', dir, '--all', '--yes'], 0],
  ];
  for (const [words, status] of table) {
    const ended = await leases(...words);
    assert.equal(ended.status, status, `${words.join(' ')}: ${ended.stderr}`);
    const reported = ended.status === 0 ? ended.stdout : ended.stderr;
    golden(t, reported);
    assert.equal(reported.split('\n').length, 2, `one line: ${reported}`);
  }
  assert.deepEqual(readdirSync(empty), [], 'nothing was made of what is not ours');
  const [damaged] = lastTransactions(dir);
  truncateSync(damaged?.path ?? '', 20);
  const named = await leases('list', dir);
  assert.equal(named.status, 69);
  assert.match(named.stderr, /ledger transaction.*E_RECORD/);
});
