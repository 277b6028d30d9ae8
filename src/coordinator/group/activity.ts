/**
 * Tracks whether a member's program is idle, and which operations it is waiting for.
 *
 * A pending operation does not prove that the program is idle, because it may compute while a
 * receive is pending. The program is idle while it has a pending operation, starts and completes no
 * others, serves no call and uses no CPU time. A receive that is retried immediately after each
 * timeout counts as one continuous wait.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { AgentRequestOf } from '../wire/messages.ts';

export type GroupOperation = AgentRequestOf<
  'call' | 'exchange' | 'recover' | 'iterate' | 'send' | 'receive' | 'probe' | 'lock'
>;

export interface ProcessUse {
  /** The CPU time that the process has used so far. */
  readonly usedMs: number;
  /** The process is suspended, for example by SIGSTOP. */
  readonly isStopped: boolean;
}

/**
 * The signs of activity, other than group operations, that the agent can observe in its program.
 */
export interface ProgramObserver {
  /** Whether the program has requested an item and currently holds none. */
  readonly awaitsItem: () => boolean;
  /**
   * Whether the program is running a procedure for another member, or has declared that it relays
   * messages for other processes. A relaying program never counts as idle, because it decides for
   * itself when those processes are stuck.
   */
  readonly isServing: () => boolean;
  /** Returns null if the program's process cannot be inspected. */
  readonly processUse: () => ProcessUse | null;
}

interface HeldLocks {
  /** Each lock is identified by the id of the request that acquired it. */
  readonly held: readonly { readonly id: number }[];
}

/** An operation that the program has been waiting for since the time `sinceMs`. */
export interface LongWait {
  readonly request: GroupOperation;
  readonly sinceMs: number;
}

/** A wait appears in the member's state file only once it has lasted this long. */
export const LONG_WAIT_MS = 2_000;
/**
 * The program counts as computing above this fraction of one CPU. An idle program uses far less.
 */
const COMPUTING_SHARE = 0.05;
/**
 * A receive that starts within this time after the program abandoned the previous receive counts as
 * a retry. A program that does real work in between takes longer.
 */
const RETRY_GAP_MS = 50;
/**
 * A poll is a probe that finds no message, or a receive that the program abandons. Polls that are
 * further apart than this do not count as one continuous wait.
 */
const POLL_GAP_MS = 10_000;

type Poll = AgentRequestOf<'receive' | 'probe'>;

const keyOf = ({ view, from, member, tag }: Poll): string => [view, member ?? from, tag].join();

export class ProgramActivity {
  /** Whether the process was suspended at the last sample. */
  isStopped = false;
  /** Whether the process used significant CPU time between the last two samples. */
  private isComputing = false;
  private readonly clock: Clock;
  private readonly program: ProgramObserver;
  private readonly locks: HeldLocks;
  /** The start time of each pending operation, oldest first. */
  private readonly pending = new Map<GroupOperation, number>();
  /** The messages that the program keeps polling for without success. */
  private readonly polls = new Map<string, LongWait & { readonly lastMs: number }>();
  /** When the program was last active. `idleMs` counts from here. */
  private activeAtMs: number;
  /** When the program was last active. Unlike `activeAtMs`, this does not count probes. */
  private workedAtMs: number;
  /** When the program last abandoned a receive. */
  private gaveUpAtMs = Number.NEGATIVE_INFINITY;
  private lastSample: { readonly atMs: number; readonly usedMs: number } | null = null;

  constructor(clock: Clock, program: ProgramObserver, locks: HeldLocks) {
    this.clock = clock;
    this.program = program;
    this.locks = locks;
    this.activeAtMs = clock.now();
    this.workedAtMs = this.activeAtMs;
  }

  /** How long the program has been idle. */
  get idleMs(): number {
    const isWaiting = this.pending.size > 0 || this.program.awaitsItem();
    const isBusy = this.isComputing || this.program.isServing() || this.hasWorkingHolder;
    return isWaiting && !isBusy ? this.clock.now() - this.activeAtMs : 0;
  }

  /**
   * Whether some of the program's tasks are waiting for locks while another task holds a lock and
   * is not blocked on a group operation. That task will eventually release its lock, even if it
   * uses no CPU in the meantime (for example, during a download).
   */
  private get hasWorkingHolder(): boolean {
    const blocked = new Set<number>();
    for (const request of this.pending.keys()) {
      if (request.type !== 'lock') return false;
      // `inside` lists the locks that the waiting task already holds.
      for (const id of request.inside ?? []) blocked.add(id);
    }
    return this.locks.held.some(({ id }) => !blocked.has(id));
  }

  /** How long the program had done nothing but poll, at the time of its last poll. */
  get pollingMs(): number {
    let longestMs = 0;
    for (const { sinceMs, lastMs } of this.polls.values())
      longestMs = Math.max(longestMs, lastMs - Math.max(sinceMs, this.workedAtMs));
    return longestMs;
  }

  /**
   * When the program became idle while waiting for an item. Null if it is not waiting for one, or
   * has been idle for less than `LONG_WAIT_MS`.
   */
  get claimSinceMs(): number | null {
    return this.program.awaitsItem() && this.idleMs >= LONG_WAIT_MS ? this.activeAtMs : null;
  }

  /**
   * The operations and polling loops that have lasted at least `LONG_WAIT_MS`. A polling loop is
   * reported as a probe.
   */
  get longWaits(): LongWait[] {
    const nowMs = this.clock.now();
    const operations = Array.from(this.pending, ([request, sinceMs]) => ({ request, sinceMs }));
    return [
      ...operations.filter(({ sinceMs }) => nowMs - sinceMs >= LONG_WAIT_MS),
      ...[...this.polls.values()].filter(({ sinceMs, lastMs }) => lastMs - sinceMs >= LONG_WAIT_MS),
    ];
  }

  noteActive(): void {
    this.activeAtMs = this.clock.now();
    this.workedAtMs = this.activeAtMs;
  }

  begin(request: GroupOperation): void {
    const nowMs = this.clock.now();
    if (request.type !== 'receive' && request.type !== 'probe') this.noteActive();
    else if (request.type === 'probe' || nowMs - this.gaveUpAtMs > RETRY_GAP_MS)
      this.activeAtMs = nowMs;
    this.pending.set(request, nowMs);
  }

  /**
   * Records the end of an operation. `isUnsuccessful` means that a probe found nothing, or that the
   * program abandoned a receive.
   */
  end(request: GroupOperation, isUnsuccessful: boolean): void {
    const nowMs = this.clock.now();
    const beganMs = this.pending.get(request) ?? nowMs;
    this.pending.delete(request);
    if (request.type !== 'receive' && request.type !== 'probe') return this.noteActive();
    if (!isUnsuccessful) {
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
    const before = this.lastSample;
    this.lastSample = use && { atMs: nowMs, usedMs: use.usedMs };
    this.isStopped = use?.isStopped === true;
    this.isComputing =
      use !== null &&
      before !== null &&
      use.usedMs - before.usedMs > COMPUTING_SHARE * (nowMs - before.atMs);
    if (this.isComputing || this.program.isServing()) this.noteActive();
  }
}
