/**
 * What `submit`, and a master in any batch job, need from a batch system. Every request that fails
 * throws E_BATCH with the cause.
 */
import type { Environment } from '../../base/records/environment.ts';
import type { Resources } from '../../base/records/items/needs.ts';
import type { Queue, Submission } from '../../base/records/record-kinds.ts';

export type BatchJob = Queue['jobs'][number];

/** Why a batch job waits, and whether it will ever start. */
export type Wait = Pick<BatchJob, 'reason' | 'isStuck' | 'remedy'>;

/** The reason of a running batch job whose processes the batch system has stopped. */
export const SUSPENDED = 'suspended';

/** What the user asks for each node. */
export interface AllocationRequest {
  readonly timeMs?: number | undefined;
  readonly partition?: string | undefined;
  readonly account?: string | undefined;
  readonly cpus?: number | undefined;
  readonly gpus?: number | undefined;
  /**
   * What the largest items need. The batch job must get at least that, also if it takes a whole node.
   * It is 0 where the items state no need, and never more than `cpus` or `gpus` if those are given.
   */
  readonly least: { readonly cpus: number; readonly memoryBytes: number; readonly gpus: number };
  /**
   * If the items state their memory: what keeps the processors of `cpus` at work, with a share for the
   * master. A batch job on part of a node should ask for this, unless native options name its memory.
   */
  readonly wantedMemoryBytes?: number;
  /** Options in the batch system's own syntax. One text may hold several. */
  readonly more: readonly string[];
  /** The absolute path of the directory for the logs. */
  readonly logs: string;
}

export interface AllocationPlan {
  readonly options: readonly string[];
  /** Options that ask for less of a whole node's memory, in the order in which to try them. */
  readonly fallbacks?: readonly (readonly string[])[];
  /** The name that the user wants for the batch jobs, if any. */
  readonly name: string | null;
  /** The cluster or server that the user's options or variables choose, if any. */
  readonly cluster?: string | undefined;
  /** The batch system cannot be told the path of the log, so the script must open it. */
  readonly scriptOpensLog: boolean;
  /** For the user: how the batch jobs differ from what the flags promise. */
  readonly notice?: string | undefined;
}

/** The batch jobs of one submission are those of its user that have its name. */
export type BatchJobs = Pick<Submission, 'name' | 'user' | 'options' | 'cluster'> &
  Partial<Pick<Submission, 'schema' | 'identity'>>;

export interface SubmitOptions {
  /** The script must find this word in `ScriptSyntax.ticket`. It has letters, digits and hyphens. */
  readonly ticket: string;
  /** Options that delay the first start, such as a begin time or a hold, are left out. */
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
   * Expands to the identity of the submission that has queued the batch job. A system that keeps no copy
   * of the script needs it, because a later submission may have put its own script at the same path.
   */
  readonly identity?: string;
  /** Whole lines that put the environment in order before the master starts. */
  readonly preamble?: string;
  /** A command that puts the running batch job back into the queue, at most `max` times. */
  requeueLine(max: number): string;
}

/**
 *   requeued   the batch job returns to the queue
 *   forbidden  the batch system, the site or the user does not allow that, so a successor is submitted
 *   a number   the batch job returns to the queue if it ends with this exit status
 */
export type Requeue = 'requeued' | 'forbidden' | number;

/**
 * The refusals that a repetition does not cure:
 *
 *   job-limit    the user has as many batch jobs as the site allows
 *   host-denied  this host may not make the request
 */
export type RefusalKind = 'job-limit' | 'host-denied';

export interface JobClock {
  readonly nowUnixMs: number;
  /** How long the batch job whose id is in `variable` has had processes on this host. */
  readonly elapsedMs: (variable: string) => number;
}

/** The first TERM that this process has got. */
export interface Term {
  /** Whether a CONT has come in the last few seconds. */
  readonly hasContinued: () => boolean;
  /** Aborts when the answer is no longer needed. */
  readonly signal: AbortSignal;
}

/** The names that a submission may store: the enum of `system` in schemas/submission.json. */
export type SystemName = Submission['system'];

/**
 * What a process can learn about the batch job in which it runs, also if `submit` has not made that job.
 * Every system is asked in every run. Outside its own jobs it must answer null or false, and start no
 * program for that. A system that gives no answer is no error here.
 */
