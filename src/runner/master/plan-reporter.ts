/** Tells the user of a run which results are not up to date, and keeps the run's verdict. */
import { DESPITE_QUIET, FOR_PEOPLE } from '../../base/ports/log.ts';
import { markChangedTools } from '../changes/installed-tools.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { warningsOfRun } from '../plan/advice.ts';
import { changeEvents } from '../plan/events.ts';
import type { PlanNotice } from '../plan/notices.ts';
import { mayHaveChanges, type PlanFacts, type ResultFacts } from '../plan/plan.ts';
import { reviewPlan } from '../plan/verdict.ts';
import type { Membership } from './membership.ts';

interface Occasion {
  /** The previous versions of edited inputs. */
  readonly predecessors?: PlanFacts['predecessors'];
  /** The run is about to end, and its last lines will state the verdict. */
  readonly isEnding: boolean;
  readonly isWatching: boolean;
}

export class PlanReporter {
  /** The verdict of the latest report. Null if no result is stale. */
  verdict: PlanNotice | null = null;
  private readonly membership: Membership;
  /** The events and warnings emitted so far, so that none is repeated. */
  private readonly events = new Set<string>();
  private readonly warnings = new Set<string>();

  constructor(membership: Membership) {
    this.membership = membership;
  }

  /** Whether a change of the command, its files or its limits has been reported. */
  get hasReportedChange(): boolean {
    return this.events.size > 0;
  }

  /** Emits the events and warnings about `found`, the findings about finished items. */
  async report(
    ledger: Ledger,
    found: ResultFacts,
    { predecessors = new Map(), isEnding, isWatching }: Occasion,
  ): Promise<void> {
    const { ports, options, control, view } = this.membership;
    const facts = { ...found, predecessors, states: ledger.states() };
    this.verdict = null;
    if (!mayHaveChanges(facts)) return;
    await markChangedTools(ports, view.epoch, found.revisions.length, found);
    await ledger.catchUp();
    facts.states = ledger.states();
    const { scope, feedback, explore } = options;
    const mayNameItems = !feedback && explore === undefined && !isWatching;
    const review = await reviewPlan(ports, facts, { mayNameItems, isRunning: true, scope });
    const { notices } = review;
    this.verdict = review.verdict;
    for (const event of notices.length === 0 ? [] : changeEvents(facts)) {
      const key = JSON.stringify([event.edited, event.misfits]);
      if (!this.events.has(key)) control.onEvent(event);
      this.events.add(key);
    }
    const unreported = notices
      .filter(({ text }) => !this.warnings.has(text))
      .filter(({ state }) => scope === undefined || state !== 'waiting')
      .filter((notice) => !isEnding || notice !== this.verdict);
    for (const { text, ...fields } of warningsOfRun(unreported, false))
      ports.log.warn({ ...DESPITE_QUIET, ...FOR_PEOPLE, ...fields }, text);
    for (const { text } of unreported) this.warnings.add(text);
  }
}
