/**
 * Builds the final report of a run (flockstep-report-v1) from what is known when a master ends,
 * even if the master failed before it joined a view.
 *
 * Guarantee: items = published + failed + remaining, and the record fits its schema. Job-wide
 * counts include earlier runs of the job; attempts, refusals and `perMaster` cover this run only.
 */
import { invariant } from '../../base/errors/assert.ts';
import { REFUSED_INPUTS_LISTED } from '../../base/records/limits.ts';
import type { MasterOutcome, RunSummary } from '../../coordinator/members/events.ts';
import { REPORT, type Report } from '../../base/records/generated/report.ts';
import type { PayloadStatistics } from '../../base/records/generated/payload-statistics.ts';
import { total } from '../../base/records/collections.ts';

export type { Report };

const perMasterOf = (statistics: readonly PayloadStatistics[]): Report['perMaster'] =>
  statistics.map(({ schema: _schema, refused: _refused, stale: _stale, ...counts }) => counts);

/** The summary of a master that never joined a view. */
const emptySummary = (run: string, elapsedMs: number): RunSummary => ({
  epoch: '',
  run,
  view: 0,
  resumed: false,
  masters: 0,
  clients: 0,
  syntheticTopology: false,
  verified: false,
  generation: '',
  transcript: '',
  scope: '',
  items: 0,
  done: 0,
  failed: 0,
  failedItems: [],
  statistics: [],
  quiescence: null,
  renewals: null,
  elapsedMs,
});

export interface ReportContext {
  /** Run id; used if the outcome has no summary. */
  readonly run: string;
  /** Time since the command began; used if the outcome has no summary. */
  readonly elapsedMs: number;
}

/** Builds the record that `flockstep run --json` prints. */
export const reportOf = (outcome: MasterOutcome, context: ReportContext): Report => {
  const summary = outcome.summary ?? emptySummary(context.run, context.elapsedMs);
  const { statistics, quiescence } = summary;
  const report: Report = {
    schema: 'flockstep-report-v1',
    exitCode: outcome.exitCode,
    error: outcome.error === null ? null : { ...outcome.error },
    rank: outcome.rank,
    epoch: summary.epoch === '' ? null : summary.epoch,
    run: summary.run,
    view: outcome.summary === null ? null : summary.view,
    resumed: summary.resumed,
    masters: summary.masters,
    clients: summary.clients,
    verified: summary.verified,
    ...(summary.lock === undefined ? {} : { lock: summary.lock }),
    syntheticTopology: summary.syntheticTopology,
    generation: summary.generation,
    transcript: summary.transcript,
    scope: summary.scope,
    items: summary.items,
    published: summary.done,
    failed: summary.failed,
    remaining: Math.max(0, summary.items - summary.done - summary.failed),
    ...(summary.setAside === undefined ? {} : { setAside: summary.setAside }),
    ...(summary.earlier === undefined ? {} : { earlier: summary.earlier }),
    ...(summary.incomplete === true ? { incomplete: true } : {}),
    ...(summary.campaign === undefined ? {} : { campaign: summary.campaign }),
    failedItems: summary.failedItems.map(({ item, name, reason }) => ({ item, name, reason })),
    refusedInputs: statistics
      .flatMap(({ refused = [] }) => refused)
      .slice(0, REFUSED_INPUTS_LISTED),
    attempts: total(statistics, 'attempts'),
    staleRefused: total(statistics, 'staleRefused'),
    duplicatesRefused: total(statistics, 'duplicatesRefused'),
    perMaster: perMasterOf(statistics),
    quiescence:
      quiescence === null ? null : { ...quiescence, positions: [...quiescence.positions] },
    renewals: summary.renewals,
    elapsedSeconds: Math.round(summary.elapsedMs) / 1000,
  };
  invariant(REPORT.is(report), `the report must match its schema (${REPORT.why()})`);
  return report;
};
