/**
 * The fixture interface for the slot-table conformance tests, or rows (slot-conformance.md). A
 * world contains a replier (callee) and its callers' mailboxes, and exposes some of the replier's
 * state.
 *
 * Each row runs at three levels: on the pure functions, over a simulated directory, and in a child
 * process over a real directory. Every operation must therefore work from outside the replier's
 * process.
 */
import type { MailKind } from '../../src/base/ports/mail.ts';
import type { Reply } from '../../src/base/records/generated/reply.ts';
import { isLong } from '../support/long.ts';

export type Level = 'pure' | 'folder' | 'processes';

export interface WorldOptions {
  readonly slotsMax?: number;
  readonly operationsMax?: number;
  readonly requestBytesMax?: number;
  readonly replyBytesMax?: number;
  readonly cachedReplyBytesMax?: number;
  readonly clientsMax?: number;
  readonly sessionsPerClientMax?: number;
  readonly slotBudget?: number;
  readonly leaseMs?: number;
  readonly graceMs?: number;
  readonly persistent?: boolean;
  readonly afterRestart?: 'reanimate' | 'dead';
  /** The cluster key. Without one, calls and replies are not signed. */
  readonly key?: Uint8Array;
}

export const WORLD_DEFAULTS = {
  slotsMax: 16,
  operationsMax: 16,
  requestBytesMax: 65_536,
  replyBytesMax: 65_536,
  cachedReplyBytesMax: 65_536,
  clientsMax: 2_500,
  sessionsPerClientMax: 8,
  slotBudget: 1_024,
  leaseMs: 90_000,
  graceMs: 10_000,
  persistent: true,
  afterRestart: 'reanimate',
} as const;

/** The replier's endpoint in every world. */
export const REPLIER = 'rank-0';

/** The answer that the replier published for one call. */
export interface SeenAnswer {
  readonly as: 'reply' | 'refusal';
  readonly reply: Reply;
}

export interface SlotLook {
  /** A hash of the stored slot record, in any unambiguous encoding. */
  readonly hash: string;
  readonly state: string;
  readonly sequence: number;
  /** The size of the cached reply body. */
  readonly bytes: number;
}

export interface ClientLook {
  readonly hash: string;
  readonly confirmed: boolean;
  /** Measured on the replier's clock, so it is useful only for detecting a renewal. */
  readonly leaseRenewedAtMs: number;
}

export interface Totals {
  readonly clients: number;
  readonly sessions: number;
  /** The total size of the cached reply bodies, recomputed from the slots. */
  readonly cachedBytes: number;
  /** The number of replies currently published, to all callers. */
  readonly replies: number;
  readonly refusals: number;
  /** The number of messages discarded as invalid so far. */
  readonly noise: number;
}

export interface PostOptions {
  /**
   * How many times the call appears in one poll. 2 simulates two workers that process the same
   * listing.
   */
  readonly copies?: number;
}

/** Operations that are available only at the levels that use files. */
export interface FileLevel {
  readonly kinds: readonly ('folder' | 'link' | 'pipe')[];
  put(from: string, kind: MailKind, file: string, text: string): Promise<void>;
  /** Creates a directory, symbolic link or pipe where a regular file is expected. */
  putOdd(
    from: string,
    kind: MailKind,
    file: string,
    what: 'folder' | 'link' | 'pipe',
  ): Promise<void>;
  read(from: string, kind: MailKind, file: string): Promise<string | null>;
  names(from: string, kind: MailKind): Promise<readonly string[]>;
  remove(from: string, kind: MailKind, file: string): Promise<void>;
  /** Counts the answers whose file already existed with different contents. */
  alarms(): Promise<number>;
  /**
   * Returns the contents of the journal's files, by relative path. Modify the files only while the
   * replier is down.
   */
  journal(): Promise<ReadonlyMap<string, string>>;
  /** Writes a journal file, or removes it if `text` is null. */
  putJournal(name: string, text: string | null): Promise<void>;
  kill(): Promise<void>;
  /**
   * Restarts the replier, and kills it at crash point number `act` of its startup. Returns false if
   * startup has fewer crash points.
   */
  restartAndKill(act: number): Promise<boolean>;
}

