/** What counts as the output of a command, with and without `--makes`. */
import assert from 'node:assert/strict';
import { chmodSync, mkdirSync } from 'node:fs';
import { test } from 'node:test';
import type { CommandSource } from '../../../src/runner/template/template.ts';
import { DeclaredOutputs } from '../../../src/host/inputs/paths/declared-outputs.ts';
import { fixture, namesOf, put, scan } from '../support/inputs.ts';
import { enterNewDirectory, itemOf, Line, recordsOf } from '../support/line.ts';

/**
 * Runs `action` in place of the command for item `a`. Returns why the item fails, or '' if it
 * succeeds.
 */
const failureOf = async (
  options: Omit<CommandSource, 'command'>,
  action?: () => unknown,
): Promise<string> => {
  const outputs = new DeclaredOutputs({ command: ['true'], ...options }, null);
  const prepared = await outputs.prepare(itemOf('a'), recordsOf('job'));
  assert.ok(prepared && 'findMade' in prepared);
  action?.();
  await prepared.recordEnd?.();
  const found = await prepared.findMade(false);
  return 'failure' in found ? found.failure : '';
};

test('a pre-existing file, an empty --workdir or a wildcard match does not satisfy --makes @mutants', async (t) => {
  put(enterNewDirectory(t), { 'made/a': 'half' });
  assert.match(await failureOf({ makes: ['made/{}'] }), /did not make made\/a .* pass --clean/);
  const makeWorkdir = () => mkdirSync('runs/a/w', { recursive: true });
  assert.match(
    await failureOf({ workdir: 'runs/{}/w', makes: ['runs/{}'] }, makeWorkdir),
    /wrote nothing into its --workdir/,
  );
  assert.match(
    await failureOf({ makes: ['x{}.*'] }, () => put('.', { 'xa.txt': '' })),
    /\* and \? are not wildcards/,
  );
});

test('an item needs rerunning after its --makes file is edited @mutants', async (t) => {
  enterNewDirectory(t);
  const line = new Line({ command: ['touch', '{}.txt'], makes: ['{}.txt'] });
  await line.run(['a', 'b']);
  put('.', { 'b.txt': 'edited' });
  assert.deepEqual((await line.judge()).toRun, ['b']);
});

test('a --makes path inside the input directory is not an input, even if its source was deleted', async (t) => {
  const { inputs, corpus } = fixture(t);
  const declared = { makes: ['{.}', `${inputs}/sums/{rel}.sum`], inputPrefixes: [] };
  const found = async (): Promise<string[]> => namesOf(await scan(corpus(inputs, { declared })));
  put(inputs, { 'a.gz': 'a', 'sums/gone.gz.sum': 'of a source that is gone' });
  assert.deepEqual(await found(), ['a.gz']);
  put(inputs, { a: 'a', 'sums/a.gz.sum': 'a', 'sub/b.gz': 'b' });
  assert.deepEqual(await found(), ['a.gz', 'sub/b.gz']);
});

test('editing a shared input makes results outdated, but editing a shared append-only output does not', async (t) => {
  put(enterNewDirectory(t), { reference: 'old' });
  const line = new Line({ command: ['sh', '-c', 'echo {1} | tee -a ran >>{2}; cat {3}'] });
  const first = ['a all reference', 'b all reference'];
  await line.run(first);
  assert.deepEqual((await line.judge()).toRun, []);
  put('.', { reference: 'corrected' });
  await line.run(['c all reference']);
  assert.deepEqual((await line.judge()).toRun, first);
  await line.run(first);
  put('.', { all: '' });
  assert.deepEqual((await line.judge()).toRun, []);
});

test('each edit in a directory that the script enters with cd makes only that item outdated', async (t) => {
  enterNewDirectory(t);
  put('.', { prog: '#!/bin/sh\ndate +%N >OUTPUT\n', 'cases/a/INPUT': 'a', 'cases/b/INPUT': 'b' });
  chmodSync('prog', 0o755);
  const line = new Line({ command: ['sh', '-c', 'cd {} && ../../prog'] });
  const expect = async (outdated: string[]): Promise<void> => {
    const { toRun, doubted } = await line.judge();
    assert.deepEqual([toRun, doubted], [outdated, []]);
  };
  await line.run(['cases/a/', 'cases/b/']);
  for (const text of ['c', 'd']) {
    put('.', { 'cases/b/INPUT': text });
    await expect(['cases/b/']);
    await line.run(['cases/b/']);
  }
  await expect([]);
});
