/** Tests how a user's arguments are resolved to a job and an item. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { findItems } from '../../../src/jobs/reader/results/item-query.ts';
import {
  changeableDirs,
  locateJobInOperands,
  locateJob,
  type NamedDirs,
} from '../../../src/jobs/reader/locate.ts';
import { linkJobDirectories } from '../../../src/host/fs/job-links.ts';
import type { ItemState } from '../../../src/base/records/items/item.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { emptyShard } from '../../../src/runner/ledger/rules/ledger.ts';
import { goldenError } from '../../support/golden.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const folderFor = (context: TestContext): ((...names: string[]) => string) => {
  const root = temporaryDirectory(context);
  return (...names) => {
    const path = join(root, ...names);
    mkdirSync(path, { recursive: true });
    return path;
  };
};

/** Marks and links a job's two directories, as its masters would. */
const jobIn = (dir: string, output: string): void => {
  writeFileSync(join(dir, layout.marker), '');
  linkJobDirectories(dir, output);
};

const found = (typed: string | undefined, named?: NamedDirs): (string | null)[] => {
  const { dir, output } = locateJob(typed, named);
  return [dir, output];
};

test('a job can be located from its output or coordination directory, even if they are separate', (context) => {
  const folder = folderFor(context);
  const [out, within] = [folder('out'), folder('out', '.flockstep')];
  jobIn(within, out);
  for (const typed of [out, within]) assert.deepEqual(found(typed), [within, out]);
  assert.deepEqual(found(undefined, { output: out }), [within, out]);
  const [far, elsewhere] = [folder('far'), folder('elsewhere', 'job')];
  jobIn(elsewhere, far);
  for (const typed of [far, elsewhere]) assert.deepEqual(found(typed), [elsewhere, far]);
  assert.deepEqual(found(undefined, { dir: elsewhere }), [elsewhere, far]);
  assert.deepEqual(found(elsewhere, { output: out }), [elsewhere, out], 'what is named wins');
  // An output directory resolves to the job that used it last.
  jobIn(elsewhere, out);
  assert.deepEqual(found(out), [elsewhere, out]);
  linkJobDirectories(within, out);
  assert.deepEqual(found(out), [within, out]);
  for (const wrong of [folder('empty'), join(folder(), 'absent')])
    assert.throws(() => locateJob(wrong), { code: 'E_DIRECTORY' });
});

test('a job can be modified through a moved directory but not through a copy @mutants', (context) => {
  const folder = folderFor(context);
  const [dir, out] = [folder('job'), folder('out')];
  const [dirCopy, outCopy] = [`${dir}-copy`, `${out}-copy`];
  const changed = (typed: string | undefined, named?: NamedDirs): (string | null)[] => {
    const dirs = changeableDirs(locateJob(typed, named));
    return [dirs.dir, dirs.output];
  };
  jobIn(dir, out);
  folder('job', layout.epochs, 'first');
  cpSync(dir, dirCopy, { recursive: true });
  cpSync(out, outCopy, { recursive: true });
  assert.throws(() => changed(outCopy), /seems to be a copy/);
  assert.throws(() => changed(outCopy, { dir, inherited: ['dir'] }), /seems to be a copy/);
  assert.deepEqual(changed(dirCopy), [dirCopy, null]);
  assert.deepEqual(changed(undefined, { dir: dirCopy, output: outCopy }), [dirCopy, outCopy]);
  for (const typed of [dir, out]) assert.deepEqual(changed(typed), [dir, out]);
  renameSync(out, `${out}-moved`);
  assert.deepEqual(changed(`${out}-moved`), [dir, `${out}-moved`]);
  renameSync(`${out}-moved`, out);
  renameSync(dir, `${dir}-moved`);
  assert.deepEqual(changed(`${dir}-moved`), [`${dir}-moved`, out]);
  jobIn(folder('other'), out);
  folder('other', layout.epochs, 'second');
  assert.deepEqual(changed(`${dir}-moved`), [`${dir}-moved`, out], 'two jobs share an output');
});

