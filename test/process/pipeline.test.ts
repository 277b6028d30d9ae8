/** Steps that read other jobs, on one host. pipeline-model.test.ts has the second runs. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readResults } from '../../src/index.ts';
import { waitUntil } from './cli-helpers.ts';
import { Shell } from './pipeline-helpers.ts';

const HOLDING = 'echo {} >>begun; while [ {} = slow ] && [ -e hold ]; do sleep 0.2; done; echo {}';
const COPYING = 'cat {}/stdout | tee -a second';

test('with one slow item in the first step, the others finish the second step before it ends', async (context) => {
  const shell = new Shell(context);
  shell.write('hold');
  const first = shell.start('run --output a --workers 2', HOLDING, ':::', 'slow', 'x', 'y');
  await shell.untilLines('begun', 1);
  const second = shell.start('run --from a --output b --masters 2', COPYING);
  await shell.untilLines('second', 2);
  await waitUntil(async () => {
    let done = 0;
    for await (const { status } of readResults({ output: join(shell.path, 'b') }))
      done += Number(status === 'done');
    return done === 2;
  }, 'two results of the second step');
  assert.match((await shell.expect(0, 'status b')).stdout, /waits for a \(running\)/);
  assert.match((await shell.expect(0, 'why b')).stdout, /waits for a \(running\)/);
  shell.remove('hold');
  assert.deepEqual([(await first.ended).status, (await second.ended).status], [0, 0]);
  assert.deepEqual(shell.lines('second'), ['slow', 'x', 'y']);
});

test('a failure two steps before blocks only its group, until the step between has read the repair', async (context) => {
  const shell = new Shell(context);
  shell.write('rows.csv', 'who,lane\nann,1\nann,2\nbob,1\nbob,2\n');
  shell.write('bob2');
  const first = [
    'run --table rows.csv --output a --results table --retry-failed',
    '[ ! -e {who}{lane} ] && echo {lane}',
  ] as const;
  const merging = 'echo {who} $(cat {}/*/stdout) >>merged';
  await shell.expect(1, ...first);
  await shell.expect(1, 'run --from a --output b', COPYING);
  const { stderr } = await shell.expect(1, 'run --from b --group-by who --output c', merging);
  assert.match(stderr, /1 item failed in a: bob 2; 1 group \(bob\)/);
  assert.deepEqual(shell.lines('merged'), ['ann 1 2']);
  await shell.expect(1, 'run --from b --group-by who --output c --allow-failed', merging);
  shell.remove('bob2');
  await shell.expect(0, ...first);
  assert.match((await shell.expect(75, 'wait c')).stderr, /b has not read the latest run of a/);
  await shell.expect(0, 'run --output b', COPYING);
  shell.remove('a');
  assert.match((await shell.expect(2, 'run --from c --output a -- true')).stderr, /cycle/);
  await shell.expect(0, 'run --from b --group-by who --output c', merging);
  assert.deepEqual(shell.lines('merged'), ['ann 1 2', 'bob 1', 'bob 1 2']);
});

test('every name gets one directory of its own in a group, and wrong pipelines are refused', async (context) => {
  const shell = new Shell(context);
  const names = [
    '..',
    '.',
    '../up',
    '/',
    'a',
    'a/b',
    'a%2Fb',
    'a/stdout',
    '$(x) y',
    'n'.repeat(300),
  ];
  await shell.expect(
    0,
    'run --output a',
    'echo "$0"; echo "$0" >{out}/stdout',
    '{}',
    ':::',
    ...names,
  );
  await shell.expect(
    0,
    'run --from a --gather --output b',
    'cat {}/*/stdout >all; cat {}/*/stdout~ >files',
  );
  assert.deepEqual(
    [shell.lines('all'), shell.lines('files')],
    [names.toSorted(), names.toSorted()],
  );
  for (const [status, line, cause] of [
    [2, 'run --from b --output a -- true', /cycle: b reads a/],
    [2, 'run --from c --output c -- true', /its own results/],
    [69, 'run --from none --output c -- true', /none does not exist/],
    [2, 'run --from a --group-by size --dry-run -- true', /has only 1/],
    [2, 'add b ::: more', /earlier step/],
    [1, 'run --from a --from b --output c -- true', /do not each have one item/],
  ] as const)
    assert.match((await shell.expect(status, line)).stderr, cause);
});

const mayNotMount =
  process.geteuid?.() === 0 && spawnSync('unshare', ['--mount', 'true']).status !== 0;

test(
  'a large file is not copied, and writing to it leaves the earlier job whole',
  { skip: mayNotMount && 'root may not mount here' },
  async (context) => {
    const shell = new Shell(context);
    await shell.expect(
      0,
      'run --output a',
      'head -c 2000000 /dev/zero >{out}/big; echo 1 >{out}/small',
      ':::',
      'x',
    );
    const isShared = '[ $(stat -c %h {}/big) = 2 ] || cp --reflink=always {}/big {}/clone';
    await shell.expect(
      0,
      'run --from a --output b',
      `${isShared} || exit; echo no | tee {}/big {}/small; touch {}/index`,
    );
    await shell.expect(0, 'verify a');
  },
);

test('a step notices a result that is replaced, and a job that is renamed, while it reads them', async (context) => {
  const shell = new Shell(context);
  shell.write('hold');
  await shell.expect(0, 'run --output a', 'echo old {}', ':::', 'slow', 'x');
  await shell.expect(0, 'run --output moved', 'echo other {}', ':::', 'slow', 'x');
  shell.start('run --output b --workers 2', HOLDING, ':::', 'slow', 'x');
  await shell.untilLines('begun', 1);
  const line = ['run --from a --from b --output c', 'cat {}/a/stdout >>second'] as const;
  const step = shell.start(...line);
  const orphan = shell.start('run --from moved --from b --output d', 'echo {} >>third');
  await Promise.all([shell.untilLines('second', 1), shell.untilLines('third', 1)]);
  renameSync(join(shell.path, 'moved'), join(shell.path, 'elsewhere'));
  await shell.expect(0, 'run --output a --rerun all', 'echo new {}', ':::', 'slow', 'x');
  assert.equal((await orphan.ended).status, 69);
  assert.match((await orphan.ended).stderr, /moved was removed or renamed/);
  shell.remove('hold');
  assert.equal((await step.ended).status, 75);
  await shell.expect(0, ...line);
  assert.deepEqual(
    shell.lines('second').filter((it) => it.startsWith('new')),
    ['new slow', 'new x'],
  );
});
