/**
 * Tests globs, output patterns and suggestions against simple definitions. Each is also given a
 * near miss that a backtracking or quadratic algorithm would not finish within the test's timeout.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { closestWord } from '../../../src/base/strings/closest.ts';
import { globMatcher } from '../../../src/base/strings/glob.ts';
import { InputSelection } from '../../../src/host/inputs/files/filters.ts';
import { matcherOf } from '../../../src/runner/template/output-patterns.ts';

const textOf = (...parts: string[]): fc.Arbitrary<string> =>
  fc.string({ unit: fc.constantFrom(...parts), maxLength: 7 });
const RUNS = { numRuns: 3000 };
const NEAR_MISS = `${'a_'.repeat(120)}.txt`;

const includes = (pattern: string, name: string): boolean =>
  new InputSelection({ include: [pattern], exclude: [] }).admits(name, false);

test('a glob matches what the corresponding regular expression matches', () => {
  const property = (glob: string, name: string): void => {
    const source = glob.replaceAll('?', '.').replaceAll('*', '.*').replaceAll('!', '^');
    assert.equal(globMatcher(glob)?.(name), new RegExp(`^${source}$`, 'su').test(name));
  };
  const globs = textOf('a', '😀', '*', '*', '?', '[ab]', '[!a]');
  fc.assert(fc.property(globs, textOf('a', 'b', '/', '😀'), property), RUNS);
  assert.equal(globMatcher('[z-a]'), null);
  assert.notEqual(globMatcher(`${'[ab]'.repeat(32_000)}*`)?.('a'), true);
});

test('an output pattern matches a path or one of its parent directories', () => {
  const property = (parts: string[], path: string): void =>
    assert.equal(matcherOf([parts])(path), new RegExp(`^${parts.join('.*')}(?:/|$)`).test(path));
  const parts = fc.array(fc.constantFrom('', 'a', 'ab', 'b/', '/'), { minLength: 1, maxLength: 4 });
  fc.assert(fc.property(parts, textOf('a', 'b', '/'), property), RUNS);
});

test('--include supports classes, alternatives and any number of directories', () => {
  for (const [pattern, matching, other] of [
    ['*.{fq,fastq{,.gz}}', 'x/a.fastq.gz', 'a.fq.gz'],
    ['[!a]?', 'x/bc', 'ac'],
    ['hard/*', 'hard/a', 'hard/x/a'],
    ['hard/', 'hard/x/a', 'x/hard/a'],
    ['**/x/**/*.c', 'x/a.c', 'xx/a.c'],
    ['{a/b,c}/*', 'a/b/d', 'a/c/d'],
    ['./a', 'a', 'x/a'],
    ['*/', 'x/a', 'a'],
    ['tmp*/**', 'tmp1/a', 'tmp_results.csv'],
    ['x/[^/]*.csv', 'x/a.csv', 'x/y/a.csv'],
    ['a[]1]', 'a]', 'a2'],
    [String.raw`a[\!\]0-3]`, 'a]', 'a-'],
    [String.raw`{a\,b,x}`, 'a,b', 'a'],
    ['run[1]/*', 'run[1]/a', 'run2/a'],
    ['scan (1)*', 'scan (1).tif', 'scan 1.tif'],
    [String.raw`*\(1\)\{a,b\}`, 'a(1){a,b}', 'a(1)a'],
  ] as const)
    assert.deepEqual(
      [includes(pattern, matching), includes(pattern, other)],
      [true, false],
      pattern,
    );
});

test('--exclude drops no file by a pattern for directories', () => {
  for (const pattern of ['tmp*/', 'tmp*/**']) {
    const selection = new InputSelection({ include: [], exclude: [pattern] });
    assert.equal(selection.admits('tmp1', true), false, pattern);
    assert.equal(selection.admits('tmp_results.csv', false), true, pattern);
  }
});

test('--include refuses syntax that it does not support, and oversized patterns', () => {
  const unsupported = ['!(a)', '*.@(a)', '(a|b)', '[[:digit:]]', '{1..3}', '[z-a]'];
  for (const pattern of [...unsupported, '{a,b}'.repeat(100), 'a'.repeat(5000)])
    assert.throws(() => includes(pattern, 'a'), { code: 'E_USAGE' }, pattern);
});

test('a pattern with many stars rejects a long name that nearly matches', () => {
  const glob = `${'*_'.repeat(30)}*.csv`;
  assert.equal(globMatcher(glob)?.(NEAR_MISS), false);
  assert.equal(matcherOf([glob.split('*')])(NEAR_MISS), false);
  assert.equal(includes(glob, NEAR_MISS), false);
  assert.equal(includes(`${'**/a/'.repeat(30)}b`, `${'a/'.repeat(200)}c`), false);
});

const distanceOf = (a: string, b: string): number => {
  if (a === '' || b === '') return a.length + b.length;
  const [restOfA, restOfB] = [a.slice(1), b.slice(1)];
  if (a[0] === b[0]) return distanceOf(restOfA, restOfB);
  return 1 + Math.min(distanceOf(restOfA, b), distanceOf(a, restOfB), distanceOf(restOfA, restOfB));
};

test('the closest word is the first with the fewest edits, however long the words are', () => {
  const words = textOf('a', 'b', 'c');
  const property = (typed: string, others: string[]): void => {
    const [closest = null] = others.toSorted((a, b) => distanceOf(a, typed) - distanceOf(b, typed));
    assert.equal(closestWord(typed, others), closest);
  };
  fc.assert(fc.property(words, fc.array(words, { maxLength: 4 }), property), RUNS);
  const long = 'ab'.repeat(60_000);
  assert.equal(closestWord(`${long}x`, ['c'.repeat(120_000), `y${long}`]), `y${long}`);
  assert.equal(closestWord(long, ['c'.repeat(120_000)]), null);
});
