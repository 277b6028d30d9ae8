/**
 * The interface to a batch system, used by `submit` and by any master that runs in a batch job.
 * Every failed request throws E_BATCH with the cause.
 *
 * A submission is the stored state of one `flockstep submit`. Each of its batch jobs has a ticket:
 * a numbered record that authorizes it to run (tickets.ts).
 */
import type { Environment } from '../../base/records/environment.ts';
import type { Resources } from '../../base/records/items/needs.ts';
import type { Queue, Submission } from '../../base/records/record-kinds.ts';

export type BatchJob = Queue['jobs'][number];

/**
 * Why a batch job waits. `isStuck` means that it will never start, and `remedy` is advice for the
 * user.
 */
export type QueueWait = Pick<BatchJob, 'reason' | 'isStuck' | 'remedy'>;

/** The `reason` value for a running batch job that the batch system has suspended. */
export const SUSPENDED = 'suspended';

/** The resources that the user requests for each node. */
export interface AllocationRequest {
  readonly timeMs?: number | undefined;
  readonly partition?: string | undefined;
  readonly account?: string | undefined;
  readonly cpus?: number | undefined;
  readonly gpus?: number | undefined;
  /**
   * The most CPUs, memory and GPUs that any single item needs. The batch job must get at least this
   * much, so when it requests a whole node, that node must be large enough. A value is 0 if the
   * items do not specify it, and never exceeds `cpus` or `gpus` if those are given.
   */
  readonly least: { readonly cpus: number; readonly memoryBytes: number; readonly gpus: number };
  /**
   * The memory needed to keep all `cpus` busy, plus an allowance for the master. Set only if the
   * items specify their memory. A batch job that shares a node should request this, unless native
   * options already set its memory.
   */
  readonly wantedMemoryBytes?: number;
  /** Native options, in the batch system's own syntax. One string may contain several. */
  readonly more: readonly string[];
  /** The absolute path of the directory for the logs. */
  readonly logs: string;
}

export interface AllocationPlan {
  readonly options: readonly string[];
  /**
   * Option lists to try in order if the site rejects `options` because they request all of a node's
   * memory. Each requests less.
   */
  readonly fallbacks?: readonly (readonly string[])[];
  /** The name that the user wants for the batch jobs, if any. */
  readonly name: string | null;
  /** The cluster or server that the user's options or variables choose, if any. */
  readonly cluster?: string | undefined;
  /**
   * True if the log path cannot be passed to the batch system, so the script must open the log
   * itself.
   */
  readonly scriptOpensLog: boolean;
  /** A message for the user if the batch jobs will not match the flags exactly. */
  readonly notice?: string | undefined;
}

/** The fields of a submission that identify its batch jobs, which are matched by user and name. */
export type BatchJobSelector = Pick<Submission, 'name' | 'user' | 'options' | 'cluster'> &
  Partial<Pick<Submission, 'identity'>>;

export interface BatchSubmitOptions {
  /**
   * Must reach the script as the value of `ScriptSyntax.ticket`. Contains only letters, digits and
   * hyphens.
   */
  readonly ticket: string;
  /**
   * True if this batch job replaces an earlier one. Options that delay the first start, such as a
   * begin time or a hold, are then omitted.
   */
  readonly isReplacement?: boolean;
  /** The new batch job starts after these have ended. */
  readonly after?: readonly string[];
  /** The variables that the batch job gets. Default: those of this process. */
  readonly environment?: NodeJS.ProcessEnv | undefined;
}

/** The parts of the batch script, in bash, that differ between batch systems. */
export interface ScriptSyntax {
  /** The variable that holds the id of a batch job. */
  readonly idVariable: string;
  /** Expands to the ticket of the batch job, within double quotes. */
  readonly ticket: string;
  /**
   * Expands to the unique ID of the submission that queued the batch job. Needed for batch systems
   * that do not copy the script when it is submitted: a later submission may put its own script at
   * the same path, so an ID embedded in the script could be wrong.
   */
  readonly identity?: string;
  /** Shell lines that prepare the environment before the master starts. */
  readonly preamble?: string;
  /** A command that puts the running batch job back into the queue, at most `max` times. */
  requeueLine(max: number): string;
}

/**
 * The outcome of a requeue request:
 *
 * - `requeued`: the batch job returns to the queue.
 * - `forbidden`: the batch system, site or user disallows requeueing, so a successor must be
 *   submitted.
 * - A number: the batch job returns to the queue if it exits with this status.
 */
export type Requeue = 'requeued' | 'forbidden' | number;

/**
 * Rejections that retrying alone does not fix:
 *
 * - `job-limit`: the user already has as many batch jobs as the site allows.
 * - `host-denied`: this host may not make the request.
 */
export type RefusalKind = 'job-limit' | 'host-denied';

export interface JobClock {
  readonly nowUnixMs: number;
  /** How long the batch job whose id is in `variable` has had processes on this host. */
  readonly elapsedMs: (variable: string) => number;
}

/** The context of the first SIGTERM that this process received. */
export interface TermContext {
  /** Whether a SIGCONT arrived in the last few seconds. */
  readonly hasContinued: () => boolean;
  /** Aborts when the answer is no longer needed. */
  readonly signal: AbortSignal;
}

/** The names that a submission may store: the enum of `system` in schemas/submission.json. */
export type SystemName = Submission['system'];

