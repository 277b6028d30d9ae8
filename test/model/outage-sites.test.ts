/**
 * Finds file operations that bypass the retry policy. A simulated job runs repeatedly, until a
 * host-wide outage has started at each call site in the source. A new call site is covered
 * automatically, provided that the job reaches it.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { published, startMaster, type Started } from './cluster.ts';
import { isLong } from '../support/long.ts';
import { outcomesOf, putInputs } from '../support/simulated.ts';

const ITEMS = 12;
const TTL_MS = 8_000;
/**
 * Long enough to exhaust the low-level quick retries, but short enough that a master does not give
 * up.
 */
const OUTAGE_MS = 2_000;
/**
 * The minimum gap between outages. It exceeds the pause between retries, so that two outages do not
 * act as one.
 */
const RECOVERY_MS = 1_500;
const PLUMBING = /\/src\/(testing\/sim|base\/async\/(retry-policy|containment|queues|lifetime))\b/;

/**
 * Identifies a call site by its two innermost stack frames in src, so that each caller of a shared
 * helper counts separately.
 */
const currentSite = (): string => {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Object.assign(Error, {
    prepareStackTrace: (_: Error, calls: unknown) => calls,
    stackTraceLimit: 14,
  });
  const calls = new Error().stack as unknown as NodeJS.CallSite[];
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return calls
    .filter(
      (call) => call.getFileName()?.includes('/src/') && !PLUMBING.test(call.getFileName() ?? ''),
    )
    .slice(0, 2)
    .map((call) => `${call.getFileName()?.split('/src/').at(-1)}:${call.getLineNumber()}`)
    .join(' from ');
};

/**
 * Starts two masters and a later joiner. The job includes a failed attempt, ledger compactions and
 * proof renewals.
 */
const runJob = async (world: SimulatedWorld): Promise<Started[]> => {
  putInputs(world, ITEMS);
  const start = (client: number, options: object): Started =>
    startMaster(world, {
      client,
      workers: 1,
      command: (input, { token }) => ({
        durationMs: 1_000,
        exitStatus: token === 1 && String(Buffer.from(input)) === 'item 3' ? 1 : 0,
        ...(String(Buffer.from(input)) === 'item 4' ? {} : { files: { copy: input } }),
      }),
      options: {
        feedback: false,
        shards: 2,
        snapshotEvery: 4,
        ...options,
        memberTtlMs: TTL_MS,
        renewIntervalMs: 3_000,
        clusterTimeoutMs: 20_000,
      },
    });
  const masters = [0, 1].map((rank) => start(rank, { size: 2, rank }));
  await world.sleep(1_000);
  masters.push(start(2, { size: 1, rank: null, join: { anyRun: true } }));
  return masters;
};

interface Outage {
  readonly site: string;
  readonly client: number;
}

/**
 * Runs the job, and starts an outage at each site that `takes` accepts, unless another outage has
 * just ended.
 */
const run = (lastsMs: number, takes: (outage: Outage) => boolean) =>
  simulate({ seed: 1, clients: 3 }, async (world) => {
    const outages: Outage[] = [];
    let untilMs = Number.NEGATIVE_INFINITY;
    world.faults.failure = (operation, client) => {
      const { now } = world.scheduler;
      if (now >= untilMs + RECOVERY_MS) {
        const outage = { site: `${operation} in ${currentSite()}`, client };
        if (takes(outage)) {
          outages.push(outage);
          untilMs = now + lastsMs;
        }
      }
      const isOut = now < untilMs && client === outages.at(-1)?.client;
      return isOut ? { errno: 'EIO', effect: 'before' } : null;
    };
    const outcomes = await outcomesOf(await runJob(world));
    const about = JSON.stringify([outages, outcomes.map(({ error }) => error)]);
    // One item produces no output, so it has no result file.
    assert.equal(published(world).length, ITEMS - 1, about);
    return { statuses: outcomes.map(({ exitCode }) => exitCode), outages, about };
  });

/**
 * Returns a filter that accepts every `step`th site once. With FLOCKSTEP_TEST_LONG=1, sites are
 * counted separately for root, the other initial master and the joiner.
 */
const eachSiteOnce = (struck: Set<string>, step = 1): ((outage: Outage) => boolean) => {
  return ({ site, client }) => {
    const key = isLong ? `${client} ${site}` : site;
    return !struck.has(key) && struck.add(key).size % step === 0;
  };
};

test('P-98: no master exits after a two-second outage that starts at any file operation @mutants', async (t) => {
  const struck = new Set<string>();
  for (let isNew = true; isNew;) {
    const { statuses, outages, about } = await run(OUTAGE_MS, eachSiteOnce(struck));
    assert.deepEqual(statuses, [0, 0, 0], about);
    isNew = outages.length > 0;
  }
  t.diagnostic(`${struck.size} sites`);
  for (const folder of [
    'runner/commit',
    'runner/ledger',
    'coordinator/members',
    'coordinator/proof',
  ])
    assert.ok(
      [...struck].some((site) => site.includes(` in ${folder}/`)),
      folder,
    );
});

test('P-98: a permanent outage that starts at any file operation stops only the affected master', async () => {
  const struck = new Set<string>();
  for (;;) {
    const { statuses, outages, about } = await run(Infinity, eachSiteOnce(struck, isLong ? 1 : 24));
    const [outage] = outages;
    if (outage === undefined) break;
    const expected = statuses.map((_, client) => (client === outage.client ? 69 : 0));
    assert.deepEqual(statuses, expected, about);
  }
});
