/**
 * Tests faults that have been reported on real clusters, using two mounts that emulate broken locks
 * and stale caches. A lock that fails to exclude must be refused or detected, while a stale cache
 * may only cause delays. `row N` in a title refers to the table in test/fault/field-reports.md.
 */
import assert from 'node:assert/strict';
import {
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { RealDirectory } from '../../src/host/fs/directory.ts';
import { openCoordinationDirectory } from '../../src/host/fs/open.ts';
import {
  isQualification,
  type Qualification,
} from '../../src/base/records/generated/qualification.ts';
import { assertComplete, assertExecutedOnce } from '../process/bad-input-helpers.ts';
import {
  flockstep,
  makeFixture,
  reportIn,
  waitUntil,
  type Running,
} from '../process/cli-helpers.ts';
import { lineOf } from '../support/fs.ts';
import {
  lyingMissing,
  pairsForSuite,
  type LyingSettings,
  type Pair,
} from '../support/lying-mounts.ts';
import { inLongForm } from '../support/long.ts';
import { runToEnd } from '../support/shimmed-run.ts';

const ITEMS = 12;

// The tests run concurrently, because each has its own mounts and mostly waits.
describe(
  'two mounts with faulty locks or stale caches',
  { skip: lyingMissing, concurrency: 3 },
  () => {
    const pairOf = pairsForSuite();

    /** Starts `qualify` on both mounts, with back-to-back renewals. */
    const startQualify = (
      test: TestContext,
      pair: Pair,
      renewals: number,
      more: readonly string[],
    ): Running[] => {
      mkdirSync(join(pair.backing, 'q'), { mode: 0o700 });
      return [pair.a, pair.b].map(({ point }, rank) =>
        flockstep(test, [
          ...['qualify', '--json', '--dir', join(point, 'q'), '--size', '2', '--rank', `${rank}`],
          ...['--renew', `${renewals}`, ...more],
        ]),
      );
    };

    /** Long timeouts, for proofs that must succeed however busy the machine is. */
    const patient = ['--cluster-timeout', '60', '--member-ttl', '60'];
    /** A short timeout, for proofs whose failure may not show until the timeout expires. */
    const brief = ['--cluster-timeout', '6', '--member-ttl', '60'];

    const records = async (
      running: readonly Running[],
    ): Promise<{ status: number | null; record: Qualification }[]> =>
      Promise.all(
        running.map(async ({ ended }) => {
          const { status, stdout, stderr } = await ended;
          const record: unknown = JSON.parse(stdout === '' ? 'null' : stdout);
          assert.ok(isQualification(record), stderr);
          return { status, record };
        }),
      );

    type Lie = readonly [rows: string, name: string, settings: LyingSettings, text: RegExp];
    const LIES: readonly Lie[] = [
      ...inLongForm<Lie>([
        'row 1',
        'are granted to every client at once',
        { locks: 'granted' },
        /(got the lock while another master held it|acquired a lock that is held)/,
      ]),
      [
        'row 1',
        'are never released',
        { locks: 'kept' },
        /contended|reported (?:it )?as locked|locked by another/,
      ],
      ['rows 4 and 5', 'are not supported', { locks: 'ENOSYS' }, /ENOSYS/],
      ['row 3', 'hang', { locks: 'hang' }, /did not return|timed out|no answer/],
    ];

    for (const [rows, name, settings, text] of LIES)
      it(`${rows}: qualify exits with 65 on both clients when locks ${name}`, async (test) => {
        const pair = await pairOf(test, settings);
        const limits = settings.locks === 'hang' || settings.locks === 'kept' ? brief : patient;
        for (const { status, record } of await records(startQualify(test, pair, 0, limits))) {
          assert.deepEqual([status, record.verified], [65, false], record.error?.message);
          assert.match(record.error?.message ?? '', text);
        }
      });

    it('row 1: working locks are verified across two clients, with three renewals', async (test) => {
      const pair = await pairOf(test);
      for (const { status, record } of await records(startQualify(test, pair, 3, patient))) {
        assert.equal(status, 0, JSON.stringify(record.error));
        assert.deepEqual([record.clients, record.syntheticTopology], [2, false]);
        assert.equal(record.generations.length, 4);
      }
    });

    it('row 8: a run completes correctly when file contents, sizes and names become visible late', async (test) => {
      const pair = await pairOf(test, {
        'content-ms': 100,
        'absent-ms': 100,
        'listing-ms': 100,
        'replaced-ms': 300,
      });
      const fixture = makeFixture(test, ITEMS);
      const [root, peer] = await runToEnd(test, fixture, {
        places: [pair.a.point, pair.b.point],
        more: ['--feedback', '--cluster-timeout', '60', '--member-ttl', '60'],
      });
      assert.equal(peer?.status, 0, peer?.stderr);
      assertComplete(root!, join(pair.backing, 'out'), ITEMS);
      assertExecutedOnce(fixture, ITEMS);
    });

    it('row 8: the lock proof succeeds by using new file names when cached contents never refresh', async (test) => {
      const pair = await pairOf(test, { 'content-ms': 600_000 });
      for (const { status, record } of await records(startQualify(test, pair, 1, patient))) {
        assert.equal(status, 0, JSON.stringify(record.error));
        assert.equal(record.generations.length, 2);
      }
    });

    it('row 8: the lock is not verified when neither file contents nor directory listings refresh', async (test) => {
      const pair = await pairOf(test, { 'content-ms': 600_000, 'listing-ms': 600_000 });
      const limits = ['--cluster-timeout', '3', '--member-ttl', '3', '--join-timeout', '4'];
      for (const { status, record } of await records(startQualify(test, pair, 0, limits))) {
        assert.ok([65, 69, 75].includes(status ?? 0), `${status} ${record.error?.message}`);
        assert.equal(record.verified, false);
      }
    });

    it('rows 13 and 14: qualify and run succeed when failed lookups are cached for an hour', async (test) => {
      const pair = await pairOf(test, { 'absent-ms': 3_600_000 });
      // First check that the fault works: a name that was looked up before it existed stays
      // invisible, even after a listing shows it.
      const early = join(pair.b.point, 'early');
      assert.throws(() => statSync(early), /ENOENT/);
      writeFileSync(join(pair.a.point, 'early'), 'there');
      assert.ok(readdirSync(pair.b.point).includes('early'));
      assert.throws(() => statSync(early), /ENOENT/);

      for (const { status, record } of await records(startQualify(test, pair, 2, patient)))
        assert.equal(status, 0, JSON.stringify(record.error));
      const fixture = makeFixture(test, ITEMS);
      const places = [pair.a.point, pair.b.point];
      const [root, peer] = await runToEnd(test, fixture, { places, more: ['--feedback'] });
      assert.equal(peer?.status, 0, peer?.stderr);
      assertComplete(root!, join(pair.backing, 'out'), ITEMS);
    });

    it('row 15: registers stay readable on a mount where a file replaced by rename temporarily disappears', async (test) => {
      const pair = await pairOf(test, { 'replaced-ms': 3_600_000 });
      // First check that the fault works: after an atomic replacement, the file appears to be
      // missing on the other mount.
      const [ours, theirs] = [pair.a, pair.b].map(({ point }) => join(point, 'beat'));
      writeFileSync(ours!, 'one');
      assert.equal(readFileSync(theirs!, 'utf8'), 'one');
      writeFileSync(`${ours}.new`, 'two');
      renameSync(`${ours}.new`, ours!);
      assert.throws(() => readFileSync(theirs!), /ENOENT/);

      const home = await openCoordinationDirectory(join(pair.a.point, 'd'), { create: true });
      const capacity = 4096;
      const register = home.createRegister('registers/1', capacity);
      const reader = new RealDirectory(join(pair.b.point, 'd'));
      let [absent, last, reads] = [0, 0, 0];
      for (let sequence = 1; sequence <= 60; sequence += 1) {
        register.write(lineOf(`frame ${sequence}`, capacity), sequence);
        for (let look = 0; look < 4; look += 1) {
          const bytes = reader.readFresh('registers/1', 2 * capacity + 64);
          reads += 1;
          if (bytes === null) absent += 1;
          else
            for (const [, digits] of Buffer.from(bytes)
              .toString()
              .matchAll(/frame (\d+)/g))
              last = Math.max(last, Number(digits));
          await sleep(3);
        }
      }
      register.close();
      assert.deepEqual([absent, last, reads], [0, 60, 240]);
    });

    it('row 20: wrong link counts and stale attributes do not break exclusive file creation', async (test) => {
      const pair = await pairOf(test, {
        'links-one': 1,
        'attributes-ms': 30_000,
        'whole-seconds': 1,
      });
      const homes = await Promise.all(
        [pair.a, pair.b].map(({ point }) =>
          openCoordinationDirectory(join(point, 'd'), { create: true }),
        ),
      );
      for (let number = 1; number <= 20; number += 1) {
        const path = `views/${number}.json`;
        const outcomes = await Promise.all(
          homes.map((home, index) => home.createOnce(path, Buffer.from(`of ${index}\n`))),
        );
        const winners = outcomes.filter(({ outcome }) => outcome === 'created');
        assert.equal(winners.length, 1, path);
        const reported = outcomes.flatMap((each) =>
          each.outcome === 'created' ? [] : [each.bytes],
        );
        const stands = readFileSync(join(pair.backing, 'd', path));
        for (const bytes of reported) assert.equal(Buffer.compare(bytes, stands), 0);
      }
      const places = [pair.a.point, pair.b.point];
      const fixture = makeFixture(test, ITEMS);
      const [root] = await runToEnd(test, fixture, { places });
      assertComplete(root!, join(pair.backing, 'out'), ITEMS);
    });

    it('row 39: removing a directory that holds a deleted but open file returns false instead of throwing', async (test) => {
      const pair = await pairOf(test);
      const home = await openCoordinationDirectory(join(pair.a.point, 'd'), { create: true });
      await home.makeDirectory('epochs/some');
      const path = join(pair.a.point, 'd/epochs/some/open');
      writeFileSync(path, 'still read');
      const descriptor = openSync(path, 'r');
      try {
        unlinkSync(path);
        const [hidden, ...others] = readdirSync(join(pair.a.point, 'd/epochs/some'));
        assert.match(hidden ?? '', /^\.fuse_hidden/);
        assert.deepEqual(others, []);
        assert.equal(await home.removeDirectory('epochs/some'), false);
        assert.equal(readFileSync(descriptor, 'utf8'), 'still read');
      } finally {
        closeSync(descriptor);
      }
      await waitUntil(
        () => readdirSync(join(pair.backing, 'd/epochs/some')).length === 0,
        'its end',
      );
      assert.equal(await home.removeDirectory('epochs/some'), true);
    });

    it('row 41: --watch picks up inputs written by another client without a file system event', async (test) => {
      const pair = await pairOf(test);
      const input = join(pair.a.point, 'in');
      mkdirSync(input);
      writeFileSync(join(input, 'first'), 'first\n');
      const fixture = makeFixture(test, 0);
      const place = pair.a.point;
      const run = flockstep(test, [
        ...['run', '--input', input, '--output', join(place, 'out'), '--dir', join(place, 'dir')],
        ...['--workers', '1', '--json', '--progress', 'none'],
        ...['--watch', '--', fixture.quick, '{}'],
      ]);
      await waitUntil(
        () => fixture.executions().length === 1 || run.child.exitCode !== null,
        'the first input',
      );
      assert.equal(run.child.exitCode, null, run.words());
      for (const name of ['second', 'third']) {
        writeFileSync(join(pair.b.point, 'in', name), `${name}\n`);
        await waitUntil(() => fixture.executions().includes(name), name);
      }
      run.child.kill('SIGTERM');
      const ended = await run.ended;
      assert.equal(ended.status, 75, ended.stderr);
      const { published, failed } = reportIn(ended);
      assert.deepEqual([published, failed], [3, 0]);
      assert.deepEqual(fixture.executions().toSorted(), ['first', 'second', 'third']);
    });
  },
);