/** Injects faults into the replier's directory listings and file operations. */
export interface ScriptLevel {
  /**
   * Sets how many times this call appears in each listing. 0 hides it, and null restores normal
   * behaviour.
   */
  show(name: string, times: number | null): void;
  /** Makes listings show a call that does not exist. */
  ghost(from: string, name: string): void;
  /**
   * Makes the next `times` operations of this kind on the journal or the mailboxes fail. Earlier
   * rules stay in effect.
   */
  fail(rule: {
    readonly operation: string;
    readonly errno: string;
    readonly effect: 'before' | 'after';
    readonly where: 'journal' | 'mail';
    readonly times: number;
  }): void;
  /** How many operations have failed so far. */
  failures(): number;
  /** Removes all failure rules. */
  heal(): void;
  /** Lets the replier poll once and finish the resulting work, without advancing its clock. */
  round(): Promise<void>;
}

export interface RowWorld {
  readonly files?: FileLevel;
  readonly script?: ScriptLevel;
  readonly level: Level;
  readonly epoch: string;
  readonly options: Required<Omit<WorldOptions, 'key'>> & Pick<WorldOptions, 'key'>;
  /**
   * How long the replier waits for a partly written call to be completed before refusing or
   * discarding it.
   */
  readonly growMs: number;

  /**
   * Puts a call in the mailbox of `from` and announces it. Posting under the same name again is a
   * retry.
   */
  post(from: string, name: string, text: string, options?: PostOptions): Promise<void>;
  /** Posts a sparse file of the given size, which contains no data. */
  postSparse(from: string, name: string, bytes: number): Promise<void>;
  /** Writes a file into the caller's replies directory instead of its calls directory. */
  postAmongReplies(from: string, name: string, text: string): Promise<void>;
  /** Runs the replier until all remaining work is waiting for the clock or for `release`. */
  settle(): Promise<void>;
  /** Returns the currently published answer to this call, or null. */
  answerTo(from: string, name: string): Promise<SeenAnswer | null>;
  /** Removes a call and its reply or refusal, as happens when the caller has read the answer. */
  withdraw(from: string, name: string): Promise<void>;

  slot(session: string, slot: number): Promise<SlotLook | null>;
  client(clientId: string): Promise<ClientLook | null>;
  /**
   * Counts the side effects, of any kind, of calls with this work digest (a hash of what a call
   * asks for). An empty digest counts the effects of all calls.
   */
  effects(workDigest: string): Promise<number>;
  totals(): Promise<Totals>;

  /** Advances the replier's monotonic clock. */
  advance(ms: number): Promise<void>;
  /** Shifts the wall clock and file timestamps by `ms`. */
  jumpWallClock(ms: number): Promise<void>;
  /**
   * Makes the test procedures that are blocked at the named gate return or throw. If none is
   * blocked, this applies to the next one to arrive.
   */
  release(gate: string, how: 'return' | 'throw'): Promise<void>;
  /** Makes the replier crash just before or just after its next durable commit. */
  crashAtCommit(when: 'before' | 'after'): Promise<void>;
  /** Kills the replier if it is still running, and restarts it from its journal after `awayMs`. */
  restart(options?: { readonly awayMs?: number }): Promise<void>;
  /** Sets whether the replier answers requests for new sessions with DELAY. */
  delay(isDelaying: boolean): Promise<void>;
  setTarget(session: string, target: number): Promise<void>;
  enforce(session: string): Promise<void>;
  /** Durably sets a slot's sequence number, as if the slot had been used that many times. */
  presetSlot(session: string, slot: number, sequence: number): Promise<void>;
  /** Sets the last `create-session` sequence number of an unused client. */
  presetCreation(clientId: string, sequence: number): Promise<void>;

  /** Creates another world of the same level, which ends together with this one. */
  other(options: WorldOptions): Promise<RowWorld>;
  close(): Promise<void>;
}

export interface Row {
  /** The row's name in test/vectors/slot-conformance.json. */
  readonly name: string;
  readonly options?: WorldOptions;
  /** The levels at which this row cannot run, each with the reason. */
  readonly notAt?: Partial<Record<Level, string>>;
  run(world: RowWorld): Promise<void>;
}

/**
 * Whether a row runs the full number of iterations that the conformance table specifies, instead of
 * a reduced number.
 */
export const isFullSize = ({ level }: RowWorld): boolean => isLong && level !== 'processes';
