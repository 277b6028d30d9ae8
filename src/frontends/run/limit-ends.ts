/**
 * Counts the items that were terminated at a time or memory limit, but count as done because of
 * `--accept-exit`.
 */
import { isExpectedFailure } from '../../base/errors/expected-failures.ts';
import { accepts, type LimitName } from '../../base/records/items/accepted-ends.ts';
import { findJob } from '../../jobs/reader/open.ts';
import type { Report } from '../../jobs/reader/report-record.ts';
import type { Settings } from '../../library/options/settings.ts';
import { LedgerFollower } from '../../runner/ledger/follower.ts';
import { printWarning } from '../terminal/output.ts';

const LIMITS: readonly LimitName[] = ['timeout', 'memory'];

/**
 * Returns null if the count does not apply or cannot be read. Reads the ledger only if
 * `--accept-exit` includes `timeout` or `memory`.
 */
export const countAcceptedAtLimits = async (
  { dir, master }: Settings,
  { published, campaign, exitCode, error }: Report,
): Promise<Record<LimitName, number> | null> => {
  const isAccepted = LIMITS.some((limit) => accepts(master.acceptExit, limit));
  // Read the ledger only if the run finished, was interrupted or reached --max-failures. After any
  // other error, the directory may be unreachable, so the run must exit without further file calls.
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
    printWarning(
      'the summary omits how many items exceeded a time or memory limit, because the ledger ' +
        `could not be read (${failure.message}). Results are not affected`,
    );
    return null;
  }
};
