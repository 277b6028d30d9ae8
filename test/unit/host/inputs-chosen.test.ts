/** Tests which files in a directory `--include` and `--exclude` select. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ScanEntry } from '../../../src/base/ports/inputs.ts';
import { goldenError } from '../../support/golden.ts';
import { ALL, fixture, namesOf, put, scan } from '../support/inputs.ts';

const TREE = {
  'a.cnf': '1',
  'b.txt': '2',
  'hard/c.cnf': '3',
  'hard/deep/d.cnf': '4',
  'hard/deep/e.txt': '5',
  'old/hard/f.cnf': '6',
};

const CHOICES: readonly [include: string[], exclude: string[], left: string][] = [
  [['*.cnf'], [], 'a.cnf hard/c.cnf hard/deep/d.cnf old/hard/f.cnf'],
  [['a.*', '*.txt'], [], 'a.cnf b.txt hard/deep/e.txt'],
  [['hard/*.cnf'], [], 'hard/c.cnf'],
  [['hard/**'], [], 'hard/c.cnf hard/deep/d.cnf hard/deep/e.txt'],
  [['hard/'], ['*.txt'], 'hard/c.cnf hard/deep/d.cnf'],
  [['./*.cnf'], [], 'a.cnf'],
  [['**/*.{txt,md}'], [], 'b.txt hard/deep/e.txt'],
  [[], ['hard'], 'a.cnf b.txt'],
  [[], ['hard/'], 'a.cnf b.txt'],
  [[], ['/hard'], 'a.cnf b.txt old/hard/f.cnf'],
  [[], ['hard/deep', 'old'], 'a.cnf b.txt hard/c.cnf'],
  [['*.cnf'], ['hard/**'], 'a.cnf old/hard/f.cnf'],
];

test('--include and --exclude match the base name, or the relative path if the pattern has a slash', async (t) => {
  const { inputs, corpus } = fixture(t);
  put(inputs, TREE);
  for (const [include, exclude, left] of CHOICES) {
    const entries = await scan(corpus(undefined, { filter: { include, exclude } }));
    assert.equal(
      namesOf(entries).join(' '),
      left,
      `${include.join(' ')} without ${exclude.join(' ')}`,
    );
  }
});

test('--include applies to every input directory but not to input lists', async (t) => {
  const { root, inputs, corpus } = fixture(t);
  put(inputs, TREE);
  put(root, { 'more/hard/g.cnf': '7', 'more/g.txt': '8', 'x.txt': '9', list: 'x.txt\n' });
  const filter = { include: ['hard/*'], exclude: [] };
  const sources = [inputs, join(root, 'more'), join(root, 'list')];
  const names = ['in/hard/c.cnf', 'more/hard/g.cnf', 'x.txt'].map((name) => `${root}/${name}`);
  assert.deepEqual(namesOf(await scan(corpus(sources, { filter }))), names);
});

test('an excluded directory is not traversed', async (t) => {
  const { inputs, corpus, remarks } = fixture(t);
  put(inputs, TREE);
  const filter = { include: [], exclude: ['old', 'hard', 'nothing'] };
  assert.deepEqual(namesOf(await scan(corpus(undefined, { filter }))), ['a.cnf', 'b.txt']);
  assert.deepEqual(remarks, ['--exclude "nothing" matches none of the 2 files']);
});

test('a pattern without matches is reported, and a job left without inputs does not start', async (t) => {
  const { inputs, corpus, remarks } = fixture(t);
  put(inputs, TREE);
  const filter = { include: ['*.cnf', '*.cfn'], exclude: ['nothing'] };
  assert.equal((await scan(corpus(undefined, { filter }))).length, 4);
  assert.deepEqual(remarks, [
    '--include "*.cfn" matches none of the 6 files',
    '--exclude "nothing" matches none of the 6 files',
  ]);
  const none = corpus(undefined, { filter: { include: ['*.cfn'], exclude: [] } });
  await assert.rejects(scan(none), goldenError(t, 'E_USAGE'));
  const known = { count: 4, has: () => true };
  await assert.rejects(scan(none, { ...ALL, known }), { code: 'E_USAGE' }, 'an existing job');
});

test('--include and --exclude also apply to watched files', async (t) => {
  const { inputs, corpus } = fixture(t);
  put(inputs, TREE);
  const ending = new AbortController();
  const filter = { include: ['*.cnf'], exclude: ['hard'] };
  const entries: ScanEntry[] = [];
  for await (const entry of corpus(undefined, { filter, watch: true }).scan({
    ...ALL,
    signal: ending.signal,
  })) {
    if (entry.kind === 'pause' && entries.length > 0) ending.abort();
    else if (entry.kind !== 'pause') entries.push(entry);
  }
  assert.deepEqual(namesOf(entries), ['a.cnf']);
});
