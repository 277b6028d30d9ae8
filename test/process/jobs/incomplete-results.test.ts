/**
 * Tests how commands such as `results` and `verify` report unfinished items and damaged records.
 */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Shell } from '../pipeline-helpers.ts';

test('every format of results reports the unfinished items once', async (context) => {
  const shell = new Shell(context);
  const options = '--workers 1 --max-failures 1 --max-attempts 1';
  await shell.expect(75, `run ${options}`, 'sleep 0.3; exit {}', ':::', ...'123456789');
  for (const format of ['', ' --csv', ' --jsonl', ' --export e', ' --print']) {
    const { stderr } = await shell.expect(0, `results${format}`);
    assert.equal(stderr.match(/unfinished/g)?.length, 1, `${format}: ${stderr}`);
  }
  assert.equal((await shell.expect(0, 'results --all')).stderr, '');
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
