/**
 * Tests when a batch job is replaced, the options passed to sbatch, and the quoting of the batch
 * script.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  classifyAllocationEnd,
  historyOf,
  reasonToGiveUpSlot,
} from '../../../src/jobs/batch/rules/replacement.ts';
import { batchScript } from '../../../src/jobs/batch/script.ts';
import { slurm } from '../../../src/jobs/batch/systems/slurm.ts';
import { FLAGS } from '../../../src/library/options/flags.ts';
import { jobEndIn } from '../../../src/jobs/site/job-end.ts';
import { ERRORS, type ErrorCode } from '../../../src/base/errors/errors.ts';
import { golden, goldenError } from '../../support/golden.ts';
import { temporaryDirectory } from '../../support/fs.ts';

/**
 * Each node that `submit` requests is a slot, which may be started several times. Returns why slot
 * 7 may not start again, or null if it may. `starts` has one word for each previous start: the
 * marker that the start recorded in addition to `began`, or `-` as a filler.
 */
const why = (starts: string, replacementsMax = 20, maxInterruptions = 3): string | null => {
  const marks = starts
    .split(' ')
    .flatMap((mark, at) => [`7.${at + 1}.began`, `7.${at + 1}.${mark}`]);
  return reasonToGiveUpSlot(historyOf([...marks, '8.9.began'], '7'), {
    replacementsMax,
    maxInterruptions,
  });
};

test('batch jobs stop being replaced after repeated lack of progress or at --max-replacements', (context) => {
  assert.equal(
    reasonToGiveUpSlot(historyOf([], '7'), { replacementsMax: 0, maxInterruptions: 1 }),
    null,
  );
  assert.equal(why('- - -'), null);
  golden(context, why('- - - -'));
  assert.equal(why('- - - worked - - -'), null);
  assert.equal(why('- - - - - -', 20, 6), null, 'an item with checkpoints may need that many');
  assert.equal(why('- - - - - - - -', 20, 0), null);
  assert.equal(why('worked worked', 2), null);
  golden(context, why('worked worked worked', 2));
  assert.equal(why('idle idle idle idle idle', 0), null, 'a node that was given back was not lost');
});

test('an allocation is replaced only if a new one could continue the job', () => {
  const ending = (code: ErrorCode, rank: number | null, wasToLeave = false): string =>
    classifyAllocationEnd(
      { exitCode: ERRORS[code].exitCode, error: { code, message: '' }, rank },
      wasToLeave,
    );
  assert.equal(classifyAllocationEnd({ exitCode: 1, error: null, rank: 2 }, false), 'job-ended');
  assert.equal(ending('E_INTERRUPTED', 1, true), 'interrupted');
  for (const code of ['E_INTERRUPTED', 'E_FAILURES', 'E_FINDING', 'E_CONTROL'] as const)
    assert.equal(ending(code, 1), 'job-ended', code);
  for (const code of ['E_EVICTED', 'E_WORKERS', 'E_STORE', 'E_SLOW'] as const)
    assert.equal(ending(code, 1), 'interrupted', code);
  for (const code of ['E_SETUP', 'E_NO_SPACE'] as const)
    assert.equal(ending(code, 0), 'unfit', code);
  for (const code of ['E_COMMAND', 'E_RESOURCES', 'E_NOT_QUALIFIED'] as const)
    assert.equal(ending(code, null), 'unfit', code);
});

test('--time accepts units and Slurm time formats, but not a bare number', () => {
  const minutes = (text: string): number => (FLAGS.time.value?.read(text) ?? 0) / 60_000;
  assert.deepEqual(
    ['30m', '1.5h', '2:00:00', '1-12', '1-00:30', '1-00:00:30', '90:00'].map(minutes),
    [30, 90, 120, 2160, 1470, 1440.5, 90],
  );
  assert.deepEqual(
    ['90', '90.5', '0:59', '30s', '0:00:00', '1:60:00', '999d', ''].filter(minutes),
    [],
  );
});

test('each sbatch option becomes one argument, and positional arguments are rejected', async (context) => {
  const plan = (...more: string[]) =>
    slurm.plan({ more, least: { cpus: 0, memoryBytes: 0, gpus: 0 }, logs: '/50%/log' });
  assert.deepEqual(await plan(`--mem 8G -C "a b"`, "--comment='x -y' -J mine"), {
    options: [
      '--nodes=1',
      '--requeue',
      '--exclusive',
      '--output=/50%%/log/%j.log',
      '--open-mode=append',
      '--mem=8G',
      '-Ca b',
      '--comment=x -y',
    ],
    name: 'mine',
    scriptOpensLog: false,
  });
  assert.ok(!(await plan('-c 4')).options.includes('--exclusive'));
  for (const wrong of [
    'job.sh',
    '--mem=8G job.sh',
    '--comment="x',
    '--array=1-3',
    '-N 2',
    '--wait',
  ])
    await assert.rejects(plan(wrong), goldenError(context, 'E_USAGE'));
});

test('the batch script passes arguments byte for byte, without allowing #SBATCH injection', (context) => {
  const root = temporaryDirectory(context);
  const every = String.fromCharCode(
    ...Array.from({ length: 255 }, (_, at) => (at < 127 ? at + 1 : 0xdc01 + at)),
  );
  const words = [
    every,
    '',
    "it's",
    '$(touch x)`id`',
    'a\n#SBATCH --nodes=9\r\n',
    '%j\\',
    'é ~ * !',
    '\u00017',
  ];
  writeFileSync(join(root, 'node'), `#!/bin/sh\nprintf '%s\\0' "$@"\n`, { mode: 0o755 });
  const script = batchScript({
    system: slurm,
    submitCommand: ['sbatch', ...words],
    identity: '3',
    replacementsMax: 1,
    directory: root,
    program: [join(root, 'node'), '--option', '/dev/null'],
    options: words,
    command: words,
    logs: null,
  });
  assert.doesNotMatch(script, /^\s*#SBATCH|[^\n\P{Cc}]/mu);
  writeFileSync(join(root, 'script'), script);
  const { stdout, status } = spawnSync('bash', [join(root, 'script'), '7'], {
    env: { SLURM_JOB_ID: '7' },
  });
  const raw = words.map((word) =>
    word === every
      ? word.replaceAll(/[\udc80-\udcff]/g, (each) =>
          String.fromCharCode(each.charCodeAt(0) - 0xdc00),
        )
      : Buffer.from(word).toString('latin1'),
  );
  assert.deepEqual(
    [status, stdout.toString('latin1').split('\0')],
    [
      0,
      ['--option', '/dev/null', 'master', '--join', '--allocation=3.7', ...raw, '--', ...raw, ''],
    ],
  );
});

test('squeue is queried for the end time only if SLURM_JOB_END_TIME is unset', (t) => {
  const PATH = temporaryDirectory(t);
  writeFileSync(join(PATH, 'squeue'), '#!/bin/sh\necho 7 RUNNING 1:00\n', { mode: 0o755 });
  const job = { SLURM_JOB_ID: '7', SLURMD_NODENAME: 'n1', PATH };
  const facts = { nowUnixMs: 1000, elapsedMs: () => 0 };
  assert.deepEqual(jobEndIn(job, facts), {
    ms: 60_000,
    why: 'the Slurm job is about to reach its time limit',
  });
  assert.equal(jobEndIn({ ...job, SLURM_JOB_END_TIME: '6' }, facts)?.ms, 5000);
  assert.equal(jobEndIn({}, facts), null);
});
