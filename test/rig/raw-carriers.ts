/**
 * Minimal implementations of the two write modes (`--carrier`) for passing messages between
 * clients: rewriting one file in place, or creating a new file each time. They share no code with
 * flockstep, and serve as the latency baseline for its exchanges and calls.
 */
import {
  closeSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  unlinkSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';

export type Way = 'in-place' | 'fresh-name';

export interface RawCarrier {
  /** Publishes a round number, which must be larger than all previous ones. */
  readonly write: (round: number) => void;
  /** Returns the highest round number visible from the other side, or 0 if there is none. */
  readonly read: () => number;
}

const LINE_BYTES = 4096;
const KEPT = 4;

const lineOf = (round: number): string => `${`{"round":${round}}`.padEnd(LINE_BYTES - 1)}\n`;
const roundIn = (text: string): number =>
  Math.max(0, ...[...text.matchAll(/"round":(\d+)/g)].map(([, round]) => Number(round)));

export const quietly = <T>(act: () => T, otherwise: T): T => {
  try {
    return act();
  } catch {
    return otherwise;
  }
};

/**
 * Alternately overwrites the two lines of one file. Like flockstep, it also changes the file's
 * length on every write [P-3].
 */
const inPlace = (own: string, other: string): RawCarrier => {
  const descriptor = openSync(own, 'wx+');
  writeSync(descriptor, ' '.repeat(2 * LINE_BYTES), 0);
  return {
    write: (round) => {
      writeSync(descriptor, lineOf(round), (round % 2) * LINE_BYTES);
      ftruncateSync(descriptor, 2 * LINE_BYTES + (round % 32));
      fsyncSync(descriptor);
    },
    read: () => quietly(() => roundIn(readFileSync(other, 'latin1')), 0),
  };
};

const freshName = (own: string, other: string): RawCarrier => {
  mkdirSync(own);
  return {
    write: (round) => {
      const descriptor = openSync(join(own, `${round}`), 'wx');
      writeSync(descriptor, lineOf(round));
      fsyncSync(descriptor);
      closeSync(descriptor);
      if (round > KEPT) quietly(() => unlinkSync(join(own, `${round - KEPT}`)), undefined);
    },
    read: () =>
      quietly(() => {
        const newest = Math.max(0, ...readdirSync(other).map(Number));
        return newest === 0 ? 0 : roundIn(readFileSync(join(other, `${newest}`), 'latin1'));
      }, 0),
  };
};

/**
 * Creates this side's file or directory in `directory`. Do not call `read` until a listing shows
 * the other side's name, or the client may cache it as missing.
 */
export const rawCarrier = (directory: string, way: Way, side: number): RawCarrier => {
  const placeOf = (who: number): string => join(directory, `${way}-${who}`);
  const make = way === 'in-place' ? inPlace : freshName;
  return make(placeOf(side), placeOf(1 - side));
};
