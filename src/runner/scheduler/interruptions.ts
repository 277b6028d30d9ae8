/**
 * Detects overruns: attempts that were interrupted by the master's time limit even though they had
 * nearly all of that time to run. Counting them prevents an item that takes longer than an
 * allocation from being retried forever [P-169].
 */
import { formatCompactDuration } from '../../base/strings/error-text.ts';
import type { Lease } from '../../base/records/items/item.ts';
import { plural } from '../../base/strings/words.ts';
import type { WorkContext } from './context.ts';

/**
 * An attempt had nearly all of the master's time only if it was among the first to start. This
 * limits how long after the master's first attempt it may have started, as a fraction of the
 * master's running time. For example, if the master is stopped after 10 hours, the attempt must
 * have started within an hour of the first one.
 */
const AFTER_FIRST_MAX = 0.1;
/**
 * An attempt that started after this fraction of the master's running time is never an overrun,
 * even if the master was idle until then.
 */
const AFTER_READY_MAX = 0.5;

/**
 * An external signal that arrives after this fraction of the time limit is taken to mean that the
 * allocation is ending.
 */
const NEAR_END = 0.75;

export class Interruptions {
  private readonly context: Pick<WorkContext, 'clock' | 'options' | 'isTimeUp'>;
  /** When this master first had a free worker. Its running time is measured from then. */
  private readyAtMs: number | null = null;
  /** When this master started its first attempt. */
  private firstAtMs: number | null = null;
  private readonly beganAtMs = new WeakMap<Lease, number>();

  constructor(context: Interruptions['context']) {
    this.context = context;
  }

  noteReady(): void {
    this.readyAtMs ??= this.context.clock.now();
  }

  noteStart(lease: Lease): void {
    const now = this.context.clock.now();
    this.firstAtMs ??= now;
    this.beganAtMs.set(lease, now);
  }

  /**
   * Classifies the interruption of a command. `isSignalled` is true if the signal came from outside
   * flockstep.
   */
  causeOf(lease: Lease, isSignalled = false): 'stop' | 'overrun' {
    const beganAtMs = this.beganAtMs.get(lease);
    const { readyAtMs, firstAtMs, context } = this;
    if (beganAtMs === undefined || readyAtMs === null || firstAtMs === null) return 'stop';
    const runningMs = context.clock.now() - readyAtMs;
    const hadNearlyAllTime =
      beganAtMs - firstAtMs <= AFTER_FIRST_MAX * runningMs &&
      beganAtMs - readyAtMs <= AFTER_READY_MAX * runningMs;
    const isNearEnd =
      isSignalled && runningMs >= NEAR_END * (context.options.maxTime?.ms ?? Infinity);
    return hadNearlyAllTime && (isNearEnd || context.isTimeUp?.() === true) ? 'overrun' : 'stop';
  }

  /**
   * Returns the failure reason if this overrun reaches `--max-interruptions`, or null if the item
   * may run again.
   */
  finalOverrunReason({ overruns = 0 }: Lease, durationMs: number): string | null {
    const { maxInterruptions } = this.context.options;
    if (maxInterruptions === 0 || overruns + 1 < maxInterruptions) return null;
    return (
      `longer than an allocation: the time limit ended it ${plural(overruns + 1, 'time')}, last after ` +
      `${formatCompactDuration(1000 * Math.round(durationMs / 1000))}. Allow more time or, if it resumes from ` +
      'checkpoints, raise --max-interruptions; then add --retry-failed'
    );
  }
}
