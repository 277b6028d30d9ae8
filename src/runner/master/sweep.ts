/**
 * Cleans up after departed masters while the job runs: their registers (state files), join records,
 * staging directories and temporary files, and the lock files of past views [P-147].
 *
 * Guarantee: files of current members and of masters waiting to join are never touched. View
 * records are left to `gc`. Each pass removes a bounded number of files, and a failed pass is only
 * logged.
 *
 * The cleanup is best effort. Staging directories of leases that were taken back before this
 * master started, and files of unknown origin, are left to `gc`.
 */
import { messageOf, isProgrammingError } from '../../base/errors/errors.ts';
import type { SharedDirectory, SharedPath } from '../../base/ports/directory.ts';
import type { ResultPort } from '../../base/ports/results.ts';
import { isIncarnation } from '../../base/records/ids.ts';
import { layout } from '../../base/records/layout.ts';
import type { Frame, View } from '../../base/records/record-kinds.ts';
import type { LostLeases } from '../ledger/lost-leases.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { PeerRegister } from '../../coordinator/members/peers.ts';
import { removeFrameFiles } from '../../coordinator/members/frame-files.ts';

/** Maximum number of removals in one pass. */
export const SWEEP_NAMES_MAX = 256;
const PASS_MS_MIN = 10_000;
/**
 * The minimum age at which a temporary file is removed. It is longer than any write takes, so the
 * file can no longer be in use.
 */
const TEMPORARY_MS_MIN = 600_000;
/**
 * The register of a non-member is monitored for heartbeats before it is removed. At most this many
 * are monitored at once, and the rest wait for a later pass.
 */
const WATCHED_MAX = 256;

export interface SweepContext {
  /**
   * Masters other than the root remove only the staging directories of items in their own shards.
   */
  readonly isRoot: boolean;
  readonly ports: Pick<ControlPorts, 'directory' | 'clock' | 'log'>;
  readonly view: View;
  readonly memberTtlMs: number;
  /** The leases that were taken back from departed masters, whose staging directories remain. */
  readonly lost: Pick<LostLeases, 'takeExpired'>;
  /** Removes an attempt's staging directory. */
  readonly corpus: Pick<ResultPort, 'discard'>;
  readonly fatal: (error: unknown) => void;
}

/**
 * True if `frame`, the content of a master's register, shows that the master last belonged to an
 * earlier view and is not waiting to join.
 */
export const isOfOlderView = (frame: Frame, view: View): boolean =>
  frame.view > 0 && frame.view < view.view && frame.epoch === view.epoch;

/** The files of the shard locks and lock proofs of the views before `view`. */
export const lockFilesBefore = (directory: SharedDirectory, { epoch, view }: View): SharedPath[] =>
  (
    [
      [layout.locks(epoch), /^[0-9]+\.([1-9][0-9]*)\.(?:lock|held)$/],
      [layout.state(epoch), /^cluster\.([1-9][0-9]*)\..+\.lock$/],
    ] as const
  ).flatMap(([parent, pattern]) =>
    (directory.listFresh(parent) ?? [])
      .filter((name) => Number(pattern.exec(name)?.[1]) < view)
      .map((name) => `${parent}/${name}`),
  );

export class Sweep {
  private readonly context: SweepContext;
  private readonly watched = new Map<string, PeerRegister>();
  /** When each temporary file was first seen. */
  private readonly temporarySeenAtMs = new Map<string, number>();
  private nextPassAtMs: number;
  private lastPassAtMs: number;
  /**
   * Where masters join and leave often, no view lasts until the first pass. Root therefore removes
   * the lock files at once after a departure, because every joiner lists their directory.
   */
  private areLocksDue: boolean;
  private removalsLeft = 0;
  private running: Promise<void> | null = null;

  constructor(context: SweepContext) {
    this.context = context;
    this.lastPassAtMs = context.ports.clock.now();
    this.nextPassAtMs = this.lastPassAtMs + this.graceMs;
    this.areLocksDue = context.isRoot && context.view.cause.left.length > 0;
  }

  /**
   * How long a departed master must be silent before its files are removed. By then, every other
   * process considers it stalled or dead.
   */
  private get graceMs(): number {
    return 2 * this.context.memberTtlMs;
  }

  /** Called on each main loop iteration; starts a pass when one is due. */
  poll(): void {
    const { clock, log } = this.context.ports;
    const now = clock.now();
    const isPassDue = now >= this.nextPassAtMs;
    if (this.running !== null || !(isPassDue || this.areLocksDue)) return;
    if (isPassDue) this.nextPassAtMs = now + Math.max(PASS_MS_MIN, this.context.memberTtlMs);
    this.areLocksDue = false;
    this.removalsLeft = SWEEP_NAMES_MAX;
    this.running = (isPassDue ? this.runPass(now) : this.sweepLocks())
      .catch((error: unknown) => {
        if (isProgrammingError(error)) return this.context.fatal(error);
        log.warn(
          { error: messageOf(error) },
          'the files of masters that left the run will be cleaned up later, because of this error',
        );
      })
      .finally(() => (this.running = null));
  }

