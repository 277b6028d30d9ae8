/**
 * Divides the inputs among the masters by a hash of their names, so that they agree without
 * communicating.
 */
import { createHash } from 'node:crypto';
import { MASTERS_INLINE_MAX } from '../limits.ts';
import type { Frame } from '../record-kinds.ts';
import { nameDigest } from './item-key.ts';

/**
 * One master's share of the inputs: those whose name digest modulo `size` equals `rank` [P-154].
 */
export interface Share {
  readonly rank: number;
  readonly size: number;
}

export const rankOfName = (name: string, size: number): number =>
  size === 1 ? 0 : createHash('sha256').update(name).digest().readUInt32BE(0) % size;

/**
 * Assigns a file to a rank by the digest of its origin (the path that identifies it). This digest
 * is used because the ledger stores it for every item, including done ones, and can therefore
 * compute each item's share itself. A later run can then select all unchanged items of a share with
 * one ledger operation (`keep`), instead of naming each.
 */
export const rankOfOrigin = (origin: string, size: number): number =>
  size === 1 ? 0 : nameDigest(origin).readUInt32BE(0) % size;

/** The rank of the master responsible for reporting a rejected input. */
export const rankOfRefusal = (
  { name, origin }: { readonly name: string; readonly origin?: string },
  size: number,
): number => (origin === undefined ? rankOfName(name, size) : rankOfOrigin(origin, size));

/**
 * A master's share of the inputs. Only the first MASTERS_INLINE_MAX masters get a share, because a
 * few large shares take fewer ledger transactions to add than many small ones.
 */
export const inputShareOf = (rank: number, masters: number): Share => ({
  rank,
  size: Math.min(masters, MASTERS_INLINE_MAX),
});

/**
 * Whether a master has no share of the inputs. Such a master reads only the ledger shards in which
 * it works.
 */
export const isFollower = (rank: number): boolean => rank >= MASTERS_INLINE_MAX;

/**
 * A master's report on its scan. `names` is the digest of the names that it listed, `shares` the
 * number of shares, and `found` and `added` count the inputs in its own share.
 */
export type ListingReport = NonNullable<NonNullable<Frame['work']>['listing']>;

/**
 * A digest of a sequence of strings. It is truncated because several must fit in a master's
 * register (its small state file).
 */
export class TextsDigest {
  private readonly hash = createHash('sha256');

  readonly add = (text: string): void => void this.hash.update(`${text}\0`);

  end(): string {
    return this.hash.digest('hex').slice(0, 32);
  }
}

/**
 * Totals the numbers of inputs that the masters have found and added. `reports` holds each master's
 * counts for its own share, indexed by rank. Only reports of the same listing as the root master's
 * are included. Returns undefined until there is one for every share.
 *
 * No share is counted twice, because only the masters that started the run report a share, and only
 * for their first scan.
 */
export const completeListing = (
  reports: readonly (ListingReport | undefined)[],
): ListingReport | undefined => {
  const [root] = reports;
  if (root === undefined || root.shares === 1) return root;
  const { names, shares } = root;
  const parts = reports.filter((report) => report?.names === names && report.shares === shares);
  if (parts.length < shares) return undefined;
  const sum = (key: 'found' | 'added'): number =>
    parts.reduce((total, part) => total + (part?.[key] ?? 0), 0);
  return { names, shares: 1, found: sum('found'), added: sum('added') };
};
