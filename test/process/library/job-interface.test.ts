/** Tests the library's `openJob` and `submit` with a real master and a fake Slurm. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { openJob, type EndedResult, type JobInputs } from 'flockstep';
import { command } from '../../support/command.ts';
import { setUp } from '../submit-fixture.ts';
import { cliArgv, repository, start } from '../targets/support.ts';

/** Runs a program, and each batch job that it submits. */
const WITH_NODES = `
  next=$(($(wc -l <submitted) + 1))
  '${process.execPath}' program.mjs & program=$!
  while kill -0 $program 2>/dev/null; do
    if [ $(wc -l <submitted) -lt $next ]; then sleep 0.2; continue; fi
    SLURM_JOB_ID=$next bash $(sed -n \${next}p submitted) >>nodes.log 2>&1
    scancel $((next++))
  done
  wait $program`;

const project = (context: TestContext) => {
  const { root, run } = setUp(context);
  mkdirSync(join(root, 'node_modules'));
  symlinkSync(repository, join(root, 'node_modules/flockstep'));
  return (program: string, lines = `'${process.execPath}' program.mjs`): string => {
    writeFileSync(join(root, 'program.mjs'), program);
    const { stdout, stderr } = run(lines);
    assert.equal(stderr, '');
    return stdout;
  };
};

test('the submit and openJob examples in typescript.md print the documented output @gate', (context) => {
  const run = project(context);
  const page = readFileSync(join(repository, 'docs/how-to/typescript.md'), 'utf8');
  const examples = [...page.matchAll(/```ts\n([^]*?)```\s*```text\n([^]*?)```/g)].filter(
    ([, program = '']) => /await (submit|openJob)\(/.test(program),
  );
  assert.equal(examples.length, 2);
  for (const [, program = '', shown = ''] of examples)
    assert.deepEqual(run(program, WITH_NODES).split('\n').sort(), shown.split('\n').sort());
});

test('controlling a queued job through the API prints nothing, installs no signal handlers and keeps the cwd', (context) => {
  const program = `
    import assert from 'node:assert/strict';
    import { subscribe } from 'node:diagnostics_channel';
    import { readFileSync } from 'node:fs';
    import { submit } from 'flockstep';
    const started = [];
    subscribe('child_process', (event) => started.push(event.process));
    process.on('newListener', (name) => name.startsWith('SIG') && console.log(name));
    const options = { command: ['echo'], values: ['a', ':::', 'two\\nlines'], output: 'out' };
    await assert.rejects(submit({ ...options, time: 'soon' }), { code: 'E_USAGE', message: /"soon"/ });
    await assert.rejects(submit({ ...options, flags: ['--dry-run'] }), { code: 'E_USAGE' });
    const said = [];
    process.env.SEED = 'at the call';
    const submitted = submit({ ...options, onMessage: (line) => said.push(line) });
    process.env.SEED = 'later';
    const job = await submitted;
    assert.match(said.join(), /3 to run.*submitted 1 batch job/);
    assert.match(readFileSync('out/.flockstep/submissions/1/environment', 'utf8'), /SEED=at the call/);
    const moved = submit({ ...options, output: 'other' });
    process.chdir('in');
    await assert.rejects(moved, { code: 'E_USAGE', message: /working directory/ });
    process.chdir('..');
    assert.ok(started.length > 0 && !started.some((child) => child.spawnfile === process.execPath));
    const { state, items } = await job.status();
    assert.deepEqual([state, items.pending], ['queued', 3]);
    await assert.rejects(job.wait({ signal: AbortSignal.timeout(100) }), { name: 'TimeoutError' });
    await assert.rejects(job.follow({ signal: AbortSignal.timeout(100) }).next(), { name: 'TimeoutError' });
    assert.equal((await job.pause()).batchJobsCancelled, 1);
    process.chdir('in');
    assert.equal((await job.resume()).batchJobsSubmitted, 1);
    assert.match(process.cwd(), /in$/);
    process.chdir('..');
    assert.equal((await job.stop()).batchJobsCancelled, 1);
    await assert.rejects(job.follow().next(), { code: 'E_INTERRUPTED' });`;
  assert.equal(project(context)(program, `: >in/queue; '${process.execPath}' program.mjs`), '');
});

const WORK = `case $1 in
  held) exec sleep 600;;
  bad) echo why >&2; exit 3;;
  *) seq 40000; echo "$1" >"$2/name";;
esac`;

test("a program can add and cancel items while it iterates over a running job's results with follow()", async (context) => {
  const { root, run } = setUp(context);
  const output = join(root, 'out');
  await assert.rejects(openJob(output), { code: 'E_DIRECTORY' });
  const flags = ['--output', output, '--workers', '2', '--max-attempts', '1'];
  const work = ['sh', '-c', WORK, 'sh', '{}', '{out}', ':::', 'held', 'first'];
  const master = start(context, cliArgv(['run', ...flags, '--', ...work]));
  run('until [ -e out/results ]; do sleep 0.1; done');
  const job = await openJob(output);
  for (const inputs of [{}, { value: ['a'] }, { values: [''] }, { values: ['a'], table: 't' }])
    await assert.rejects(job.add(inputs as JobInputs), { code: 'E_USAGE' });
  const ended: EndedResult[] = [];
  for await (const result of job.follow()) {
    ended.push(result);
    if (result.name === 'bad') await job.cancel('held');
    if (result.name !== 'first') continue;
    await assert.rejects(job.cancel(['held', 'absent']), { code: 'E_USAGE' });
    const { added, done, live } = await job.add({ values: ['first', 'bad'] });
    assert.deepEqual([added, done, live], [1, 1, true]);
  }
  assert.deepEqual(
    ended.map(({ name, status }) => `${name} ${status}`),
    ['first done', 'bad failed', 'held failed'],
  );
  const [first, bad] = ended;
  assert.ok(String(await first?.stdout()) === run('seq 40000').stdout, 'long output is whole');
  assert.equal(readFileSync(first?.files[0]?.path ?? '', 'utf8'), 'first\n');
  assert.equal(String(await bad?.stderr()), 'why\n');
  assert.deepEqual([(await job.wait()).exitCode, (await master.ended).status], [1, 1]);

  await command(['run', ...flags, '--', ...work.slice(0, -2), 'bad']);
  const selected = [];
  for await (const { name } of job.follow()) selected.push(name);
  assert.deepEqual(selected, ['bad']);
});
