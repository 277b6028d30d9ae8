/**
 * Simulates masters whose hosts see different listings of the input directory. One seed determines
 * the scenario: names that a host sees late or never, inputs that are added, removed or replaced
 * during the run, a master that dies, and a slow master.
 */
import assert from 'node:assert/strict';
import { NO_FAULTS, SeededRandom, simulate, type FaultPlan } from '../../src/testing/sim/index.ts';
import { Listings, type Late } from './listings.ts';

/** Favours runs with few masters, which are faster to simulate and cover as many cases. */
const SIZES = [2, 2, 2, 3, 3, 3, 4, 4, 5, 6, 7, 8];
/** The list is short so that some inputs have the same content. */
const CONTENTS = ['', '', 'a', 'b', 'c', 'd', 'e', 'f'];
const STEPS = 8;
const MET_MS_MAX = 60_000;
const PAUSE_MS = 1_000;

export interface ListingsTally {
  /** The number of runs in which an item failed because its input was removed. */
  failures: number;
  deaths: number;
  /** The number of runs in which no input changed and all masters reported the same input count. */
  quiet: number;
}

export const newListingsTally = (): ListingsTally => ({ failures: 0, deaths: 0, quiet: 0 });

const drawFaults = (random: SeededRandom): Partial<FaultPlan> => ({
  latencyMs: { min: 0.1, max: random.pick([1, 5, 20]) },
  negativeEntryMs: random.pick([0, 0, 100]),
  visibility: {
    ...NO_FAULTS.visibility,
    removals: { probability: random.pick([0, 0.5]), minMs: 0, maxMs: 400 },
  },
});

export const runListings = (seed: number, tally: ListingsTally): Promise<void> => {
  const random = new SeededRandom(`listings ${seed}`);
  const size = random.pick(SIZES);
  const clients = 2 + random.below(Math.min(size, 4) - 1);
  return simulate({ seed, clients, faults: drawFaults(random) }, async (world) => {
    const listings = new Listings(world);
    const names = Array.from({ length: 3 + random.below(12) }, (_, index) => `input-${index}`);
    const isDeadly = random.chance(0.25);
    const isQuiet = random.chance(0.3);
    const lateMs = isDeadly ? 6_000 : 1_500;
    /**
     * Chooses the clients that see a change late or never. At least one client sees it immediately.
     */
    const drawLate = (): Late => {
      const late = new Map<number, number>();
      const seeing = random.below(clients);
      for (let client = 0; client < clients; client += 1)
        if (client !== seeing && random.chance(0.3))
          late.set(client, random.chance(0.4) ? Infinity : world.now + lateMs * random.unit());
      return late;
    };
    const put = (name: string): void => listings.put(name, random.pick(CONTENTS), drawLate());
    for (const name of names) if (random.chance(0.8)) put(name);
    for (let rank = 0; rank < size; rank += 1)
      listings.start(
        { rank, size },
        { client: rank % clients, durationMs: random.pick([1, 20, 200]) },
      );
    await world.until(() => listings.hasBegun, MET_MS_MAX, 'somebody looks at the inputs');
    const deathAt = isDeadly ? random.below(STEPS) : -1;
    const pauseAt = !isQuiet && random.chance(0.25) ? random.below(STEPS) : -1;
    const stepMs = random.pick([5, 30, 200]);
    for (let step = 0; step < STEPS; step += 1) {
      await world.sleep(stepMs * random.unit());
      if (step === deathAt) random.pick(listings.listers).master.kill();
      if (step === pauseAt) random.pick(listings.listers).master.pause(PAUSE_MS);
      if (isQuiet) continue;
      const name = random.pick(names);
      if (random.chance(0.3)) listings.remove(name, random.below(clients));
      else if (random.chance(0.6)) put(name);
    }
    const outcomes = await listings.judge();
    for (const { found, added } of listings.reported().flat())
      assert.ok(found >= added, `a master has found ${found} inputs, ${added} of them new`);
    if (isDeadly) tally.deaths += 1;
    else if (isQuiet) {
      tally.quiet += 1;
      const reported = listings.reported().map((each) => JSON.stringify(each));
      assert.equal(new Set(reported).size, 1, `masters tell of one import: ${reported.join(' ')}`);
    }
    if (outcomes.some(({ exitCode }) => exitCode === 1)) tally.failures += 1;
  });
};
