/**
 * A group with nothing but files: each member rewrites a small file, which the others poll. It has
 * no digests, syncs or deadlines, and does not notice a dead member.
 */
import { closeSync, constants, openSync, readFileSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { Group, Place } from './group-port.ts';

/** Members may outnumber the processors, so a member that waits must yield. */
const POLL_MS = 0.05;
const LINE_BYTES = 64;
const sleeper = new Int32Array(new SharedArrayBuffer(4));

/** The round comes first and last, so that a reader recognizes a torn line. */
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

export const bareGroup = ({ directory, rank, size }: Place): Group => {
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
  return {
    barrier: async () => void sum(0),
    allreduce: async (value) => sum(value),
    call: async (value) => {
      write(pathOf('call'), value, value);
      return poll(pathOf('reply'), value);
    },
    answer: async (value) => write(pathOf('reply'), value, poll(pathOf('call'), value) + 1),
    broadcast: async (values) => {
      const path = pathOf(`values-${round}`);
      if (values !== null) writeFileSync(path, values);
      sum(0);
      if (values !== null) return values;
      const { buffer, byteOffset, length } = readFileSync(path);
      return new Float64Array(buffer, byteOffset, length / Float64Array.BYTES_PER_ELEMENT);
    },
    close: async () => undefined,
  };
};
