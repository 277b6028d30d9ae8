/**
 * Measures how soon a write becomes visible to a reader, for both modes in which a master can write
 * its state file:
 * - rewriting one file in place, which the reader reopens
 * - creating a new file each time, which the reader finds by listing the directory
 *
 * Guarantee: a measurement ends even if no write becomes visible. No round trip starts after
 * WRITE_MODE_BUDGET_MS, and each of its two messages is awaited for at most ROUND_DEADLINE_MS. The
 * resolution is limited by the polling interval. Writer and reader run in one process, so they have
 * separate client caches only if they use different mounts.
 */
import { closeSync, openSync, readdirSync, readFileSync, unlinkSync, writeFileSync } from 'node:fs';
import { createRegisterFile } from '../fs/registers/register.ts';
import type { RegisterWriter } from '../../base/ports/directory.ts';
import { isAbsent } from '../fs/read.ts';
import { medianOf, formatMilliseconds, until } from './examination.ts';

const CAPACITY = 4096;
const ROUNDS = 15;
/** The measurement fails (`isBlind`) if a message is not visible within this time. */
export const ROUND_DEADLINE_MS = 3_000;
/** No further round starts after this time. */
const WRITE_MODE_BUDGET_MS = 4_000;
const POLL_MS = 0.5;

/**
 * One direction of a round trip: writes a numbered message, and checks whether the other side can
 * read it.
 */
interface Direction {
  readonly write: (sequence: number) => void;
  readonly sees: (sequence: number) => boolean;
  readonly close: () => void;
}

export interface RoundTrips {
  readonly rounds: number;
  readonly medianMs: number;
  readonly maxMs: number;
  /** True if a message was not seen within the deadline. */
  readonly isBlind: boolean;
}

const textOf = (sequence: number): string => `"${sequence}"`;

const lineOf = (sequence: number): Uint8Array => {
  const line = Buffer.alloc(CAPACITY, 0x20);
  line.write(textOf(sequence));
  line[CAPACITY - 1] = 0x0a;
  return line;
};

const contentOf = (path: string): string => {
  try {
    return readFileSync(path, 'latin1');
  } catch (error) {
    // The file was just removed or replaced. The caller polls again.
    if (isAbsent(error)) return '';
    throw error;
  }
};

const inPlaceDirection = (name: string, writer: string, reader: string): Direction => {
  const register: RegisterWriter = createRegisterFile(`${writer}/${name}`, {
    capacity: CAPACITY,
    syncMode: () => 'before',
  });
  return {
    write: (sequence) => register.write(lineOf(sequence), sequence),
    sees: (sequence) => contentOf(`${reader}/${name}`).includes(textOf(sequence)),
    close: () => register.close(),
  };
};

const freshDirection = (name: string, writer: string, reader: string): Direction => ({
  write: (sequence) => {
    const path = `${writer}/${name}.${sequence}`;
    writeFileSync(path, lineOf(sequence), { flag: 'wx', flush: true });
    // Retain only the last two files, as a master does in this mode.
    if (sequence > 2) unlinkSync(`${writer}/${name}.${sequence - 2}`);
  },
  sees: (sequence) =>
    readdirSync(reader).includes(`${name}.${sequence}`) &&
    contentOf(`${reader}/${name}.${sequence}`).includes(textOf(sequence)),
  close: () => undefined,
});

const arrives = async (direction: Direction, sequence: number): Promise<boolean> => {
  direction.write(sequence);
  return (await until(() => direction.sees(sequence), ROUND_DEADLINE_MS, POLL_MS)) !== null;
};

const measureRoundTrips = async (there: Direction, back: Direction): Promise<RoundTrips> => {
  const samples: number[] = [];
  const untilMs = performance.now() + WRITE_MODE_BUDGET_MS;
  let isBlind = false;
  try {
    for (let round = 1; round <= ROUNDS && performance.now() < untilMs; round++) {
      const startedMs = performance.now();
      isBlind = !(await arrives(there, round)) || !(await arrives(back, round));
      if (isBlind) break;
      samples.push(performance.now() - startedMs);
    }
  } finally {
    there.close();
    back.close();
  }
  return {
    rounds: samples.length,
    medianMs: medianOf(samples),
    maxMs: Math.max(0, ...samples),
    isBlind,
  };
};

/**
 * Measures both write modes. `here` and `there` are two paths to the same directory. In the result,
 * `kept` is for rewriting in place and `fresh` for new files.
 */
export const measureWriteModes = async (here: string, there: string) => {
  const measure = (name: string, open: typeof freshDirection): Promise<RoundTrips> =>
    measureRoundTrips(open(`${name}-there`, here, there), open(`${name}-back`, there, here));
  const kept = await measure('register', inPlaceDirection);
  return { kept, fresh: await measure('fresh', freshDirection) };
};

export const formatRoundTrips = ({ rounds, medianMs, maxMs, isBlind }: RoundTrips): string =>
  isBlind
    ? `write not visible within ${ROUND_DEADLINE_MS / 1000} s (round trip ${rounds + 1})`
    : `${formatMilliseconds(medianMs)} (slowest of ${rounds}: ${formatMilliseconds(maxMs)})`;

/** Creates an empty file. */
export const touch = (path: string): void => closeSync(openSync(path, 'wx'));
