/**
 * Workers run commands, and each belongs to exactly one master. A worker cycles through READY ->
 * ASSIGNMENT -> RESULT -> READY and ends with STOP(token) -> ACK(token). schemas/worker-*.json
 * defines the messages.
 */
import type { AttemptDependencies, Parameters, Usage } from '../records/items/item.ts';
import type { FollowedMap, MapCall } from './map-calls.ts';
import type { OutputDirectory } from './results.ts';
import type { FlockstepError } from '../errors/errors.ts';

export interface Assignment {
  readonly item: string;
  readonly token: number;
  /** The item's name, for the log. */
  readonly name?: string | null;
  /** The program and its arguments, with placeholders replaced. */
  readonly argv: readonly string[];
  /** The absolute working directory, which is made if absent. Default: that of the master. */
  readonly directory?: string;
  /** Extra environment (FLOCKSTEP_ITEM, FLOCKSTEP_TOKEN, FLOCKSTEP_INPUT, FLOCKSTEP_OUT). */
  readonly environment: Readonly<Record<string, string>>;
  /** 0 means no timeout. */
  readonly timeoutMs: number;
  /** Above this resident memory, the command and its descendants are killed. */
  readonly memoryBytes?: number;
  /** How many processors the command has, if items differ in that. Otherwise 0 or absent. */
  readonly cpus?: number;
  /** Above this resident memory, the command is named in a warning. */
  readonly reservedBytes?: number;
  /** How many devices the command gets, if items differ in that. */
  readonly gpus?: number;
  /** With `gpus`: their positions among the devices of the master. */
  readonly devices?: readonly number[];
  /** Where to write output that is too long for the result. If omitted, that output is dropped. */
  readonly spool?: OutputSpool;
}

/**
 * The files `stdout` and `stderr`. Each is created only if its stream exceeds STDOUT_KEPT_BYTES.
 */
export interface OutputSpool {
  /** An absolute path on this host, created when needed. */
  readonly directory: string;
  /**
   * How much of each stream's beginning is kept. Of the rest, only the end is kept
   * (base/records/output-cut.ts).
   */
  readonly bytesMax: number;
}

export interface StreamDigest {
  readonly bytes: number;
  /** SHA-256 of the whole stream, including bytes that were not kept. */
  readonly sha256: string;
  /** The result holds only a part of the stream. A spool file may hold more. */
  readonly truncated: boolean;
}

export interface CommandResult {
  readonly worker: number;
  readonly item: string;
  readonly token: number;
  /** Null if the command was ended by a signal or never started. */
  readonly exitStatus: number | null;
  readonly signal: string | null;
  readonly timedOut: boolean;
  /** The command was killed because it was above `Assignment.memoryBytes`. */
  readonly exceededMemory?: true;
  /** Why the command could not be started, as the text of an errno. */
  readonly startError: string | null;
  readonly durationMs: number;
  readonly stdout: StreamDigest;
  readonly stderr: StreamDigest;
  /** Standard output, kept up to the configured bound, as base64. */
  readonly stdoutBase64: string;
  /** Standard error, kept in the same way. */
  readonly stderrBase64?: string;
  /** The last RESULT_TAIL_BYTES of each stream. Always present if the stream is truncated. */
  readonly stdoutTailBase64?: string;
  readonly stderrTailBase64?: string;
  /** Unix milliseconds, for display. */
  readonly startedAt?: number;
  /** The size of each stream's spool file, or null if it has none. */
  readonly spooled?: { readonly stdout: number | null; readonly stderr: number | null };
  /** A full disk, or a momentary error of the file system, that has cut a spool file short. */
  readonly spoolErrno?: string;
  /** The reason that the worker gave for failing the item. */
  readonly failed?: string;
  /** The attempt has failed because a program cannot run on this host, whatever the item is. */
  readonly isOfHost?: true;
  /** The worker returned the item without attempting it. */
  readonly released?: true;
  /**
   * `killAll` interrupted the command. It has neither finished nor failed, whatever the other
   * fields say.
   */
  readonly isStopped?: true;
  /** With `isStopped`, in an exploration: the master has stopped before it had kept the children. */
  readonly hasLostChildren?: true;
  /**
   * The signal that was sent to the job's processes from outside while the command ran. The item is
   * not done.
   */
  readonly interruptedBy?: string;
  /** The command left processes running that outlasted the grace period and were killed. */
  readonly leftoversKilled?: true;
  /**
   * The command's permit expired while it was in a system call or had a file open for writing. That
   * write may reach the server although the command never resumed.
   */
  readonly mayWriteLate?: true;
  /**
   * The command was ended by SIGKILL just when the kernel's out-of-memory killer ended a process.
   */
  readonly lackedMemory?: true;
  /** Processor time and peak memory, as far as they could be measured. */
  readonly usage?: Usage;
  /** The master adds these when the command has ended. */
  readonly versions?: AttemptDependencies;
  /** The directories below {out}, which the master adds when it has listed them. */
  readonly directories?: OutputDirectory[];
}

/** An input that a worker submits while the job runs. */
export interface BroughtInput {
  readonly name: string | null;
  /** A path on this host, or the bytes. */
  readonly content: { readonly path: string } | { readonly bytes: Uint8Array };
}