export interface EnclosingJob<Name extends SystemName = SystemName> {
  readonly name: Name;
  /** The value of `--batch-system` that chooses it. */
  readonly flagValue: string;
  /** The program that gets the options of `--batch-option`. */
  readonly submitProgram: string;
  /** Null if no time limit is known. May block, because a master needs it before it starts a command. */
  timeLeftMs(environment: Environment, clock: JobClock): number | null;
  /** The memory of all the batch job's tasks on this host, or null if the environment does not say. */
  memoryBytes?(environment: Environment): number | null;
  /** Whether the system has sent this TERM to end the batch job, so that KILL follows. */
  isEnding?(environment: Environment, term: Term): Promise<boolean>;
  /** How long after such a TERM commands may still run before the master ends them. Default: 0. */
  readonly endingMs?: number;
  /** Whether this TERM only warns of the time limit. Only a master with --shutdown-grace asks. */
  isEarlyWarning?(environment: Environment, term: Term): Promise<boolean>;
  /** Whether a USR1 that has just come warns of the batch job's end. Otherwise USR1 is ignored. */
  warnsByUsr1?(environment: Environment): boolean;
  /** Whether a stop signal that has just come is that of the time limit. */
  isTimeUp?(environment: Environment): boolean;
}

export interface BatchSystem<Name extends SystemName = SystemName> extends EnclosingJob<Name> {
  readonly script: ScriptSyntax;
  /** What its submissions require, if the releases of format 5 before 0.2.0 do not know the system. */
  readonly capability?: NonNullable<Submission['requires']>[number];
  /** The option of `submit` that keeps batch jobs off the host HOST, if the system has one. */
  readonly excludeHostAdvice?: string;
  /** Variables with credentials that end with a login, and are therefore not stored with a submission. */
  readonly loginVariables?: readonly string[];
  /** Cancelling a waiting batch job does not release those that wait for it. */
  readonly losesDependents?: true;
  /** A cancelled batch job on a dead node stays until the node returns, and so do those that wait for it. */
  readonly keepsLostJobs?: true;
  /** Whether this host has the commands of this batch system. Never asks a server. */
  isInstalled(): boolean;
  /** Throws E_USAGE for an option that contradicts one batch job for each node, or the items' needs. */
  plan(request: AllocationRequest): Promise<AllocationPlan>;
  /** What a batch job with these options has. A resource that depends on its node is left out. */
  roomOf?(options: readonly string[]): Partial<Resources>;
  /** The command that `submit` runs. */
  submitCommand(jobs: BatchJobs, script: string, options: SubmitOptions): string[];
  /**
   * Resolves to the id. The system must itself restart a batch job whose node fails. The error has
   * `details.isRefusal` if it is certain that nothing was queued.
   */
  submit(jobs: BatchJobs, script: string, options: SubmitOptions): Promise<string>;
  /** Reads the system's own words in the message of a failed request. Null for any other failure. */
  refusalKind(message: string): RefusalKind | null;
  /** Whether the site has accepted this batch job, but will not start it with that much memory. */
  exceedsMemoryLimit?(jobs: BatchJobs, id: string): Promise<boolean>;
  /** Whether the batch system has killed processes of this ended batch job for their memory. Never asks a server. */
  ranOutOfMemory?(jobs: BatchJobs, id: string): Promise<boolean>;
  /** Batch jobs that have ended are left out. Throws if they may be hidden from this user. */
  queue(jobs: BatchJobs): Promise<BatchJob[]>;
  /** The user's batch jobs that have not ended, whatever their name. */
  queueOfUser(jobs: BatchJobs): Promise<{ id: string; name: string }[]>;
  /** A batch job that has ended already is no error. */
  cancel(jobs: BatchJobs, ids: readonly string[]): Promise<void>;
  /** The id of the enclosing batch job, as `submit` and `queue` give it. */
  ownId(jobs: BatchJobs): string | undefined;
  /**
   * Whether a person has cancelled the enclosing batch job, as opposed to a limit or a preemption.
   * `signals` are the stop signals that this process has got, in the order of their first arrival.
   */
  isCancelled(jobs: BatchJobs, signals?: ReadonlySet<NodeJS.Signals>): Promise<boolean>;
  /** Puts the enclosing batch job back into the queue. One attempt: the caller repeats it. */
  requeue(jobs: BatchJobs): Promise<Requeue>;
}
