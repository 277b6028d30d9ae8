/**
 * Tests inputs that are added, removed or modified while several masters on separate hosts are
 * listing them.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { contentDigest } from '../../src/base/records/content.ts';
import type { MasterOutcome } from '../../src/coordinator/members/events.ts';
import { simulate } from '../../src/testing/sim/index.ts';
import { Listings } from '../support/listings.ts';
import { isLong, seeds } from '../support/long.ts';

const NAMES = ['a', 'b', 'c', 'd', 'e', 'f'];
const LATE_MS = 300;
const MET_MS_MAX = 60_000;
const STALE = 1;

interface End {
  readonly outcomes: readonly MasterOutcome[];
  readonly results: ReadonlyMap<string, readonly string[]>;
}

/**
 * Runs a job with six inputs, and calls `happen` to change them as soon as any master starts
 * listing.
 */
const runWith = (
  size: number,
  happen: (listings: Listings, now: number) => void,
  seed = 1,
): Promise<End> =>
  simulate({ seed: `${size} ${seed}`, clients: size }, async (world) => {
    const listings = new Listings(world);
    for (const name of NAMES) listings.put(name, `text ${name}`);
    for (let rank = 0; rank < size; rank += 1) listings.start({ rank, size }, { client: rank });
    await world.until(() => listings.hasBegun, MET_MS_MAX, 'somebody looks at the inputs');
    happen(listings, world.now);
    const outcomes = await listings.judge();
    return { outcomes, results: listings.results() };
  });

const assertAll = ({ outcomes, results }: End, names: readonly string[]): void => {
  assert.deepEqual([...results.keys()].toSorted(), names);
  for (const { exitCode } of outcomes) assert.equal(exitCode, 0);
};

for (const size of isLong ? [2, 3, 8] : [2, 3]) {
  test(`${size} masters run an input that is added during the input scan`, async () => {
    const end = await runWith(size, (listings) => listings.put('new', 'text'));
    assertAll(end, [...NAMES, 'new']);
  });

  test(`${size} masters run inputs that one host sees late or not at all`, async () => {
    const end = await runWith(size, (listings, now) => {
      listings.put('late', 'text', new Map([[STALE, now + LATE_MS]]));
      listings.put('never', 'text', new Map([[STALE, Infinity]]));
    });
    assertAll(end, [...NAMES, 'late', 'never']);
  });

  test(`${size} masters skip or report as failed an input that is removed during the input scan`, async () => {
    const { outcomes, results } = await runWith(size, (listings) => listings.remove('c'));
    const others = NAMES.filter((name) => name !== 'c');
    assert.deepEqual([...results.keys()].toSorted(), others);
    for (const { exitCode, summary } of outcomes) {
      const failed = summary?.failedItems.map(({ name }) => name) ?? [];
      assert.deepEqual(failed, exitCode === 0 ? [] : ['c']);
    }
  });

  test(`${size} masters use the latest content of an input that is replaced during the input scan`, async () => {
    const end = await runWith(size, (listings) => listings.put('c', 'other text'));
    assertAll(end, NAMES);
    assert.deepEqual(end.results.get('c'), [contentDigest(Buffer.from('other text'))]);
  });

  test(`${size} masters do not lose an input whose content differs between hosts`, async () => {
    for (const seed of seeds(5, 5)) {
      const replace = (listings: Listings): void => {
        for (const name of NAMES) listings.put(name, `other ${name}`, new Map([[STALE, Infinity]]));
      };
      assertAll(await runWith(size, replace, seed), NAMES);
    }
  });
}