export type Brought =
  | { readonly kind: 'added' | 'known'; readonly item: string; readonly bytes: number }
  | { readonly kind: 'refused'; readonly text: string };

/**
 * The outcome of an attempt. 'published' means that its result is stored, and 'duplicate' that
 * another result came first. 'failed' is final, 'retried' gets another attempt, and 'stale' means that
 * the item has passed to another holder.
 */
export type Settlement = 'published' | 'duplicate' | 'stale' | 'failed' | 'retried' | 'released';

export interface WorkerEvents {
  /** Takes back an idle worker until its next `ready`. False if an assignment is on its way. */
  recall?(worker: number): boolean;
  /** The worker is idle and can take an assignment. */
  ready(worker: number): void;
  result(result: CommandResult): void;
  /**
   * The worker host died, or `cause` keeps the workers from starting. This is fatal for the master.
   */
  died(reason: string, cause?: FlockstepError): void;
  /** Adds an input as an item, once per content. Rejects if the job ends first. */
  bring?(input: BroughtInput): Promise<Brought>;
  /** Adds the calls of a map as items, for a pool that has `wants`. */
  follow?(calls: readonly MapCall[]): Promise<FollowedMap>;
}

/** The lease of a result, with the name and parameters of its item. */
export interface SettledLease {
  readonly item: string;
  readonly token: number;
  readonly name?: string | null;
  readonly parameters?: Parameters;
  /** Its position in the present list of inputs, if that differs from the parameter "#". */
  readonly position?: number;
}

export interface ShutdownOutcome {
  readonly clean: boolean;
  readonly acknowledged: number[];
  readonly pending: number[];
  readonly quarantinedAcks: number;
  readonly communicationErrors: number;
  readonly elapsedMs: number;
}

/** Keeps the starts of commands apart. One lease at a time has the turn to start. */
export interface StartTurns {
  /** The time after which to ask again, or 0 if `take` may succeed now. */
  waitMs(): number;
  /** Gives this lease the turn. Returns false if it is too early for that. */
  take(lease: Pick<Assignment, 'item' | 'token'>): boolean;
  /**
   * Ends the lease's turn, if it has one, and begins the delay until the next turn. The pool calls this
   * for each lease that it is assigned.
   */
  end(lease: Pick<Assignment, 'item' | 'token'>): void;
}

export interface WorkerPool {
  /** Workers are numbered 1..size. */
  readonly size: number;
  /**
   * The master calls `start` only once the job has an open item. So a run that has nothing to do
   * calls `shutdown` alone, and any run may call it before `start` has resolved.
   */
  readonly startsOnDemand?: boolean;
  /** The master takes a turn before each `assign`. */
  readonly turns?: StartTurns | undefined;
  /** Disables prefetching, because a worker that is ready now may never ask for another item. */
  readonly takesNoneAhead?: boolean;
  /**
   * `assign` may be called for a worker that has been ready once and is busy now. The pool starts the
   * assignment after the worker's earlier ones, or returns it as `released` if it waits too long.
   */
  readonly queuesAssignments?: boolean;
  /**
   * The workers add inputs, so each run also selects those that they added in earlier runs [P-165].
   * Default: true if the pool has `expectsInputs`.
   */
  readonly bringsInputs?: boolean;
  /**
   * True while the workers may submit more inputs. The job is then not over, whatever the ledger
   * says.
   */
  expectsInputs?(): boolean;
  /**
   * Whether a ready worker would take this item. The master claims no others, but may assign one that
   * was wanted when it was claimed. Default: every item.
   */
  wants?(item: string): boolean;
  /** Called with the outcome of each result, once that outcome is durable. */
  settled?(lease: SettledLease, settlement: Settlement): void;
  /** Resolves when every worker is up. `ready` fires for each. */
  start(events: WorkerEvents): Promise<void>;
  assign(worker: number, assignment: Assignment): void;
  /**
   * A new directory on the host's own disk, which exists until the next assignment has ended. Null
   * if the job needs none.
   */
  scratch?(): string | null;
  /**
   * Ends every running command: TERM, then KILL, to all its descendants. Results are still
   * reported.
   */
  killAll(): void;
  /**
   * Like `killAll`, for the command of one lease, if it has one. Without this, the command of a
   * cancelled item runs to its end.
   */
  kill?(lease: Pick<Assignment, 'item' | 'token'>): void;
  /**
   * Lets the commands run for this much longer. When the time is up, the pool suspends them without the
   * master's help, until the next call. It kills suspended commands without resuming them. There is no
   * limit before the first call, which may precede `start`.
   */
  permitRunning?(forMs: number): void;
  /** With `queuesAssignments`: returns each assignment that has not started as `released`. */
  releaseQueued?(): void;
  /**
   * Takes every worker through READY -> STOP -> matching ACK within `graceMs` (0 means one poll).
   * The worker host has exited when this resolves.
   */
  shutdown(options: { seed: string; graceMs: number }): Promise<ShutdownOutcome>;
}

/** Follows the attempts of one master, from the end of each command to its durable outcome. */
export interface AttemptListener {
  /** The master starts no command before this has resolved. */
  begin(master: { readonly epoch: string; readonly incarnation: string }): Promise<void>;
  commandEnded(assignment: Assignment, result: CommandResult): void;
  settled(lease: SettledLease, settlement: Settlement): void;
}
