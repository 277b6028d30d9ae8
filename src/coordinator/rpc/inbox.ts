/**
 * Tracks the incoming calls of a replier (the callee side of RPC), and decides when each is read
 * and evaluated. A caller keeps a call announced, that is, visible to the replier, until it has
 * received the answer: a reply or a refusal.
 *
 * An answered call is not evaluated again while it stays announced, unless its text changes. A
 * refused call therefore cannot be executed later, when the reason for the refusal is gone.
 *
 * A caller may fail to withdraw a call that has become obsolete. After LINGER_MS, such a call is
 * quarantined (moved aside and ignored). A call is obsolete in two cases:
 * - It was refused.
 * - Its reply was superseded, because the caller has sent its next call in the same RPC slot.
 *
 * Each poll handles a limited number of calls per sender, so that a busy sender cannot starve the
 * others.
 */
import { messageOf } from '../../base/errors/errors.ts';
import type { Log } from '../../base/ports/log.ts';
import type { Announcement, MailPort } from '../../base/ports/mail.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import type { Arrival } from './rules/replier/state.ts';

/** The maximum number of calls from one sender that are handled per poll. */
const CALLS_PER_POLL_MAX = 64;
/**
 * The backoff for rereading a call that seems torn (partially written), or is announced but not yet
 * visible.
 */
const REREAD_MS_MIN = 20;
const REREAD_MS_MAX = 1_000;
/** The backoff for checking whether an answered call has changed while it stays announced. */
const RECHECK_MS_MIN = 1_000;
const RECHECK_MS_MAX = 30_000;
/** How long a call may stay announced after it was refused or its reply was superseded. */
export const LINGER_MS = 60_000;

interface Entry {
  readonly call: Announcement;
  state:
    /** Handed to the replier for evaluation, and not yet answered. */
    | 'taken'
    | 'replied'
    /** Refused, or its reply was superseded. The call is quarantined after LINGER_MS. */
    | 'over'
    /** The text seems partially written, and may still be completed. */
    | 'torn'
    /** Announced, but its file is not visible yet. */
    | 'absent'
    /** Waiting to be evaluated, for the first time or again. */
    | 'again'
    /** No longer announced, but its procedure is still running. */
    | 'gone'
    /** Quarantined. */
    | 'aside';
  /**
   * The last characters of the call's text as last read, used to detect changes. A call ends with
   * its own digest, so there is no need to store all of it.
   */
  seen: string | null;
  /** When the call was first seen, or was last answered or found torn. */
  sinceMs: number;
  /** When to read the call next. */
  dueMs: number;
  /** The current backoff delay. */
  pauseMs: number;
  /**
   * True while a call with this name is executing, even if the announced text has changed since the
   * execution began.
   */
  isRunning: boolean;
  /** How many times its procedure has thrown. */
  throws: number;
  /** The number of the last poll in which the call was announced. */
  round: number;
}

/** A call that has been read and is ready to be evaluated. */
export interface DueCall extends Arrival {
  /**
   * True if the text seemed torn but has not changed for `growMs`, so it must be evaluated as it
   * is.
   */
  readonly isStable: boolean;
}

export interface InboxContext {
  readonly mail: MailPort;
  readonly log: Log;
  /** The size limit of a call. */
  readonly bytesMax: number;
  /** How long to wait for text that seems torn to become complete. */
  readonly growMs: number;
  /** Called when a call is no longer announced. */
  readonly gone: (from: string, name: string) => void;
  /**
   * Whether the reply to this call is still published, rather than superseded by a later call in
   * the same RPC slot.
   */
  readonly isHeld: (from: string, name: string) => boolean;
  /** Called when an answered call is still announced, because its reply may have been lost. */
  readonly repeat: (from: string, name: string) => void;
}

const tailOf = (reading: DueCall['mail']): string =>
  reading.kind === 'text' ? reading.text.slice(-80) : `${reading.bytes}`;

const keyOf = (from: string, name: string): string => `${from} ${name}`;

export class CallInbox {
  private readonly context: InboxContext;
  private readonly entries = new Map<string, Entry>();
  private readonly pendingMoves = new Set<Promise<void>>();
  private pollNumber = 0;
  quarantinedCount = 0;

  constructor(context: InboxContext) {
    this.context = context;
  }

