/** Tests what `--clean` removes, and what it refuses to remove. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { dirname } from 'node:path';
import { test, type TestContext } from 'node:test';
import { DeclaredOutputs } from '../../../src/host/inputs/paths/declared-outputs.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { put } from '../support/inputs.ts';
import { itemOf, recordsOf } from '../support/line.ts';

const FILES = ['out/a/old', 'out/b/old', 'data/in', 'jobs/a/sub/.flockstep/x', 'cases/a/INPUT'];
const KEPT = [
  { path: '.', what: 'the working directory' },
  { path: 'data/in', what: 'an input' },
];

const prepare = (context: TestContext) => {
  const before = process.cwd();
  context.after(() => process.chdir(before));
  process.chdir(temporaryDirectory(context));
  for (const name of FILES) {
    fs.mkdirSync(dirname(name), { recursive: true });
    fs.writeFileSync(name, '');
  }
  return async (makes: string, value: string, script = ':'): Promise<string> => {
    const line = { command: ['sh', '-c', script], makes: makes.split(' ') };
    const item = { id: '', out: null, path: value, parameters: [{ name: '1', value }] };
    const prepared = await new DeclaredOutputs(line, { paths: structuredClone(KEPT) }).prepare(
      item,
      recordsOf('job'),
    );
    assert.ok(prepared);
    if ('findMade' in prepared) await prepared.recordEnd?.();
    return 'refusal' in prepared ? prepared.refusal : '';
  };
};

const left = (): string[] => FILES.filter((name) => fs.existsSync(name));

test("--clean moves an item's paths aside, moving symlinks rather than their targets", async (context) => {
  const clean = prepare(context);
  fs.symlinkSync('../../data', 'out/a/link');
  fs.symlinkSync('../data', 'out/c');
  fs.symlinkSync('../cases', 'out/d');
  assert.equal(await clean('out/{}', 'a', 'x -o out/{} >out/{}/old'), '');
  assert.equal(await clean('out/{}/', 'c'), '');
  assert.equal(await clean('out/{}/.', 'd'), '');
  assert.deepEqual(fs.readdirSync('out'), ['b']);
  assert.deepEqual(fs.readdirSync('.out.yours'), ['a', 'c', 'd']);
  assert.deepEqual(left(), FILES.slice(1));
});

test("--clean removes nothing if any path contains more than the item's own output", async (context) => {
  const clean = prepare(context);
  fs.symlinkSync('cases/a/INPUT', 'alias');
  fs.symlinkSync('../cases', 'out/via');
  for (const [makes, value, script, why] of [
    ['out/{}', '', ':', /turns out\/\{\} into out,/],
    ['out/{}/a', '', ':', /is not the item's own/],
    ['out/{}/a', '.', ':', /is not the item's own/],
    ['{}/absent', '..', ':', /is not the item's own/],
    ['cases/{}', 'a', 'cat cases/{}/IN*', /cases\/a, which the command names/],
    ['out/{}', '../cases', ':', /is not the item's own/],
    ['out/b{} d{}', 'ata', ':', /data\/in, an input/],
    ['{}', 'cases/a', ':', /cases\/a, which a value of the item names/],
    ['cases{}', '', ':', /an empty value turns cases\{\} into cases,/],
    ['{}', process.cwd(), ':', /the working directory/],
    ['out/{} cases/{}', 'a', 'x cases/{}/INPUT', /INPUT, which the command names/],
    ['cases/{}/INPUT', 'a', 'x <cases/{}/INPUT', /which the item reads/],
    ['cases/{}', 'a', 'x alias', /alias, which the command names/],
    ['out/{}', 'via', 'x out/via/a/INPUT', /which the command names/],
    ['jobs/{}', 'a', ':', /the job in jobs\/a/],
  ] as const) {
    assert.match(await clean(makes, value, script), why);
    assert.deepEqual(left(), FILES);
  }
});

test("--clean refuses to remove an input file unless one of the job's attempts created it", async (context) => {
  prepare(context);
  const inputs = { roots: ['data'], include: ['*.tar'], exclude: [] };
  const outputs = new DeclaredOutputs(
    { command: ['cat', 'data/{}/jan.tar'], makes: ['data/{}'] },
    { paths: [], inputs },
  );
  const attempt = async (value: string): Promise<string> => {
    const prepared = await outputs.prepare(itemOf(value), recordsOf('job'));
    assert.ok(prepared);
    if ('refusal' in prepared) return prepared.refusal;
    put('data', { [`${value}/jan.tar`]: '' });
    fs.utimesSync(`data/${value}/jan.tar`, 0, 0);
    await prepared.recordEnd?.();
    return '';
  };
  put('data', { 'mine/feb.tar': '' });
  assert.match(
    await attempt('mine'),
    /data\/mine\/feb.tar, which --makes has left out of the inputs/,
  );
  assert.deepEqual([await attempt('unpacked'), await attempt('unpacked')], ['', '']);
});
