/**
 * Runs storms: simulations in which masters randomly die, stall, join and leave
 * (test/support/storm-run.ts). To run many more seeds, use
 *
 *   node dist/test/support/storm-main.js --count 1000
 */
import { test, type TestContext } from 'node:test';
import { assertReached, hasFreshSeeds, isLong, seeds } from '../support/long.ts';
import {
  describeTally,
  FULL_STORM,
  lieOf,
  newTally,
  SMALL_STORM,
  strike,
  type Lie,
} from '../support/storm-run.ts';

const orFresh = (stored: readonly number[]): readonly number[] =>
  hasFreshSeeds ? seeds(stored.length, stored.length) : stored;

/** Seeds that have exposed bugs. storm-findings.test.ts has a focused test for each bug. */
const FOUND = orFresh(isLong ? [14, 26, 98, 122] : [14, 98]);
/** The size of the other storms. */
const SIZE = isLong ? FULL_STORM : SMALL_STORM;
/** One seed for each kind of broken lock: client-local and always granted. */
const LIES = orFresh([1, 2]);
/**
 * Seeds for storms on three clients where in-place rewrites are delayed. Masters then write each
 * update to a new file, which is more expensive.
 */
const LATE = orFresh(isLong ? [1, 2] : [1]);

const storms = async (
  context: TestContext,
  seeds: readonly number[],
  lie: (seed: number) => Lie | null,
  size = SIZE,
) => {
  const tally = newTally();
  for (const seed of seeds) await strike(seed, tally, lie(seed), 'drawn', size);
  context.diagnostic(describeTally(tally));
  return tally;
};

test(`${FOUND.length} seeds: under random faults, every item is published once and never has two valid leases`, async (context) => {
  const { completed, again } = await storms(context, FOUND, () => null, FULL_STORM);
  assertReached(
    completed > FOUND.length / 2,
    `${completed} of ${FOUND.length} jobs ended by quiescence`,
  );
  assertReached(again > 0, 'somebody held leases when it was struck');
});

test('when in-place rewrites are slow, masters use the fresh-name write mode and publish every item once', async (context) => {
  const tally = newTally();
  for (const seed of LATE) await strike(seed, tally, null, 'rewrites-late', SIZE);
  context.diagnostic(describeTally(tally));
  assertReached(tally.fresh > 0, 'registers travelled under fresh names');
});

test(`${LIES.length} seeds: no item is leased twice when shard locks break mid-run without being detected`, async (context) => {
  const { completed, happened } = await storms(context, LIES, (seed) => lieOf(seed, false));
  assertReached(happened.get('lie') === LIES.length, 'the locks broke in every job');
  assertReached(
    completed > LIES.length / 2,
    `${completed} of ${LIES.length} jobs ended by quiescence`,
  );
});

test(`${LIES.length} seeds: no item is leased twice when all locks break mid-run`, async (context) => {
  const { happened } = await storms(context, LIES, (seed) => lieOf(seed, true));
  assertReached(happened.get('lie') === LIES.length, 'the locks broke in every job');
});
