/**
 * Tests conflicting masters (too many, with duplicate ranks, or from different runs), and stop
 * signals at various times.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import {
  allEnded,
  assertComplete,
  assertExecutedOnce,
  assertRefused,
  directoryOf,
  makePaths,
  master,
  masters,
  visibleResults,
  masterWords,
  type MasterWords,
} from '../bad-input-helpers.ts';
import { masterHere, mastersHere } from '../masters-here.ts';
import { makeFixture, reportIn, waitUntil, type Fixture, begun } from '../cli-helpers.ts';
import { untilListed } from '../../support/listed.ts';
import { isLong } from '../../support/long.ts';
import { isRunning } from '../../support/processes.ts';
import { command } from '../../support/command.ts';
import { namesIn } from '../../support/fs.ts';

const patient = (fixture: Fixture): MasterWords => ({
  command: [fixture.patient, '{}'],
});

const untilFirstAnnounced = (fixture: Fixture): Promise<void> =>
  waitUntil(
    () => namesIn(join(directoryOf(fixture), 'roster', 'one')).length === 1,
    'the first master',
  );

test('an out-of-range --rank or --size is a usage error', async (t) => {
  const fixture = makeFixture(t, 2);
  makePaths(fixture);
  const rank = await command(masterWords(fixture, { size: 2, rank: 2 }));
  assertRefused(rank, 'E_USAGE', /--rank 2 .* 2/);
  const many = await command(masterWords(fixture, { size: 1025 }));
  assertRefused(many, 'E_USAGE', /--size "1025" .* 1024/);
  const none = await command(masterWords(fixture, { size: 0 }));
  assertRefused(none, 'E_USAGE', '--size "0"');
});

test('when two masters claim the same rank, all masters exit with an error that names both processes', async (t) => {
  const fixture = makeFixture(t, 3);
  makePaths(fixture);
  const claim = (rank: number) => master(t, fixture, { size: 3, rank });
  const first = claim(0);
  // Wait until the first master has announced itself, so that the next two see it and it learns why
  // they exit.
  await untilFirstAnnounced(fixture);
  const running = [first, claim(1), claim(1)];
  const pids = running.slice(1).map(({ child }) => String(child.pid));
  for (const ended of await allEnded(running))
    assertRefused(ended, 'E_IN_USE', 'rank 1', hostname(), ...pids.map((pid) => `pid ${pid}`));
  const [ended] = await mastersHere(t, fixture, { size: 3 });
  assert.ok(ended !== undefined);
  assertComplete(ended, fixture.output, 3);
  assertExecutedOnce(fixture, 3);
});

test('an active run admits masters with the same run ID and rejects all others', async (t) => {
  const fixture = makeFixture(t, 4);
  makePaths(fixture);
  const first = masters(t, fixture, { size: 2, run: 'first', ...patient(fixture) });
  await waitUntil(() => begun(fixture) === 2, 'the first run to work');
  const joining = mastersHere(t, fixture, { size: 2, run: 'first', ...patient(fixture) });
  // The error may name any live member, including the masters that have just joined.
  const pids = [process, ...first.map(({ child }) => child)].map(({ pid }) => `pid ${pid}`);
  const names = (text: string): boolean => pids.some((pid) => text.includes(pid));
  const late = await Promise.all([
    mastersHere(t, fixture, { size: 2, run: 'second', ...patient(fixture) }),
    masterHere(t, fixture, { size: 1, run: 'third', ...patient(fixture) }),
  ]);
  for (const ended of late.flat()) {
    assertRefused(ended, 'E_IN_USE', /in use by another run \(first\)/, hostname());
    assert.ok(names(ended.stderr), ended.stderr);
  }
  await waitUntil(() => begun(fixture) === 4, 'those who joined to work');
  fixture.allow();
  const [root, ...others] = [...(await allEnded(first)), ...(await joining)];
  assert.ok(root !== undefined);
  assertComplete(root, fixture.output, 4);
  for (const { status, stderr } of others) assert.equal(status, 0, stderr);
  assertExecutedOnce(fixture, 4);
});

test('when two runs start at once, one completes the job and the other fails with E_IN_USE', async (t) => {
  const fixture = makeFixture(t, 4);
  makePaths(fixture);
  const runs = ['red', 'blue'].map((run) =>
    mastersHere(t, fixture, { size: 2, run, ...patient(fixture) }),
  );
  await waitUntil(() => begun(fixture) === 2, 'one of the runs to work');
  const losers = await Promise.race(runs);
  for (const ended of losers)
    assertRefused(ended, 'E_IN_USE', /in use by another run \((red|blue)\)|gave up/, hostname());
  fixture.allow();
  const ends = await Promise.all(runs);
  const winners = ends.filter(([root]) => root?.status === 0);
  assert.equal(winners.length, 1);
  assertComplete(winners[0]?.[0] as NonNullable<(typeof losers)[0]>, fixture.output, 4);
  assertExecutedOnce(fixture, 4);
});

const ROUNDS = isLong ? 5 : 1;

test('three masters started together without ranks agree on one view and complete the job', async (t) => {
  for (let round = 0; round < ROUNDS; round++) {
    const fixture = makeFixture(t, 6);
    makePaths(fixture);
    const running = [0, 1, 2].map(() => master(t, fixture, { size: 3, rank: null }));
    const ends = await allEnded(running);
    assert.deepEqual(
      ends.map(({ status }) => status),
      [0, 0, 0],
      ends.map(({ stderr }) => stderr).join(''),
    );
    const root = ends.filter(({ stdout }) => stdout !== '').map(reportIn)[0];
    assert.deepEqual([root?.items, root?.published, root?.failed], [6, 6, 0]);
    assert.equal(visibleResults(fixture.output).length, 6);
    assertExecutedOnce(fixture, 6);
    assert.deepEqual(readdirSync(join(directoryOf(fixture), 'views')), ['1.json']);
  }
});

/** Counts the masters whose register (state file) shows that they are draining. */
const draining = (fixture: Fixture): number => {
  const registers = join(directoryOf(fixture), 'registers');
  // Skip the directories in which masters write register updates under fresh names.
  return readdirSync(registers)
    .filter((name) => name.endsWith('.json'))
    .filter((name) =>
      readFileSync(join(registers, name), 'utf8').includes('"lifecycle":"draining"'),
    ).length;
};

