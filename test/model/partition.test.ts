/**
 * Tests a partition in which two sets of hosts temporarily cannot see each other's files. The
 * server still decides which link of a name succeeds, so at most one side continues.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterOutcome } from '../../src/coordinator/members/events.ts';
import { SeededRandom, simulate, type MasterExit } from '../../src/testing/sim/index.ts';
import { stormFault } from '../support/storm-judge.ts';
import { Storm } from '../support/storm-world.ts';
import { inLongForm, isLong, seeds } from '../support/long.ts';

const SEEDS = seeds(1, 2);
const TTL_MS = 6_000;
const DEPTH = 6;
const ITEMS = 2 ** DEPTH - 1;
/** The ranks on each side of the partition. Every master has its own host. */
const SIDE = [0, 1];
const OTHER = [2, 3];
/** How long the last master may take to exit after the partition heals or one side is dropped. */
const ENDING_MS_MAX = 60_000;

interface Ending {
  readonly ends: readonly string[];
  readonly views: number;
  /** True if every view contains all masters. */
  readonly areAllIn: boolean;
  /** The initial ranks of the masters that were never dropped. */
  readonly kept: readonly number[];
  readonly isComplete: boolean;
}

const endOf = (exit: MasterExit<MasterOutcome>): string => {
  assert.equal(exit.kind, 'returned', String(exit.kind === 'threw' ? exit.error : ''));
  if (exit.kind !== 'returned') return '';
  const { exitCode, error } = exit.value;
  return `${exitCode} ${error?.code ?? ''}`.trim();
};

const parted = (seed: number, lengthMs: number): Promise<Ending> =>
  simulate({ seed, clients: 4, skewedClocks: true }, async (world) => {
    world.files.put('input/1', Buffer.from('1'));
    const options = { memberTtlMs: TTL_MS, renewIntervalMs: 5_000 };
    const durations = new SeededRandom(`partition ${seed}`);
    const storm = new Storm(world, { depth: DEPTH, options, durations });
    for (const rank of [...SIDE, ...OTHER]) storm.start({ size: 4, rank }, { client: rank });
    await world.until(() => storm.executions.length > 4, 10_000, 'work has begun');
    await world.sleep(500 + durations.below(3_000));
    const untilMs = world.now + lengthMs;
    world.faults.update({ partition: { side: SIDE, untilMs } });
    const isOver = (): boolean => storm.masters.every(({ hasEnded }) => hasEnded);
    await world.until(isOver, lengthMs + ENDING_MS_MAX, 'everybody has ended');
    const ends = (await Promise.all(storm.masters.map(({ exit }) => exit))).map(endOf);
    assert.equal(stormFault(storm.executions, storm.views()), null);
    assert.deepEqual(storm.unprovedPublications(), []);
    const audit = storm.audit();
    assert.deepEqual(audit.findings, []);
    const areAllIn = storm.views().every((members) => members.length === storm.masters.length);
    const [first = []] = storm.views();
    const last = storm.views().at(-1) ?? [];
    const kept = last.map((member) => first.indexOf(member)).filter((rank) => rank >= 0);
    const isComplete = audit.results === ITEMS;
    return { ends, views: storm.newestView(), areAllIn, kept, isComplete };
  });

for (const share of isLong ? [0.3, 0.6] : [0.6])
  test(`a partition that lasts ${share} of the TTL drops no master`, async (context) => {
    for (const seed of SEEDS) {
      const { ends, isComplete, views, areAllIn } = await parted(seed, share * TTL_MS);
      context.diagnostic(`seed ${seed}: ${ends.join(', ')}; ${views} views`);
      assert.deepEqual(ends, ['0', '0', '0', '0'], 'what shows late is waited for');
      assert.ok(isComplete);
      assert.ok(areAllIn, 'nobody was dropped');
    }
  });

for (const times of [2, ...inLongForm(5)])
  test(`a partition that lasts ${times} times the TTL drops one side, and masters exit with 0 only if the job is complete`, async (context) => {
    for (const seed of SEEDS) {
      const { ends, isComplete, views, kept } = await parted(seed, times * TTL_MS);
      context.diagnostic(
        `seed ${seed}: ${ends.join(', ')}; ${views} views, complete ${isComplete}`,
      );
      const isOneSide = [SIDE, OTHER].some((side) => kept.every((rank) => side.includes(rank)));
      assert.ok(isOneSide, `${kept.join(', ')} were never dropped`);
      for (const end of ends) assert.match(end, /^(0|1|69 E_RECORD|70 E_CONTROL|75 E_EVICTED)$/);
      assert.equal(ends.includes('0'), isComplete);
    }
  });
