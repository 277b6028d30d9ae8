/**
 * Tests what commands such as `results` report after an input file, table, list or shell function
 * is edited.
 */
import assert from 'node:assert/strict';
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { command } from '../../support/command.ts';
import { Shell } from '../pipeline-helpers.ts';

const outdatedIn = async (shell: Shell, job: string): Promise<string[]> => {
  const { stdout } = await shell.expect(0, `results ${job} --columns state,input`);
  return Array.from(stdout.matchAll(/^outdated\t(.*)$/gm), ([, name]) => name as string).toSorted();
};

test('editing an input file outdates its result and only the downstream results that depend on it', async (context) => {
  const shell = new Shell(context);
  const large = 'x'.repeat(5000);
  const files = { ann: '1', bob: large, cy: '3' };
  for (const [name, text] of Object.entries(files)) shell.write(`in/${name}`, text);
  const first = ['run --input in --output a', 'cat {}'] as const;
  const second = ['run --from a --output b', 'cat {}/stdout'] as const;
  await shell.expect(0, ...first);
  await shell.expect(0, ...second);
  shell.write('in/bob', large);
  assert.deepEqual(await outdatedIn(shell, 'a'), []);
  shell.write('in/bob', large.toUpperCase());
  for (const job of ['a', 'b']) assert.deepEqual(await outdatedIn(shell, job), ['bob']);
  for (const reader of [
    'status a',
    'why a',
    'wait a',
    'results a --export e',
    'results a --print',
  ]) {
    const { stdout, stderr } = await shell.expect(1, reader);
    assert.match(stdout + stderr, /in\/bob has changed/, reader);
    assert.match(stdout + stderr, /--touch --only bob /, reader);
  }
  assert.match(
    (await shell.expect(1, ...second)).stderr,
    /step 'a', 1 result is outdated: bob \(in\/bob has/,
  );
  await shell.expect(0, ...first);
  assert.deepEqual([await outdatedIn(shell, 'a'), await outdatedIn(shell, 'b')], [[], ['bob']]);
});

test('replacing a listed file outdates its result even if the new file has an older timestamp', async (context) => {
  const shell = new Shell(context);
  for (const folder of ['new', 'in']) shell.write(`${folder}/ann`, folder);
  shell.write('list', 'in/ann\n');
  await shell.expect(0, 'run --input list --output a', 'cat {}');
  shell.write('list', 'in/ann\nin/bob\n');
  assert.match((await shell.expect(0, 'results a')).stderr, /list has changed since the last run/);
  assert.deepEqual(await outdatedIn(shell, 'a'), []);
  shell.remove('in');
  renameSync(join(shell.path, 'new'), join(shell.path, 'in'));
  assert.deepEqual(await outdatedIn(shell, 'a'), ['in/ann']);
});

test("editing a table row outdates only that row's result", async (context) => {
  const shell = new Shell(context);
  shell.write('sheet', 'sample,value\nann,1\nbob,2\n');
  const line = ['run --table sheet --output a', 'echo {value}'] as const;
  await shell.expect(0, ...line);
  shell.write('sheet', 'value,sample\n1,ann\n3,bob\n');
  assert.deepEqual(await outdatedIn(shell, 'a'), ['bob 2']);
  const { stderr } = await shell.expect(0, ...line);
  assert.match(stderr, /all 2 items done; 1 ran this time/);
  assert.doesNotMatch(stderr, /warning/);
  assert.deepEqual(await outdatedIn(shell, 'a'), []);
  assert.doesNotMatch((await shell.expect(0, ...line)).stderr, /keeping|kept|this time/);
});

test('a deleted line outdates the job but no result, and an edited one outdates its result', async (context) => {
  const shell = new Shell(context);
  shell.write('list', 'ann\nbob\ncy\n');
  await shell.expect(1, 'run --each-line list --output a', 'test {} != cy');
  shell.write('list', 'ann\ncy\n');
  assert.deepEqual(await outdatedIn(shell, 'a'), []);
  for (const [reader, status] of Object.entries({ 'status a': 1, 'why a': 1, 'results a': 0 })) {
    const { stdout, stderr } = await shell.expect(status, reader);
    assert.match(stdout + stderr, /list has changed since the last run/, reader);
    assert.doesNotMatch(stdout + stderr, /--rerun/, reader);
  }
  shell.write('list', 'ann\nbobby\ncy\n');
  assert.deepEqual(await outdatedIn(shell, 'a'), ['bob']);
});

test('a row that is edited into an invalid or a repeated row outdates its result', async (context) => {
  const shell = new Shell(context);
  shell.write('t.csv', 'name,n\nann,1\nbob,2\n');
  await shell.expect(0, 'run --table t.csv --output a', 'echo {name} {n}');
  for (const row of ['bob,2,5', 'ann,1']) {
    shell.write('t.csv', `name,n\nann,1\n${row}\n`);
    assert.deepEqual(await outdatedIn(shell, 'a'), ['bob 2'], row);
  }
});

test('editing an exported shell function outdates results, as editing a script does', async (context) => {
  const shell = new Shell(context);
  const withHelper = async (text: string, line: string): Promise<string> => {
    const environment = {
      'BASH_FUNC_work%%': '() {  echo >>ran; helper\n}',
      'BASH_FUNC_helper%%': `() {  ${text}\n}`,
    };
    const ended = await command(line.split(' '), { cwd: shell.path, environment });
    assert.equal(ended.status, 0, ended.stderr);
    return ended.stdout;
  };
  const run = 'run --rerun changed -k -- bash -c work ::: a';
  assert.equal(await withHelper('echo old', run), 'old\n');
  assert.equal(await withHelper('echo old', run), 'old\n');
  assert.equal(shell.lines('ran').length, 1);
  assert.deepEqual(await outdatedIn(shell, 'flockstep-out'), []);
  const reason = await withHelper('echo new', 'results --columns state-reason');
  assert.equal(reason, 'function helper has changed\n');
  assert.equal(await withHelper('echo new', run), 'new\n');
});

test("changes to files used by a shell function outdate results, but changes to Lmod's functions do not", async (context) => {
  const shell = new Shell(context);
  const run = (line: string, ml = 'true') =>
    command(line.split(' '), {
      cwd: shell.path,
      environment: {
        'BASH_FUNC_work%%': '() {  echo >>ran; ml; sh solve.sh; cat "$FILE"\n}',
        'BASH_FUNC_ml%%': `() {  ${ml}\n}`,
        FILE: 'data.txt',
      },
    });
  const line = 'run --rerun changed -k -- bash -c work ::: a';
  for (const [script, data] of ['11', '21', '22']) {
    shell.write('solve.sh', `echo ${script}`);
    shell.write('data.txt', `${data}\n`);
    assert.equal((await run(line)).stdout, `${script}\n${data}\n`);
  }
  const { status, stdout } = await run(line, ':');
  assert.deepEqual([status, stdout, shell.lines('ran').length], [0, '2\n2\n', 3]);
  assert.match(
    (await run('run -- work ::: a')).stderr,
    /work is a Bash function, which only Bash can run; use `bash -c/,
  );
});

test('reverting an input file restores the result of that earlier version', async (context) => {
  const shell = new Shell(context);
  for (const text of ['first\n', 'second\n']) {
    shell.write('in/ann', text);
    await shell.expect(0, 'run --input in --output a', 'cat {}');
    await shell.expect(0, 'run --from a --output b', 'cat {}/stdout');
  }
  shell.write('in/ann', 'first\n');
  assert.deepEqual(await shell.expect(0, 'results a --print'), {
    status: 0,
    stdout: 'first\n',
    stderr: '',
  });
  await shell.expect(0, 'results a --export e');
  assert.deepEqual(shell.lines('e/ann/stdout'), ['first']);
  assert.deepEqual(await outdatedIn(shell, 'b'), ['ann']);
});
