/**
 * Chooses which registers (the masters' state files) a master polls for RPC messages, so that its
 * cost does not grow with the size of the view [P-305, P-306]. To follow a register means to poll
 * it regularly. Root follows all members, and publishes a list of who is calling whom. Any other
 * member follows root and its partners: the members that it has recently exchanged messages with,
 * and those that root lists as calling it. A register that is written on this host needs less
 * polling, because the operating system sends change notifications for it.
 *
 * Guarantee: a call is found even without root, because each member also slowly scans the registers
 * that it does not follow.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { SerialQueue } from '../../base/async/queues.ts';
import type { Wakeup } from '../../base/ports/wakeup.ts';
import { MASTERS_INLINE_MAX, RANKS_NAMED_MAX } from '../../base/records/limits.ts';
import { HEARTBEAT_MS } from '../../base/records/timing.ts';
import type { Frame } from '../../base/records/record-kinds.ts';
import { Bursts } from '../members/bursts.ts';
import { prefetchRegisters } from '../members/parallel-reads.ts';
import type { PeerRegister, Peers } from '../members/peers.ts';
import type { OwnRegister } from '../members/register.ts';
import { hasMasterExited } from '../members/rules/register.ts';
import { CallerList } from './caller-list.ts';
import { callersOf } from './rules/callers.ts';

/** A partner is forgotten this long after the last message. */
const PARTNER_TTL_MS = 5_000;
/**
 * Root writes at least this often, so that the others quickly notice if it stalls and its list of
 * callers goes stale.
 */
const ROOT_BEAT_MS = 1_000;
/** Root counts as silent once it has not written for this long. */
export const ROOT_SILENT_MS = 2 * ROOT_BEAT_MS;
/**
 * The number of unfollowed registers to scan per heartbeat. `withoutRoot` applies while root is
 * silent or its list of callers is truncated.
 */
const REGISTERS_PER_SCAN = { usually: 1, withoutRoot: MASTERS_INLINE_MAX };
/**
 * The scan takes at most this fraction of a member's time. This limits the faster scan that starts
 * when root is silent: the cause may be an overloaded server, which more reads would make worse.
 */
const SCAN_TIME_FRACTION = 1 / 16;
/**
 * A register with working change notifications is still polled this often, in case a notification
 * is lost.
 */
const NOTIFIED_POLL_MS = 2 * HEARTBEAT_MS;

export interface PartnersContext {
  readonly own: OwnRegister;
  readonly clock: Clock;
  readonly directory: SharedDirectory;
  readonly wakeup: Wakeup;
}

export class Partners {
  private readonly context: PartnersContext;
  private peers: Peers;
  /** Null unless this master is root. */
  private callers: CallerList | null = null;
  /** When each partner is forgotten. */
  private readonly partners = new Map<PeerRegister, number>();
  /**
   * The followed registers, each with the number of change notifications that had arrived for it at
   * its last poll.
   */
  private followed = new Map<PeerRegister, number>();
  /**
   * Registers that changed without a notification, and so must be polled.
   *
   * One notification is normally taken as a sign that a register is written on this host, and that
   * all its writes will cause notifications. That can be wrong: a `chmod` on this host causes one
   * even if the register's writer is on another host. This set records such exceptions.
   */
  private readonly changedWithoutNotification = new WeakSet<PeerRegister>();
  /** The ranks that root lists as calling this member, cached for root's latest write. */
  private listedCallers: { frame: Frame | null; ranks: readonly number[] } = {
    frame: null,
    ranks: [],
  };
  /** Serializes reads by the main loop and the RPC layer, so that neither repeats the other's. */
  private readonly reads = new SerialQueue();
  private readonly bursts: Bursts;
  private isClosed = false;
  private scannedAtMs = Number.NEGATIVE_INFINITY;
  /** The sequence number of this master's latest register write, and when it was first noticed. */
  private ownWrite = { sequence: 0, atMs: 0 };

  constructor(context: PartnersContext, peers: Peers) {
    this.context = context;
    this.peers = peers;
    this.bursts = new Bursts(context.clock);
    this.enter(peers);
  }

  /**
   * Withdraws root's list of callers. Call this before writing the register in the next view, where
   * the listed ranks would refer to different members.
   */
  endView(): void {
    this.callers?.close();
    this.bursts.clear();
  }

