/**
 * Derives a master's statistics ("figures") from its events, without any file I/O, and publishes
 * them every few seconds for `--metrics` and `--notify`. It also publishes a message when all other
 * hosts are lost, this master records a bug, or the time limit is reached.
 */
import { NO_FIGURES, type Figures } from '../../display/text/metrics.ts';
import type { MasterMessage } from '../../base/records/generated/master-message.ts';
import type { MasterCounters } from '../../coordinator/lifecycle/counters.ts';
import type { MasterEvent } from '../../coordinator/members/events.ts';

const PUBLISH_INTERVAL_MS = 5_000;
const SCHEMA = 'flockstep-told-v1';
/** The length limit for the list of lost masters in a message. */
const LOST_CHARACTERS_MAX = 4_000;

type CumulativeCounters = Pick<Figures, 'renewals' | 'calls'>;

/**
 * A master's counters restart from zero when it is dropped and rejoins. This adds the earlier
 * totals (`before`), so that the published counters never decrease.
 */
const accumulateCounters = (
  before: CumulativeCounters,
  { renewals, calls }: MasterCounters,
): CumulativeCounters => {
  const { resent = 0, replayed = 0 } = before.calls ?? {};
  const sums = { ...calls, resent: calls.resent + resent, replayed: calls.replayed + replayed };
  if (renewals === null) return { ...before, calls: sums };
  const { attempts = 0, successes = 0, failures = 0, totalSeconds = 0 } = before.renewals ?? {};
  return {
    calls: sums,
    renewals: {
      ...renewals,
      attempts: renewals.attempts + attempts,
      successes: renewals.successes + successes,
      failures: renewals.failures + failures,
      totalSeconds: renewals.totalSeconds + totalSeconds,
      lastFailure: renewals.lastFailure || (before.renewals?.lastFailure ?? ''),
    },
  };
};

export class FiguresPublisher {
  private readonly publish: (message: MasterMessage) => void;
  private timer: NodeJS.Timeout | null = null;
  private figures: Figures;
  private hasPublished = false;
  /** Whether all inputs have been listed. */
  private hasListedInputs = false;
  private isTimeUp = false;
  private readCounters: () => CumulativeCounters = () => ({});

  constructor(workers: number, publish: (message: MasterMessage) => void) {
    this.publish = publish;
    this.figures = { ...NO_FIGURES, masters: 1, workers };
  }

  /** Callbacks to include in the master's `MasterControl`. */
  readonly callbacks = {
    onRan: (durationMs: number): void =>
      this.update({ commandMs: this.figures.commandMs + Math.round(durationMs) }),
    onTimeUp: (): void => {
      if (!this.isTimeUp) this.publish({ schema: SCHEMA, kind: 'time-up' });
      this.isTimeUp = true;
    },
    onCounters: (read: () => MasterCounters): void => {
      const before = this.readCounters();
      this.readCounters = () => accumulateCounters(before, read());
    },
  };

  onEvent(event: MasterEvent): void {
    switch (event.kind) {
      case 'joined':
        this.update({ rank: event.rank, masters: event.size });
        // A master that is evicted and rejoins reports this event again.
        this.timer ??= setInterval(() => this.publishFigures(), PUBLISH_INTERVAL_MS);
        this.timer.unref();
        return;
      case 'view':
        this.update({ masters: event.size });
        if (event.evicted.length > 0 && event.hosts === 1 && event.hostsBefore > 1) {
          const lost = event.evicted.join(', ').slice(0, LOST_CHARACTERS_MAX);
          // Only root publishes this, so that there is one notification.
          if (event.rank === 0) this.publish({ schema: SCHEMA, kind: 'alone', lost });
        }
        return;
      case 'qualified':
      case 'renewed':
        if (event.verified) this.update({ provedAt: Date.now() });
        return;
      case 'imported':
        this.hasListedInputs = true;
        return;
      case 'progress':
        if (event.isOpening === true) return;
        this.update({
          pending: event.pending,
          running: event.leased,
          done: event.done,
          failed: event.failed,
          busy: event.active,
          ...(event.campaign === undefined ? {} : { campaign: event.campaign }),
        });
        // Publish the first statistics without waiting for the timer, but only once all inputs are
        // listed and the counts are complete.
        if (!this.hasPublished && this.hasListedInputs && event.items > 0) this.publishFigures();
        return;
      case 'new-bugs': {
        const { bugs, campaign, isOwn } = event;
        const { done, failed, pending, running } = this.figures;
        const counts = { done, failed, left: pending + running };
        if (isOwn)
          this.publish({ schema: SCHEMA, kind: 'bug', count: bugs.count, ...counts, campaign });
        return;
      }
      case 'attempt-failed':
        this.update({ failures: this.figures.failures + 1 });
        return;
      default:
    }
  }

  /** Publishes the final figures. */
  end(campaign?: Figures['campaign']): void {
    if (this.timer === null) return;
    clearInterval(this.timer);
    this.update({ busy: 0, ...(campaign === undefined ? {} : { campaign }) });
    this.publishFigures();
  }

  private update(figures: Partial<Figures>): void {
    this.figures = { ...this.figures, ...figures };
  }

  private publishFigures(): void {
    this.hasPublished = true;
    this.publish({ schema: SCHEMA, kind: 'figures', ...this.figures, ...this.readCounters() });
  }
}
