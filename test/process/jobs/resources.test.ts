/** Tests time limits and resource options through the CLI, with real masters. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { golden } from '../../support/golden.ts';
import { command } from '../../support/command.ts';
import { flockstep, makeFixture, reportIn } from '../cli-helpers.ts';

// model/time-limits.test.ts checks exactly when the master stops, and that another master
// continues.
test("a master stops shortly before its batch job's time limit, and a later master completes the job", async (context) => {
  const fixture = makeFixture(context, 3);
  const words = [
    ...['master', '--join', '--create', '--json', '--workers', '1'],
    ...['--input', fixture.input, '--output', fixture.output, '--', fixture.patient, '{}'],
  ];
  const environment = {
    SLURM_JOB_ID: '7',
    SLURM_JOB_END_TIME: `${Math.ceil(Date.now() / 1000) + 10}`,
  };
  const left = reportIn(await command(words, { environment }));
  assert.equal(left.exitCode, 75);
  assert.match(
    left.error?.message ?? '',
    /in time.*\(the Slurm job is about to reach its time limit\)/,
  );
  fixture.allow();
  const done = reportIn(await command(words));
  assert.deepEqual([done.exitCode, done.published, done.failed], [0, 3, 0]);
});

test('masters on one host run --setup once and share its GPUs @gate', async (context) => {
  const fixture = makeFixture(context, 8);
  const place = (name: string): string => join(fixture.path, name);
  const say = `ln -s x "${place('device')}-$CUDA_VISIBLE_DEVICES" || exit 9; cat "$FLOCKSTEP_HOST_SCRATCH/data"; echo "$FLOCKSTEP_WORKER" >{scratch}/x; sleep 0.1; rm "${place('device')}-$CUDA_VISIBLE_DEVICES"`;
  const { ended } = flockstep(
    context,
    [
      ...['run', '--json', '--masters', '2', '--workers', '4', '--gpus-per-item', '1'],
      ...['--setup', `echo . >>"${place('setups')}"; echo data >"$FLOCKSTEP_SCRATCH/data"`],
      ...['--input', fixture.input, '--output', fixture.output, '--max-attempts', '1'],
      ...['--', 'sh', '-c', say],
    ],
    { environment: { CUDA_VISIBLE_DEVICES: '4,5,6,7' } },
  );
  const { stderr, ...end } = await ended;
  const report = reportIn({ stderr, ...end });
  assert.deepEqual([report.exitCode, report.published], [0, 8], stderr);
  assert.deepEqual(
    report.perMaster.map(({ workers }) => workers),
    [2, 2],
  );
  assert.match(stderr, /master will run at most 2 commands at once instead of 4/);
  assert.equal(readFileSync(place('setups'), 'utf8'), '.\n');
});

test('--gpus-per-item fails with a one-line error if no GPU is available', async (context) => {
  const fixture = makeFixture(context, 1);
  const words = [
    'run',
    '--gpus-per-item',
    '1',
    '--input',
    fixture.input,
    '--output',
    fixture.output,
  ];
  const environment = { CUDA_VISIBLE_DEVICES: '' };
  const end = await command([...words, '--', 'true'], { environment });
  assert.equal(end.status, 69);
  golden(context, end.stderr);
});
