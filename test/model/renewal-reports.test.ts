/** Tests what masters report about their renewals and calls, and when root skips a renewal. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Calls } from '../../src/coordinator/rpc/index.ts';
import type { MasterCounters } from '../../src/coordinator/lifecycle/counters.ts';
import { runMaster } from '../../src/runner/master/master.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import type { MasterEvent } from '../../src/coordinator/members/events.ts';
import { deferred } from '../../src/base/async/queues.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { startCluster } from '../../src/testing/index.ts';
import { inspect, formatInspection } from '../../src/display/text/inspect/inspect.ts';
import { ProgressPrinter } from '../../src/display/text/progress.ts';
import { procedures } from '../calls/service-world.ts';
import { GRANTED_TWICE } from '../support/lock-failures.ts';
import { putInputs } from '../support/simulated.ts';
import { defaults, outcomeOf } from './cluster.ts';

const TIMING = { renewIntervalMs: 2_000, renewJitter: 0, memberTtlMs: 30_000 };
/** The renewal timeout, which is a third of the member TTL. */
const DEADLINE_MS = 10_000;

/** Starts masters whose commands outlast each test. */
const start = (world: SimulatedWorld, size: number, more: Partial<MasterOptions> = {}) => {
  putInputs(world, 2 * size);
  const options = { ...defaults, ...TIMING, size, feedback: false, timeoutMs: 0, ...more };
  return Array.from({ length: size }, (_, rank) => {
    const command = () => ({ durationMs: 600_000 });
    const master = world.createMaster({ client: rank, workers: 2, command });
    const events: (MasterEvent & { atMs: number })[] = [];
    const [calls, counters] = [deferred<Calls>(), deferred<() => MasterCounters>()];
    const effects = { ran: [], release: new AbortController() };
    const exit = master.run((ports) =>
      runMaster({ ...options, rank }, ports, {
        drain: new AbortController().signal,
        now: new AbortController().signal,
        onEvent: (event) => events.push({ ...event, atMs: world.now }),
        onCounters: counters.resolve,
        calls: { procedures: procedures(effects, ports.clock), onOpen: calls.resolve },
      }),
    );
    const renewed = () => events.flatMap((event) => (event.kind === 'renewed' ? event : []));
    const outcome = async () => outcomeOf(await exit);
    return { master, events, renewed, outcome, effects, calls, counters };
  });
};

const breakLock = (world: SimulatedWorld): void =>
  world.faults.update({ locks: [{ mode: 'client-local', path: 'epochs/' }] });

/** What a master prints for its events with `--progress none` and without `--verbose`. */
const printed = (events: readonly MasterEvent[]): string => {
  let text = '';
  const sink = { write: (more: string) => (text += more), columns: () => 80 };
  const progress = new ProgressPrinter({ mode: 'none', colour: false, sink, now: () => 0 });
  for (const event of events) progress.onEvent(event);
  return text;
};

for (const failFast of [false, true])
  test(`root starts no renewal that might not finish before its time limit (fail-fast: ${failFast}) @mutants`, () =>
    simulate({ seed: 1, clients: 2 }, async (world) => {
      const maxTime = { ms: 30_000, why: 'the test says so' };
      const masters = start(world, 2, { maxTime, failFast });
      const [root, peer] = masters;
      assert.ok(root && peer);
      await world.sleep(maxTime.ms - DEADLINE_MS);
      const asked = await (await peer.calls.promise).call(0, 'flockstep.renew', {});
      assert.match(JSON.stringify(asked), /not renewed, because .* about to reach its time limit/);
      for (const { outcome, events } of masters) {
        const { error, summary } = await outcome();
        assert.equal(error?.code, 'E_INTERRUPTED', error?.message);
        assert.deepEqual([summary?.verified, summary?.view], [true, 1]);
        assert.equal(printed(events), '');
      }
      assert.ok(world.now > maxTime.ms - DEADLINE_MS + 2 * TIMING.renewIntervalMs);
      const last = root.renewed().at(-1) ?? assert.fail('no renewal');
      const leftMs = maxTime.ms - (last.atMs - last.elapsedMs);
      assert.ok(leftMs > DEADLINE_MS + 1_000, `the last renewal began with ${leftMs} ms left`);
      const nextLeftMs = maxTime.ms - last.atMs - TIMING.renewIntervalMs;
      assert.ok(nextLeftMs <= DEADLINE_MS + 1_000, `another one had ${nextLeftMs} ms`);
    }));

