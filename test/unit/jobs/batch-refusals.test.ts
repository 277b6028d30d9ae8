/** How the failure of a batch system's program is classified. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFlockstepError } from '../../../src/base/errors/errors.ts';
import { runProgram } from '../../../src/jobs/batch/program.ts';
import { systemNamed } from '../../../src/jobs/batch/systems/known.ts';

test('job-limit and host-denied errors are recognised for each batch system', () => {
  for (const [name, message, kind] of [
    ['Slurm', 'sbatch: QOSMaxSubmitJobPerUserLimit', 'job-limit'],
    ['Slurm', 'sbatch: Batch job submission failed: Access/permission denied', 'host-denied'],
    ['Slurm', 'sbatch: Memory specification can not be satisfied', null],
    ['PBS', 'qsub: Maximum number of jobs already in queue', 'job-limit'],
    ['PBS', "qsub: would exceed queue workq's per-user limit", 'job-limit'],
    ['PBS', "qsub: would exceed queue workq's limit on resource mem", null],
    ['PBS', 'qsub: Bad UID for job execution', 'host-denied'],
    ['LSF', 'bsub: User <ann>: Pending job threshold reached. Job not submitted.', 'job-limit'],
    ['LSF', 'bsub: Request from non-LSF host rejected. Job not submitted.', 'host-denied'],
    ['LSF', 'bsub: no: No such queue. Job not submitted.', null],
    ['Grid Engine', 'qsub: job rejected: only 2 jobs are allowed per user', 'job-limit'],
    ['Grid Engine', 'qstat: denied: host "n1" is neither submit nor admin host', 'host-denied'],
    ['Grid Engine', 'qsub: failed receiving gdi request', null],
  ] as const)
    assert.equal(systemNamed(name).refusalKind(message), kind, message);
});

test('a missing program is distinguished from a missing working directory', async () => {
  const isNotInPath = (program: string, directory: string): Promise<unknown> =>
    runProgram([program], { environment: {}, directory, timeoutMs: 60_000 }).catch(
      (error: unknown) => (isFlockstepError(error) ? error.details.isNotInPath : error),
    );
  assert.equal(await isNotInPath('no-such-sbatch', '/'), true);
  assert.equal(await isNotInPath('/bin/true', '/no/such/directory'), false);
});

test('a synchronous spawn error is reported like any other failure to start a batch program', async () => {
  // spawn throws ENOTDIR, whereas it reports ENOENT by an event.
  const options = { environment: { PATH: '/dev/null' }, timeoutMs: 60_000 };
  await assert.rejects(runProgram(['qstat'], options), {
    code: 'E_BATCH',
    message: /^qstat: .*ENOTDIR/,
    details: { status: null, isRefusal: true },
  });
});
