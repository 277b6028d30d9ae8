/** Builds the outcome with which a master ends: its error and its final report (`RunSummary`). */
import type { FlockstepError } from '../../base/errors/errors.ts';
import type { View } from '../../base/records/record-kinds.ts';
import type { ViewMembership, MemberControl } from '../members/membership.ts';
import type { MasterOutcome, QuiescenceProof, RunSummary } from '../members/events.ts';
import type { LedgerCounts } from '../../base/records/items/item.ts';
import type { Prover } from '../proof/prover.ts';

/** Abort reason that distinguishes the time limit from other requests to leave. */
export class TimeUp {
  readonly why: string;

  constructor(why: string) {
    this.why = why;
  }
}

/** The signals that ask a master to leave or the job to stop. */
type StopSignals = Partial<Pick<MemberControl, 'leave' | 'drain'>>;

/** Describes the time limit that made this master leave, or returns null if none did. */
export const timeLimitReason = ({ leave, drain }: StopSignals): string | null =>
  [leave?.reason, drain?.reason].find((reason) => reason instanceof TimeUp)?.why || null;

/**
 * The error in a master's outcome. If the time limit caused an interruption, the message mentions
 * it.
 */
export const outcomeErrorOf = (
  { code, message, details: { stoppedBefore } }: FlockstepError,
  control: StopSignals,
): MasterOutcome['error'] => {
  const why = timeLimitReason(control);
  if (code !== 'E_INTERRUPTED' || why === null) return { code, message };
  const stopped = stoppedBefore === undefined ? message : `stopped in time before ${stoppedBefore}`;
  return { code, message: `${stopped} (${why})` };
};

/** Whether the master has seen a newer view that excludes it, as opposed to only suspecting one. */
export const isConfirmedEviction = ({ code, details }: FlockstepError): boolean =>
  code === 'E_EVICTED' && details.view !== undefined;

export const failedMasterOutcome = (
  error: FlockstepError,
  control: StopSignals,
): Omit<MasterOutcome, 'rank' | 'summary'> => ({
  exitCode: error.exitCode,
  error: outcomeErrorOf(error, control),
  ...(isConfirmedEviction(error) && { othersGoOn: true }),
});

export const elapsedMs = (membership: ViewMembership): number =>
  membership.ports.clock.now() - membership.startedAtMs;

type ReportedCounts = Pick<RunSummary, 'items' | 'done' | 'failed' | 'setAside' | 'earlier'>;

/** The part of the final report that the job runner supplies. */
export type WorkSummary = ReportedCounts &
  Pick<RunSummary, 'incomplete' | 'campaign' | 'failedItems' | 'statistics'>;

export const reportedCounts = (counts: LedgerCounts): ReportedCounts => ({
  items: counts.items,
  // An item that is committed but not yet published (`committing`) is reported as done, because a
  // commit is irreversible.
  done: counts.done + counts.committing,
  failed: counts.failed,
  ...(counts.setAside === undefined ? {} : { setAside: counts.setAside }),
  ...(counts.earlier === undefined ? {} : { earlier: counts.earlier }),
});

/**
 * Builds this master's final report. `prover` supplies the results of the lock proofs. `proof` is
 * the masters' agreement that no work is left, or null if they did not reach one.
 */
export const finalReportOf = (
  membership: ViewMembership,
  prover: Prover,
  work: WorkSummary,
  proof: QuiescenceProof | null,
): RunSummary => {
  const { view, options, resumed } = membership;
  const latestProof = prover.latest;
  const renewals = prover.ownTotals?.metrics ?? null;
  // A failed renewal invalidates all earlier proofs.
  const failedRenewals = renewals !== null && renewals.failures > 0 ? renewals : null;
  return {
    epoch: view.epoch,
    run: options.run,
    view: view.view,
    resumed,
    masters: view.members.length,
    clients: latestProof?.clients ?? 0,
    syntheticTopology:
      (latestProof?.syntheticTopology ?? false) ||
      membership.observation.identity?.synthetic === true,
    verified: failedRenewals === null && latestProof?.verified === true,
    ...(latestProof?.lock === undefined ? {} : { lock: latestProof.lock }),
    generation: failedRenewals?.generation ?? String(latestProof?.generation ?? 0n),
    transcript: failedRenewals === null ? (latestProof?.transcript ?? '') : '',
    scope: failedRenewals === null ? (latestProof?.scope ?? '') : 'none',
    ...work,
    quiescence: proof,
    renewals,
    elapsedMs: elapsedMs(membership),
  };
};

/**
 * The final report for a job that the members of `view` finished without this master. `own` is this
 * master's last report, if any.
 */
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
  ...reportedCounts(totals),
  failedItems: [],
  statistics: own?.statistics ?? [],
  quiescence: null,
  renewals: own?.renewals ?? null,
  elapsedMs: own?.elapsedMs ?? 0,
});
