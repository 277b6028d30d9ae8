/**
 * Crashes a job at each file call made while processing its items, then resumes it. No item may be
 * lost, no item reported as done may be missing or run again, and each result must exist exactly
 * once. This must also hold after a power failure, which preserves only synced data.
 *
 * By default, a few calls of each job are tried; with FLOCKSTEP_TEST_LONG=1, all are.
 *
 * strace records each call that changes the output directory. For every prefix of those calls, the
 * test builds the tree that a crash would leave, under one of three loss models: `kill` keeps all
 * writes, `power` keeps only synced data and names, and `some` also keeps a seeded random part of
 * the rest (names without data, short files, lost removals).
 */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { after, describe, it } from 'node:test';
import { buildShim, shimMissing } from '../../src/testing/faults/index.ts';
import { judge } from '../support/losses/judge.ts';
import { FAILING_SYNCS, jobs, keptNames } from '../support/losses/jobs.ts';
import { strikeOne } from '../support/losses/one-master.ts';
import { hasFailedSync, makeScratch, recordJob, type Recording } from '../support/losses/record.ts';
import {
  LOSSES,
  caseAt,
  casesOf,
  firstCase,
  isAtFirstEnding,
  isAtFirstFiles,
  isAtFirstLong,
  sampleOf,
  strike,
  type Landmark,
} from '../support/losses/sweep.ts';
import { isTraceable } from '../support/losses/trace.ts';
import { amount, isLong } from '../support/long.ts';
import { removeTree } from '../support/remove-tree.ts';

/** The number of crashes to try for each job and loss model. */
const CASES = amount('FLOCKSTEP_LOSSES', 1, Infinity);
const SEED = Number(process.env['FLOCKSTEP_FIRST_SEED'] ?? 1);
/**
 * The number of file calls at which to kill one master while the other survives. The larger value
 * is roughly how many calls a master makes after its first command.
 */
const CALLS = amount('FLOCKSTEP_LOSSES', 2, 300);
/**
 * By default, only a few widely spaced calls are tried. The step is odd, so that both ranks get
 * killed.
 */
const CALL_STEP = isLong ? 1 : 17;
/** These jobs run concurrently, because they mostly wait for the killed master to time out. */
const AT_ONCE = 4;
const PHASES = ['before', 'half', 'after'] as const;

/**
 * The default is `power` alone, because a job that survives it survives most states that the other
 * models produce.
 */
const lossesTried = isLong ? LOSSES : (['power'] as const);
/**
 * The single-item jobs, each with the crash that shows why its syncs are needed. By default, no
 * other crash is tried for them.
 */
const STORED_CRASHES: Readonly<Record<string, Landmark>> = {
  failed: isAtFirstEnding,
  hushed: isAtFirstEnding,
  upgraded: ({ isOver }) => isOver,
};
const jobsTried = jobs.filter(
  ({ name }) => isLong || name === 'two' || name === 'client' || name in STORED_CRASHES,
);
/**
 * Selects the moment at which a user can first rely on an item. A crash there exposes most missing
 * syncs.
 */
const isReliedOn: Landmark = ({ results, items }) => results.size + items.size > 0;

/** Rewrites a recording as if the disk acknowledged every sync without performing it. */
const withoutSyncs = (recording: Recording): Recording => ({
  ...recording,
  acts: recording.acts.map((act) => ({
    ...act,
    changes: act.changes.filter(({ kind }) => kind !== 'sync'),
  })),
});

