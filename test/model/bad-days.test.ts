/**
 * Runs a few seeds of the random host and file failure simulation in test/support/bad-days-run.ts.
 * Use test/support/bad-days-main.ts to run many.
 */
import { test } from 'node:test';
import { newBadDaysTally, runBadDays } from '../support/bad-days-run.ts';
import { assertReached, seeds } from '../support/long.ts';

const SEEDS = seeds(5, 24);

test('under random stalls, file errors and crashes, each item finishes once and only affected masters exit', async (context) => {
  const tally = newBadDaysTally();
  for (const seed of SEEDS) await runBadDays(seed, tally);
  context.diagnostic(JSON.stringify(tally));
  for (const [what, count] of Object.entries(tally)) assertReached(count > 0, what);
});
