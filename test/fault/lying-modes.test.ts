/**
 * Tests two modes of the fault-injecting ("lying") file system that field-reports.md does not
 * cover: lost locks and refused writes. Checks that each mode works as described, and how a
 * complete run handles it.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { isFlockstepError } from '../../src/base/errors/errors.ts';
import { openCoordinationDirectory } from '../../src/host/fs/open.ts';
import { FileLocks } from '../../src/host/fs/locks/locks.ts';
import { assertComplete } from '../process/bad-input-helpers.ts';
import { makeFixture, waitUntil, type Ended, type Fixture } from '../process/cli-helpers.ts';
import {
  lyingMissing,
  pairsForSuite,
  type LyingSettings,
  type Pair,
} from '../support/lying-mounts.ts';
import { runToEnd, startRun } from '../support/shimmed-run.ts';
import { linesIn } from '../support/fs.ts';
import { inLongForm } from '../support/long.ts';

const ITEMS = 16;

/**
 * Logs each execution outside the mounts. The fourth and later executions wait for `fixture.allow`.
 * The fixture's path has a prefix, or the changes in that directory would outdate the results.
 */
const SCRIPT = `cd "\${2#in:}" || exit; echo x >>x
[ "$(wc -l <x)" -lt 4 ] || until [ -e go ]; do sleep 0.1; done
sleep 0.4; cat "$1"`;
const slowCommand = (fixture: Fixture): string[] => [
  'sh',
  '-c',
  SCRIPT,
  'sh',
  '{}',
  `in:${fixture.path}`,
];
const hasBegun = (fixture: Fixture, items: number) => (): boolean =>
  linesIn(join(fixture.path, 'x')).length >= items;

const begin = (test: TestContext, pair: Pair, more: readonly string[]) => {
  const fixture = makeFixture(test, ITEMS);
  const places = [pair.a.point, pair.b.point];
  for (const part of ['dir', 'out']) mkdirSync(join(pair.backing, part), { mode: 0o700 });
  const words = { places, more, command: slowCommand(fixture) };
  return { fixture, words, running: startRun(test, fixture, words) };
};

/** Clears the faults, resumes the job, and asserts that no result is missing or duplicated. */
const complete = async (
  test: TestContext,
  pair: Pair,
  { fixture, words }: Pick<ReturnType<typeof begin>, 'fixture' | 'words'>,
): Promise<void> => {
  pair.set({});
  const [root] = await runToEnd(test, fixture, {
    ...words,
    masters: 1,
    more: [...words.more, '--workers', '4'],
  });
  assertComplete(root as Ended, join(pair.backing, 'out'), ITEMS);
};

describe('modes of the fault-injecting file system', { skip: lyingMissing, concurrency: 2 }, () => {
  const pairOf = pairsForSuite();

  it('in lost-lock mode, another client can take a held lock, and the former holder then sees contention', async (test) => {
    const pair = await pairOf(test);
    const [ours, theirs] = [pair.a, pair.b].map(({ point }) => new FileLocks(point));
    const first = await ours!.open('lock', { create: true });
    const second = await theirs!.open('lock', { create: false });
    assert.equal((await first.tryExclusive()).kind, 'acquired');
    assert.equal((await second.tryExclusive()).kind, 'contended');
    pair.set({ locks: 'lost' });
    // The lock is lost at the next operation on the holder's mount.
    statSync(pair.a.point);
    assert.equal((await second.tryExclusive()).kind, 'acquired');
    assert.equal((await first.tryExclusive()).kind, 'contended');
    // After that, locks work correctly again.
    await second.close();
    assert.equal((await first.tryExclusive()).kind, 'acquired');
    const third = await theirs!.open('lock', { create: false });
    assert.equal((await third.tryExclusive()).kind, 'contended');
    await first.close();
    assert.equal((await third.tryExclusive()).kind, 'acquired');
    await third.close();
  });

  it('every item gets exactly one result when locks are repeatedly lost during a run', async (test) => {
    const pair = await pairOf(test);
    const job = begin(test, pair, ['--renew-interval', '1', '--member-ttl', '15']);
    await waitUntil(hasBegun(job.fixture, 4), 'some items');
    job.fixture.allow();
    let isOver = false;
    const all = Promise.all(job.running.map(({ ended }) => ended)).finally(() => (isOver = true));
    while (!isOver) {
      pair.set({ locks: 'lost' });
      await sleep(60);
      pair.set({});
      await sleep(60);
    }
    for (const { status, stderr } of await all)
      assert.ok([0, 70, 75].includes(status ?? -1), stderr);
    await complete(test, pair, job);
  });

  for (const [errno, code] of [
    ['EROFS', 'E_STORE'],
    ['EIO', 'E_STORE'],
    ['EACCES', 'E_STORE'],
    ['ENOSPC', 'E_NO_SPACE'],
    ['EDQUOT', 'E_NO_SPACE'],
  ] as const)
    it(`writes that fail with ${errno} are reported as ${code} and change nothing, while reads still work`, async (test) => {
      const pair = await pairOf(test);
      const home = await openCoordinationDirectory(join(pair.a.point, 'd'), { create: true });
      await home.createOnce('views/1.json', Buffer.from('first\n'));
      const register = home.createRegister('registers/1', 4096);
      pair.a.set({ changes: errno });
      const before = readdirSync(join(pair.backing, 'd', 'views'));
      const line = Buffer.alloc(4096, ' ');
      line[4095] = 0x0a;
      const changes: (() => unknown)[] = [
        () => home.createOnce('views/2.json', Buffer.from('second\n')),
        () => home.makeDirectory('epochs/a'),
        () => home.remove('views/1.json'),
        () => register.write(line, 1),
        () => home.createRegister('registers/2', 4096),
      ];
      for (const change of changes)
        await assert.rejects(
          async () => change(),
          (error) =>
            isFlockstepError(error) && error.code === code && error.message.includes(errno),
          change.toString(),
        );
      assert.deepEqual(readdirSync(join(pair.backing, 'd', 'views')), before);
      assert.equal(Buffer.from(home.readFresh('views/1.json', 64) ?? '').toString(), 'first\n');
      pair.a.set({});
      assert.equal((await home.createOnce('views/2.json', Buffer.from('2\n'))).outcome, 'created');
      assert.equal(readFileSync(join(pair.backing, 'd/views/2.json'), 'utf8'), '2\n');
      register.close();
    });

  const refusals: readonly LyingSettings[] = [
    { changes: 'EDQUOT' },
    ...inLongForm({ changes: 'EROFS' }),
  ];
  for (const settings of refusals)
    it(`both masters stop when writes fail with ${settings.changes} mid-run, and the job can be resumed`, async (test) => {
      const pair = await pairOf(test);
      const job = begin(test, pair, ['--renew-interval', '2', '--member-ttl', '6']);
      await waitUntil(hasBegun(job.fixture, 4), 'some items');
      pair.set(settings);
      job.fixture.allow();
      const ends = await Promise.all(job.running.map(({ ended }) => ended));
      for (const { status, stderr } of ends) {
        assert.ok([68, 69, 70, 75].includes(status ?? -1), `${status}: ${stderr}`);
        assert.match(stderr, new RegExp(settings.changes ?? ''));
      }
      writeFileSync(join(pair.backing, 'witness'), '');
      await complete(test, pair, job);
    });
});
