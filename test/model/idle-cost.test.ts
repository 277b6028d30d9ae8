/**
 * Counts the file operations of idle masters, while one master runs the job's only command. A
 * register is the file in which a master publishes its state. The table gives the expected
 * operations per second for M masters and B heartbeats per second (derived from the member TTL).
 *
 *                      root           each other master
 *   register writes    2 B            B        root also writes the job overview
 *   register reads     B x (M - 1)    1.5 B
 *   other reads        2              0        root polls for joiners
 *   everything else    0              0        nothing is created, linked, removed or locked
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memberIntervalsFor } from '../../src/coordinator/members/rules/intervals.ts';
import { simulate } from '../../src/testing/sim/index.ts';
import { outcomeOf, startMaster } from './cluster.ts';
import { counting, noCounts, type Counts } from './counting.ts';

const SIZES = [2, 8, 16];
/** Counting starts at this time, after startup but well before the command finishes. */
const SETTLE_MS = 20_000;
const WINDOW_MS = 20_000;
const COMMAND_MS = 60_000;
const MEMBER_TTL_MS = 30_000;
const BEATS = 1000 / memberIntervalsFor(MEMBER_TTL_MS, false).beatMs;

/**
 * Returns each master's operations per second, by rank. The entry is null for the master that runs
 * the command.
 */
const idleRates = async (size: number): Promise<(Counts | null)[]> =>
  simulate({ seed: 5, clients: size }, async (world) => {
    world.files.put('input/only', Buffer.from('the only item'));
    let startedBy: number | null = null;
    const all = Array.from({ length: size }, noCounts);
    await Promise.all(
      all.map(async (counts, rank) => {
        const { exit } = startMaster(world, {
          client: rank,
          workers: 1,
          command: () => {
            startedBy = rank;
            return { durationMs: COMMAND_MS };
          },
          options: {
            size,
            rank,
            workers: 1,
            feedback: false,
            timeoutMs: 2 * COMMAND_MS,
            renewIntervalMs: 0,
            memberTtlMs: MEMBER_TTL_MS,
          },
          around: (ports) => {
            const isOn = (): boolean => {
              const now = ports.clock.now();
              return now >= SETTLE_MS && now < SETTLE_MS + WINDOW_MS;
            };
            return { ...ports, directory: counting(ports.directory, counts, isOn) };
          },
        });
        assert.equal(outcomeOf(await exit).exitCode, 0);
      }),
    );
    assert.notEqual(startedBy, null);
    const seconds = WINDOW_MS / 1000;
    return all.map((counts, rank) =>
      rank === startedBy
        ? null
        : {
            registerWrites: counts.registerWrites / seconds,
            registerReads: counts.registerReads / seconds,
            looks: counts.looks / seconds,
            changes: counts.changes / seconds,
          },
    );
  });

for (const size of SIZES)
  test(`an idle master performs the expected number of file operations in a run on ${size} hosts`, async (context) => {
    const rates = await idleRates(size);
    context.diagnostic(`per second: ${JSON.stringify(rates.slice(0, 3))}`);
    for (const [rank, rate] of rates.entries()) {
      if (rate === null) continue;
      const writes = rank === 0 ? 2 * BEATS : BEATS;
      const reads = rank === 0 ? BEATS * (size - 1) : 1.5 * BEATS;
      const about = `master ${rank} of ${size}: ${JSON.stringify(rate)}, expected ${reads} reads`;
      assert.ok(rate.registerWrites > 0.7 * writes && rate.registerWrites <= 1.3 * writes, about);
      assert.ok(rate.registerReads > 0.7 * reads && rate.registerReads <= 1.3 * reads, about);
      assert.ok(rate.looks <= (rank === 0 ? 3 : 0), about);
      assert.equal(rate.changes, 0, about);
    }
  });
