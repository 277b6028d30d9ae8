/**
 * Builds the warnings about paths whose changes may have gone unnoticed in the results of a job.
 */
import { DIRECTORY_NAMES_MAX } from '../../../base/records/limits.ts';
import { compareNames } from '../../../base/strings/name-order.ts';
import { listFirstNames } from '../../../base/strings/words.ts';
import { shardOf, type ShardState } from '../../ledger/rules/ledger.ts';
import type { Doubts, RerunDecisions } from './rerun-decision.ts';
import { hasResult, isSelected } from '../../ledger/rules/selection.ts';

/** Returns one warning for each kind of path that could not be checked. */
export const describeDoubts = ({ doubted, unlisted, gone }: Doubts): string[] =>
  [
    doubted.length > 0 &&
      `${listFirstNames(doubted)} changed while the command ran, so the results that depend on ` +
        `${doubted.length === 1 ? 'it' : 'them'} are in doubt and may be outdated. ` +
        `If the command made the change, declare its output with --makes`,
    unlisted.length > 0 &&
      `changes in ${listFirstNames(unlisted)} will not cause a rerun, because a directory with ` +
        `over ${DIRECTORY_NAMES_MAX} entries or many changed files is too large to track. ` +
        `Declare input directories with --with, and output directories with --makes`,
    gone.length > 0 &&
      `cannot find ${listFirstNames(gone)} (missing or a dangling link); ` +
        `existing results that depend on a missing path are still reused`,
  ].filter((text) => text !== false);

/** Collects the paths to warn about for the results in the current selection. */
export const collectDoubts = (
  states: readonly ShardState[],
  ...all: readonly RerunDecisions[]
): Doubts => {
  const current = all
    .flatMap((decisions) => [...decisions])
    .filter(([item, { token }]) => {
      const { items, selection = 0 } = states[shardOf(item, states.length)] ?? {};
      const state = items?.get(item);
      return state?.grants === token && hasResult(state) && isSelected(state, selection);
    });
  const namesOf = (kind: keyof Doubts): string[] =>
    [...new Set(current.flatMap(([, decision]) => decision[kind] ?? []))].toSorted(compareNames);
  return { doubted: namesOf('doubted'), unlisted: namesOf('unlisted'), gone: namesOf('gone') };
};
