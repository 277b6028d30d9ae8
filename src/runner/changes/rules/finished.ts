/** What a comparison has found out about the finished items. runner/plan draws the conclusions. */
import type { LostAttempts } from '../../../base/ports/store.ts';
import type { JobRevision } from '../../ledger/rules/revisions.ts';
import { type RerunVerdicts } from '../../ledger/rules/rerun-verdict.ts';

/** The items whose last attempt would have ended differently under the current limits, with its token and why. */
export type Misfits = ReadonlyMap<string, { readonly token: number; readonly reason: string }>;

export interface FinishedFacts extends Pick<JobRevision, 'changes'> {
  readonly verdicts: RerunVerdicts;
  readonly losses: LostAttempts;
  readonly misfits: Misfits;
}

/** The verdicts by which `--rerun changed` runs every item that is outdated or lost. */
export const rerunVerdicts = ({ verdicts, losses, misfits }: FinishedFacts): RerunVerdicts => {
  const all = new Map(verdicts);
  for (const [item, { token, reason }] of misfits) all.set(item, { token, edited: [reason] });
  for (const [item, { token, loss }] of losses)
    if (loss.state === 'lost') all.set(item, { token, edited: [loss.reason] });
  return all;
};
