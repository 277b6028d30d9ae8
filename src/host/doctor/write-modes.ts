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
import { medianOf, formatMilliseconds, pollUntil } from './examination.ts';
import { isAbsent } from '../fs/presence.ts';

const MESSAGE_BYTES = 4096;
const ROUNDS = 15;
/** The measurement fails (`hasTimedOut`) if a message is not visible within this time. */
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
  readonly hasTimedOut: boolean;
}

const textOf = (sequence: number): string => `"${sequence}"`;

const paddedLineOf = (sequence: number): Uint8Array => {
  const line = Buffer.alloc(MESSAGE_BYTES, 0x20);
  line.write(textOf(sequence));
  line[MESSAGE_BYTES - 1] = 0x0a;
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

const inPlaceDirection = (
  name: string,
  writerDirectory: string,
  readerDirectory: string,
): Direction => {
  const register: RegisterWriter = createRegisterFile(`${writerDirectory}/${name}`, {
    capacity: MESSAGE_BYTES,
    syncMode: () => 'before',
  });
  return {
    write: (sequence) => register.write(paddedLineOf(sequence), sequence),
    sees: (sequence) => contentOf(`${readerDirectory}/${name}`).includes(textOf(sequence)),
    close: () => register.close(),
  };
};

const newFileDirection = (
  name: string,
  writerDirectory: string,
  readerDirectory: string,
): Direction => ({
  write: (sequence) => {
    const path = `${writerDirectory}/${name}.${sequence}`;
    writeFileSync(path, paddedLineOf(sequence), { flag: 'wx', flush: true });
    // Retain only the last two files, as a master does in this mode.
    if (sequence > 2) unlinkSync(`${writerDirectory}/${name}.${sequence - 2}`);
  },
  sees: (sequence) =>
    readdirSync(readerDirectory).includes(`${name}.${sequence}`) &&
    contentOf(`${readerDirectory}/${name}.${sequence}`).includes(textOf(sequence)),
  close: () => undefined,
});

const sendAndAwait = async (direction: Direction, sequence: number): Promise<boolean> => {
  direction.write(sequence);
  return (await pollUntil(() => direction.sees(sequence), ROUND_DEADLINE_MS, POLL_MS)) !== null;
};

const measureRoundTrips = async (there: Direction, back: Direction): Promise<RoundTrips> => {
  const samples: number[] = [];
  const untilMs = performance.now() + WRITE_MODE_BUDGET_MS;
  let hasTimedOut = false;
  try {
    for (let round = 1; round <= ROUNDS && performance.now() < untilMs; round++) {
      const startedMs = performance.now();
      hasTimedOut = !(await sendAndAwait(there, round)) || !(await sendAndAwait(back, round));
      if (hasTimedOut) break;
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
    hasTimedOut,
  };
};

/**
 * Measures both write modes. `here` and `there` are two paths to the same directory. In the result,
 * `kept` is for rewriting in place and `fresh` for new files.
 */
export const measureWriteModes = async (here: string, there: string) => {
  const measure = (name: string, open: typeof newFileDirection): Promise<RoundTrips> =>
    measureRoundTrips(open(`${name}-there`, here, there), open(`${name}-back`, there, here));
  const kept = await measure('register', inPlaceDirection);
  return { kept, fresh: await measure('fresh', newFileDirection) };
};

export const formatRoundTrips = ({ rounds, medianMs, maxMs, hasTimedOut }: RoundTrips): string =>
  hasTimedOut
    ? `over ${ROUND_DEADLINE_MS / 1000} s (timed out)`
    : `${formatMilliseconds(medianMs)} (median of ${rounds}, slowest ${formatMilliseconds(maxMs)})`;

/** Creates an empty file. */
export const touch = (path: string): void => closeSync(openSync(path, 'wx'));
