/**
 * Tests `--with`, `--name`, and `--from` combined with values. pipeline-model.test.ts tests reruns
 * with these options.
 */
import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Shell } from '../pipeline-helpers.ts';

const rowsOf = async (shell: Shell, job: string): Promise<string[]> =>
  (await shell.expect(0, `results ${job} --columns input,last`)).stdout
    .trimEnd()
    .split('\n')
    .toSorted();

const namesIn = (shell: Shell, folder: string): string[] =>
  readdirSync(join(shell.path, folder)).filter((name) => !name.startsWith('.'));

test('invalid input sources and item names are rejected before anything is stored', async (context) => {
  const shell = new Shell(context);
  shell.write('sheet', 'sample,kind\nann,x\nbob,x\n');
  await shell.expect(0, 'run --table sheet --output a', 'echo {}');
  await shell.expect(0, 'run --with all=a --output b', 'ls {all}', ':::', '1');
  const refusals = {
    '--with ref=absent --table sheet': /no such file/,
    '--with ref=. --table sheet': /its own results/,
    '--with ref=/dev/null --table sheet': /device/,
    '--with ref= --table sheet': /NAME=PATH/,
    '--with out=sheet --table sheet': /is already a placeholder/,
    '--with kind=sheet --table sheet': /a column already has that name/,
    '--with kind=sheet --from a': /a column already has that name/,
    '--from a --table sheet': /both have a column named 'sample'/,
    '--name {kind} --table sheet': /"line 2" and "line 3" would both be named "x"/,
    '--name {kind} --from a': /(ann x.*bob x|bob x.*ann x)" would both be named "x"/,
    '--name {size} --table sheet': /unknown column "size"/,
    '--name {} --input sheet': /named after their files/,
  };
  for (const [options, cause] of Object.entries(refusals)) {
    assert.match((await shell.expect(2, `run --output c ${options}`, 'true')).stderr, cause);
    assert.equal(existsSync(join(shell.path, 'c')), false, options);
  }
  const cycle = await shell.expect(2, 'run --with x=b --table sheet --output a', 'true');
  assert.match(cycle.stderr, /cycle: b reads a/);
  assert.match((await shell.expect(2, 'run --output b', 'ls {all}')).stderr, /--with/);
  assert.match((await shell.expect(2, 'add b ::: 2')).stderr, /--with/);
});

test('a downstream step must refer to duplicated columns by their numbered names', async (context) => {
  const shell = new Shell(context);
  shell.write('sheet', 'sample,unit,unit\nann,mg,day\n');
  await shell.expect(0, 'run --table sheet --name {sample} --output a', 'echo {sample}');
  assert.match((await shell.expect(2, 'run --from a --output b', 'echo $unit')).stderr, /unit__2/);
  await shell.expect(0, 'run --from a --output b', 'echo {unit__1} $unit__2');
  assert.deepEqual(await rowsOf(shell, 'b'), ['ann\tmg day']);
});

test('--name applies to results, exports and gathered items, and a corrected row replaces its result', async (context) => {
  const shell = new Shell(context);
  for (const value of ['old', 'new']) {
    shell.write('sheet', `sample,value\nann,${value}\n../up,1\n${value === 'old' ? 'cy,2\n' : ''}`);
    await shell.expect(0, 'run --table sheet --name {sample} --output a', 'echo {value}');
  }
  assert.deepEqual(await rowsOf(shell, 'a'), ['../up\t1', 'ann\tnew']);
  assert.deepEqual(await rowsOf(shell, 'a --all'), ['../up\t1', 'ann\tnew', 'cy\t2']);
  await shell.expect(0, 'results a --current --export deep/e');
  assert.deepEqual([namesIn(shell, 'deep'), shell.lines('deep/e/ann/stdout')], [['e'], ['new']]);
  const { stdout, stderr } = await shell.expect(0, 'run --print --from a --gather', 'ls {}');
  assert.deepEqual(stdout.split('\n').toSorted(), ['', '%2E.%2Fup', 'ann']);
  assert.match(stderr, /leaving out 1 done item .*: cy\n/);
  shell.write('sheet', 'sample,value\ndee,3\n');
  const listed = await shell.expect(0, 'results --columns state');
  assert.equal(listed.stdout, 'outdated\n');
  assert.match(listed.stderr, /step 'a', sheet has changed/);
});

