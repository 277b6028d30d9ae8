/** Builds a master's final report: its own statistics and the counts of the job (`RunSummary`). */
import { boundedText } from '../../base/errors/errors.ts';
import type { PayloadStatistics } from '../../base/records/generated/payload-statistics.ts';
import type { RenewalMetrics } from '../../base/records/generated/renewal-metrics.ts';
import type { LedgerCounts } from '../../base/records/items/item.ts';
import type { View } from '../../base/records/record-kinds.ts';
import type { ProofResult } from '../../coordinator/proof/rules/result.ts';
import type { Ledger } from '../ledger/ledger.ts';
import type { ViewMembership } from '../../coordinator/members/membership.ts';
import type { Membership } from './membership.ts';
import type { QuiescenceProof, RunSummary } from '../../coordinator/members/events.ts';
import type { WorkCounters } from '../scheduler/attempt.ts';
import type { OwnRegister } from '../../coordinator/members/register.ts';

/** Maximum number of failed items that a final report names. The ledger has all of them. */
export const FAILED_ITEMS_LISTED = 100;

export const elapsedMs = (membership: ViewMembership): number =>
  membership.ports.clock.now() - membership.startedAtMs;

export const statisticsOf = (
  membership: Membership,
  counters: WorkCounters | null,
  shutdownClean: boolean,
): PayloadStatistics => ({
  schema: 'flockstep-payload-statistics-v1',
  rank: membership.rank,
  host: boundedText(membership.observation.identity?.host ?? ''),
  client: membership.observation.identity?.client ?? '',
  workers: membership.options.workers,
  attempts: counters?.attempts ?? 0,
  published: counters?.published ?? 0,
  failed: counters?.failed ?? 0,
  adopted: counters?.adopted ?? 0,
  imported: counters?.imported ?? 0,
  refusedInputs: counters?.refusedInputs ?? 0,
  staleRefused: counters?.staleRefused ?? 0,
  duplicatesRefused: counters?.duplicatesRefused ?? 0,
  busyMs: counters?.busyMs ?? 0,
  shutdownClean,
});

/** The largest failure that may have to fit into the register beside the statistics. */
const FAILURE = { failedGeneration: '0', code: 'E_INVARIANT', text: '-'.repeat(512) };

/**
 * Adds the names of refused inputs. A peer passes its register as `own`, and sends only as many
 * names as fit. Root passes null, because an oversized decision goes to a payload file.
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
    return own === null || own.fits({ contribution: message, failure: FAILURE });
  };
  while (refused.length > 0 && !fits()) refused.pop();
  return refused.length === 0 ? statistics : { ...statistics, refused };
};

export const finalReportOf = (
  membership: Membership,
  known: {
    qualification: ProofResult | null;
    ledger: Ledger | null;
    isIncomplete?: boolean;
    campaign?: RunSummary['campaign'];
    statistics: readonly PayloadStatistics[];
    proof: QuiescenceProof | null;
    renewals: RenewalMetrics | null;
  },
): RunSummary => {
  const { view, options, resumed } = membership;
  const { qualification, ledger, statistics, proof } = known;
  const counts = ledger?.counts();
  // A failed generation voids all earlier proofs.
  const lost = known.renewals !== null && known.renewals.failures > 0 ? known.renewals : null;
  return {
    epoch: view.epoch,
    run: options.run,
    view: view.view,
    resumed,
    masters: view.members.length,
    clients: qualification?.clients ?? 0,
    syntheticTopology:
      (qualification?.syntheticTopology ?? false) ||
      membership.observation.identity?.synthetic === true,
    verified: lost === null && qualification?.verified === true,
    ...(qualification?.lock === undefined ? {} : { lock: qualification.lock }),
    generation: lost?.generation ?? String(qualification?.generation ?? 0n),
    transcript: lost === null ? (qualification?.transcript ?? '') : '',
    scope: lost === null ? (qualification?.scope ?? '') : 'none',
    items: counts?.items ?? 0,
    // A commit is irreversible, so users see a committing item as done.
    done: (counts?.done ?? 0) + (counts?.committing ?? 0),
    failed: counts?.failed ?? 0,
    ...(counts?.setAside === undefined ? {} : { setAside: counts.setAside }),
    ...(counts?.earlier === undefined ? {} : { earlier: counts.earlier }),
    ...(known.isIncomplete === true ? { incomplete: true } : {}),
    ...(known.campaign === undefined ? {} : { campaign: known.campaign }),
    failedItems: ledger?.failedItems(FAILED_ITEMS_LISTED) ?? [],
    statistics,
    quiescence: proof,
    renewals: known.renewals,
    elapsedMs: elapsedMs(membership),
  };
};

/** The final report of a job that `view` has finished without this master, whose own last one is `own`. */
export const finalReportOfOthers = (
  view: View,
  totals: LedgerCounts,
  own: RunSummary | null,
): RunSummary => ({
  epoch: view.epoch,
  run: view.run,
  view: view.view,
  resumed: own?.resumed ?? true,
  masters: view.members.length,
  clients: own?.clients ?? 0,
  syntheticTopology: own?.syntheticTopology ?? false,
  verified: own?.verified ?? false,
  generation: own?.generation ?? '0',
  transcript: own?.transcript ?? '',
  scope: own?.scope ?? '',
  items: totals.items,
  done: totals.done + totals.committing,
  failed: totals.failed,
  ...(totals.setAside === undefined ? {} : { setAside: totals.setAside }),
  ...(totals.earlier === undefined ? {} : { earlier: totals.earlier }),
  failedItems: [],
  statistics: own?.statistics ?? [],
  quiescence: null,
  renewals: own?.renewals ?? null,
  elapsedMs: own?.elapsedMs ?? 0,
});
