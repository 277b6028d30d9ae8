/** Tests which earlier results remain after a rerun is stopped. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { flockstep, waitUntil } from '../cli-helpers.ts';

/** The first item is fast, so that the master claims the others in advance. */
const TOOL =
  'echo $1 >>ran; if [ $1 = b ] && [ -e hold ]; then touch held; sleep 60; fi; echo of $1';
const LINE = '--workers 1 -- sh tool {} ::: a b c d e'.split(' ');

test('stopping a rerun preserves the results of items that it has not started', async (t) => {
  const cwd = temporaryDirectory(t);
  const expect = async (status: number, words: string[]): ReturnType<typeof command> => {
    const ended = await command(words, { cwd });
    assert.equal(ended.status, status, ended.stderr);
    return ended;
  };
  const succeed = (words: string[]): ReturnType<typeof command> => expect(0, words);
  writeFileSync(join(cwd, 'tool'), TOOL);
  await succeed(['run', ...LINE]);
  writeFileSync(join(cwd, 'hold'), '');
  const rerun = flockstep(t, ['run', '--rerun', 'all', ...LINE], { cwd });
  await waitUntil(() => existsSync(join(cwd, 'held')), 'the second item');
  await succeed(['stop', '--now']);
  assert.equal((await rerun.ended).status, 75);
  for (const name of ['hold', 'ran']) rmSync(join(cwd, name));

  await succeed(['cancel', 'e']);
  await succeed(['gc', '--replaced', '--yes']);
  await succeed(['verify']);
  const exported = await expect(1, ['results', '--export', 'exported']);
  assert.match(exported.stderr, /the job is unfinished: 3 items left/);
  assert.equal(readFileSync(join(cwd, 'exported/e/stdout'), 'utf8'), 'of e\n');
  assert.equal((await expect(1, ['results', '--print'])).stdout, 'of a\nof c\nof d\nof e\n');

  const notice = /the last --rerun all did not finish, so this run keeps 3 results/;
  const preview = await succeed(['run', '--dry-run', ...LINE]);
  assert.equal(preview.stdout, 'sh tool b\n');
  assert.match(preview.stderr, notice);
  const trial = ['run', ...LINE.slice(0, -2)];
  assert.match((await succeed(trial)).stderr, /keeps 1 result /);
  assert.doesNotMatch((await succeed(trial)).stderr, /keeps/);
  assert.match((await succeed(['run', ...LINE])).stderr, notice);
  assert.equal(readFileSync(join(cwd, 'ran'), 'utf8'), 'b\n');
});

test('a rerun that cannot start its commands keeps the results', async (t) => {
  const cwd = temporaryDirectory(t);
  const run = (line: string): ReturnType<typeof command> => command(line.split(' '), { cwd });
  await run('run -- echo {} ::: 1T');
  const refused = await run('run --rerun all --memory-per-item {1} -- echo {} ::: 1T');
  assert.equal(refused.status, 1, refused.stderr);
  const listed = await run('results --columns last,state');
  assert.equal(listed.stdout, '1T\toutdated\n');
  assert.match(listed.stderr, /its rerun has failed/);
  assert.match((await run('results --failed --export bad')).stderr, /1 result written/);
  assert.equal((await run('results --failed --columns status')).stdout, 'failed\n');
  assert.equal((await run('verify')).status, 0);
  assert.match((await run('run --retry-failed -- echo {} ::: 1T')).stderr, /keeps 1 result /);
});

test('a failed rerun of a command with {#} keeps the results of a reordered list', async (t) => {
  const cwd = temporaryDirectory(t);
  const run = (line: string): ReturnType<typeof command> => command(line.split(' '), { cwd });
  await run('run -- echo {#} ::: 997G 998G 999G');
  await run('run --rerun all --memory-per-item {1} -- echo {#} ::: 999G 998G 997G');
  assert.equal((await run('results --done --columns input')).stdout, '999G\n998G\n997G\n');
});