test('the first argument is treated as a directory if it contains a job, and otherwise as an item', (context) => {
  const folder = folderFor(context);
  const [out, within] = [folder('flockstep-out'), folder('flockstep-out', '.flockstep')];
  jobIn(within, out);
  const before = process.cwd();
  context.after(() => process.chdir(before));
  process.chdir(folder());
  const among = (...words: string[]): unknown[] => {
    const { dirs, rest } = locateJobInOperands(words, {});
    return [dirs.output, ...rest];
  };
  assert.deepEqual(among(), [out]);
  assert.deepEqual(among('flockstep-out'), [out]);
  assert.deepEqual(among('flockstep-out', 'a.txt'), [out, 'a.txt']);
  assert.deepEqual(among('a.txt'), [out, 'a.txt']);
  assert.throws(() => among('a.txt', 'b.txt'), goldenError(context, 'E_DIRECTORY'));
  assert.throws(
    () => locateJobInOperands(['a.txt', 'b.txt'], { dir: within }),
    goldenError(context, 'E_DIRECTORY'),
  );
  process.chdir(folder('empty'));
  assert.throws(() => among('a.txt'), goldenError(context, 'E_DIRECTORY'));
  assert.throws(() => among(), goldenError(context, 'E_DIRECTORY'));
  folder('empty', 'cases');
  for (const name of ['one', 'two'])
    jobIn(folder('empty', name, '.flockstep'), folder('empty', name));
  assert.throws(() => among(), goldenError(context, 'E_DIRECTORY'));
});

test('an item can be looked up by name, base name, values, number or ID', () => {
  const item = (name: string | null, more: Partial<ItemState> = {}): ItemState => ({
    phase: 'failed',
    name,
    bytes: 0,
    parent: null,
    adopted: false,
    grants: 1,
    attempts: 1,
    owner: '',
    record: '',
    reason: '',
    ...more,
  });
  const values = (dirs: string, speed: string): Partial<ItemState> => ({
    parameters: [
      { name: '#', value: dirs },
      { name: 'speed', value: speed },
      { name: 'seed', value: '1' },
    ],
  });
  const items = new Map<string, ItemState>([
    ['a'.repeat(64), item('cases/one/config.ini')],
    ['b'.repeat(64), item('cases/two/config.ini')],
    ['c'.repeat(64), item('config.ini')],
    ['d'.repeat(64), item('cases/hard.cnf', { content: 'f'.repeat(64) })],
    ['e'.repeat(64), item('fast', values('7', 'fast'))],
    ['abcd'.padEnd(64, '0'), item(null, { phase: 'done' })],
    ['1'.repeat(64), item('slow 1 ', values('8', 'slow'))],
    ['2'.repeat(64), item('slow lane 1', values('9', 'slow lane'))],
    ['3'.repeat(64), item('last is empty ')],
    ['9'.repeat(64), item('gone', { phase: 'withdrawn' })],
  ]);
  const shard = emptyShard('e'.repeat(64), 0, 1);
  for (const [key, state] of items) shard.items.set(key, state);
  const ask = (query: string): string =>
    findItems([shard], query)
      .map((each) => each.item.slice(0, 1))
      .join('');
  const answers = {
    'config.ini': 'c',
    'one/config.ini': 'a',
    'hard.cnf': 'd',
    '#7': 'e',
    'fast 1': 'e',
    'speed=fast seed=1': 'e',
    slow: '1',
    'speed=slow': '1',
    'slow lane': '2',
    slo: '',
    'last is empty': '3',
    '': '',
    abcd: 'a',
    abc: '',
    ['f'.repeat(64)]: 'd',
    gone: '',
    'ig.ini': '',
  };
  for (const [query, answer] of Object.entries(answers)) assert.equal(ask(query), answer, query);
  shard.items.set('c'.repeat(64), item('config.ini', { phase: 'withdrawn' }));
  assert.equal(ask('config.ini'), 'ab', 'both, since it says too little');
});
