/** Tests that the coordinator (membership and lock proofs) works without the job runner. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterLifecycle } from '../../src/coordinator/lifecycle/lifecycle.ts';
import { runIncarnations } from '../../src/coordinator/lifecycle/rejoin.ts';
import type { MemberWork } from '../../src/coordinator/lifecycle/work.ts';
import type { MasterEvent } from '../../src/coordinator/members/events.ts';
import { MEMBERSHIP_DEFAULTS } from '../../src/coordinator/members/options.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';

const OPTIONS = {
  ...MEMBERSHIP_DEFAULTS,
  size: 3,
  memberTtlMs: 4_000,
  renewIntervalMs: 2_000,
  shutdownGraceMs: 1_000,
};

const unused = (): never => assert.fail('work that never ends is not asked for this');
const ignore = (): void => undefined;
const done = (): Promise<void> => Promise.resolve();

/**
 * Creates a stub workload that never finishes, and records the coordinator's instructions in
 * `calls`.
 */
const endlessWork = (calls: string[]): MemberWork => ({
  isSettled: true,
  apply: ({ kind }) => void calls.push(kind),
  abandon: () => void calls.push('abandon'),
  inView: () => ({
    ballot: {
      idle: () => false,
      positions: unused,
      hasRead: unused,
      ledger: () => '',
      setFrozen: unused,
    },
    controls: {
      statistics: unused,
      queuedItems: unused,
      releaseQueued: unused,
      activeItems: unused,
      procedures: [],
    },
    isDrained: true,
    mayEndInStop: false,
    polling: { all: null, isWaiting: false, awaitsItems: false, expectsCall: false, key: ignore },
    onRegistersRead: ignore,
    readRequests: ignore,
    step: ignore,
    afterStep: ignore,
    endLoop: done,
    close: done,
    settled: done,
  }),
  enterView: ignore,
  pollWhileOpening: ignore,
  open: done,
  ready: done,
  begin: ignore,
  leaveView: () => true,
  complete: unused,
  finish: unused,
  stopped: done,
  stopWorkers: done,
  close: done,
  summary: () => ({ items: 0, done: 0, failed: 0, failedItems: [], statistics: [] }),
});

const startMember = (world: SimulatedWorld, rank: number) => {
  const master = world.createMaster({ client: rank });
  const events: MasterEvent[] = [];
  const calls: string[] = [];
  const lifecycles: MasterLifecycle[] = [];
  const never = new AbortController().signal;
  const exit = master.run((ports) =>
    runIncarnations({
      options: { ...OPTIONS, rank },
      ports,
      control: { drain: never, now: never, onEvent: (event) => events.push(event) },
      configuration: '0'.repeat(64),
      clusterKey: '',
      workOf: (_, lifecycle) => {
        lifecycles.push(lifecycle);
        return endlessWork(calls);
      },
    }),
  );
  return { master, events, calls, exit, mayPublish: () => lifecycles[0]?.hasValidProof };
};

test("P-97: without a job runner, members renew the proof, survive root's death and stop on a broken lock @mutants", () =>
  simulate({ seed: 1, clients: 3 }, async (world) => {
    const members = [0, 1, 2].map((rank) => startMember(world, rank));
    const allReport = async (
      what: string,
      fits: (event: MasterEvent) => boolean,
    ): Promise<void> => {
      await world.until(() => members.every(({ events }) => events.some(fits)), 60_000, what);
      for (const { events } of members) events.splice(0, events.findIndex(fits) + 1);
    };
    const renewal = () => allReport('a renewal', (it) => it.kind === 'renewed' && it.verified);
    await allReport('a proof', (it) => it.kind === 'qualified' && it.verified && it.clients === 3);
    await renewal();

    members.shift()?.master.kill();
    await allReport('a view of two', (it) => it.kind === 'view' && it.size === 2);
    await renewal();
    for (const { calls, mayPublish } of members) {
      assert.deepEqual(calls.splice(0), ['work', 'pause', 'work']);
      assert.equal(mayPublish(), true);
    }

    world.faults.update({ locks: [{ mode: 'always-grant' }] });
    for (const { exit, calls, mayPublish } of members) {
      const ended = await exit;
      assert.equal(ended.kind, 'returned');
      assert.equal(ended.value.exitCode, 70);
      assert.match(ended.value.error?.message ?? '', /proving the lock again failed/);
      assert.equal(ended.value.summary?.verified, false);
      assert.deepEqual(calls, ['pause', 'fail', 'abandon']);
      assert.equal(mayPublish(), false);
    }
    assert.deepEqual(world.files.pristineNames('shared/aborts'), ['2.json']);
  }));
