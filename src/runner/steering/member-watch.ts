/** Watches the masters of a job through its views, for a command that must know when they are over. */
import { layout } from '../../base/records/layout.ts';
import type { Frame, View } from '../../base/records/record-kinds.ts';
import { paceFor } from '../../coordinator/members/rules/pace.ts';
import { memberTtlOf } from '../../coordinator/members/stored-view.ts';
import type { LogPorts } from './log.ts';
import { RegisterWatch, type LivenessPorts } from './register-watch.ts';

export type WatchPorts = LogPorts & LivenessPorts;

const isOver = ({ liveness }: RegisterWatch): boolean =>
  liveness === 'lost' || liveness === 'ended';

export class MemberWatch {
  private readonly ports: WatchPorts;
  private readonly watched = new Map<string, RegisterWatch>();
  private view: View | null = null;

  constructor(ports: WatchPorts) {
    this.ports = ports;
  }

  /** True once a master has given a sign of life. */
  get hasSeenLife(): boolean {
    return [...this.watched.values()].some(({ register }) => register.hasMoved);
  }

  /** True if a master is over only by its silence, so that its commands may still run. */
  get hasSilentMember(): boolean {
    return [...this.watched.values()].some((each) => each.liveness === 'lost' && !each.isMissing);
  }

  /**
   * Counts the members of `view` that are not over, and whose last frame is not `isEnough`. Only
   * their registers are read.
   */
  countAwaited(view: View, isEnough: (frame: Frame) => boolean): number {
    this.follow(view);
    const isAwaited = (each: RegisterWatch): boolean =>
      !isOver(each) && (each.register.frame === null || !isEnough(each.register.frame));
    return this.membersOf(view)
      .filter(isAwaited)
      .filter((each) => isAwaited(each.poll())).length;
  }

  /** True if every member of `view` is over. Reads registers only until one is not. */
  isOver(view: View): boolean {
    this.follow(view);
    return this.membersOf(view).every((each) => isOver(each) || isOver(each.poll()));
  }

  private membersOf({ members }: View): RegisterWatch[] {
    return members.flatMap(({ incarnation }) => this.watched.get(incarnation) ?? []);
  }

  private follow(view: View): void {
    if (view.view === this.view?.view) return;
    this.view = view;
    const { directory, clockLeadMs } = this.ports;
    const names = new Set(directory.listFresh(layout.registers));
    // One measurement of the clock serves all members.
    let leadMs: number | null = null;
    const ports = { ...this.ports, clockLeadMs: () => (leadMs ??= clockLeadMs?.() ?? null) };
    for (const member of view.members) {
      const { incarnation } = member;
      const known = this.watched.get(incarnation);
      // A master that was lost is alive again if a later view names it.
      if (known !== undefined && !isOver(known)) continue;
      const ttlMs = memberTtlOf(directory, { run: view.run, members: [member] });
      const { beatMs } = paceFor(ttlMs, false);
      const isListed = names.has(`${incarnation}.json`);
      this.watched.set(incarnation, new RegisterWatch(ports, member, { beatMs, ttlMs, isListed }));
    }
  }
}