describe(
  'all masters crashing at once',
  { skip: !isTraceable() && 'strace traces nothing here' },
  () => {
    for (const job of jobsTried)
      it(`a crash at any file operation loses no results of the sample job "${job.name}" @mutants-${job.name}`, async () => {
        const recording = await recordJob(job);
        const stored = STORED_CRASHES[job.name];
        const isSampled = isLong || stored === undefined;
        const cases = isSampled ? sampleOf(casesOf(recording, lossesTried, SEED), CASES, SEED) : [];
        cases.push(firstCase(recording, stored ?? isReliedOn, 'power'));
        if (job.name === 'two')
          cases.push(
            ...[isAtFirstFiles, isAtFirstLong].map((fits) => firstCase(recording, fits, 'power')),
          );
        const failures = await strike(recording, cases);
        assert.deepEqual(
          failures.map(({ text }) => text),
          [],
        );
        if (job.name !== 'client') return;
        const reported = recording.acts.findLastIndex(({ text }) => text === 'write told') + 1;
        const { crash } = caseAt(withoutSyncs(recording), reported, 'power');
        const scratch = makeScratch();
        try {
          const faults = (await judge(job, crash, join(scratch, 'job'))).join('\n');
          assert.match(
            faults,
            /text-1 was told as done and was run again/,
            'nothing synced: noticed',
          );
          assert.match(faults, /text-1 had a visible result and was run again/);
        } finally {
          rmSync(scratch, { recursive: true, force: true });
        }
      });

    it('output stored under its original file names survives a crash once the item is reported as done @mutants', async () => {
      const cases = casesOf(await recordJob(keptNames), LOSSES, SEED);
      assert.equal(Math.max(...cases.map(({ crash }) => crash.reported.items.size)), 2);
      for (const { crash, last, loss } of cases) {
        const names = [...crash.left.keys()].map((path) => basename(path));
        const missing = [...crash.reported.items].filter((name) => !names.includes(name));
        assert.deepEqual(missing, [], `after ${last}, with the loss ${loss}`);
      }
    });
  },
);

const failingSyncs: readonly (readonly [job: string, step: string])[] = isLong
  ? Object.keys(FAILING_SYNCS).flatMap((step) => [
      ['failures', step] as const,
      // The results of table rows are never moved to history/.
      ...(step === 'history' ? [] : [['failures-table', step] as const]),
    ])
  : [['failures-table', 'result']];

describe(
  'a failing sync',
  { skip: isTraceable() ? shimMissing() : 'strace traces nothing here' },
  () => {
    for (const [name, failingSync] of failingSyncs)
      it(`a crash after a failed sync (${failingSync}) loses no results of the sample job "${name}" @mutants-${name}`, async () => {
        const job = jobs.find((each) => each.name === name);
        assert.ok(job !== undefined);
        const recording = await recordJob(job, { failingSync });
        assert.ok(hasFailedSync(recording), 'a sync has failed');
        const count = amount('FLOCKSTEP_LOSSES', 1, 5);
        const cases = sampleOf(casesOf(recording, lossesTried, SEED), count, SEED);
        assert.deepEqual(
          (await strike(recording, cases)).map(({ text }) => text),
          [],
        );
      });
  },
);

describe('one of two masters crashing', { skip: shimMissing() }, () => {
  const scratch = makeScratch();
  after(() => removeTree(scratch));

  it('no results are lost when one of two masters is killed during a file operation', async (context) => {
    const shim = buildShim(scratch);
    const found: string[] = [];
    let kills = 0;
    const calls = Array.from({ length: CALLS }, (_, index) => (index + 1) * CALL_STEP).values();
    const work = async (): Promise<void> => {
      for (const call of calls) {
        const phase = PHASES[(call + SEED) % PHASES.length] ?? 'before';
        const rank = call % 2 === 0 ? 0 : 1;
        const place = join(scratch, `job-${call}`);
        const { struck, faults } = await strikeOne({ rank, call, phase }, shim, place);
        if (struck !== '') kills += 1;
        if (faults.length > 0)
          found.push(`master ${rank}, call ${call} (${struck}): ${faults.join('; ')}`);
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, work));
    context.diagnostic(`${kills} of ${CALLS} jobs came to their call`);
    assert.ok(kills > 0, 'a master was killed');
    assert.deepEqual(found, []);
  });
});