  /** Passes each announced call that is due to `take`. Returns the time of the next poll. */
  poll(nowMs: number, take: (picked: DueCall) => void): number {
    const taken = new Map<string, number>();
    let nextMs = Infinity;
    this.pollNumber += 1;
    for (const call of this.context.mail.announced()) {
      if (call.kind !== 'call') continue;
      const entry = this.entries.get(keyOf(call.from, call.name));
      if (entry !== undefined) {
        entry.round = this.pollNumber;
        // The call is announced again, perhaps with different text.
        if (entry.state === 'gone') entry.dueMs = nowMs;
        if (entry.dueMs > nowMs) {
          nextMs = Math.min(nextMs, entry.dueMs);
          continue;
        }
      }
      const count = taken.get(call.from) ?? 0;
      if (count >= CALLS_PER_POLL_MAX) {
        nextMs = nowMs;
        continue;
      }
      taken.set(call.from, count + 1);
      this.consider(entry ?? this.createEntry(call, nowMs), nowMs, take);
    }
    this.forgetGone();
    return nextMs;
  }

  /** Records that a call has begun to execute. */
  began(from: string, name: string, nowMs: number): void {
    const entry = this.entries.get(keyOf(from, name));
    if (entry === undefined) return;
    entry.isRunning = true;
    this.backOff(entry, nowMs, REREAD_MS_MIN);
  }

  /** Records that a call has finished executing. */
  ended(from: string, name: string): void {
    const entry = this.entries.get(keyOf(from, name));
    if (entry !== undefined) entry.isRunning = false;
  }

  /** Records that a call was answered. */
  answered(from: string, name: string, as: 'reply' | 'refusal', nowMs: number): void {
    const entry = this.entries.get(keyOf(from, name));
    if (entry === undefined) return;
    entry.state = as === 'reply' ? 'replied' : 'over';
    this.backOff(entry, nowMs, RECHECK_MS_MIN);
    entry.sinceMs = nowMs;
  }

  /** Records that a call seems torn. It is not answered until it changes or `growMs` has passed. */
  torn(from: string, name: string, nowMs: number): void {
    const entry = this.entries.get(keyOf(from, name));
    if (entry === undefined) return;
    entry.sinceMs = nowMs;
    entry.state = 'torn';
    this.backOff(entry, nowMs, REREAD_MS_MIN, this.context.growMs);
  }

  /** Records that the call's procedure threw, and returns how many times it has thrown. */
  threw(from: string, name: string): number {
    const entry = this.entries.get(keyOf(from, name));
    if (entry === undefined) return 1;
    entry.throws += 1;
    return entry.throws;
  }

  /** Schedules another evaluation of a call whose procedure threw. Each throw doubles the delay. */
  scheduleRetry(from: string, name: string, nowMs: number): void {
    const entry = this.entries.get(keyOf(from, name));
    if (entry === undefined) return;
    entry.state = 'again';
    entry.dueMs = nowMs + REREAD_MS_MIN * 2 ** entry.throws;
  }

  /** Leaves a call unanswered, to be evaluated again after a backoff. */
  defer(from: string, name: string, nowMs: number): void {
    const entry = this.entries.get(keyOf(from, name));
    if (entry === undefined) return;
    entry.state = 'again';
    this.backOff(entry, nowMs, REREAD_MS_MIN);
  }

  setAside(from: string, name: string): void {
    const entry = this.entries.get(keyOf(from, name));
    if (entry !== undefined) this.moveAside(entry);
  }

  /** Quarantines the answered calls of a session that has ended, other than `except`. */
  setAsideSession(from: string, session: string, except: string): void {
    for (const entry of this.entries.values()) {
      const { call, state } = entry;
      const isOfSession = call.from === from && call.name.startsWith(`${session}.`);
      const isAnswered = state === 'replied' || state === 'over';
      if (isOfSession && isAnswered && call.name !== except) this.moveAside(entry);
    }
  }

  /** Forgets all calls, so that they are evaluated again. */
  clear(): void {
    this.entries.clear();
  }

  async settled(): Promise<void> {
    while (this.pendingMoves.size > 0) await Promise.all(this.pendingMoves);
  }

  private createEntry(call: Announcement, nowMs: number): Entry {
    const entry: Entry = {
      call,
      state: 'again',
      seen: null,
      sinceMs: nowMs,
      dueMs: nowMs,
      pauseMs: 0,
      isRunning: false,
      throws: 0,
      round: this.pollNumber,
    };
    this.entries.set(keyOf(call.from, call.name), entry);
    return entry;
  }

