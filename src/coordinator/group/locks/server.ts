/** Root's side of named locks. Maintains the lock table and answers the members' calls [P-267]. */
import { Condition } from '../../../base/async/waiting.ts';
import type { LockReply } from '../../../base/records/generated/lock-reply.ts';
import type { CallContext } from '../../rpc/index.ts';
import type { GroupContext } from '../context.ts';
import { callLockProcedure, LOCK_BATCH_MAX, type LockCallOf } from './calls.ts';
import { NamedLockTable, type QueuedRequest } from './rules/table.ts';

const AGAIN: LockReply = { type: 'again' };

export class LockServer {
  private readonly context: GroupContext;
  private readonly changed = new Condition();
  /** The sequence number of each member's latest update. */
  private readonly sequences = new Map<string, number>();
  /**
   * Null until this member is root and has rebuilt the table from the requests that the members
   * made to previous roots.
   */
  private table: NamedLockTable | null;
  private hasStartedRebuild = false;

  constructor(context: GroupContext) {
    const { isFounder, rank } = context.rosters;
    this.context = context;
    this.table = isFounder && rank === 0 ? new NamedLockTable([]) : null;
  }

  onView(): void {
    const { rosters } = this.context;
    this.table?.retainMembers(rosters.current.ids);
    for (const id of this.sequences.keys()) if (!rosters.has(id)) this.sequences.delete(id);
    this.changed.notifyAll();
  }

  async update(call: LockCallOf<'update'>, { from, signal }: CallContext): Promise<LockReply> {
    const { rosters } = this.context;
    const table = await this.awaitTable(call.view, signal);
    if (table === null || !rosters.has(from)) return AGAIN;
    // Ignore stale updates. A delayed call must not restore a request that has since been removed.
    if (call.sequence < (this.sequences.get(from) ?? 0)) return AGAIN;
    this.sequences.set(from, call.sequence);
    for (const serial of call.remove) table.remove(from, serial);
    const decisions = call.add.map((request) => table.add(from, request, rosters.view));
    // The member retries an update until it gets the reply, so `watch` need not deliver these
    // grants again.
    for (const { serial } of decisions) table.confirm(from, serial);
    if (call.remove.length > 0) this.changed.notifyAll();
    return { type: 'decided', decisions };
  }

  /** Blocks until the member is granted a lock, or is no longer waiting for any. */
  async watch(call: LockCallOf<'watch'>, { from, signal }: CallContext): Promise<LockReply> {
    const table = await this.awaitTable(call.view, signal);
    if (table === null) return AGAIN;
    for (const serial of call.confirm) table.confirm(from, serial);
    while (!signal.aborted) {
      const decisions = table.unconfirmedGrants(from).slice(0, LOCK_BATCH_MAX);
      if (decisions.length > 0 || !table.isWaiting(from)) return { type: 'decided', decisions };
      await this.changed.wait(signal);
    }
    return AGAIN;
  }

  /**
   * Waits until this member has entered `view`, in which it is root, and has built the table.
   * Returns null if `signal` aborts first.
   */
  private async awaitTable(view: number, signal: AbortSignal): Promise<NamedLockTable | null> {
    await this.context.rosters.reach(view, signal);
    while (this.table === null && !signal.aborted) {
      if (!this.hasStartedRebuild) {
        this.hasStartedRebuild = true;
        void this.rebuild();
      }
      await this.changed.wait(signal);
    }
    return signal.aborted ? null : this.table;
  }

  /**
   * Rebuilds the table from the members' reports. Members that join in the meantime need not be
   * asked, because they never had another root.
   */
  private async rebuild(): Promise<void> {
    const { rosters } = this.context;
    const reports = await Promise.all(rosters.current.ids.map((id) => this.collectReport(id)));
    this.table = new NamedLockTable(reports.flat().filter(({ member }) => rosters.has(member)));
    this.changed.notifyAll();
  }

  private async collectReport(member: string): Promise<QueuedRequest[]> {
    const { rosters } = this.context;
    const requests: QueuedRequest[] = [];
    while (rosters.has(member)) {
      const after = requests.at(-1)?.serial ?? 0;
      const call = { type: 'report', view: rosters.view, after } as const;
      const reply = await callLockProcedure(this.context, member, call);
      if (reply.type !== 'reported') continue;
      requests.push(...reply.requests.map((request) => ({ ...request, member })));
      if (reply.requests.length < LOCK_BATCH_MAX) break;
    }
    return requests;
  }
}
