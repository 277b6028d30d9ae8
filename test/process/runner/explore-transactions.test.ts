/**
 * Tests that an exploration commits a result and claims the next item in one ledger transaction.
 * Explorations do not claim items in advance, so each execution would otherwise cost two
 * transactions.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Transaction } from '../../../src/base/records/record-kinds.ts';
import { flockstep, makeFixture } from '../cli-helpers.ts';

const SEEDS = 8;

test('an exploration commits a result and claims the next item in a single ledger transaction', async (t) => {
  const { path, output } = makeFixture(t, SEEDS);
  const options = 'explore --input in --output out --engine command --workers 1 --shards 1';
  // Output of this size is written to a file before it is committed. To share a transaction with
  // the commit, the next claim must wait for that write.
  const command = ['sh', '-c', 'sleep 0.1; seq 3000', 'sh', '{}', '{out}'];
  const ended = await flockstep(t, [...options.split(' '), '--', ...command], { cwd: path }).ended;
  assert.equal(ended.status, 0, ended.stderr);
  const epochs = join(output, '.flockstep/epochs');
  const claims = readdirSync(epochs, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\/ledger\/.*\/\d+\.json$/.test(name))
    .map((name) => JSON.parse(readFileSync(join(epochs, name), 'utf8')) as Transaction)
    .map(({ operations }) => operations.map(({ kind }) => kind).join())
    .filter((kinds) => kinds.includes('claim'));
  const shared = claims.filter((kinds) => kinds.includes('commit,claim'));
  assert.deepEqual([claims.length, shared.length], [SEEDS, SEEDS - 1], claims.join(' '));
});
