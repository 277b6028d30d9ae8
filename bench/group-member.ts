/**
 * node group-member.js SETTINGS
 *
 * One member of the benchmark in group.ts. It checks each result, and prints its MemberFigures as
 * JSON. group_mpi.c follows the same steps.
 */
import assert from 'node:assert/strict';
import { bareGroup } from './group-bare.ts';
import { joinGroup, type Membership } from './group-port.ts';
import {
  memoryOfTree,
  processorMsOf,
  proportionalMemoryOf,
  resetPeakMemory,
  threadsOf,
  treeOf,
} from './processes.ts';

export interface Workload {
  /**
   * The number of timed repetitions of each small operation. The same number run first as a
   * warm-up.
   */
  readonly rounds: number;
  /** The number of messages that are sent at once. */
  readonly messages: number;
  /** The number of broadcasts, and of allreduces of an array. */
  readonly broadcasts: number;
  /** The size of a broadcast. */
  readonly bytes: number;
  /** The size of each member's array in an allreduce. */
  readonly arrayBytes: number;
}

export interface MemberSettings extends Membership, Workload {
  /** The module that exports `join`, or null to use the baseline in group-bare.ts. */
  readonly library: string | null;
}

/** The mean time of one operation, in milliseconds. */
export interface Times {
  readonly barrierMs: number;
  readonly allreduceMs: number;
  readonly callMs: number;
  readonly messageMs: number;
  readonly arrayMs: number;
  readonly broadcastMs: number;
}

/** Resource usage, summed over a member's processes and measured before any large value is sent. */
export interface MemberCost {
  readonly barrierProcessorMs: number;
  readonly threads: number;
  readonly megabytes: number;
}

export interface MemberFigures {
  /** The times for calls and messages are meaningful only on rank 1. */
  readonly times: Times;
  readonly cost: MemberCost;
  /** The growth of the peak memory, over this process and its children, in the first broadcast. */
  readonly broadcastBytes: number;
}

type Operation = (round: number) => Promise<void>;

const settings = JSON.parse(process.argv[2] ?? '') as MemberSettings;
const { rank, size, rounds, messages, broadcasts, library } = settings;
const group = library === null ? bareGroup(settings) : await joinGroup(settings, library);
const sumOfRanks = (size * (size - 1)) / 2;

await group.barrier();
// Finding the processes is expensive, so do it before any measurement starts.
const processes = treeOf(process.pid);

const meanOf = async (
  count: number,
  operation: Operation,
): Promise<{ wallMs: number; processorMs: number }> => {
  await group.barrier();
  for (let round = 0; round < count; round += 1) await operation(round);
  const usedMs = processorMsOf(processes);
  const startMs = performance.now();
  for (let round = count; round < 2 * count; round += 1) await operation(round);
  const wallMs = (performance.now() - startMs) / count;
  return { wallMs, processorMs: (processorMsOf(processes) - usedMs) / count };
};

const allreduce: Operation = async (round) =>
  assert.equal(await group.allreduce(round + rank), size * round + sumOfRanks);

const call: Operation = async (round) => {
  if (rank === 0) await group.answer(round);
  if (rank === 1) assert.equal(await group.call(round), round + 1);
};

/** Rank 0 answers the last message, so that the sender's time covers the receiving too. */
const burst: Operation = async (round) => {
  const values = Array.from({ length: messages }, (_, at) => round * messages + at);
  if (rank === 0) {
    for (const value of values) assert.equal(await group.receive(1), value);
    await group.send(1, round);
  }
  if (rank === 1) {
    await Promise.all(values.map((value) => group.send(0, value)));
    assert.equal(await group.receive(0), round);
  }
};

/**
 * Times a large operation until the last member has its result. The result is checked outside the
 * timed period.
 */
const largeMs = async (
  operation: () => Promise<Float64Array>,
  length: number,
  expected: (at: number) => number,
): Promise<number> => {
  await group.barrier();
  const startMs = performance.now();
  const result = await operation();
  await group.barrier();
  const elapsedMs = performance.now() - startMs;
  assert.ok(result.length === length && result.every((value, at) => value === expected(at)));
  return elapsedMs;
};

const measureBroadcasts = async (): Promise<{ wallMs: number; grownBytes: number }> => {
  await group.barrier();
  resetPeakMemory(processes);
  const bytesBefore = memoryOfTree(process.pid, 'VmRSS');
  const length = settings.bytes / Float64Array.BYTES_PER_ELEMENT;
  const values = rank === 0 ? new Float64Array(length) : null;
  let wallMs = 0;
  let grownBytes = 0;
  for (let round = 0; round < broadcasts; round += 1) {
    if (values !== null) for (let at = 0; at < length; at += 1) values[at] = at + round;
    const expected = (at: number): number => at + round;
    wallMs += await largeMs(() => group.broadcast(values), length, expected);
    if (round === 0) grownBytes = memoryOfTree(process.pid, 'VmHWM') - bytesBefore;
  }
  return { wallMs: wallMs / broadcasts, grownBytes };
};

const measureArrays = async (): Promise<number> => {
  const length = settings.arrayBytes / Float64Array.BYTES_PER_ELEMENT;
  const values = new Float64Array(length);
  let wallMs = 0;
  for (let round = 0; round < broadcasts; round += 1) {
    for (let at = 0; at < length; at += 1) values[at] = at + round + rank;
    const expected = (at: number): number => size * (at + round) + sumOfRanks;
    wallMs += await largeMs(() => group.allreduceArray(values), length, expected);
  }
  return wallMs / broadcasts;
};

const barriers = await meanOf(rounds, () => group.barrier());
// Wait first, because measuring memory would take CPU time from members that are still in their
// last timed barrier.
await group.barrier();
const cost: MemberCost = {
  barrierProcessorMs: barriers.processorMs,
  threads: threadsOf(processes),
  megabytes: proportionalMemoryOf(processes) / 2 ** 20,
};
const allreduceMs = (await meanOf(rounds, allreduce)).wallMs;
const callMs = (await meanOf(rounds, call)).wallMs;
const messageMs = (await meanOf(1, burst)).wallMs / messages;
// Measure the broadcast first. Otherwise it could reuse memory from the allreduce's arrays, which
// would hide its growth.
const { wallMs: broadcastMs, grownBytes: broadcastBytes } = await measureBroadcasts();
const arrayMs = await measureArrays();

const times = { barrierMs: barriers.wallMs, allreduceMs, callMs, messageMs, arrayMs, broadcastMs };
console.log(JSON.stringify({ times, cost, broadcastBytes } satisfies MemberFigures));
await group.barrier();
await group.close();
