/**
 * Tests the patterns of `--only`, and which `submit` options are omitted from a suggested `--touch`
 * command.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { itemsMatching } from '../../../src/jobs/reader/results/item-patterns.ts';
import { BATCH_OPTIONS } from '../../../src/jobs/reader/states/suggested-commands.ts';
import { FLAGS } from '../../../src/library/options/flags.ts';
import { COMMANDS } from '../../../src/library/options/table.ts';

const NAMES = ['a*', 'ann', '.dot', 'x/s1.fq', 'y/s1.fq', 'y/s2.fq', 'f(x)'];
const matching = (query: string): string[] =>
  itemsMatching(
    NAMES.map((name) => ['', { name }] as const),
    query,
  ).items.map(({ name }) => name);

test('--only prefers an exact name to a glob, and globs match full names or base names', () => {
  assert.deepEqual(matching('a*'), ['a*']);
  assert.deepEqual(matching('*'), NAMES);
  assert.deepEqual(matching('s[!2].f?'), ['x/s1.fq', 'y/s1.fq']);
  assert.deepEqual(matching('f(*'), ['f(x)']);
  assert.deepEqual(matching('[z-a]'), []);
  assert.throws(() => matching('s1.fq'), /2 items match/);
});

test('BATCH_OPTIONS lists exactly the submit-only options, all of which take a value', () => {
  const flagsOf = (command: string) => COMMANDS.find(({ name }) => name === command)?.flags ?? [];
  const own = flagsOf('submit').filter((name) => !flagsOf('run').includes(name));
  assert.deepEqual(own.map((name) => `--${name}`).toSorted(), BATCH_OPTIONS.toSorted());
  assert.ok(own.every((name) => FLAGS[name].value !== null));
});
