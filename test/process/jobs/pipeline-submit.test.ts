/**
 * Tests submitted steps whose upstream job or own directory changes before they run. Uses a fake
 * Slurm.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { findBatchDependencies } from '../../../src/jobs/batch/earlier-steps.ts';
import { runProgram } from '../../../src/jobs/batch/program.ts';
import { StoredSubmission } from '../../../src/jobs/batch/submission.ts';
import { pbs } from '../../../src/jobs/batch/systems/pbs.ts';
import { openCoordinationForReading } from '../../../src/host/fs/open.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { setUp } from '../submit-fixture.ts';

test('when a local run finishes, it queues the submitted steps that were waiting for it, except those already run locally', (context) => {
  const { run, lines } = setUp(context);
  run(`set -e; trap 'touch go' EXIT
    flockstep run --output a --workers 2 -- sh -c 'touch up; until [ -e {} ]; do sleep 0.2; done' ::: up go &
    until [ -e up ]; do sleep 0.2; done
    flockstep submit --from a --output b -- echo old
    flockstep submit --from b --gather --output c -- sh -c 'cat {}/*/stdout >ran'
    flockstep run --from a --output b -- sh -c 'touch begun; echo new' &
    until [ -e begun ]; do sleep 0.2; done
    touch go; wait`);
  assert.equal(lines('queue').length, 1);
  run('begin $(cut -d"|" -f1 queue) && flockstep wait b && flockstep wait c');
  assert.deepEqual(lines('ran'), ['new', 'new']);
});

test('resubmitting after a rejected input is deleted unblocks downstream steps, even if no item needs to run', (context) => {
  const { run, lines } = setUp(context);
  run(`set -e; mkdir fq; echo ann >fq/ann; ln -s none fq/bob
    flockstep run --input fq --output a -- cat {} || [ $? = 1 ]
    rm fq/bob; flockstep submit --input fq --output a -- cat {}; flockstep wait a
    flockstep submit --from a --gather --output b -- cat {}/ann/stdout`);
  assert.equal(lines('queue').length, 2, 'one batch job records the inputs of the first step');
});

test('a step uses scheduler dependencies on Slurm, but not on PBS or if the upstream batch jobs are stuck', async (context) => {
  const { root, run } = setUp(context);
  run('flockstep submit --output a -- echo ::: x && flockstep submit --from a --output b -- ls');
  const open = (name: string): Promise<StoredSubmission | null> =>
    StoredSubmission.open(openCoordinationForReading(join(root, name, '.flockstep')));
  const [first, second] = [await open('a'), await open('b')];
  assert.ok(first !== null && second !== null);
  const queued = { id: '1', state: 'waiting', reason: '', startsAt: '' };
  for (const [system, isStuck, awaited] of [
    [first.system, false, ['1']],
    [first.system, true, null],
    [pbs, false, null],
  ] as const) {
    Object.assign(first, {
      system: { ...system, queue: () => Promise.resolve([{ ...queued, isStuck }]) },
    });
    assert.deepEqual(await findBatchDependencies(second, () => Promise.resolve(first)), awaited);
  }
});

test('a deleted submit directory is not misreported as a missing program', async (context) => {
  const directory = join(temporaryDirectory(context), 'removed');
  await assert.rejects(
    runProgram(['true'], { environment: process.env, directory, timeoutMs: 60_000 }),
    /removed does not exist/,
  );
});

test('resume after submit --only takes no batch job, and prints the command for the other items', (context) => {
  const { run, lines } = setUp(context);
  run(`set -e; flockstep submit --rerun changed --only ann --output a -- echo ::: ann bob
    begin $(cut -d"|" -f1 queue); flockstep wait a; cp queue before
    flockstep resume a >said 2>&1`);
  assert.deepEqual(lines('queue'), lines('before'));
  assert.match(lines('said').join('\n'), /remaining items: flockstep submit --output a -- echo/);
});
