/**
 * Measures how long it takes to detect a master's death and to continue without it. Checks P-172,
 * P-173 and the bound in docs/reference/timing.md. Uses virtual time, and excludes file system
 * delays.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { HEARTBEAT_MS } from '../../src/base/records/timing.ts';
import { memberIntervalsFor } from '../../src/coordinator/members/rules/intervals.ts';
import { SeededRandom, simulate } from '../../src/testing/sim/index.ts';
import { Storm } from '../support/storm-world.ts';
import { isLong } from '../support/long.ts';

const MASTERS = 3;
const ROUNDS = isLong ? 3 : 1;
/** An allowance for reading heartbeats, creating the view, and this test's own polling. */
const SLACK_MS = 250;
/** An allowance for one lock proof when each file call takes a millisecond. */
const PROOF_MS = 1_000;
/** How many times per TTL a busy master reads each peer's heartbeat. */
const LOOKS_IN_TTL = 8;

interface Times {
  readonly seenMs: number;
  readonly provedMs: number;
  readonly goesOnMs: number;
}

const measure = (victim: number, ttlMs: number, round: number): Promise<Times> =>
  simulate({ seed: `takeover ${victim} ${ttlMs} ${round}`, clients: MASTERS }, async (world) => {
    for (let item = 0; item < 200; item += 1)
      world.files.put(`input/${item}`, Buffer.from(`${item}`));
    const storm = new Storm(world, {
      depth: 0,
      options: { memberTtlMs: ttlMs, renewIntervalMs: 0 },
      durations: new SeededRandom(`${round}`),
    });
    const masters = Array.from({ length: MASTERS }, (_, rank) =>
      storm.start({ size: MASTERS, rank }, { client: rank }),
    );
    await world.sleep(1_500 + 137 * round);
    assert.equal(storm.newestView(), 1);
    masters[victim]?.master.kill();
    const killedMs = world.now;
    const since = async (what: string, isThere: () => boolean): Promise<number> => {
      await world.until(isThere, 3 * ttlMs, what);
      return world.now - killedMs;
    };
    const seenMs = await since('the next view', () => storm.newestView() === 2);
    const provedMs = await since('its proof', () =>
      world.files.paths().some((path) => path.endsWith('/evidence/2.0.json')),
    );
    const goesOnMs = await since('a start in it', () =>
      storm.executions.some(({ view }) => view === 2),
    );
    for (const { master } of masters) master.kill();
    return { seenMs, provedMs, goesOnMs };
  });

const rangeOf = (times: readonly Times[], name: keyof Times): string => {
  const values = times.map((each) => each[name]).toSorted((a, b) => a - b);
  return `${Math.round(values[0] ?? NaN)}–${Math.round(values.at(-1) ?? NaN)} ms`;
};

const rounds = async (context: TestContext, victim: number, ttlMs: number): Promise<void> => {
  const times: Times[] = [];
  for (let round = 0; round < ROUNDS; round += 1) times.push(await measure(victim, ttlMs, round));
  context.diagnostic(
    `next view after ${rangeOf(times, 'seenMs')}, proved after ${rangeOf(times, 'provedMs')}, work goes on after ${rangeOf(times, 'goesOnMs')}`,
  );
  for (const { seenMs, provedMs } of times) {
    // The TTL counts from the last heartbeat, which precedes the kill.
    const { beatMs } = memberIntervalsFor(ttlMs, false);
    assert.ok(seenMs >= ttlMs - beatMs, 'nobody is dropped before the TTL');
    const lateMs = HEARTBEAT_MS + ttlMs / LOOKS_IN_TTL + SLACK_MS;
    assert.ok(seenMs <= ttlMs + lateMs, `noticed after ${seenMs} ms`);
    // The other member learns of the new view at its next poll.
    const proofMs = ttlMs / LOOKS_IN_TTL + PROOF_MS;
    assert.ok(provedMs <= seenMs + proofMs, `proved ${provedMs - seenMs} ms later`);
  }
};

for (const ttlMs of [3_000, 10_000])
  for (const victim of [0, 2])
    test(`P-172, P-173: work resumes in bounded time after ${victim === 0 ? 'root' : 'a peer'} is killed, TTL ${ttlMs} ms`, (context) =>
      rounds(context, victim, ttlMs));
