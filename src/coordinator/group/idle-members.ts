/**
 * Detects that all members are idle, in which case none of them will ever send a message [P-301].
 * The members are queried directly, because their state files are written at different times and do
 * not form a consistent snapshot.
 */
import type { Procedure } from '../rpc/index.ts';
import { ignoreRequestFailure } from '../wire/wait.ts';
import { callMember, defineRepeatableProcedure, type GroupContext } from './context.ts';

const IDLE = 'flockstep.idle';
/** How long all members must have been idle simultaneously. */
export const ALL_IDLE_MS = 5_000;
/** The interval at which a waiting member asks the others whether they are idle. */
export const IDLE_CHECK_MS = 1_000;

const isEmpty = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && Object.keys(value).length === 0;
const NO_ARGUMENTS = { is: isEmpty, why: () => 'this procedure takes no arguments' };

export class IdleMembers {
  readonly procedure: Procedure;
  private readonly context: GroupContext;
  /**
   * A member that was busy at the last check. As long as it stays busy, the others need not be
   * queried.
   */
  private busyMember: string | undefined;

  constructor(context: GroupContext) {
    this.context = context;
    this.procedure = defineRepeatableProcedure(IDLE, NO_ARGUMENTS, async () => ({
      idleMs: Math.floor(context.activity.idleMs),
      pollingMs: Math.floor(context.activity.pollingMs),
    }));
  }

  /** Resolves once all members are idle. */
  async awaitAll(): Promise<void> {
    do await this.context.clock.sleep(IDLE_CHECK_MS);
    while (!(await this.areAllIdle(() => false)));
  }

  /**
   * Checks whether all members are idle. `isPollIdle` decides whether a member that only polls for
   * messages counts as idle.
   */
  async areAllIdle(isPollIdle: (id: string) => boolean): Promise<boolean> {
    const { rosters, clock, activity } = this.context;
    const { current, ownId } = rosters;
    if (activity.idleMs < ALL_IDLE_MS) return false;
    if (this.busyMember !== undefined && rosters.has(this.busyMember))
      if ((await this.queryIdleMs(this.busyMember, isPollIdle(this.busyMember))) < ALL_IDLE_MS)
        return false;
    const others = current.ids.filter((id) => id !== ownId);
    const sinceMs = clock.now();
    const answers = await Promise.all(others.map((id) => this.queryIdleMs(id, isPollIdle(id))));
    // Each member answers at a different moment during the query. Requiring `ALL_IDLE_MS` plus the
    // duration of the query ensures that all members were idle at the same time for at least
    // `ALL_IDLE_MS`.
    const requiredIdleMs = ALL_IDLE_MS + clock.now() - sinceMs;
    this.busyMember = others.find((_, index) => (answers[index] ?? 0) < requiredIdleMs);
    return (
      this.busyMember === undefined &&
      activity.idleMs >= requiredIdleMs &&
      current === rosters.current
    );
  }

  /**
   * Returns how long a member has been idle. A member whose query fails counts as idle, so that a
   * receive cannot wait forever.
   */
  private async queryIdleMs(id: string, isPollIdle: boolean): Promise<number> {
    try {
      const result = await callMember(this.context, id, IDLE, {});
      const { idleMs = 0, pollingMs = 0 }: { idleMs?: number; pollingMs?: number } = result ?? {};
      return Math.max(idleMs, isPollIdle ? pollingMs : 0);
    } catch (error) {
      ignoreRequestFailure(error);
      return Infinity;
    }
  }
}
