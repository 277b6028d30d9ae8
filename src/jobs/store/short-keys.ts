/**
 * Compact sets of digests, which store only the first 52 bits of each. A million entries take 8 MB.
 */
import { hash } from 'node:crypto';
import type { Result } from '../../base/records/result.ts';
import { partitionPoint } from '../../base/records/binary-search.ts';

const DIGITS = 13;

export type AttemptIdentity = Pick<Result, 'epoch' | 'item' | 'token'>;

export const shortKey = (digest: string): string => digest.slice(0, DIGITS);

export const attemptKey = ({ epoch, item, token }: AttemptIdentity): string =>
  shortKey(hash('sha256', `${epoch} ${item} ${token}`));

/** Add all digests before querying the set, because the first `has` after an `add` sorts it. */
export class ShortKeys {
  private readonly numbers: number[] = [];
  private isSorted = true;

  constructor(digests: Iterable<string> = []) {
    for (const digest of digests) this.add(digest);
  }

  add(digest: string): void {
    this.numbers.push(Number.parseInt(shortKey(digest), 16));
    this.isSorted = false;
  }

  has(digest: string): boolean {
    const { numbers } = this;
    if (!this.isSorted) {
      // A typed array sorts without allocating an object for each number.
      const sorted = Float64Array.from(numbers).sort();
      for (const [at, number] of sorted.entries()) numbers[at] = number;
      this.isSorted = true;
    }
    const wanted = Number.parseInt(shortKey(digest), 16);
    const index = partitionPoint(numbers.length, (at) => (numbers[at] as number) < wanted);
    return numbers[index] === wanted;
  }
}