  /** Prevents further passes and waits for the running one. Called before leaving the view. */
  async settled(): Promise<void> {
    this.nextPassAtMs = Number.POSITIVE_INFINITY;
    this.areLocksDue = false;
    await this.running;
  }

  private async runPass(now: number): Promise<void> {
    const { log } = this.context.ports;
    // If this master was itself stalled, it may have missed heartbeats, so restart the measurement
    // of each register's silence.
    const isLate = now - this.lastPassAtMs > 2 * Math.max(PASS_MS_MIN, this.graceMs);
    if (isLate) for (const register of this.watched.values()) register.restartSilenceTimer();
    this.lastPassAtMs = now;
    const { isRoot } = this.context;
    if (isRoot) await this.sweepMembers(now);
    if (isRoot) await this.sweepLocks();
    await this.sweepStagingDirectories(now);
    if (isRoot) await this.sweepTemporary(now);
    const removed = SWEEP_NAMES_MAX - this.removalsLeft;
    if (removed > 0) log.info({ removed }, 'cleaned up files from masters that left the run');
  }

  private async removeWithinBudget(removal: () => Promise<void>): Promise<void> {
    if (this.removalsLeft <= 0) return;
    this.removalsLeft -= 1;
    await removal();
  }

  /**
   * Removes the register and join record of each former member that has stayed silent for the grace
   * period.
   */
  private async sweepMembers(now: number): Promise<void> {
    const { ports, view } = this.context;
    const { directory, clock } = ports;
    const members = new Set(view.members.map(({ incarnation }) => incarnation));
    const names = directory.listFresh(layout.registers) ?? [];
    const gone: string[] = [];
    for (const name of names) {
      const incarnation = name.replace(/\.json$/, '');
      if (!isIncarnation(incarnation) || members.has(incarnation)) continue;
      if (this.watched.size >= WATCHED_MAX && !this.watched.has(incarnation)) continue;
      const register =
        this.watched.get(incarnation) ?? new PeerRegister(directory, clock, incarnation);
      this.watched.set(incarnation, register);
      if (this.isGone(register, now)) gone.push(incarnation);
    }
    const known = new Set(names);
    for (const incarnation of this.watched.keys())
      if (!known.has(`${incarnation}.json`)) this.watched.delete(incarnation);
    if (gone.length === 0) return;
    const roster = new Set(directory.listFresh(layout.roster(view.run)) ?? []);
    for (const incarnation of gone) {
      // Remove the register last, because a later pass finds the other files through it.
      if (roster.has(`${incarnation}.json`))
        await this.removeWithinBudget(() =>
          directory.remove(layout.rosterRecord(view.run, incarnation)),
        );
      if (this.removalsLeft <= 0) return;
      if (known.has(`${incarnation}.d`))
        await this.removeWithinBudget(() => removeFrameFiles(directory, incarnation));
      if (this.removalsLeft <= 0) return;
      await this.removeWithinBudget(() => directory.remove(layout.register(incarnation)));
      this.watched.delete(incarnation);
    }
  }

  private isGone(register: PeerRegister, now: number): boolean {
    // A damaged register is left in place for inspection.
    const frame = unlessFailing(() => register.poll());
    const isPastMember = frame !== null && isOfOlderView(frame, this.context.view);
    return isPastMember && register.silentForMs(now) >= this.graceMs;
  }

  /**
   * Removes the lock files of past views. This is safe, because any master that still uses one has
   * been evicted or is about to change views [P-57].
   */
  private async sweepLocks(): Promise<void> {
    const { ports, view } = this.context;
    for (const path of lockFilesBefore(ports.directory, view))
      await this.removeWithinBudget(() => ports.directory.remove(path));
  }

  private async sweepStagingDirectories(now: number): Promise<void> {
    const { lost, corpus } = this.context;
    for (const { item, token } of lost.takeExpired(now - this.graceMs, this.removalsLeft))
      await this.removeWithinBudget(() => corpus.discard(item, token));
  }

  private async sweepTemporary(now: number): Promise<void> {
    const { directory } = this.context.ports;
    const names = new Set(directory.listFresh(layout.temporary) ?? []);
    for (const name of this.temporarySeenAtMs.keys())
      if (!names.has(name)) this.temporarySeenAtMs.delete(name);
    const graceMs = Math.max(TEMPORARY_MS_MIN, this.graceMs);
    for (const name of names) {
      const since = this.temporarySeenAtMs.get(name);
      if (since === undefined) this.temporarySeenAtMs.set(name, now);
      else if (/^[0-9a-f]{32}$/.test(name) && now - since >= graceMs)
        await this.removeWithinBudget(() => directory.remove(`${layout.temporary}/${name}`));
    }
  }
}
