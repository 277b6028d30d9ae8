/**
 * Recognises an attempt that the master's time limit ended although it had the whole time, so that an
 * item which is longer than an allocation does not run for ever [P-169].
 */
import { timeText } from '../../base/strings/error-text.ts';
import type { Lease } from '../../base/records/items/item.ts';
import { plural } from '../../base/strings/words.ts';
import type { WorkContext } from './context.ts';

/** An attempt counts as having had the whole time limit if it began within this fraction of it after the first. */
const AFTER_FIRST_MAX = 0.1;
/** If a master waited for work for more than this fraction of its time limit, no attempt had the whole limit. */
const AFTER_READY_MAX = 0.5;

/** A signal from outside after this share of the time limit announces the end of the allocation. */
const NEAR_END = 0.75;

export class Interruptions {
  private readonly context: Pick<WorkContext, 'clock' | 'options' | 'isTimeUp'>;
  private readyAtMs: number | null = null;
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

  /** Why a command was interrupted. `isSignalled` means that the signal came from outside. */
  causeOf(lease: Lease, isSignalled = false): 'stop' | 'overrun' {
    const beganAtMs = this.beganAtMs.get(lease);
    const { readyAtMs, firstAtMs, context } = this;
    if (beganAtMs === undefined || readyAtMs === null || firstAtMs === null) return 'stop';
    const timeMs = context.clock.now() - readyAtMs;
    const isWhole =
      beganAtMs - firstAtMs <= AFTER_FIRST_MAX * timeMs &&
      beganAtMs - readyAtMs <= AFTER_READY_MAX * timeMs;
    const isNearEnd = isSignalled && timeMs >= NEAR_END * (context.options.maxTime?.ms ?? Infinity);
    return isWhole && (isNearEnd || context.isTimeUp?.() === true) ? 'overrun' : 'stop';
  }

  /** The reason for which an item fails after another overrun, or null if it may run again. */
  whyLast({ overruns = 0 }: Lease, durationMs: number): string | null {
    const { maxInterruptions } = this.context.options;
    if (maxInterruptions === 0 || overruns + 1 < maxInterruptions) return null;
    return (
      `longer than an allocation: the time limit ended it ${plural(overruns + 1, 'time')}, last after ` +
      `${timeText(1000 * Math.round(durationMs / 1000))}. Allow more time or, if it resumes from ` +
      'checkpoints, raise --max-interruptions; then add --retry-failed'
    );
  }
}
