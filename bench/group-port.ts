/** The operations that the group benchmarks time, and flockstep's implementation of them. */
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import type * as flockstep from 'flockstep';

export interface Membership {
  /** An empty directory that all members see. */
  readonly directory: string;
  readonly rank: number;
  readonly size: number;
}

export interface Group {
  barrier(): Promise<void>;
  /** The sum of all members' values. */
  allreduce(value: number): Promise<number>;
  /** The sums of all members' arrays, element by element. It may overwrite `values`. */
  allreduceArray(values: Float64Array): Promise<Float64Array>;
  /** Rank 1 calls rank 0, which returns the value plus one. */
  call(value: number): Promise<number>;
  /** Resolves when rank 0 has answered the call with this value. */
  answer(value: number): Promise<void>;
  send(to: number, value: number): Promise<void>;
  receive(from: number): Promise<number>;
  /** Rank 0 passes the values, and the others pass null. */
  broadcast(values: Float64Array | null): Promise<Float64Array>;
  close(): Promise<void>;
}

/**
 * The library to measure. To compare two releases, set the variable to another build's
 * `dist/library/index.js`.
 */
export const LIBRARY = process.env['FLOCKSTEP_BENCH_LIBRARY'] ?? 'flockstep';

export const addTo = (sums: Float64Array, values: Float64Array): Float64Array => {
  for (let at = 0; at < sums.length; at += 1) sums[at] = (sums[at] ?? NaN) + (values[at] ?? NaN);
  return sums;
};

export const joinGroup = async (membership: Membership, library: string): Promise<Group> => {
  const calls = new EventEmitter();
  let answered = -1;
  const increment = (args: object): object => {
    answered = (args as { value: number }).value;
    calls.emit('answered');
    return { value: answered + 1 };
  };
  const { directory, rank, size } = membership;
  const cluster = await ((await import(library)) as typeof flockstep).join({
    dir: join(directory, 'dir'),
    output: join(directory, 'out'),
    create: true,
    rank,
    size,
    run: 'bench',
    // The timeouts are long because dozens of members may start on two CPUs.
    joinTimeoutMs: 300_000,
    clusterTimeoutMs: 120_000,
    renewIntervalMs: 0,
    procedures: { increment: { effect: 'none', run: increment } },
  });
  const world = cluster.communicator();
  return {
    barrier: () => cluster.barrier(),
    allreduce: (value) => cluster.allreduce(value, (left, right) => left + right),
    allreduceArray: (values) => cluster.allreduce(values, addTo),
    call: async (value) => {
      const reply = await cluster.call(0, 'increment', { value });
      assert.ok(reply.kind === 'replied' && reply.ok, JSON.stringify(reply));
      return (reply.result as { value: number }).value;
    },
    answer: async (value) => {
      // oxlint-disable-next-line no-unmodified-loop-condition
      while (answered < value) await once(calls, 'answered');
    },
    send: (to, value) => world.send(to, 0, value),
    receive: async (from) => (await world.receive({ from })).data as number,
    broadcast: async (values) => (await cluster.broadcast(values)) as Float64Array,
    close: async () => {
      await cluster.leave();
    },
  };
};
