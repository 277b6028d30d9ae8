/**
 * A baseline group implemented with plain files: each member rewrites a small file, which the
 * others poll. It has no digests, syncs or deadlines, and does not detect dead members.
 */
import {
  appendFileSync,
  closeSync,
  constants,
  openSync,
  readFileSync,
  readSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { addTo, type Group, type Membership } from './group-port.ts';

/** Members may outnumber the CPUs, so a waiting member must sleep between polls. */
const POLL_MS = 0.05;
const LINE_BYTES = 64;
const sleeper = new Int32Array(new SharedArrayBuffer(4));

/**
 * Writes the round number both first and last, so that a reader can detect a partially written
 * line.
 */
const write = (path: string, round: number, value: number): void => {
  const descriptor = openSync(path, constants.O_WRONLY | constants.O_CREAT);
  writeSync(descriptor, `${round} ${value} ${round}`.padEnd(LINE_BYTES), 0);
  closeSync(descriptor);
};

const poll = (path: string, round: number): number => {
  for (;;) {
    try {
      const [first, value, last] = readFileSync(path, 'latin1').split(' ');
      if (first === String(round) && last === first) return Number(value);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
    Atomics.wait(sleeper, 0, 0, POLL_MS);
  }
};

/** Waits for the message with this index in a file to which the sender appends. */
const pollMessage = (path: string, index: number): number => {
  const line = Buffer.alloc(LINE_BYTES);
  for (;;) {
    const descriptor = openSync(path, constants.O_RDONLY | constants.O_CREAT);
    const length = readSync(descriptor, line, 0, LINE_BYTES, index * LINE_BYTES);
    closeSync(descriptor);
    if (length === LINE_BYTES) return Number(line.toString('latin1'));
    Atomics.wait(sleeper, 0, 0, POLL_MS);
  }
};

const readArray = (path: string): Float64Array => {
  const { buffer, byteOffset, length } = readFileSync(path);
  return new Float64Array(buffer, byteOffset, length / Float64Array.BYTES_PER_ELEMENT);
};

export const bareGroup = ({ directory, rank, size }: Membership): Group => {
  const pathOf = (name: string): string => join(directory, name);
  let round = 0;
  const sum = (value: number): number => {
    round += 1;
    // A member can be one round ahead of a reader, so rounds alternate between two files.
    write(pathOf(`${rank}.${round % 2}`), round, value);
    let total = value;
    for (let other = 0; other < size; other += 1)
      if (other !== rank) total += poll(pathOf(`${other}.${round % 2}`), round);
    return total;
  };
  const broadcast = (values: Float64Array | null): Float64Array => {
    const path = pathOf(`values-${round}`);
    if (values !== null) writeFileSync(path, values);
    sum(0);
    return values ?? readArray(path);
  };
  const receivedFrom = new Map<number, number>();
  return {
    barrier: async () => void sum(0),
    allreduce: async (value) => sum(value),
    allreduceArray: async (values) => {
      if (rank !== 0) writeFileSync(pathOf(`part-${rank}`), values);
      sum(0);
      if (rank !== 0) return broadcast(null);
      for (let other = 1; other < size; other += 1)
        addTo(values, readArray(pathOf(`part-${other}`)));
      return broadcast(values);
    },
    call: async (value) => {
      write(pathOf('call'), value, value);
      return poll(pathOf('reply'), value);
    },
    answer: async (value) => write(pathOf('reply'), value, poll(pathOf('call'), value) + 1),
    send: async (to, value) =>
      appendFileSync(pathOf(`${rank}-to-${to}`), String(value).padEnd(LINE_BYTES)),
    receive: async (from) => {
      const index = receivedFrom.get(from) ?? 0;
      receivedFrom.set(from, index + 1);
      return pollMessage(pathOf(`${from}-to-${rank}`), index);
    },
    broadcast: async (values) => broadcast(values),
    close: async () => undefined,
  };
};
