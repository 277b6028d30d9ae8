/**
 * Seeded random streams, from which every choice in a simulated world is drawn. They are not
 * cryptographically strong.
 *
 * The same seed and calls give the same values on every machine. A forked stream depends only on
 * its label and its parent's seed, so additional draws in one part of the world do not affect
 * another.
 */
import type { Random } from '../../base/ports/random.ts';

/**
 * The sfc32 generator: small, with 128 bits of state, and good enough for the usual statistical
 * tests.
 */
const sfc32 = (a: number, b: number, c: number, d: number): (() => number) => {
  return () => {
    const sum = (((a + b) | 0) + d) | 0;
    d = (d + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (c << 21) | (c >>> 11);
    c = (c + sum) | 0;
    return sum >>> 0;
  };
};

/** Hashes a label to a seed: FNV-1a over UTF-16 code units, followed by an avalanche step. */
const hashText = (text: string): number => {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index += 1)
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x45d9f3b);
  return (hash ^ (hash >>> 15)) >>> 0;
};

/** A range from which random numbers are drawn. `max` is excluded unless it equals `min`. */
export interface Range {
  readonly min: number;
  readonly max: number;
}

/** Random numbers that depend only on a seed. They are not cryptographically strong. */
export class SeededRandom implements Random {
  readonly seed: string;
  private readonly next: () => number;

  constructor(seed: string | number) {
    this.seed = String(seed);
    const word = (salt: string): number => hashText(`${salt}\0${this.seed}`);
    this.next = sfc32(word('a'), word('b'), word('c'), 1);
    // Discard the first outputs, which are still correlated with the seed.
    for (let round = 0; round < 12; round += 1) this.next();
  }

  /** Derives an independent stream. The same label always gives the same stream. */
  fork(label: string): SeededRandom {
    return new SeededRandom(`${this.seed}/${label}`);
  }

  /** 32 random bits as an unsigned integer. */
  word(): number {
    return this.next();
  }

  /** A number in [0, 1). */
  unit(): number {
    return this.next() / 0x1_0000_0000;
  }

  /** A number in [min, max). */
  between(range: Range): number {
    return range.min + (range.max - range.min) * this.unit();
  }

  /** An integer in [0, count). */
  below(count: number): number {
    return Math.floor(this.unit() * count);
  }

  /**
   * Returns true with the given probability. A probability of 0 or 1 consumes no random number, so
   * a disabled fault does not advance the stream.
   */
  chance(probability: number): boolean {
    if (probability <= 0) return false;
    return probability >= 1 || this.unit() < probability;
  }

  pick<T>(values: readonly T[]): T {
    if (values.length === 0) throw new RangeError('cannot pick from an empty list');
    return values[this.below(values.length)] as T;
  }

  /** Returns `count` random bytes in hexadecimal. */
  hex(count: number): string {
    let text = '';
    while (text.length < 2 * count) text += this.next().toString(16).padStart(8, '0');
    return text.slice(0, 2 * count);
  }
}
