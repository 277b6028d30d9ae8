/**
 * Checks seeded random sequences of changes and reruns against a model of the behaviour that the
 * manual describes. All masters run in one process.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { amount } from '../support/long.ts';

const MAIN = resolve(import.meta.dirname, '../support/second-runs/main.js');
const MODEL = resolve(import.meta.dirname, '../../../test/support/second-runs/model.ts');
const FIRST = amount('FLOCKSTEP_FIRST_SEED', 1, 1);
const SEEDS = amount('FLOCKSTEP_SEEDS', 8, 1000);

test(`${SEEDS} random sequences of edits and reruns behave as the manual describes`, (context) => {
  const { status, stdout, stderr } = spawnSync(process.execPath, [MAIN, `${FIRST}`, `${SEEDS}`], {
    encoding: 'utf8',
  });
  assert.equal(status, 0, stderr);
  assert.equal((JSON.parse(stdout) as { sequences: number }).sequences, SEEDS);
  context.diagnostic(stdout.trim());
});

test('the model that predicts rerun behaviour for the random tests has at most 150 lines and imports no product code', () => {
  const text = readFileSync(MODEL, 'utf8');
  assert.ok(text.split('\n').length - 1 <= 150);
  assert.deepEqual(text.match(/(?<= from ')[^']+/g), ['./directories.ts', './terms.ts']);
  const directories = readFileSync(resolve(MODEL, '../directories.ts'), 'utf8');
  assert.deepEqual(directories.match(/(?<= from ')[^']+/g), ['node:path', './terms.ts']);
});
