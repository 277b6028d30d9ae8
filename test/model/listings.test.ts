/**
 * Tests masters whose hosts see different listings of the input directory
 * (test/support/listings-run.ts). FLOCKSTEP_SEEDS sets the number of seeds, which is 1000 with
 * FLOCKSTEP_TEST_LONG=1.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { messageOf } from '../../src/base/errors/errors.ts';
import { newListingsTally, runListings } from '../support/listings-run.ts';
import { amount } from '../support/long.ts';

const SEEDS = amount('FLOCKSTEP_SEEDS', 4, 1_000);
const FIRST = Number(process.env['FLOCKSTEP_FIRST_SEED'] ?? 1);

test(`${SEEDS} seeds: every input that a surviving host has seen gets one result unless it was removed`, async (context) => {
  const tally = newListingsTally();
  const failed: string[] = [];
  for (let seed = FIRST; seed < FIRST + SEEDS; seed += 1)
    await runListings(seed, tally).catch((error: unknown) => failed.push(messageOf(error)));
  context.diagnostic(JSON.stringify(tally));
  assert.deepEqual(failed, []);
});