test('wait on the last step fails for an edited input of the first step, but not for one that was only touched', async (context) => {
  const shell = new Shell(context);
  for (const name of ['ann', 'bob']) shell.write(`in/${name}`, 'old');
  const steps = async (): Promise<void> => {
    await shell.expect(0, 'run --input in --output a', 'cat {}');
    await shell.expect(0, 'run --from a --gather --output b', 'cat {}/*/stdout');
  };
  const notice = async (status = 0): Promise<string> =>
    (await shell.expect(status, 'wait --quiet b')).stderr;
  await steps();
  shell.write('in/ann', 'old');
  assert.equal(await notice(), '');
  shell.write('in/bob', 'new');
  assert.match(await notice(1), /step 'a', 1 result is outdated: bob \(in\/bob has changed/);
  await steps();
  assert.equal(await notice(), '');
});

test('unchanged inputs are rerun when the content of a --with directory changes @gate', async (context) => {
  const shell = new Shell(context);
  // Files this large are recognised as unchanged without being read again.
  for (const name of ['a', 'b']) shell.write(`in/${name}`, 'x'.repeat(5000));
  const line = ['run --input in --with db=db --output a', 'cat {db}/sub/v | tee -a ran'] as const;
  for (const version of [1, 2, 1]) {
    shell.write('db/sub/v', `${version}\n`);
    if (version === 2) {
      assert.match(
        (await shell.expect(1, 'wait a')).stderr,
        /db\/sub\/v \(--with db\) has changed/,
      );
      const { stderr } = await shell.expect(0, `${line[0]} --dry-run`, line[1]);
      assert.match(stderr, /would run: a: db \(--with db\) has changed/);
    }
    await shell.expect(0, ...line);
    assert.deepEqual(await rowsOf(shell, 'a'), [`a\t${version}`, `b\t${version}`]);
  }
  assert.deepEqual(shell.lines('ran'), ['1', '1', '2', '2']);
});

test('a --with job is prepared once for all items, and an item fails if a shared file changes while it runs @gate', async (context) => {
  const shell = new Shell(context);
  await shell.expect(0, 'run --output a', 'echo {} >{out}/f', ':::', 'x', 'y');
  await shell.expect(
    0,
    'run --with all=a --output b',
    'echo {all} $(cat "$all"/*/f) >>ran',
    ':::',
    '1',
    '2',
  );
  const [first = '', second] = shell.lines('ran');
  assert.deepEqual(
    [first, first.slice(-4), existsSync(first.slice(0, -4))],
    [second, ' x y', false],
  );
  shell.write('own/x/f', 'x\n');
  for (const path of ['a', 'own']) {
    const { stderr } = await shell.expect(
      1,
      `run --with all=${path} --output c`,
      'echo y >new; touch -r own/x/f new; cp -p new {all}/x/f',
      ':::',
      '1',
    );
    assert.match(stderr, /x\/f.* changed/);
  }
});

test("changes to a --with file's index are detected, and files added to a --with directory are reported", async (context) => {
  const shell = new Shell(context);
  for (const name of ['ref', 'ref.index', 'db/a', 'db/.nfs0001']) shell.write(name);
  const line = 'run --quiet --with ref=ref --with db=db';
  const { stderr } = await shell.expect(0, line, 'mv {db}/.nfs0001 {db}/a.index', ':::', '1');
  assert.match(stderr, /a\.index .* was added/);
  shell.write('ref.index', 'rebuilt');
  assert.match((await shell.expect(1, 'why')).stdout, /ref\.index\shas\schanged/);
});
