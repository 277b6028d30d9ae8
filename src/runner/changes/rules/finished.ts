/**
 * Describes what checking the finished items has found: changed files, changed limits and lost
 * output. The code in runner/plan decides what to do about each of these.
 */
import type { LostAttempts } from '../../../base/ports/store.ts';
import type { JobRevision } from '../../ledger/rules/revisions.ts';
import { type RerunDecisions } from './rerun-decision.ts';

/**
 * Maps each item whose last attempt would have ended differently under the current limits to that
 * attempt's token and the reason.
 */
export type LimitMismatches = ReadonlyMap<
  string,
  { readonly token: number; readonly reason: string }
>;

export interface FinishedFacts extends Pick<JobRevision, 'changes'> {
  /** The items whose files or programs have changed, or may have. */
  readonly verdicts: RerunDecisions;
  /** The items whose output is no longer intact. */
  readonly losses: LostAttempts;
  /** The items that would have ended differently under the current limits. */
  readonly misfits: LimitMismatches;
  /** Whether a changed program is an installed tool (installed-tools.ts). By default, none is. */
  readonly isTool?: (name: string) => boolean;
}

export const NOTHING_FOUND: Omit<FinishedFacts, 'changes'> = {
  verdicts: new Map(),
  losses: new Map(),
  misfits: new Map(),
};
