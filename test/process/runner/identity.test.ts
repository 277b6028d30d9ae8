/**
 * Tests that a file is the same item whichever path refers to it, and that files in different
 * directories are different items.
 */
import assert from 'node:assert/strict';
import { cpSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { test } from 'node:test';
import { outcomeOf, Project } from '../second-run-helpers.ts';

test('a file is the same item whether given by directory, list, absolute path or symlink', async (t) => {
  const project = new Project(t, { 'in/a': 'same', 'in/sub/b': 'same', 'more/c': '3' });
  project.write({ 'lists/near': '../in/a\n', absolute: `${project.at('in/sub/b')}\n` });
  symlinkSync('in', project.at('link'));
  assert.deepEqual(outcomeOf(await project.run('--input in')), [0, 'in/a', 'in/sub/b']);
  const lists = await project.run('--input lists/near --input absolute');
  assert.deepEqual(outcomeOf(lists), [0]);
  assert.deepEqual(outcomeOf(await project.run('--input in/sub')), [0]);
  const both = await project.run('--input link --input more --masters 2');
  assert.deepEqual(outcomeOf(both), [0, 'more/c']);
  assert.deepEqual(await project.results('input,current'), ['a yes', 'more/c yes', 'sub/b yes']);
});

test('files of two input directories are different items, and --all lists both', async (t) => {
  const batches = { 'b1/cfg': 'same', 'b1/data': '1', 'b2/cfg': 'same', 'b2/data': '2' };
  const project = new Project(t, batches);
  await project.run('--input b1');
  assert.deepEqual(outcomeOf(await project.run('--input b2')), [0, 'b2/cfg', 'b2/data']);
  const rows = ['b1/cfg same', 'b1/data 1', 'b2/cfg same', 'b2/data 2'];
  assert.deepEqual(await project.results('input,last', '--all'), rows);
  assert.match((await project.ask(['logs', 'b1/data'])).stdout, /^1$/m);
  rmSync(project.at('flockstep-out/.flockstep'), { recursive: true });
  assert.deepEqual(await project.results('input,last', '--all'), rows, 'also without the ledger');
});

test('an input directory is treated as moved only if the original no longer exists', async (t) => {
  const project = new Project(t, { 'job1/in/a': '1', 'job1/in/b': '2' });
  await project.run('--input job1/in');
  cpSync(project.at('job1'), project.at('job2'), { recursive: true });
  rmSync(project.at('job1'), { recursive: true });
  const copied = await project.run('--input job2/in');
  assert.deepEqual(outcomeOf(copied), [0]);
  assert.match(copied.stderr, /job1\/in no longer exists; assuming that it moved to .*job2\/in,/);
  renameSync(project.at('job2/in'), project.at('batch'));
  project.write({ 'batch/b': 'another batch' });
  assert.deepEqual(outcomeOf(await project.run('--input batch')), [0, 'batch/b']);
  const rows = ['a 1 yes', 'b 2 no', 'b another batch yes'];
  assert.deepEqual(
    await project.results('input,last,current', '--all'),
    rows,
    'no result disappears',
  );
});
