/**
 * Tests how commands such as `results` and `verify` report unfinished items and damaged records.
 */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readResults } from 'flockstep';
import { adviceIn, Shell } from '../pipeline-helpers.ts';

test('every format of results reports an unfinished job, and data fails unless a part is requested', async (context) => {
  const shell = new Shell(context);
  const options = '--workers 1 --max-failures 1 --max-attempts 1';
  await shell.expect(75, `run ${options}`, 'sleep 0.3; exit {}', ':::', ...'123456789');
  for (const format of ['', ' --csv', ' --jsonl', ' --export e', ' --print']) {
    const { stderr } = await shell.expect(format === '' ? 0 : 1, `results${format}`);
    assert.equal(stderr.match(/job is unfinished/g)?.length, 1, `${format}: ${stderr}`);
    for (const part of ['--done', '--failed']) await shell.expect(0, `results ${part}${format}`);
  }
  assert.equal((await shell.expect(0, 'results --all')).stderr, '');
});

test('a failed item is complete as a row, but not as output', async (context) => {
  const shell = new Shell(context);
  await shell.expect(1, 'run --max-attempts 1', 'exit {}', ':::', '0', '1');
  for (const format of ['--csv', '--jsonl']) await shell.expect(0, `results ${format}`);
  for (const format of ['--print', '--export e']) {
    const { stderr } = await shell.expect(1, `results ${format}`);
    await shell.expect(0, adviceIn(stderr, 'to leave it out'));
  }
});

test('the row of a failed item is incomplete once a change makes the next run retry it', async (context) => {
  const shell = new Shell(context);
  shell.write('tool', 'grep -q good "$1"');
  shell.write('in/a', 'bad');
  await shell.expect(1, 'run --max-attempts 1 --input in -- sh tool');
  for (const [file, text, status] of [
    ['tool', 'grep -q better "$1"', 1],
    ['in/a', 'better', 0],
  ] as const) {
    shell.write(file, text);
    for (const part of ['--done', '--failed']) await shell.expect(0, `results --csv ${part}`);
    await shell.expect(1, 'results --jsonl');
    const { stdout, stderr } = await shell.expect(1, 'results --csv');
    assert.match(stdout, /^a,failed,/m);
    await shell.expect(status, adviceIn(stderr, 'to retry it'));
    await shell.expect(0, 'results --csv');
  }
});

test('results writes outdated data, but fails', async (context) => {
  const shell = new Shell(context);
  const run = (options: string, ...values: string[]) =>
    shell.expect(0, `run ${options} -- sh tool ::: ${values.join(' ')}`);
  shell.write('tool', 'echo old');
  await run('--quiet', 'a', 'b');
  shell.write('tool', 'echo newer');
  for (const format of ['--csv', '--jsonl', '--print', '--done --print']) {
    const { stdout, stderr } = await shell.expect(1, `results ${format}`);
    assert.match(stdout, /old/);
    assert.match(stderr, /E_OUTDATED/);
  }
  await shell.expect(1, 'results --export e');
  assert.deepEqual(shell.lines('e/a/stdout'), ['old']);
  await shell.expect(0, 'results');
  await shell.expect(0, 'results --failed --csv');
  await run('--rerun changed', 'a');
  await shell.expect(0, 'results --csv');
  const { stderr } = await shell.expect(1, 'results --all --csv');
  await shell.expect(0, adviceIn(stderr, 'to limit the output to the last run'));
});

test('results and readResults list the selection, unless asked for more', async (context) => {
  const shell = new Shell(context);
  for (const dose of [20, 2]) {
    shell.write('t.csv', `sample,dose\nann,1\nbob,${dose}\n`);
    await shell.expect(0, 'run --output o --table t.csv -- echo {dose}');
  }
  const doses = async (flags: string): Promise<[string[], string]> => {
    const { stdout, stderr } = await shell.expect(0, `results o ${flags}--columns dose`);
    return [stdout.trim().split('\n').toSorted(), stderr];
  };
  const [listed, notice] = await doses('');
  assert.deepEqual(listed, ['1', '2']);
  assert.match(notice, /^flockstep: 1 other result .*--all.*\n$/);
  assert.deepEqual(await doses('--all '), [['1', '2', '20'], '']);
  assert.deepEqual(await doses('--all --current '), [['1', '2'], '']);
  const read = async (options: { current?: boolean }): Promise<string[]> => {
    const lines: string[] = [];
    for await (const { lastLine } of readResults({ output: join(shell.path, 'o'), ...options }))
      lines.push(lastLine);
    return lines.toSorted();
  };
  assert.deepEqual(await read({}), ['1', '2']);
  assert.deepEqual(await read({ current: false }), ['1', '2', '20']);
});

test('messages do not suggest flockstep logs if no command ran', async (context) => {
  const shell = new Shell(context);
  shell.write('file');
  for (const [status, ...words] of [
    [1, 'run --makes file/{}', 'true', ':::', 'a'],
    [1, 'wait'],
    [0, 'why'],
  ] as const) {
    const [line, ...rest] = words;
    const { stdout, stderr } = await shell.expect(status, line, ...rest);
    assert.doesNotMatch(stdout + stderr, /logs/);
  }
});

test('verify reports damage to each record that the results command depends on', async (context) => {
  const shell = new Shell(context);
  shell.write('in/a');
  for (const _ of [1, 2]) await shell.expect(0, 'run --input in --output o', 'true');
  const [epoch] = readdirSync(join(shell.path, 'o/.flockstep/epochs'));
  const folders = ['rounds', 'sources', 'orders'];
  for (const folder of folders.map((name) => `o/.flockstep/epochs/${epoch}/${name}`))
    for (const name of readdirSync(join(shell.path, folder))) {
      if (!/^\d+\./.test(name)) continue;
      shell.remove(`${folder}/${name}`);
      shell.write(`${folder}/${name}`, 'damaged');
    }
  const { stdout } = await shell.expect(1, 'verify o');
  for (const folder of folders) assert.match(stdout, new RegExp(`/${folder}: `));
});
