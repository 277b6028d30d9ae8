/** The operations that the group benchmarks time, and flockstep's implementation of them. */
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import type * as flockstep from 'flockstep';

export interface Place {
  /** An empty directory that all members see. */
  readonly directory: string;
  readonly rank: number;
  readonly size: number;
}

export interface Group {
  barrier(): Promise<void>;
  /** The sum of all members' values. */
  allreduce(value: number): Promise<number>;
  /** Rank 1 calls rank 0, which returns the value plus one. */
  call(value: number): Promise<number>;
  /** Resolves when rank 0 has answered the call with this value. */
  answer(value: number): Promise<void>;
  /** Rank 0 passes the values, and the others pass null. */
  broadcast(values: Float64Array | null): Promise<Float64Array>;
  close(): Promise<void>;
}

/** The path of another build's `dist/library/index.js`, to compare two releases. */
export const LIBRARY = process.env['FLOCKSTEP_BENCH_LIBRARY'] ?? 'flockstep';

export const joinGroup = async (place: Place, library: string): Promise<Group> => {
  const calls = new EventEmitter();
  let answered = -1;
  const increment = (args: object): object => {
    answered = (args as { value: number }).value;
    calls.emit('answered');
    return { value: answered + 1 };
  };
  const { directory, rank, size } = place;
  const cluster = await ((await import(library)) as typeof flockstep).join({
    dir: join(directory, 'dir'),
    output: join(directory, 'out'),
    create: true,
    rank,
    size,
    run: 'bench',
    joinTimeoutMs: 120_000,
    renewIntervalMs: 0,
    procedures: { increment: { effect: 'none', run: increment } },
  });
  return {
    barrier: () => cluster.barrier(),
    allreduce: (value) => cluster.allreduce(value, (left, right) => left + right),
    call: async (value) => {
      const reply = await cluster.call(0, 'increment', { value });
      assert.ok(reply.kind === 'replied' && reply.ok, JSON.stringify(reply));
      return (reply.result as { value: number }).value;
    },
    answer: async (value) => {
      // oxlint-disable-next-line no-unmodified-loop-condition
      while (answered < value) await once(calls, 'answered');
    },
    broadcast: async (values) => (await cluster.broadcast(values)) as Float64Array,
    close: async () => void (await cluster.leave()),
  };
};
