/**
 * Runs a few seeds of the random host and file failure simulation in test/support/bad-days-run.ts.
 * Use test/support/bad-days-main.ts to run many.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newBadDaysTally, runBadDays } from '../support/bad-days-run.ts';
import { amount } from '../support/long.ts';

const SEEDS = amount('FLOCKSTEP_SEEDS', 5, 24);

test('under random stalls, file errors and crashes, each item finishes once and only affected masters exit', async (context) => {
  const tally = newBadDaysTally();
  for (let seed = 1; seed <= SEEDS; seed += 1) await runBadDays(seed, tally);
  context.diagnostic(JSON.stringify(tally));
  for (const [what, count] of Object.entries(tally)) assert.ok(count > 0, what);
});
