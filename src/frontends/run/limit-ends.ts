/** Counts the done items whose commands were ended at a limit that `--accept-exit` takes. */
import { isExpectedFailure } from '../../base/errors/expected-failures.ts';
import { accepts, type LimitName } from '../../base/records/items/accepted-ends.ts';
import { findJob } from '../../jobs/reader/open.ts';
import type { Report } from '../../jobs/reader/report-record.ts';
import type { Settings } from '../../library/options/settings.ts';
import { LedgerFollower } from '../../runner/ledger/follower.ts';
import { printWarning } from '../terminal/output.ts';

const LIMITS: readonly LimitName[] = ['timeout', 'memory'];

/** Reads nothing unless the line accepts a limit. Null if nothing was counted. */
export const countLimitEnds = async (
  { dir, master }: Settings,
  { published, campaign, exitCode, error }: Report,
): Promise<Record<LimitName, number> | null> => {
  const isAccepted = LIMITS.some((limit) => accepts(master.acceptExit, limit));
  // A run that has lost its directory must end without another file call.
  const mayRead = exitCode <= 1 || ['E_INTERRUPTED', 'E_FAILURES'].includes(error?.code ?? '');
  if (!isAccepted || !mayRead || published === 0 || campaign !== undefined) return null;
  try {
    const job = await findJob(dir);
    if (job === null) return null;
    const counts = { timeout: 0, memory: 0 };
    for await (const change of new LedgerFollower(job.ports, { mentioning: ['cause'] }).changes()) {
      if (change.kind !== 'ended' || change.status !== 'done' || !change.isCurrent) continue;
      const cause = change.ending?.result.cause;
      if (cause === 'timeout' || cause === 'memory') counts[cause] += 1;
    }
    return counts;
  } catch (failure) {
    if (!isExpectedFailure(failure)) throw failure;
    printWarning(`the items that ended at a limit could not be counted: ${failure.message}`);
    return null;
  }
};