const resumes = async (t: TestContext, fixture: Fixture, items: number, size: number) => {
  const [ended] = await mastersHere(t, fixture, { size, ...patient(fixture) });
  assert.ok(ended !== undefined);
  assertComplete(ended, fixture.output, items);
  assertExecutedOnce(fixture, items);
};

for (const [name, more, asked] of [
  ['sending SIGTERM to every master', [], [0, 1]],
  ['with --fail-fast, sending SIGTERM only to root', ['--fail-fast'], [0]],
] as const)
  test(`${name} drains all masters: running items finish, and the next run does the rest`, async (t) => {
    const fixture = makeFixture(t, 7);
    makePaths(fixture);
    const running = masters(t, fixture, { size: 2, more, ...patient(fixture) });
    await waitUntil(() => begun(fixture) === 2, 'two commands to begin');
    await untilListed(fixture.output, directoryOf(fixture));
    for (const rank of asked) running[rank]?.child.kill('SIGTERM');
    await waitUntil(() => draining(fixture) === 2, 'both to drain');
    fixture.allow();
    for (const ended of await allEnded(running))
      assertRefused(ended, 'E_INTERRUPTED', /with 5 items left/);
    assert.equal(visibleResults(fixture.output).length, 2, 'what ran was published');
    await resumes(t, fixture, 7, 1);
  });

test('--fail-fast: a second SIGTERM kills the commands without marking their items as failed', async (t) => {
  const fixture = makeFixture(t, 4);
  makePaths(fixture);
  const running = masters(t, fixture, { size: 2, more: ['--fail-fast'], ...patient(fixture) });
  await waitUntil(() => begun(fixture) === 2, 'two commands to begin');
  await untilListed(fixture.output, directoryOf(fixture));
  const commands = fixture.executions().map((line) => Number(line.replace('begin ', '')));
  running[1]?.child.kill('SIGTERM');
  await waitUntil(() => draining(fixture) === 2, 'both to drain');
  running[1]?.child.kill('SIGTERM');
  for (const ended of await allEnded(running))
    assertRefused(ended, 'E_INTERRUPTED', /with 4 items left/);
  for (const pid of commands) assert.ok(!isRunning(pid), `command ${pid} was ended`);
  fixture.allow();
  await resumes(t, fixture, 4, 2);
});

test('SIGTERM to one master that is waiting for peers stops all waiting masters immediately', async (t) => {
  const fixture = makeFixture(t, 3);
  makePaths(fixture);
  const words = { size: 3, more: ['--join-timeout', '3600'] };
  const running = [0, 1].map((rank) => master(t, fixture, { ...words, rank }));
  const registers = join(directoryOf(fixture), 'registers');
  const areMeeting = (): boolean =>
    readdirSync(directoryOf(fixture)).includes('registers') &&
    readdirSync(registers).filter((name) => {
      if (!name.endsWith('.json')) return false;
      const text = readFileSync(join(registers, name), 'utf8');
      return /"seen":\["/.test(text);
    }).length === 2;
  await waitUntil(areMeeting, 'the two to see each other');
  running[1]?.child.kill('SIGTERM');
  const ends = await allEnded(running);
  for (const ended of ends) assertRefused(ended, 'E_INTERRUPTED', /stopped on request before/);
  fixture.allow();
  await resumes(t, fixture, 3, 3);
});