  /** Switches to a new view. `peers.root` is null if this master is root itself. */
  enter(peers: Peers): void {
    const { own, clock } = this.context;
    this.peers = peers;
    this.callers = peers.root === null ? new CallerList(peers, own, clock) : null;
    for (const register of this.partners.keys())
      if (peers.of(register.incarnation) === null) this.partners.delete(register);
    this.follow(this.registersToFollow);
  }

  /**
   * Stops filtering change notifications, so that a write to any register wakes this process again.
   * It may go on to rejoin as a new master.
   */
  close(): void {
    this.isClosed = true;
    this.bursts.clear();
    this.context.wakeup.follow?.([], { othersToo: true });
  }

  /** Records a message to or from a member, which makes it a partner. */
  noteTraffic(rank: number): void {
    const register = this.peers.get(rank);
    this.partners.set(register, this.context.clock.now() + PARTNER_TTL_MS);
    if (!this.followed.has(register)) this.follow(this.registersToFollow);
  }

  /**
   * Whether a followed member on another client keeps sending RPC messages in quick succession
   * [P-341].
   */
  hasLongBurst(): boolean {
    return this.bursts.hasLongBurst();
  }

  /**
   * Root only: the ranks of the callers that root's list does not pair with a callee. Every member
   * must follow their registers.
   */
  get calling(): number[] {
    return this.callers?.unpairedCallers ?? [];
  }

  /** The followed registers that lack change notifications and must be polled. */
  get unnotified(): PeerRegister[] {
    return this.withoutNotified(this.all);
  }

  /** The followed registers that have had a change notification since they were last read. */
  get changed(): PeerRegister[] {
    const isChanged = ([register, seen]: [PeerRegister, number]): boolean =>
      this.notificationCount(register) > seen;
    return [...this.followed].filter(isChanged).map(([register]) => register);
  }

  get all(): PeerRegister[] {
    return [...this.followed.keys()];
  }

  /**
   * Reads the registers that are due: those with a new notification, those without notifications
   * that have not been polled since `sinceMs`, and the next ones in the scan.
   */
  readDue(sinceMs: number, poll: (register: PeerRegister) => unknown): Promise<void> {
    return this.reads.run(async () => {
      const due = [...this.dueRegisters(sinceMs), ...this.takeNextToScan()];
      const registers = this.followBursts() ? await this.bursts.poll(due) : due;
      // Prefetch the files, so that `poll` finds their bytes in memory. Registers that get change
      // notifications must be left out, because of this race:
      // 1. The prefetch reads the old bytes.
      // 2. The register is rewritten, and a notification arrives.
      // 3. `read` uses the old bytes but marks the notification as handled, and so misses the
      //    write.
      await prefetchRegisters(this.context, this.withoutNotified(registers));
      this.read(registers, poll);
    });
  }

  /**
   * On root, rewrites the register if it has been idle for almost `ROOT_BEAT_MS`. Called in every
   * iteration of the main loop.
   */
  beatIfDue(): void {
    const { own, clock } = this.context;
    // In a view of two, the members already follow each other and need no list of callers.
    if (this.callers === null || this.peers.ranks.length < 2) return;
    const now = clock.now();
    if (own.written !== this.ownWrite.sequence)
      this.ownWrite = { sequence: own.written, atMs: now };
    else if (now - this.ownWrite.atMs >= ROOT_BEAT_MS - 2 * HEARTBEAT_MS) own.update({});
  }

  /** Reads the registers with `poll`, and then those of any callers that root has newly listed. */
  read(registers: readonly PeerRegister[], poll: (register: PeerRegister) => unknown): void {
    const readOne = (register: PeerRegister): void => {
      const seen = this.followed.get(register);
      const count = this.notificationCount(register);
      const { frame } = register;
      if (seen !== undefined) this.followed.set(register, count);
      poll(register);
      if (count !== seen) this.changedWithoutNotification.delete(register);
      else if (register.frame !== frame) this.changedWithoutNotification.add(register);
    };
    registers.forEach(readOne);
    if (this.callers !== null) return this.callers.update();
    const { registersToFollow } = this;
    const added = registersToFollow.filter((register) => !this.followed.has(register));
    if (added.length > 0 || registersToFollow.length < this.followed.size)
      this.follow(registersToFollow);
    added.forEach(readOne);
  }

