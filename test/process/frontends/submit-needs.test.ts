/**
 * Tests which resources `submit` requests for its items, and how batch jobs that do not start are
 * reported. Uses a fake Slurm.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { golden } from '../../support/golden.ts';
import { printed, setUp as setUpFixture } from '../submit-fixture.ts';

const ROWS = 'name,cpus,memory,gpus\nwide,4,1G,0\ndeep,1,6G,2\nsmall,1,2G,\n';
const COLUMNS = '--cpus-per-item {cpus} --memory-per-item {memory} --gpus-per-item {gpus}';

interface Fixture {
  readonly root: string;
  /** Runs a shell script and returns all of its output. */
  readonly run: (lines: string, status?: number) => string;
  /** Like `run`, but executes a single `flockstep` command in this process. */
  readonly call: (line: string, status?: number) => Promise<string>;
}

const setUp = (context: TestContext): Fixture => {
  const { root, run, call } = setUpFixture(context);
  writeFileSync(join(root, 'rows.csv'), ROWS);
  writeFileSync(join(root, 'bin/sinfo'), '#!/bin/sh\n', { mode: 0o755 });
  return {
    root,
    run: (lines, status) => printed(run(lines, status)),
    call: (line, status) => call(line, status).then(printed),
  };
};

const needsIn = (script: string): string =>
  (/^# +sbatch .*/m.exec(script)?.[0].match(/--(mincpus|cpus-per-task|mem|gres)=\S+/g) ?? []).join(
    ' ',
  );

test('submit fails without queuing a batch job or creating the output directory if an item needs more resources than were requested', async (context) => {
  const { root, call } = setUp(context);
  for (const wrong of [
    '--cpus 2 --cpus-per-item 4',
    `--cpus 2 ${COLUMNS}`,
    `--gpus 1 ${COLUMNS}`,
    `--sbatch=--mem=4G ${COLUMNS}`,
    `--batch-option=-c3 ${COLUMNS}`,
    '--batch-system gridengine --sbatch=--hold',
  ])
    golden(context, await call(`flockstep submit ${wrong} --table rows.csv -- echo {name}`, 2));
  assert.equal(readFileSync(join(root, 'submitted'), 'utf8'), '');
  assert.ok(!existsSync(join(root, 'flockstep-out')));
});

test('submit requests the most CPUs, GPUs and memory that any unfinished item needs', async (context) => {
  const { run, call } = setUp(context);
  const asked = async (options: string): Promise<string> =>
    needsIn(await call(`flockstep submit --dry-run ${options} --table rows.csv -- echo {name}`));
  const piped = run(`flockstep submit --dry-run ${COLUMNS} --table - -- echo {name} <rows.csv`);
  assert.equal(needsIn(piped), '--mincpus=4 --gres=gpu:2 --mem=6400M');
  assert.equal(
    await asked('--cpus 8 --cpus-per-item 2 --memory-per-item 1G'),
    '--cpus-per-task=8 --mem=4352M',
    'four commands and the master',
  );
  assert.equal(
    await asked('--cpus 2 --memory-per-item 1G,8G'),
    '--cpus-per-task=2 --mem=8448M',
    'the last value',
  );
  assert.equal(await asked('--gpus-per-item 0.5'), '--gres=gpu:1 --mem=0');
  assert.equal(
    await asked('--gpus 2 --gpus-per-item 0.4 --memory-per-item 1G'),
    '--cpus-per-task=4 --gres=gpu:2 --mem=4352M',
    'two commands on each device',
  );
  run('head -2 rows.csv >done.csv');
  await call('flockstep run --table done.csv -- echo {name}');
  assert.equal(await asked('--cpus 1 --cpus-per-item {cpus}'), '--cpus-per-task=1');
});

test('add rejects a row that is too large for the batch jobs until larger ones are submitted', async (context) => {
  const { run, call } = setUp(context);
  const submit = (cpus: number): Promise<string> =>
    call(`flockstep submit --cpus ${cpus} --cpus-per-item {cpus} --table small.csv -- echo {name}`);
  run('sed 2d rows.csv >small.csv; head -2 rows.csv >wide.csv');
  await submit(2);
  golden(context, await call('flockstep add --table wide.csv', 2));
  run('begin 1');
  assert.match(await call('flockstep add --table wide.csv', 2), /needs 4 CPUs/, 'after the end');
  await submit(4);
  assert.match(
    await call('flockstep add --table wide.csv'),
    /1 item added[^]*1 batch job submitted/,
  );
});

test("batch jobs that need an administrator's action are reported and stay in the queue", async (context) => {
  const { run, call } = setUp(context);
  const line = 'flockstep submit -- echo {} ::: a';
  await call(line);
  run('sed -i s/Priority/PartitionDown/ queue');
  golden(context, await call(line));
  assert.match(
    await call('flockstep why', 1),
    /PartitionDown[^]*To do: Wait until the administrators/,
  );
  const untilWarned = 'until grep -qs administrators waited; do sleep 0.1; done';
  run(`flockstep wait 2>waited & ${untilWarned}; begin-listed 1; wait $!`);
});

test("status, why and wait report another user's batch jobs as unknown when Slurm's PrivateData hides them", async (context) => {
  const { root, run, call } = setUp(context);
  await call('flockstep submit -- echo {} ::: a');
  run(': >queue; rm flockstep-out/.flockstep/*/1/queue.json');
  writeFileSync(join(root, 'bin/scontrol'), '#!/bin/sh\necho "PrivateData = jobs"\n');
  writeFileSync(
    join(root, 'other.cjs'),
    `const uid = process.getuid();
    process.getuid = () => uid + 1;
    // \`why\` reads the job in a child process, from which flockstep removes preloaded modules.
    const { prototype } = require('node:child_process').ChildProcess;
    const { spawn } = prototype;
    prototype.spawn = function (options) {
      if (options.file === process.execPath) options.args.splice(1, 0, '--require', __filename);
      return spawn.call(this, options);
    };`,
  );
  const asOther = 'NODE_OPTIONS="--require ./other.cjs" flockstep';
  const untilSaid = 'until grep -qs PrivateData waited; do sleep 0.1; done';
  for (const command of ['status', 'why']) {
    const said = run(`${asOther} ${command}`, 1).replaceAll(/\s+/g, ' ');
    assert.match(said, /unknown \(cannot read the Slurm queue: .*PrivateData/);
    assert.doesNotMatch(
      said,
      /cancelled|no master is working|same (command|line)|repeat the submit/i,
    );
  }
  run(`${asOther} wait 2>waited & ${untilSaid}; begin-listed 1; wait $!`);
});
