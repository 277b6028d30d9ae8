/**
 * node group-member.js SETTINGS
 *
 * One member of the benchmark in group.ts. It checks each result, and prints its MemberTimes as
 * JSON. group_mpi.c follows the same steps.
 */
import assert from 'node:assert/strict';
import { bareGroup } from './group-bare.ts';
import { joinGroup, LIBRARY, type Place } from './group-port.ts';
import { memoryOfTree } from './processes.ts';

export interface Workload {
  /** The number of timed operations of each small kind. As many run before them, untimed. */
  readonly rounds: number;
  readonly broadcasts: number;
  readonly bytes: number;
}

export interface MemberSettings extends Place, Workload {
  readonly isBare: boolean;
}

/** The mean time of one operation, in milliseconds. */
export interface MemberTimes {
  readonly barrierMs: number;
  readonly allreduceMs: number;
  /** Only rank 1 calls. */
  readonly callMs: number;
  readonly broadcastMs: number;
  /** The growth of the peak memory, over this process and its children, in the first broadcast. */
  readonly broadcastBytes: number;
}

const settings = JSON.parse(process.argv[2] ?? '') as MemberSettings;
const { rank, size, rounds, broadcasts, bytes } = settings;
const group = settings.isBare ? bareGroup(settings) : await joinGroup(settings, LIBRARY);

const meanMs = async (operation: (round: number) => Promise<void>): Promise<number> => {
  await group.barrier();
  for (let round = 0; round < rounds; round += 1) await operation(round);
  const startMs = performance.now();
  for (let round = rounds; round < 2 * rounds; round += 1) await operation(round);
  return (performance.now() - startMs) / rounds;
};

const barrierMs = await meanMs(() => group.barrier());
const allreduceMs = await meanMs(async (round) =>
  assert.equal(await group.allreduce(round + rank), size * round + (size * (size - 1)) / 2),
);
const callMs = await meanMs(async (round) => {
  if (rank === 0) await group.answer(round);
  if (rank === 1) assert.equal(await group.call(round), round + 1);
});

await group.barrier();
const bytesBefore = memoryOfTree(process.pid, 'VmRSS');
const length = bytes / Float64Array.BYTES_PER_ELEMENT;
const values = rank === 0 ? new Float64Array(length) : null;
let broadcastMs = 0;
let broadcastBytes = 0;
for (let round = 0; round < broadcasts; round += 1) {
  if (values !== null) for (let at = 0; at < length; at += 1) values[at] = at + round;
  await group.barrier();
  const startMs = performance.now();
  const received = await group.broadcast(values);
  // The broadcast is over when the last member has the values.
  await group.barrier();
  broadcastMs += (performance.now() - startMs) / broadcasts;
  if (round === 0) broadcastBytes = memoryOfTree(process.pid, 'VmHWM') - bytesBefore;
  assert.ok(received.length === length && received.every((value, at) => value === at + round));
}

const times: MemberTimes = { barrierMs, allreduceMs, callMs, broadcastMs, broadcastBytes };
console.log(JSON.stringify(times));
await group.barrier();
await group.close();
