/** Aggregates item counts and lists across ledger shards. */
import { createHash } from 'node:crypto';
import type { ShardState } from './ledger.ts';
import type { LedgerCounts, CommittingItem } from '../../../base/records/items/item.ts';
import { positionOf } from './order.ts';

/** Omits `failedBefore` (the failed items inherited from earlier runs), which only masters need. */
export const publicCounts = ({ failedBefore: _, ...counts }: LedgerCounts): LedgerCounts => counts;

type SelectionCounts = Pick<LedgerCounts, 'setAside' | 'earlier' | 'failedBefore'>;

/**
 * Collects the counts that depend on the selection, using `count` to obtain each: the items set
 * aside, the results outside the selection (`earlier`), and the inherited failures. Zeros are
 * omitted, to save space in the master's fixed-size state file.
 */
export const selectionCounts = (count: (key: keyof SelectionCounts) => number): SelectionCounts => {
  const counts: { -readonly [Key in keyof SelectionCounts]: number } = {};
  for (const key of ['setAside', 'earlier', 'failedBefore'] as const) {
    const number = count(key);
    if (number > 0) counts[key] = number;
  }
  return counts;
};

/**
 * Sums the item counts of all shards. It does so in a single pass, because masters call it once per
 * item.
 */
export const countsOf = (states: readonly ShardState[]): LedgerCounts => {
  const sums = { items: 0, pending: 0, delayed: 0, leased: 0, committing: 0, failed: 0 };
  const selection = { setAside: 0, earlier: 0, failedBefore: 0 };
  for (const state of states) {
    sums.items += state.items.size - state.withdrawn.size - state.setAside.size;
    sums.pending += state.pending.size;
    sums.delayed += state.pending.delayed.size;
    sums.leased += state.leased.size;
    sums.committing += state.committing.size;
    sums.failed += state.failed.size;
    selection.setAside += state.setAside.size;
    selection.earlier += state.earlier;
    selection.failedBefore += state.failedBefore;
  }
  const { items, pending, delayed, leased, committing, failed } = sums;
  const done = items - pending - leased - committing - failed;
  const ofSelection = selectionCounts((key) => selection[key]);
  const counts = { items, pending, leased, committing, done, failed, ...ofSelection };
  return delayed === 0 ? counts : { ...counts, delayed };
};

/** Whether the shard has failed items. They are set aside until a run has selected them again. */
export const hasFailures = ({ items }: ShardState): boolean =>
  items.failures().next().done !== true;

/** The lowest input position among the unfinished items, or Infinity. */
export const firstUnfinishedPosition = (states: readonly ShardState[]): number => {
  let first = Math.min(...states.map(({ items }) => items.packed.firstPendingPosition()));
  for (const { leased, committing, items } of states)
    for (const keys of [leased, committing])
      for (const item of keys) {
        const index = positionOf(items.get(item) ?? {});
        if (index < first) first = index;
      }
  return first;
};

/**
 * A digest of each shard's last transaction number. Each number is written only once, so equal
 * digests mean equal logs.
 */
export const ledgerDigest = (epoch: string, positions: readonly number[]): string =>
  createHash('sha256')
    .update('flockstep-ledger-v2\0')
    .update(JSON.stringify([epoch, positions]))
    .digest('hex');

export interface FailedItem {
  readonly item: string;
  /** SHA-256 of the item's content. */
  readonly content: string;
  readonly token: number;
  /** The item was added by a command or program rather than listed as an input. */
  readonly adopted: boolean;
  readonly name: string | null;
  readonly reason: string;
  readonly attempts: number;
}

/** The unfinished commits of masters that have left the view. */
export const committingIn = (
  states: readonly ShardState[],
  members: ReadonlySet<string>,
): CommittingItem[] =>
  states.flatMap(({ committing, items }) =>
    [...committing].flatMap((item) => {
      const { grants: token = 0, record = '', owner = '', sealed } = items.get(item) ?? {};
      const inlineRecord = sealed === undefined ? {} : { sealed };
      return members.has(owner) ? [] : [{ item, token, record, owner, ...inlineRecord }];
    }),
  );

export const failedIn = (states: readonly ShardState[], limit: number): FailedItem[] => {
  const found: FailedItem[] = [];
  for (const { failed, items } of states)
    for (const item of failed) {
      if (found.length >= limit) return found;
      const entry = items.get(item);
      if (entry === undefined) continue;
      const { name, reason, attempts, adopted, grants: token, content = item } = entry;
      found.push({ item, content, token, adopted, name, reason, attempts });
    }
  return found;
};