  /**
   * Schedules the next read of a call, with exponential backoff. `leastMs` is the shortest delay,
   * and also determines the longest:
   * - With RECHECK_MS_MIN, for an answered call, the delay doubles up to RECHECK_MS_MAX.
   * - With REREAD_MS_MIN, for any other call, it doubles up to REREAD_MS_MAX.
   *
   * `limitMs` keeps the backoff from overshooting a timeout that runs from the entry's `sinceMs`:
   * the read is due no later than `sinceMs + limitMs`.
   */
  private backOff(entry: Entry, nowMs: number, leastMs: number, limitMs = Infinity): void {
    const mostMs = leastMs === RECHECK_MS_MIN ? RECHECK_MS_MAX : REREAD_MS_MAX;
    entry.pauseMs = Math.min(Math.max(leastMs, 2 * entry.pauseMs), mostMs);
    entry.dueMs = Math.min(nowMs + entry.pauseMs, entry.sinceMs + limitMs);
  }

  /**
   * Reads a call that is due. Then either passes it to `take` for evaluation, schedules another
   * read, or quarantines it.
   */
  private consider(entry: Entry, nowMs: number, take: (picked: DueCall) => void): void {
    const { mail, bytesMax, growMs, isHeld, repeat } = this.context;
    const { from, name } = entry.call;
    const isObsolete = entry.state === 'over' || (entry.state === 'replied' && !isHeld(from, name));
    if (isObsolete && nowMs - entry.sinceMs >= LINGER_MS) return this.moveAside(entry);
    const reading = mail.read(entry.call, bytesMax);
    if (reading.kind === 'odd') return this.moveAside(entry);
    if (reading.kind === 'absent') {
      if (entry.state === 'again') entry.state = 'absent';
      return this.backOff(entry, nowMs, REREAD_MS_MIN);
    }
    const isSame = tailOf(reading) === entry.seen;
    if (isSame && entry.isRunning) return this.backOff(entry, nowMs, REREAD_MS_MIN);
    if (isSame && isObsolete) return this.backOff(entry, nowMs, RECHECK_MS_MIN, LINGER_MS);
    // Repeat the reply without evaluating the call again. Evaluation would let an abandoned call
    // file keep its sender's session alive.
    if (isSame && entry.state === 'replied') {
      repeat(from, name);
      return this.backOff(entry, nowMs, RECHECK_MS_MIN);
    }
    const isStable = entry.state === 'torn' && nowMs - entry.sinceMs >= growMs;
    if (isSame && entry.state === 'torn' && !isStable)
      return this.backOff(entry, nowMs, REREAD_MS_MIN, growMs);
    if (!isSame) entry.pauseMs = 0;
    entry.seen = tailOf(reading);
    if (entry.state !== 'torn') entry.state = 'taken';
    entry.dueMs = Infinity;
    take({ from, name, mail: reading, isStable });
  }

  /** Forgets the calls that the current poll did not find announced, unless they are running. */
  private forgetGone(): void {
    for (const entry of this.entries.values()) {
      if (entry.round === this.pollNumber) continue;
      const { from, name } = entry.call;
      if (!entry.isRunning) this.entries.delete(keyOf(from, name));
      else if (entry.state === 'gone') continue;
      // The `gone` callback withdraws the answers that are published under this name. A running
      // call has no reply yet, but still needs the callback: a different call may have been sent
      // under the same name and refused, and that refusal must be withdrawn.
      entry.state = 'gone';
      entry.seen = null;
      this.context.gone(from, name);
    }
  }

  private moveAside(entry: Entry): void {
    if (entry.state === 'aside') return;
    const { mail, log, gone } = this.context;
    const { from, name } = entry.call;
    entry.state = 'aside';
    entry.dueMs = Infinity;
    this.quarantinedCount += 1;
    gone(from, name);
    const moving = mail.setAside(entry.call).catch((error: unknown) => {
      ignoreFailure(error);
      log.warn(
        { from, name, error: messageOf(error) },
        `ignoring an invalid call file from ${from}. You can delete the file; an ` +
          'attempt to move it aside failed',
      );
    });
    this.pendingMoves.add(moving);
    void moving.then(() => this.pendingMoves.delete(moving));
  }
}
