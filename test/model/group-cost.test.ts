/**
 * Counts the file operations of collectives and calls in the simulation. Two members run on
 * separate hosts, and each operation blocks for a millisecond. On NFS, writing a register (a
 * member's state file) takes two requests, and reading one takes two or three;
 * `npm run bench -- --only operations` counts those requests.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { HEARTBEAT_MS } from '../../src/base/records/timing.ts';
import { startCluster, type TestMember } from '../../src/testing/index.ts';
import { SimulatedWakeup } from '../../src/testing/sim/wakeup.ts';

const ROUNDS = 100;
/** Long enough for the members to choose the write mode of their registers. */
const SETTLE_MS = 20_000;

interface Cost {
  reads: number;
  writes: number;
  others: number;
}

const startPair = async (t: TestContext) => {
  const cluster = await startCluster({
    masters: 2,
    clients: 2,
    faults: { synchronousMs: 1 },
    options: { renewIntervalMs: 0 },
    memberOf: () => ({ procedures: { echo: { effect: 'none', run: (args: object) => args } } }),
  });
  t.after(() => cluster.close());
  const { faults } = cluster.world ?? assert.fail('the cluster is simulated');
  const [root, other] = cluster.members as [TestMember, TestMember];
  await Promise.all([root.barrier(), other.barrier(), other.call(0, 'echo', {})]);
  await cluster.sleep(SETTLE_MS);

  /** Each member's operations during `action`, divided by `units`. */
  const costsOf = async (units: number, action: () => Promise<unknown>): Promise<Cost[]> => {
    // The simulation calls `failure` for every file operation, so spying on it counts them.
    const { mock } = t.mock.method(faults, 'failure');
    await action();
    const operations = mock.calls.map((call) => call.arguments);
    mock.restore();
    const costs = [0, 1].map((rank) => {
      const cost: Cost = { reads: 0, writes: 0, others: 0 };
      for (const [operation, , path] of operations.filter(([, client]) => client === rank))
        if (operation === 'register-write') cost.writes += 1;
        else cost[operation === 'read' && path.startsWith('registers/') ? 'reads' : 'others'] += 1;
      return {
        reads: cost.reads / units,
        writes: cost.writes / units,
        others: cost.others / units,
      };
    });
    t.diagnostic(JSON.stringify(costs));
    return costs;
  };
  return { cluster, root, other, costsOf };
};

const OPERATIONS: Record<string, (root: TestMember, other: TestMember) => Promise<unknown>> = {
  'an allreduce between two members': (...members) =>
    Promise.all(members.map((member) => member.allreduce(1, (a: number, b: number) => a + b))),
  'a call': (_, other) => other.call(0, 'echo', {}),
};

for (const [name, operation] of Object.entries(OPERATIONS))
  test(`${name} costs each member one write and at most two reads`, async (t) => {
    const { root, other, costsOf } = await startPair(t);
    await operation(root, other);
    const costs = await costsOf(ROUNDS, async () => {
      for (let round = 0; round < ROUNDS; round += 1) await operation(root, other);
    });
    for (const { reads, writes, others } of costs) {
      assert.ok(writes >= 1 && writes < 1.1, `${writes} writes`);
      assert.ok(reads >= 1 && reads < 2.1, `${reads} reads`);
      assert.ok(others < 0.1, `${others} other operations`);
    }
  });

test('frequent main loop wakeups add few reads while RPC calls are in progress', async (t) => {
  const { mock } = t.mock.method(SimulatedWakeup.prototype, 'idle');
  const { cluster, other, costsOf } = await startPair(t);
  const wakeups = new Set(mock.calls.map((call) => call.this as SimulatedWakeup));
  mock.restore();
  const readsWith = async (woken: Iterable<SimulatedWakeup>): Promise<number> => {
    const costs = await costsOf(ROUNDS, async () => {
      for (let round = 0; round < ROUNDS; round += 1) {
        if (round % 10 === 0) await other.call(0, 'echo', {});
        for (const wakeup of woken) wakeup.nudge();
        await cluster.sleep(8);
      }
    });
    return costs.reduce((sum, { reads }) => sum + reads, 0);
  };
  const [quiet, busy] = [await readsWith([]), await readsWith(wakeups)];
  assert.ok(busy < 1.1 * quiet, `${busy} reads against ${quiet}`);
});

for (const early of [0, 1])
  test(`P-188: while rank ${early} waits for minutes in a barrier, each member reads once per heartbeat`, async (t) => {
    const { cluster, root, other, costsOf } = await startPair(t);
    const [first, last] = early === 0 ? [root, other] : [other, root];
    const waiting = first.barrier();
    await cluster.sleep(SETTLE_MS);
    const costs = await costsOf(120_000 / HEARTBEAT_MS, () => cluster.sleep(120_000));
    for (const { reads } of costs) assert.ok(reads > 0.9 && reads < 1.1, `${reads} reads`);

    const enteredMs = cluster.now;
    await Promise.all([waiting, last.barrier()]);
    // Root notices the late member's arrival within one heartbeat, and the other member sees root's
    // answer within one more.
    assert.ok(cluster.now - enteredMs < 2 * HEARTBEAT_MS + 50, `${cluster.now - enteredMs} ms`);
  });
