/** Counts and lists over the states of several shards. */
import { createHash } from 'node:crypto';
import { shardOf, type ShardState } from './ledger.ts';
import type { CommandChange, JobRound } from './rounds.ts';
import { hasResult, isSelected } from './selection.ts';
import type { Verdicts } from './dependencies.ts';
import { whyOutdated, type FinishedFacts } from './finished.ts';
import { compareNames } from '../../../base/strings/name-order.ts';
import type { LedgerCounts, CommittingItem } from '../../../base/records/items/item.ts';
import type { Doubts } from './doubts.ts';
import { placeOf } from '../../../base/records/items/values.ts';

/** Omits the count that only masters need. */
export const publicCounts = ({ failedBefore: _, ...counts }: LedgerCounts): LedgerCounts => counts;

type SelectionCounts = Pick<LedgerCounts, 'setAside' | 'earlier' | 'failedBefore'>;

/** Omits counts of zero, because space in a register is scarce. */
export const selectionCounts = (count: (key: keyof SelectionCounts) => number): SelectionCounts => {
  const counts: { -readonly [Key in keyof SelectionCounts]: number } = {};
  for (const key of ['setAside', 'earlier', 'failedBefore'] as const) {
    const number = count(key);
    if (number > 0) counts[key] = number;
  }
  return counts;
};

/** Makes one pass over the shards, because masters call this for each item. */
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

export interface Change extends CommandChange {
  readonly finished: number;
  readonly commands: number;
  /** Present if today's limits are the change: what they mean for the first few items. */
  readonly misfits?: readonly string[];
}

const MISFITS_SHOWN = 3;

/**
 * Counts the finished items of the selection that `--rerun changed` would run again: those of other
 * command lines, with the latest such command, those whose programs or files were edited, and those of
 * other limits.
 */
export const changesIn = (
  states: readonly ShardState[],
  facts: Omit<FinishedFacts, 'losses'> & Pick<JobRound, 'rounds'>,
): Change[] => {
  const { changes, verdicts, misfits, rounds } = facts;
  if (changes.size + verdicts.size + misfits.size === 0) return [];
  const ofCommands = { finished: 0, latest: 0, commands: new Set<string>() };
  const ofEdits = { finished: 0, edited: new Set<string>() };
  const ofLimits = { finished: 0, reasons: new Set<string>() };
  for (const { items, selection } of states)
    for (const [item, state] of items.started()) {
      const { phase, round = 0 } = state;
      const isFinished = phase === 'done' || phase === 'committing' || phase === 'failed';
      const why =
        isFinished && isSelected(state, selection) ? whyOutdated(item, state, facts) : null;
      if (why === null) continue;
      if ('change' in why) {
        ofCommands.finished += 1;
        ofCommands.commands.add(why.change.before);
        ofCommands.latest = Math.max(ofCommands.latest, round);
      } else if ('edited' in why) {
        ofEdits.finished += 1;
        for (const name of why.edited) ofEdits.edited.add(name);
      } else {
        ofLimits.finished += 1;
        ofLimits.reasons.add(why.misfit);
      }
    }
  const { finished, latest, commands } = ofCommands;
  const present = { before: rounds.at(-1)?.command ?? '', commands: 1 };
  const reasons = [...ofLimits.reasons].toSorted(compareNames).slice(0, MISFITS_SHOWN);
  return [
    { before: changes.get(latest)?.before ?? '', edited: [], finished, commands: commands.size },
    { ...present, edited: [...ofEdits.edited].toSorted(compareNames), finished: ofEdits.finished },
    { ...present, edited: [], finished: ofLimits.finished, misfits: reasons },
  ].filter((change) => change.finished > 0);
};

/** The doubts about the results of the selection. */
export const doubtsIn = (states: readonly ShardState[], ...all: readonly Verdicts[]): Doubts => {
  const found = {
    doubted: new Set<string>(),
    unlisted: new Set<string>(),
    gone: new Set<string>(),
  };
  for (const [item, verdict] of all.flatMap((verdicts) => [...verdicts])) {
    const { items, selection = 0 } = states[shardOf(item, states.length)] ?? {};
    const state = items?.get(item);
    if (state?.grants !== verdict.token || !hasResult(state) || !isSelected(state, selection))
      continue;
    for (const kind of ['doubted', 'unlisted', 'gone'] as const)
      for (const name of verdict[kind] ?? []) found[kind].add(name);
  }
  const { doubted, unlisted, gone } = found;
  return {
    doubted: [...doubted].toSorted(compareNames),
    unlisted: [...unlisted].toSorted(compareNames),
    gone: [...gone].toSorted(compareNames),
  };
};

/** The lowest input position (parameter "#") among the open items, or Infinity. */
export const firstOpenIn = (states: readonly ShardState[]): number => {
  let first = Math.min(...states.map(({ items }) => items.packed.firstPendingPlace()));
  for (const { leased, committing, items } of states)
    for (const open of [leased, committing])
      for (const item of open) {
        const place = placeOf(items.get(item)?.parameters);
        if (place < first) first = place;
      }
  return first;
};

/**
 * A digest of each shard's last transaction number. A number is created once, so equal digests mean
 * equal logs.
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
      const kept = sealed === undefined ? {} : { sealed };
      return members.has(owner) ? [] : [{ item, token, record, owner, ...kept }];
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
