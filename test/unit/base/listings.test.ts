/** Tests how masters determine that they have the same inputs without reading the files. */
import assert from 'node:assert/strict';
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  completeListing,
  type ListingReport,
} from '../../../src/base/records/items/input-share.ts';
import { fixture, put, scan } from '../support/inputs.ts';

test('when masters divide the input scan, it is complete only once all have reported their share of the same file list', () => {
  const share = (names: string): ListingReport => ({ names, shares: 2, found: 3, added: 2 });
  const whole = { names: 'a', shares: 1, found: 6, added: 4 };
  assert.deepEqual(completeListing([share('a'), undefined, share('a')]), whole);
  assert.equal(completeListing([share('a'), undefined]), undefined);
  assert.equal(completeListing([share('a'), share('b')]), undefined);
  assert.deepEqual(completeListing([whole, share('b')]), whole);
});

const withOrigin = (name: string): string => `${name}\0in/${name}`;

test('each master lists all input names, not just its share, and lists an input twice if it disappears during the scan', async (context) => {
  const { inputs, corpus } = fixture(context);
  put(inputs, { b: '2', a: '1', 'c/d': '3' });
  for (const rank of [0, 1, 2]) {
    const names: string[] = [];
    await scan(corpus(), { rank, size: 2, listed: (name) => void names.push(name) });
    assert.deepEqual(names, ['a', 'b', 'c/d'].map(withOrigin));
  }
  const names: string[] = [];
  const listed = (name: string): void => {
    names.push(name);
    rmSync(join(inputs, 'b'), { force: true });
  };
  await scan(corpus(), { rank: 0, size: 1, listed });
  assert.deepEqual(names, ['a', 'b', 'c/d', 'b'].map(withOrigin));
});

test('an input directory has the same identity regardless of the path used to reach it', (context) => {
  const { root, inputs, corpus } = fixture(context);
  put(root, { 'in/a': '1', 'twin/a': '2' });
  symlinkSync(inputs, join(root, 'link'));
  const sources = corpus().sources();
  assert.equal(corpus(join(root, 'link')).sources(), sources);
  assert.notEqual(corpus(join(root, 'twin')).sources(), sources);
  assert.notEqual(corpus(inputs, { filter: { include: ['b'], exclude: [] } }).sources(), sources);
  assert.equal(corpus(inputs, { watch: true }).sources(), null);
});
