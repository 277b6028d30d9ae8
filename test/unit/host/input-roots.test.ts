/**
 * Tests how a directory is matched with the input directories (roots) that a job has recorded, and
 * the origins (mount-independent identities) of its files.
 */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test, type TestContext } from 'node:test';
import { matchRoots, type RootMatch, type Root } from '../../../src/host/inputs/files/matching.ts';
import { joinPath, resolvePath } from '../../../src/host/inputs/files/origins.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const jobIn = (context: TestContext, directories: readonly string[]) => {
  const top = temporaryDirectory(context);
  const at = (name: string): string => join(top, name);
  const make = (name: string): void => void mkdirSync(at(name), { recursive: true });
  for (const name of directories) make(name);
  let roots: Root[] = [];
  let selection = 0;
  /** A name that starts with @ is the directory that the paths in a file list are relative to. */
  const run = (names: readonly string[], { output = 'out', joins = false } = {}): RootMatch => {
    if (!joins) selection += 1;
    const named = names.map((name) => ({
      kind: name.startsWith('@') ? ('base' as const) : ('directory' as const),
      path: at(name.replace('@', '')).replace(/\/$/, ''),
    }));
    const match = matchRoots(roots, named, { output: at(output), selection });
    roots = match.roots;
    return match;
  };
  const origin = (match: RootMatch, name: string): string | null =>
    match.origins.originOf(at(name));
  return { at, make, run, origin };
};

test('a file keeps its identity when a parent or subdirectory is given as the input', (t) => {
  const { run, origin } = jobIn(t, ['data/in/sub']);
  assert.equal(origin(run(['data/in']), 'data/in/sub/x'), 'in/sub/x');
  for (const names of [['data/in/sub'], ['data'], ['@'], ['data/in/sub', 'data/in']])
    assert.equal(origin(run(names), 'data/in/sub/x'), 'in/sub/x', names.join());
});

test('two existing input directories with the same base name are kept distinct', (t) => {
  const { run, origin } = jobIn(t, ['a/in', 'b/in']);
  run(['a/in']);
  const match = run(['b/in']);
  assert.deepEqual([origin(match, 'a/in/x'), origin(match, 'b/in/x')], ['in/x', 'in~2/x']);
});

test('inputs keep their identity when the job is copied or its output directory is moved', (t) => {
  const { at, run, origin } = jobIn(t, ['p/in', 'p/out']);
  run(['p/in'], { output: 'p/out' });
  cpSync(at('p'), at('q'), { recursive: true });
  assert.equal(origin(run(['q/in'], { output: 'q/out' }), 'q/in/x'), 'in/x');
  const moved = run(['q/in'], { output: 'archive/deep/out' });
  assert.deepEqual([origin(moved, 'q/in/x'), moved.moves], ['in/x', []]);
});

test('input directories moved together are matched to the originals by name', (t) => {
  const { at, run, origin } = jobIn(t, ['s1/left', 's1/right']);
  run(['s1/left', 's1/right']);
  renameSync(at('s1'), at('s2'));
  const match = run(['s2/right', 's2/left']);
  assert.deepEqual(
    [origin(match, 's2/left/x'), origin(match, 's2/right/x')],
    ['left/x', 'right/x'],
  );
});

test('a new input directory is not mistaken for a renamed one that was last used two runs ago', (t) => {
  const { at, run, origin } = jobIn(t, ['b1', 'b2', 'b3']);
  run(['b1']);
  run(['b2']);
  rmSync(at('b1'), { recursive: true });
  assert.equal(origin(run(['b3']), 'b3/x'), 'b3/x');
});

test('a new directory at the old path of a moved input directory gets a separate identity', (t) => {
  const { at, make, run, origin } = jobIn(t, ['work/b1']);
  run(['@work']);
  run(['work/b1']);
  renameSync(at('work/b1'), at('work/b2'));
  run(['work/b2']);
  make('work/b1');
  for (const match of [run(['@work']), run(['work/b1'])]) {
    const origins = ['work/b1/x', 'work/b2/x'].map((name) => origin(match, name) ?? '');
    assert.deepEqual(origins, ['work/b1/./x', 'work/b1/x']);
    const paths = origins.map((each) => match.origins.locate(each)?.path);
    assert.deepEqual(paths, [at('work/b1/x'), at('work/b2/x')]);
  }
});

test("a joiner's host-local copy of the input directory maps to the existing input root", (t) => {
  const { at, run, origin } = jobIn(t, ['node1/in', 'node2/in']);
  const { roots } = run(['node1/in']);
  rmSync(at('node1'), { recursive: true });
  const joined = run(['node2/in'], { joins: true });
  assert.equal(origin(joined, 'node2/in/x'), 'in/x');
  assert.equal(joined.roots, roots);
});

test('listed files keep their identity when the output directory moves', (t) => {
  const { run, origin } = jobIn(t, ['p/in', 'p/other', 'p/archive/out']);
  run(['@p'], { output: 'p/out' });
  for (const names of [[], ['p/in']])
    assert.equal(origin(run(names, { output: 'p/archive/out' }), 'p/in/x'), 'p/in/x');
  assert.equal(origin(run(['p/other'], { output: 'out' }), 'p/other/x'), 'p/other/x');
});

test('joinPath and resolvePath agree with Node on every path of up to three segments', () => {
  const segments = ['', '.', '..', '...', '.a', 'a', '\n'];
  const longer = (paths: string[]) =>
    paths.flatMap((path) => segments.map((segment) => `${path}/${segment}`));
  for (const path of [...segments, ...longer(segments), ...longer(longer(segments))]) {
    assert.equal(resolvePath(path), resolve(path));
    for (const directory of ['/', '/in'])
      assert.equal(joinPath(directory, path), join(directory, path));
  }
});