/**
 * Queries about the batch job that this process runs in, whether or not `submit` created it. Every
 * run queries every implementation, so outside its own batch jobs an implementation must return
 * null or false without starting any program. An unresponsive batch system is not an error here.
 */
export interface EnclosingJob<Name extends SystemName = SystemName> {
  readonly name: Name;
  /** The `--batch-system` value that selects this system. */
  readonly flagValue: string;
  /** The program that gets the options of `--batch-option`. */
  readonly submitProgram: string;
  /**
   * Null if no time limit is known. May block, because a master needs the limit before starting any
   * command.
   */
  timeLeftMs(environment: Environment, clock: JobClock): number | null;
  /**
   * The memory allocated to all of the batch job's tasks on this host, or null if the environment
   * does not specify it.
   */
  memoryBytes?(environment: Environment): number | null;
  /**
   * Whether the batch system has sent the SIGTERM described by `term` to end the batch job, so that
   * SIGKILL will follow.
   */
  isEnding?(environment: Environment, term: TermContext): Promise<boolean>;
  /**
   * How long commands may keep running after a SIGTERM for which `isEnding` is true, before the
   * master ends them. Default: 0.
   */
  readonly endingMs?: number;
  /**
   * Whether this TERM is only an advance warning of the time limit. Called only with
   * --shutdown-grace.
   */
  isEarlyWarning?(environment: Environment, term: TermContext): Promise<boolean>;
  /**
   * Whether the USR1 just received warns that the batch job is about to end. Otherwise USR1 is
   * ignored.
   */
  warnsByUsr1?(environment: Environment): boolean;
  /** Whether the stop signal just received was caused by the time limit. */
  isTimeUp?(environment: Environment): boolean;
}

export interface BatchSystem<Name extends SystemName = SystemName> extends EnclosingJob<Name> {
  readonly script: ScriptSyntax;
  /**
   * Makes flockstep releases that do not support this batch system refuse its submissions with a
   * clear error. The name is stored in each submission's `requires` field, and a release refuses
   * any name there that it does not know.
   *
   * The job's storage format version is not enough for this, because some batch systems were added
   * while it stayed at 5. Some releases before 0.2.0 can therefore open a job whose batch system
   * they do not support.
   */
  readonly capability?: NonNullable<Submission['requires']>[number];
  /** The option of `submit` that keeps batch jobs off the host HOST, if the system has one. */
  readonly excludeHostAdvice?: string;
  /**
   * Variables that hold credentials valid only for a login session. They are not stored with a
   * submission.
   */
  readonly loginVariables?: readonly string[];
  /**
   * Set if, after a waiting batch job is cancelled, the batch jobs that depend on it never start.
   */
  readonly losesDependents?: true;
  /**
   * Set if a cancelled batch job on a dead node stays in the queue, blocking its dependents, until
   * the node returns.
   */
  readonly keepsLostJobs?: true;
  /** Whether this host has the commands of this batch system. Never asks a server. */
  isInstalled(): boolean;
  /**
   * Throws E_USAGE for an option that conflicts with running one batch job per node, or with the
   * items' requirements.
   */
  plan(request: AllocationRequest): Promise<AllocationPlan>;
  /** The resources of a batch job with these options. Resources that vary by node are omitted. */
  roomOf?(options: readonly string[]): Partial<Resources>;
  /** The command that `submit` runs. */
  submitCommand(jobs: BatchJobSelector, script: string, options: BatchSubmitOptions): string[];
  /**
   * Submits a batch job and resolves to its id. It must be submitted so that the batch system
   * restarts it if its node fails. On failure, the error has `details.isRefusal` if it is certain
   * that nothing was queued.
   */
  submit(jobs: BatchJobSelector, script: string, options: BatchSubmitOptions): Promise<string>;
  /**
   * Classifies a failed request by the batch system's error text. Null if it matches no
   * `RefusalKind`.
   */
  refusalKind(message: string): RefusalKind | null;
  /**
   * Whether the site has accepted this batch job, but will never start it because it requests too
   * much memory.
   */
  exceedsMemoryLimit?(jobs: BatchJobSelector, id: string): Promise<boolean>;
  /**
   * Whether the batch system killed processes of this finished batch job for exceeding their memory
   * limit. Never contacts a server.
   */
  ranOutOfMemory?(jobs: BatchJobSelector, id: string): Promise<boolean>;
  /**
   * Lists the submission's unfinished batch jobs. Throws if the site may be hiding them from this
   * user.
   */
  queue(jobs: BatchJobSelector): Promise<BatchJob[]>;
  /** The user's batch jobs that have not ended, whatever their name. */
  queueOfUser(jobs: BatchJobSelector): Promise<{ id: string; name: string }[]>;
  /** Cancelling a batch job that has already ended is not an error. */
  cancel(jobs: BatchJobSelector, ids: readonly string[]): Promise<void>;
  /** The id of the enclosing batch job, as `submit` and `queue` give it. */
  ownId(jobs: BatchJobSelector): string | undefined;
  /**
   * Whether the enclosing batch job was cancelled by a person, rather than by a limit or
   * preemption. `signals` are the stop signals that this process has received, in order of first
   * arrival.
   */
  isCancelled(jobs: BatchJobSelector, signals?: ReadonlySet<NodeJS.Signals>): Promise<boolean>;
  /**
   * Puts the enclosing batch job back into the queue. Makes one attempt; the caller is responsible
   * for retries.
   */
  requeue(jobs: BatchJobSelector): Promise<Requeue>;
}
