/**
 * Watches a job's masters across view changes, for a CLI command that must wait until they are
 * gone. A master is gone once it has exited or is presumed dead. The evidence is its register, the
 * state file that it rewrites on each heartbeat.
 */
import { layout } from '../../base/records/layout.ts';
import type { Frame, View } from '../../base/records/record-kinds.ts';
import { memberIntervalsFor } from '../../coordinator/members/rules/intervals.ts';
import { readMemberTtl } from '../../coordinator/members/stored-view.ts';
import type { LogPorts } from './log.ts';
import { RegisterWatch, type LivenessPorts } from './register-watch.ts';

export type WatchPorts = LogPorts & LivenessPorts;

const isGone = ({ liveness }: RegisterWatch): boolean =>
  liveness === 'lost' || liveness === 'ended';

export class MemberWatch {
  private readonly ports: WatchPorts;
  private readonly watched = new Map<string, RegisterWatch>();
  private view: View | null = null;

  constructor(ports: WatchPorts) {
    this.ports = ports;
  }

  /** True once any master's register has changed during the watch. */
  get hasSeenHeartbeat(): boolean {
    return [...this.watched.values()].some(({ register }) => register.hasMoved);
  }

  /**
   * True if a master is presumed dead only because its heartbeats stopped. Its commands may still
   * be running.
   */
  get hasSilentMember(): boolean {
    return [...this.watched.values()].some((each) => each.liveness === 'lost' && !each.isMissing);
  }

  /**
   * Counts the members of `view` that are not gone and whose latest published state does not
   * satisfy `isEnough`. Only the registers of those members are reread.
   */
  countAwaited(view: View, isEnough: (frame: Frame) => boolean): number {
    this.follow(view);
    const isAwaited = (each: RegisterWatch): boolean =>
      !isGone(each) && (each.register.frame === null || !isEnough(each.register.frame));
    return this.membersOf(view)
      .filter(isAwaited)
      .filter((each) => isAwaited(each.poll())).length;
  }

  /**
   * True if every member of `view` is gone. Stops reading registers at the first member that is
   * not.
   */
  isOver(view: View): boolean {
    this.follow(view);
    return this.membersOf(view).every((each) => isGone(each) || isGone(each.poll()));
  }

  private membersOf({ members }: View): RegisterWatch[] {
    return members.flatMap(({ incarnation }) => this.watched.get(incarnation) ?? []);
  }

  /** Starts watching the members of `view`, unless it is the view that is already being watched. */
  private follow(view: View): void {
    if (view.view === this.view?.view) return;
    this.view = view;
    const { directory, clockLeadMs } = this.ports;
    const names = new Set(directory.listFresh(layout.registers));
    // The offset between this host's clock and the file system's is needed to compute each
    // register's age. Measure it only once for all members.
    let leadMs: number | null = null;
    const ports = { ...this.ports, clockLeadMs: () => (leadMs ??= clockLeadMs?.() ?? null) };
    for (const member of view.members) {
      const { incarnation } = member;
      const known = this.watched.get(incarnation);
      // A master that was presumed dead gets a new watch, because its presence in a later view
      // shows that it is alive.
      if (known !== undefined && !isGone(known)) continue;
      const ttlMs = readMemberTtl(directory, { run: view.run, members: [member] });
      const { beatMs } = memberIntervalsFor(ttlMs, false);
      const isListed = names.has(`${incarnation}.json`);
      this.watched.set(incarnation, new RegisterWatch(ports, member, { beatMs, ttlMs, isListed }));
    }
  }
}
