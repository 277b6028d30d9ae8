/**
 * Tells whether a member's program only waits, and for which operations.
 *
 * An open operation does not show that, because a program may compute while a receive is open. The
 * program is idle while it has an open operation, begins and completes none, serves no call, and uses no
 * processor time. A receive that it repeats at once after each deadline counts as one wait.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { AgentRequestOf } from '../wire/messages.ts';

export type GroupOperation = AgentRequestOf<
  'call' | 'exchange' | 'recover' | 'iterate' | 'send' | 'receive' | 'probe' | 'lock'
>;

export interface ProcessUse {
  /** The processor time that the process has used so far. */
  readonly usedMs: number;
  readonly isStopped: boolean;
}

/** What the agent knows of its program beyond the operations between members. */
export interface ProgramWatch {
  /** Whether the program has asked for an item, and holds none. */
  readonly awaitsItem: () => boolean;
  /** Whether the program runs a procedure for another member, or relays for other processes. */
  readonly isServing: () => boolean;
  /** Null if the program's process cannot be seen. */
  readonly processUse: () => ProcessUse | null;
}

interface HeldLocks {
  /** Each has the id of the request that acquired it. */
  readonly held: readonly { readonly id: number }[];
}

export interface Lasting {
  readonly request: GroupOperation;
  readonly sinceMs: number;
}

/** A wait appears in the member's state file only once it has lasted this long. */
export const LASTING_MS = 2_000;
/** Above this share of a processor the program counts as computing. An idle client uses far less. */
const COMPUTING_SHARE = 0.05;
/** A program that does any work between two receives takes longer than this. */
const REPEAT_MS = 50;
/** Polls that are further apart than this do not count as one wait. */
const POLL_GAP_MS = 10_000;

type Poll = AgentRequestOf<'receive' | 'probe'>;

const keyOf = ({ view, from, member, tag }: Poll): string => [view, member ?? from, tag].join();

export class Activity {
  isStopped = false;
  /** Whether the process has used the processor between the last two samples. */
  private isComputing = false;
  private readonly clock: Clock;
  private readonly program: ProgramWatch;
  private readonly locks: HeldLocks;
  /** The start of each open operation, the oldest first. */
  private readonly open = new Map<GroupOperation, number>();
  /** The messages that the program keeps polling for without success. */
  private readonly polls = new Map<string, Lasting & { readonly lastMs: number }>();
  private activeAtMs: number;
  /** When the program was last active. Unlike `activeAtMs`, this does not count probes. */
  private workedAtMs: number;
  private gaveUpAtMs = Number.NEGATIVE_INFINITY;
  private sampled: { readonly atMs: number; readonly usedMs: number } | null = null;

  constructor(clock: Clock, program: ProgramWatch, locks: HeldLocks) {
    this.clock = clock;
    this.program = program;
    this.locks = locks;
    this.activeAtMs = clock.now();
    this.workedAtMs = this.activeAtMs;
  }

  /** For how long the program has done nothing but wait. */
  get idleMs(): number {
    const isWaiting = this.open.size > 0 || this.program.awaitsItem();
    const isBusy = this.isComputing || this.program.isServing() || this.hasWorkingHolder;
    return isWaiting && !isBusy ? this.clock.now() - this.activeAtMs : 0;
  }

  /**
   * Whether some tasks wait for locks while another one holds a lock and waits for no member. That task
   * will release its lock, even if it uses no CPU meanwhile, as during a download.
   */
  private get hasWorkingHolder(): boolean {
    const blocked = new Set<number>();
    for (const request of this.open.keys()) {
      if (request.type !== 'lock') return false;
      for (const id of request.inside ?? []) blocked.add(id);
    }
    return this.locks.held.some(({ id }) => !blocked.has(id));
  }

  /** For how long the program has done nothing but poll, as of its last poll. */
  get pollingMs(): number {
    let longestMs = 0;
    for (const { sinceMs, lastMs } of this.polls.values())
      longestMs = Math.max(longestMs, lastMs - Math.max(sinceMs, this.workedAtMs));
    return longestMs;
  }

  /** Since when the program has been idle with an open claim, or null. */
  get claimSinceMs(): number | null {
    return this.program.awaitsItem() && this.idleMs >= LASTING_MS ? this.activeAtMs : null;
  }

  /** The operations and polls that have lasted for some seconds. A poll is given as a probe. */
  get lasting(): Lasting[] {
    const nowMs = this.clock.now();
    const open = Array.from(this.open, ([request, sinceMs]) => ({ request, sinceMs }));
    return [
      ...open.filter(({ sinceMs }) => nowMs - sinceMs >= LASTING_MS),
      ...[...this.polls.values()].filter(({ sinceMs, lastMs }) => lastMs - sinceMs >= LASTING_MS),
    ];
  }

  noteActive(): void {
    this.activeAtMs = this.clock.now();
    this.workedAtMs = this.activeAtMs;
  }

  begin(request: GroupOperation): void {
    const nowMs = this.clock.now();
    if (request.type !== 'receive' && request.type !== 'probe') this.noteActive();
    else if (request.type === 'probe' || nowMs - this.gaveUpAtMs > REPEAT_MS)
      this.activeAtMs = nowMs;
    this.open.set(request, nowMs);
  }

  /** `isInVain` says that a probe has found nothing, or that the program has given a receive up. */
  end(request: GroupOperation, isInVain: boolean): void {
    const nowMs = this.clock.now();
    const beganMs = this.open.get(request) ?? nowMs;
    this.open.delete(request);
    if (request.type !== 'receive' && request.type !== 'probe') return this.noteActive();
    if (!isInVain) {
      this.polls.clear();
      return this.noteActive();
    }
    if (request.type === 'receive') this.gaveUpAtMs = nowMs;
    const { sinceMs = beganMs } = this.polls.get(keyOf(request)) ?? {};
    this.polls.set(keyOf(request), {
      request: { ...request, type: 'probe' },
      sinceMs,
      lastMs: nowMs,
    });
  }

  /** Must be called about once a second. */
  sample(): void {
    const nowMs = this.clock.now();
    for (const [key, { lastMs }] of this.polls)
      if (nowMs - lastMs > POLL_GAP_MS) this.polls.delete(key);
    const use = this.program.processUse();
    const before = this.sampled;
    this.sampled = use && { atMs: nowMs, usedMs: use.usedMs };
    this.isStopped = use?.isStopped === true;
    this.isComputing =
      use !== null &&
      before !== null &&
      use.usedMs - before.usedMs > COMPUTING_SHARE * (nowMs - before.atMs);
    if (this.isComputing || this.program.isServing()) this.noteActive();
  }
}
