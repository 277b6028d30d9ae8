/** Builds the statistics that a master contributes to the final report. */
import { boundedText } from '../../base/errors/errors.ts';
import type { PayloadStatistics } from '../../base/records/generated/payload-statistics.ts';
import type { Membership } from './membership.ts';
import type { WorkCounters } from '../scheduler/attempt.ts';
import type { OwnRegister } from '../../coordinator/members/register.ts';

export const statisticsOf = (
  membership: Membership,
  counters: WorkCounters,
  shutdownClean: boolean,
): PayloadStatistics => ({
  schema: 'flockstep-payload-statistics-v1',
  rank: membership.rank,
  host: boundedText(membership.observation.identity?.host ?? ''),
  client: membership.observation.identity?.client ?? '',
  workers: membership.options.workers,
  attempts: counters.attempts,
  published: counters.published,
  failed: counters.failed,
  adopted: counters.adopted,
  imported: counters.imported,
  refusedInputs: counters.refusedInputs,
  staleRefused: counters.staleRefused,
  duplicatesRefused: counters.duplicatesRefused,
  busyMs: counters.busyMs,
  shutdownClean,
});

/**
 * A placeholder for the largest possible error report. The statistics are published in the master's
 * register (its fixed-size state file), which must still have room for such a report.
 */
const LARGEST_FAILURE = { failedGeneration: '0', code: 'E_INVARIANT', text: '-'.repeat(512) };

/**
 * Adds the names of rejected inputs to the statistics. A master sends its statistics through its
 * register, `own`, so the list is shortened until they fit there.
 *
 * If `own` is null, all names are included. The root master passes null, because its oversized
 * messages go to a separate file. So does a master that leaves early, because it does not send its
 * statistics to the others.
 */
export const withRefusedInputs = (
  statistics: PayloadStatistics,
  counters: WorkCounters | null,
  own: Pick<OwnRegister, 'fits'> | null,
): PayloadStatistics => {
  const refused = [...(counters?.refused ?? [])];
  const fits = (): boolean => {
    const payload = { ...statistics, refused };
    const message = { token: '0'.repeat(64), phase: 'final-statistics', payload, ahead: [] };
    return own === null || own.fits({ contribution: message, failure: LARGEST_FAILURE });
  };
  while (refused.length > 0 && !fits()) refused.pop();
  return refused.length === 0 ? statistics : { ...statistics, refused };
};
