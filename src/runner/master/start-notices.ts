/**
 * Prints a master's startup warnings: options that have no effect, items waiting for a retry, and
 * results that an interrupted rerun did not replace.
 */
import type { Ledger } from '../ledger/ledger.ts';
import type { JobRevision } from '../ledger/rules/revisions.ts';
import { durationText, plural } from '../../base/strings/words.ts';
import type { Membership } from './membership.ts';
import {
  findAbandonedRevision,
  countUnreplacedResults,
  markReported,
} from '../ledger/selection/abandoned-rerun.ts';
import { AFTER_ABANDONED_RERUN } from '../plan/advice.ts';
import { DESPITE_QUIET } from '../../base/ports/log.ts';

export class StartNotices {
  /** This master's context in the first view that it worked in. */
  private readonly firstMembership: Membership;
  /**
   * The items that were already waiting for a retry when this master started, each with the token
   * of its failed attempt.
   */
  private earlierRetries: ReadonlyMap<string, number> = new Map();

  constructor(firstMembership: Membership) {
    this.firstMembership = firstMembership;
  }

  /**
   * Notes which retries are left from earlier runs, and warns about options that have no effect on
   * this job. Call this once the ledger is recovered.
   */
  load(ledger: Ledger, revision: JobRevision): void {
    this.earlierRetries = ledger.claims.waits.tokens();
    const { options, ports, view, incarnation, isReturning = false } = this.firstMembership;
    const beginsRun = ledger.isFounder || view.members[0]?.incarnation === incarnation;
    // Warn only a joiner whose options may differ from those of the run. Masters started by
    // `submit` all use the command line that started the run.
    if (beginsRun || isReturning || options.join === undefined || options.submission !== undefined)
      return;
    const noEffect = 'has no effect when joining a run in progress';
    if (options.retryFailed === true)
      ports.log.warn(
        {},
        `--retry-failed ${noEffect}; to retry the failed items, use \`flockstep add --retry-failed\``,
      );
    if (options.rerun !== undefined && options.rerun !== revision.revisions.at(-1)?.rerun)
      ports.log.warn(
        {},
        `--rerun ${options.rerun} ${noEffect}; pass it again when that run has finished`,
      );
  }

  /**
   * Warns about results that an interrupted `--rerun all` did not replace. The root master calls
   * this once a new selection is listed.
   */
  async reportAbandonedRerun(ledger: Ledger, { revisions }: JobRevision): Promise<void> {
    const { ports, view } = this.firstMembership;
    const revision = await findAbandonedRevision(ports, view.epoch, revisions);
    if (revision === null) return;
    await ledger.catchUp();
    const unreplaced = countUnreplacedResults(ledger.states(), revision);
    if (unreplaced.text !== null)
      ports.log.warn({ ...DESPITE_QUIET, ...AFTER_ABANDONED_RERUN }, unreplaced.text);
    await markReported(ports, view.epoch, revision, unreplaced);
  }

  /**
   * Warns about items that are still waiting out a retry delay from an earlier run. The root master
   * calls this once all inputs are listed.
   */
  async reportWaits(ledger: Ledger): Promise<void> {
    const { ports, options } = this.firstMembership;
    if (this.earlierRetries.size === 0 || options.retryDelaysMs === undefined) return;
    await ledger.catchUp();
    const nowMs = ports.clock.now();
    const remainingWaitsMs = ledger
      .states()
      .flatMap(({ pending, items }) =>
        Array.from(pending.delayed, (item) => {
          const state = items.get(item);
          const isFromEarlierRun =
            state !== undefined && state.grants === this.earlierRetries.get(item);
          return isFromEarlierRun ? ledger.claims.waits.leftMs(item, state, nowMs) : 0;
        }),
      )
      .filter((ms) => ms > 0);
    if (remainingWaitsMs.length === 0) return;
    const longestMs = remainingWaitsMs.reduce((most, ms) => Math.max(most, ms));
    ports.log.warn(
      {},
      `waiting up to ${durationText(longestMs)} to retry ${plural(remainingWaitsMs.length, 'item')} from an ` +
        'earlier run; to wait less, lower --retry-delay',
    );
  }
}
