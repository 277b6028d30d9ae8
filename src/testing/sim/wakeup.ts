/**
 * Implements the `Wakeup` interface for one simulated process. A wait ends when another process on
 * the same client writes its register (a master's state file), which imitates file change
 * notifications within a host. Otherwise it ends after a backoff that grows with `attempt`.
 *
 * Every wait takes some virtual time, so that time advances for a caller that spins.
 */
import type { Wakeup } from '../../base/ports/wakeup.ts';
import { layout } from '../../base/records/layout.ts';
import type { SimulatedClock } from './clock.ts';
import type { ProcessContext } from './context.ts';

/** The duration of a wait that would otherwise end immediately. */
const SPIN_MS = 0.05;
const BACKOFF_MS_MAX = 20;

const backoffMs = (attempt: number): number =>
  attempt <= 0 ? SPIN_MS : Math.min(BACKOFF_MS_MAX, SPIN_MS * 2 ** Math.min(attempt, 16));

/**
 * Ends the waits of one simulated process when a register may have changed.
 *
 * @internal `SimulatedWorld` builds it for each master; a test uses `master.ports`.
 */
export class SimulatedWakeup implements Wakeup {
  private readonly context: ProcessContext;
  private readonly clock: SimulatedClock;
  private readonly waiting = new Set<() => void>();
  /** Set if `nudge` is called while nothing is waiting, so that the next wait ends immediately. */
  private nudged = false;
  private closed = false;
  /** The number of notifications for each register passed to `follow`, by path. */
  private notificationCounts = new Map<string, number>();
  /** Whether a write to a register that was not passed to `follow` also ends a wait. */
  private followsOthers = true;
  /**
   * The number of wake-ups caused neither by a followed register nor by a remote call's message.
   */
  private otherWakeupCount = 0;

  constructor(context: ProcessContext, clock: SimulatedClock) {
    this.context = context;
    this.clock = clock;
  }

  wait(untilMs: number, attempt: number): Promise<void> {
    const leftMs = this.clock.virtualUntil(untilMs);
    const isNudged = this.nudged;
    this.nudged = false;
    const delayMs = isNudged || this.closed ? SPIN_MS : backoffMs(attempt);
    return this.sleep(Math.min(leftMs, delayMs));
  }

  idle(untilMs: number): Promise<void> {
    const leftMs = Math.max(this.clock.virtualUntil(untilMs), SPIN_MS);
    const isNudged = this.nudged;
    this.nudged = false;
    return this.sleep(isNudged || this.closed ? SPIN_MS : leftMs);
  }

  follow(incarnations: readonly string[], { othersToo }: { readonly othersToo: boolean }): void {
    const paths = incarnations.map(layout.register);
    this.notificationCounts = new Map(
      paths.map((path) => [path, this.notificationCounts.get(path) ?? 0]),
    );
    this.followsOthers = othersToo;
  }

  notifications(incarnation: string): number {
    return this.notificationCounts.get(layout.register(incarnation)) ?? 0;
  }

  otherWakeups(): number {
    return this.otherWakeupCount;
  }

  /**
   * Wakes this process. Unlike `notify`, this is never lost, because it comes from within the
   * process. `cause` is 'mail' for a remote call's message or a write to a followed register,
   * neither of which counts towards `otherWakeups`.
   */
  nudge(cause?: 'mail'): void {
    if (cause !== 'mail') this.otherWakeupCount += 1;
    if (this.waiting.size === 0) this.nudged = true;
    for (const wake of this.waiting) wake();
  }

  /**
   * Notifies this process of a register write on its host. The fault plan may delay or drop the
   * notification.
   */
  notify(path = ''): void {
    if (this.closed || !(this.followsOthers || this.notificationCounts.has(path))) return;
    const { scheduler, owner, random, faults } = this.context;
    const { delayMs, lost } = faults.plan.nudges;
    if (random.chance(lost)) {
      faults.note('nudge lost', this.context.name);
      return;
    }
    scheduler.schedule(owner, random.between(delayMs), 'notified', () => {
      const count = this.notificationCounts.get(path);
      if (count !== undefined) this.notificationCounts.set(path, count + 1);
      this.nudge(count === undefined ? undefined : 'mail');
    });
  }

  private sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.waiting.delete(wake);
        timer.cancel();
        resolve();
      };
      const timer = this.context.scheduler.schedule(this.context.owner, delayMs, 'woke', wake);
      this.waiting.add(wake);
    });
  }

  close(): void {
    this.closed = true;
    for (const wake of this.waiting) wake();
  }
}