test('every master reports the same statistics after a failed renewal', () =>
  simulate({ seed: 2, clients: 3 }, async (world) => {
    const masters = start(world, 3);
    await world.until(() => masters.every((it) => it.renewed().length === 1), 30_000, 'a renewal');
    breakLock(world);
    for (const { outcome, events, counters } of masters) {
      assert.equal((await outcome()).exitCode, 70);
      assert.equal(
        printed(events),
        'flockstep: lock renewals: 2 attempts, 1 success, 1 failure (the latest proof is number 2)\n',
      );
      const { renewals } = (await counters.promise)();
      const { lastFailure, lastSeconds, totalSeconds, ...counts } = renewals ?? assert.fail();
      assert.deepEqual(counts, { generation: 2, attempts: 2, successes: 1, failures: 1 });
      assert.match(lastFailure, GRANTED_TWICE);
      assert.ok(lastSeconds > 0 && totalSeconds > lastSeconds);
    }
    const lastLines = ['evidence/1.1.json', 'evidence/1.2.json', 'aborts/1.json'].map((name) => {
      const path = world.files.paths().find((each) => each.endsWith(name)) ?? name;
      const bytes = world.files.pristine(path) ?? new Uint8Array();
      const inspection = inspect(bytes, { name: '', clusterKey: null });
      return formatInspection(path, inspection).trimEnd().split('\n').at(-1);
    });
    assert.deepEqual(lastLines, [
      '  the record is valid',
      '  the record is intact, but the lock was NOT proved',
      '  the record is intact, but the run FAILED',
    ]);
  }));

test('a failed first proof after a view change is reported as generation 0', () =>
  simulate({ seed: 3, clients: 3 }, async (world) => {
    const masters = start(world, 3, { renewIntervalMs: 60_000 });
    await world.until(() => masters.every((it) => it.renewed().length === 1), 90_000, 'a renewal');
    masters.pop()?.master.kill();
    breakLock(world);
    for (const { outcome, events, counters } of masters) {
      const { exitCode, summary } = await outcome();
      assert.deepEqual([exitCode, summary?.view, summary?.renewals?.failures], [70, 2, 1]);
      assert.equal(
        printed(events),
        'flockstep: lock renewals: 1 attempt, 0 successes, 1 failure (the latest proof is number 0); ' +
          'earlier in this run, before 1 membership change: 1 attempt, 1 success, 0 failures\n',
      );
      const { attempts, lastFailure = '' } = (await counters.promise)().renewals ?? {};
      assert.equal(attempts, 2);
      assert.match(lastFailure, GRANTED_TWICE);
    }
  }));

test("a group member's exit result includes the renewal counts when a renewal fails", async (context) => {
  const cluster = await startCluster({ masters: 2, clients: 2, options: TIMING });
  context.after(() => cluster.close());
  const { world, members } = cluster;
  assert.ok(world !== null);
  while (members.some(({ generation }) => generation !== '1')) await cluster.sleep(100);
  breakLock(world);
  const failedRenewal = { generation: '2', attempts: 2, successes: 1, failures: 1 };
  for (const member of members) {
    const { error, ...end } = await member.ended;
    assert.deepEqual(end, { exitCode: 70, failedRenewal });
    await assert.rejects(member.claim(), { code: error?.code, details: { failedRenewal } });
  }
});

test('after the lock breaks, pending and later group operations fail with E_CONTROL and the cause', async (context) => {
  const cluster = await startCluster({ masters: 2, clients: 2, options: TIMING });
  context.after(() => cluster.close());
  const [first, second] = cluster.members;
  assert.ok(cluster.world && first && second);
  const open = [first.barrier(), second.communicator().receive({ from: 0 })];
  breakLock(cluster.world);
  const failure = { code: 'E_CONTROL', message: GRANTED_TWICE };
  await Promise.all(open.map((operation) => assert.rejects(operation, failure)));
  const { error, failedRenewal } = await first.leave();
  await assert.rejects(first.barrier(), { ...error, details: { failedRenewal } });
});

test('a call with a late reply is counted as resent by the caller and as a cache replay by the server', () =>
  simulate({ seed: 4, clients: 2 }, async (world) => {
    const [root, peer] = start(world, 2, { renewIntervalMs: 0, memberTtlMs: 600_000 });
    assert.ok(root && peer);
    const calls = await peer.calls.promise;
    const counted = async () => ({
      replier: (await root.counters.promise)().calls,
      requester: (await peer.counters.promise)().calls,
    });
    await calls.call(0, 'echo', { text: 'prompt' });
    const before = await counted();
    assert.deepEqual([before.requester.resent, before.replier.replayed], [0, 0]);
    const late = { probability: 1, minMs: 5_000, maxMs: 5_000 };
    const visibility = { names: late, removals: late, rewrites: late, contents: late };
    world.faults.update({ visibility });
    const text = 'late'.repeat(100);
    assert.equal((await calls.call(0, 'echo', { text })).kind, 'replied');
    const { replier, requester } = await counted();
    assert.deepEqual(root.effects.ran, ['prompt', text]);
    assert.ok(requester.resent > 0 && replier.replayed > 0, JSON.stringify({ requester, replier }));
    assert.deepEqual([replier.resent, requester.replayed, requester.cachedBytes], [0, 0, 0]);
    assert.ok(replier.cachedBytes > text.length && replier.cachedBytes < replier.cachedBytesMax);
    for (const { master } of [root, peer]) master.kill();
  }));