  /**
   * Monitors the registers on other clients for bursts of RPC traffic, during which they are kept
   * open and read with direct I/O. Returns false if direct reads are not in use. They are disabled
   * in a large view, to limit the number of open files on root and on the server.
   */
  private followBursts(): boolean {
    const open = this.context.directory.directOpener?.() ?? null;
    if (open === null || this.isClosed || this.peers.isLargeView) {
      this.bursts.clear();
      return false;
    }
    const onOtherClients = this.all.filter((register) => this.notificationCount(register) === 0);
    this.bursts.follow(onOtherClients, open);
    return true;
  }

  private dueRegisters(sinceMs: number): PeerRegister[] {
    const notifiedSinceMs = this.context.clock.now() - NOTIFIED_POLL_MS;
    const isDue = (register: PeerRegister): boolean =>
      register.polledAt <= (this.isNotified(register) ? notifiedSinceMs : sinceMs);
    return [...new Set([...this.changed, ...this.all.filter(isDue)])];
  }

  /**
   * If a scan is due, returns the unfollowed registers that have gone longest without a poll.
   * Returns none on root, which follows all members.
   */
  private takeNextToScan(): PeerRegister[] {
    const { root, ranks } = this.peers;
    if (root === null) return [];
    const now = this.context.clock.now();
    const isRootSilent = hasMasterExited(root.frame) || root.silentForMs(now) >= ROOT_SILENT_MS;
    const isListTruncated = (root.frame?.work?.all?.calling.length ?? 0) >= RANKS_NAMED_MAX;
    const count =
      isRootSilent || isListTruncated ? REGISTERS_PER_SCAN.withoutRoot : REGISTERS_PER_SCAN.usually;
    const intervalMs = Math.max(HEARTBEAT_MS, (count * root.readMs) / SCAN_TIME_FRACTION);
    if (now - this.scannedAtMs < intervalMs) return [];
    this.scannedAtMs = now;
    return ranks
      .map((rank) => this.peers.get(rank))
      .filter((register) => !this.followed.has(register))
      .toSorted((a, b) => Math.sign(a.polledAt - b.polledAt) || 0)
      .slice(0, count);
  }

  private withoutNotified(registers: readonly PeerRegister[]): PeerRegister[] {
    return registers.filter((register) => !this.isNotified(register));
  }

  private get registersToFollow(): PeerRegister[] {
    const { peers, partners } = this;
    if (peers.root === null) return [...peers.followed];
    const now = this.context.clock.now();
    for (const [register, untilMs] of partners) if (untilMs <= now) partners.delete(register);
    const named = this.listedCallerRanks().map((rank) => peers.get(rank));
    return [...new Set([peers.root, ...partners.keys(), ...named])];
  }

  /**
   * The ranks that may be calling this member, according to two fields of root's latest frame:
   * - `calls` holds caller-callee pairs. Only the callers that are paired with this member count.
   * - `work.all.calling` lists callers without their callees, so all of them count. It holds the
   *   callers for which root publishes no pair. If root does not use RPC itself, that is every
   *   caller.
   */
  private listedCallerRanks(): readonly number[] {
    const { peers } = this;
    const frame = peers.frame(0);
    if (frame === this.listedCallers.frame) return this.listedCallers.ranks;
    const ranks = [...callersOf(frame?.calls, peers.ownRank), ...(frame?.work?.all?.calling ?? [])];
    this.listedCallers = { frame, ranks: ranks.filter((rank) => peers.ranks.includes(rank)) };
    return this.listedCallers.ranks;
  }

  /**
   * Sets the followed registers. Root also wakes for any other register, so that it notices
   * joiners.
   */
  private follow(registers: readonly PeerRegister[]): void {
    const { followed, peers } = this;
    this.followed = new Map(registers.map((each) => [each, followed.get(each) ?? 0]));
    const incarnations = registers.map(({ incarnation }) => incarnation);
    this.context.wakeup.follow?.(incarnations, { othersToo: peers.root === null });
  }

  private notificationCount({ incarnation }: PeerRegister): number {
    return this.context.wakeup.notifications?.(incarnation) ?? 0;
  }

  /**
   * Whether a register's writes produce change notifications. An earlier notification shows that
   * the writer uses this host's mount. The `fresh-name` write mode, which puts each update in a new
   * file, produces none.
   */
  private isNotified(register: PeerRegister): boolean {
    const isInPlace = register.frame?.carrier.uses !== 'fresh-name';
    return (
      isInPlace &&
      this.notificationCount(register) > 0 &&
      !this.changedWithoutNotification.has(register)
    );
  }
}
