/**
 * Joins a cluster from a program. Coordination runs in a child process, an agent, so that deadlines
 * are kept while the program blocks its event loop.
 *
 * The agent ends when this process ends, for whatever reason, and no signal handler is installed. A
 * member keeps this process alive until the member has ended. The other members may notice a killed
 * agent only after the member TTL.
 */
import { resolve } from 'node:path';
import { isatty } from 'node:tty';
import { Cluster, type ClusterEvent, type MemberOptions } from '../client/cluster.ts';
import type { AgentChannel } from '../../coordinator/wire/channel.ts';
import { warnOfIgnored } from '../client/operands.ts';
import type { Procedures } from '../client/procedures.ts';
import { memberFiles } from '../../host/fs/member-files.ts';
import { isInSlurmShell, isOneOfSeveral, memberPlacementOf } from '../../jobs/site/launcher.ts';
import {
  FlockstepError,
  isFlockstepError,
  messageOf,
  refuseUsage,
} from '../../base/errors/errors.ts';
import { Child } from '../../host/process/child.ts';
import { forEachLine } from '../../base/strings/lines.ts';
import type { LockOption } from '../../base/records/lock-kinds.ts';
import { onProgramExit, relayStopSignals } from './program-exit.ts';
import { packageFile } from '../../host/process/package-files.ts';
import { exactEnvironment } from '../../host/process/raw-bytes.ts';
import { tightestTaskLimit, withTaskLimit } from '../../host/process/task-limits.ts';
import { agentPoolVariables, requireRoomForAgent } from '../../jobs/site/agent-threads.ts';
import { toArguments, type JobFlags, type JobSpec } from '../options/job-spec.ts';

/** The options of `join`. They are those of `flockstep agent`, with times in milliseconds. */
export interface JoinOptions<P = Procedures> extends MemberOptions<P> {
  /** Coordination directory, on a file system that every member sees. */
  readonly dir: string;
  /** The directory for the results of items. */
  readonly output: string;
  /** Directories, or files that list paths. Left out: the members publish the items. */
  readonly input?: string | readonly string[];
  /** Make both directories if absent. */
  readonly create?: boolean;
  /**
   * The number of members, who all meet before `join` resolves. Default: the number of tasks that a
   * launcher such as mpirun, srun or torchrun has started. Without one, this member joins whoever is there.
   */
  readonly size?: number;
  /** Default: the launcher's rank, or else a race on the directory decides. */
  readonly rank?: number;
  /** Joins the members in the directory or begins alone, also under a launcher. Excludes `size`. */
  readonly join?: boolean;
  /** Ends all members when one is lost or leaves. Their programs get an error from the next operation. */
  readonly failFast?: boolean;
  /** The name under which the members meet. Default: the id of the launcher's job. */
  readonly run?: string;
  /** Refuses any job but the one with this id. */
  readonly epoch?: string;
  /** The most items that this member holds or waits for at once. */
  readonly workers?: number;
  /** An item that is not completed within this time is taken back. */
  readonly timeoutMs?: number;
  /** The time limits that an item gets in turn, each after an attempt that ran out of time. */
  readonly laterTimeoutsMs?: readonly number[];
  /** Attempts before an item counts as failed. */
  readonly maxAttempts?: number;
  /** The failures that get another attempt. 'exit' stands for `item.fail`. Default: both. */
  readonly retryOn?: readonly ('exit' | 'timeout')[];
  /** The waits before the second attempt, the third and so on. The last value repeats. */
  readonly retryDelaysMs?: readonly number[];
  /** Stops the job when this many items have failed for good, or this share: 100 or '10%'. */
  readonly maxFailures?: number | `${number}%`;
  /** Files that are left in `out` become items. */
  readonly feedback?: boolean;
  /** A member that is silent for this long counts as dead. */
  readonly memberTtlMs?: number;
  /** How long the members wait for each other at the start. */
  readonly joinTimeoutMs?: number;
  /** How long one proof of the lock may take. */
  readonly clusterTimeoutMs?: number;
  /** 0: the lock is proved once, at the start. */
  readonly renewIntervalMs?: number;
  /** The kind of lock. Default: 'auto'. */
  readonly lock?: LockOption;
  /** How long held items may still be completed when the member ends. */
  readonly shutdownGraceMs?: number;
  /** A file with a secret that authenticates the members' calls and messages. */
  readonly clusterKey?: string;
  /** A file that is kept up to date with this member's metrics, in the format of Prometheus. */
  readonly metrics?: string;
}

/** This much of the agent's standard error is kept, as the cause if it exits without a message. */
const STDERR_CHARACTERS_MAX = 2000;

/** V8's threads compile and collect garbage, of which an agent has too little for Node's four. */
const V8_THREADS = '--v8-pool-size=2';

/** The compiler checks that this has every option. */
const OPTION_NAMES = {
  dir: true,
  output: true,
  input: true,
  create: true,
  size: true,
  rank: true,
  join: true,
  failFast: true,
  run: true,
  epoch: true,
  workers: true,
  timeoutMs: true,
  laterTimeoutsMs: true,
  maxAttempts: true,
  retryOn: true,
  retryDelaysMs: true,
  maxFailures: true,
  feedback: true,
  memberTtlMs: true,
  joinTimeoutMs: true,
  clusterTimeoutMs: true,
  renewIntervalMs: true,
  lock: true,
  shutdownGraceMs: true,
  clusterKey: true,
  metrics: true,
  procedures: true,
  onEvent: true,
  signal: true,
} satisfies Record<keyof JoinOptions, true>;

/** A program may pass an object that has settings of its own too, so an unknown option is no error. */
const warnOfUnknownOptions = (options: object): void => {
  for (const name of Object.keys(options).filter((each) => !Object.hasOwn(OPTION_NAMES, each))) {
    const meant = Object.keys(OPTION_NAMES).find((known) =>
      known.toLowerCase().startsWith(name.toLowerCase().replaceAll('_', '')),
    );
    warnOfIgnored(
      `join ignores the option ${name}${meant === undefined ? '' : `; it has ${meant}`}`,
    );
  }
};

const IDLE_LOOK_MS = 100;

const isPlacedByLauncher = ({ size, join }: JoinOptions<unknown>): boolean =>
  size === undefined &&
  join !== true &&
  isOneOfSeveral(memberPlacementOf(process.env)) &&
  !isInSlurmShell(process.env, [0, 1, 2].some(isatty));

const isInUse = (error: unknown): boolean => isFlockstepError(error) && error.code === 'E_IN_USE';

/**
 * A resumed `map` reuses results even if variables that its function captures have changed. So a program
 * without `onEvent` gets the notice of that as a process warning, once.
 */
const warnOfReuse = (): ((event: ClusterEvent) => void) => {
  let hasWarned = false;
  return (event) => {
    if (hasWarned || event.type !== 'notice' || event.kind !== 'reused') return;
    hasWarned = true;
    process.emitWarning(event.text, 'ResumeWarning');
  };
};

/** The directories of this process's members that have joined whoever is there. */
const joinedDirectories = new Set<{ readonly dir: string }>();

/** A notebook's cell that runs twice leaves a member behind, for which every collective would wait. */
const warnOfSecondMember = (options: JoinOptions<unknown>, { ended }: Cluster): void => {
  if (options.size !== undefined || options.join === true) return;
  const own = { dir: resolve(options.dir) };
  if ([...joinedDirectories].some(({ dir }) => dir === own.dir))
    process.emitWarning(
      `this process already has a member in ${own.dir}, and collectives wait for that one too; ` +
        'call its leave() first, or give join: true if both are to take part',
      'SecondMemberWarning',
    );
  joinedDirectories.add(own);
  const forget = (): void => void joinedDirectories.delete(own);
  ended.then(forget, forget);
};

const specOf = (options: JoinOptions<unknown>): JobSpec => {
  const seconds = (ms: number | undefined): number | undefined =>
    ms === undefined ? undefined : ms / 1000;
  const list = (values: readonly unknown[] = []): string | undefined =>
    values.length === 0 ? undefined : values.join(',');
  const { timeoutMs, laterTimeoutsMs = [] } = options;
  const flags: JobFlags = {
    dir: options.dir,
    output: options.output,
    size: options.size,
    rank: options.rank,
    'run-id': options.run,
    epoch: options.epoch,
    workers: options.workers,
    timeout:
      timeoutMs === undefined ? undefined : list([timeoutMs, ...laterTimeoutsMs].map(seconds)),
    'max-attempts': options.maxAttempts,
    'retry-on': list(options.retryOn),
    'retry-delay': list(options.retryDelaysMs?.map(seconds)),
    'max-failures': options.maxFailures,
    'member-ttl': seconds(options.memberTtlMs),
    'join-timeout': seconds(options.joinTimeoutMs),
    'cluster-timeout': seconds(options.clusterTimeoutMs),
    'renew-interval': seconds(options.renewIntervalMs),
    lock: options.lock,
    'shutdown-grace': seconds(options.shutdownGraceMs),
    'cluster-key': options.clusterKey,
    metrics: options.metrics,
    input: options.input,
    join: options.join ?? (options.size === undefined && !isPlacedByLauncher(options)),
    'fail-fast': options.failFast === true,
    create: options.create === true,
    feedback: options.feedback === true,
  };
  return { flags, operands: [] };
};

class ProcessChannel implements AgentChannel {
  private readonly child: Child;

  constructor(spec: JobSpec) {
    const limit = tightestTaskLimit();
    requireRoomForAgent(limit);
    const words = toArguments(spec);
    this.child = Child.node([V8_THREADS, packageFile('main'), 'agent', ...words], {
      // A process group of its own: a terminal's INT is for this program, whose end is the agent's.
      detached: true,
      // The agent cannot size its own pool if it inherits NODE_OPTIONS=--import, as for a TypeScript loader.
      env: { ...exactEnvironment(), ...agentPoolVariables(words, limit) },
      stdio: 'pipe',
      stderrCharactersMax: STDERR_CHARACTERS_MAX,
    });
    relayStopSignals(this.child);
  }

  send(line: string): void {
    const { stdin } = this.child.process;
    if (stdin?.writable === true) stdin.write(`${line}\n`);
  }

  listen(onLine: (line: string) => void, onEnd: (why: string) => void): void {
    let hasStarted = false;
    this.child.process.stdout?.once('data', () => (hasStarted = true));
    this.child.process.stdout?.on('data', forEachLine(onLine));
    void this.child.ended.then(({ status, signal, startError }) => {
      const words = startError === null ? this.child.stderrTail.trim() : messageOf(startError);
      const why = words === '' ? (signal ?? `exit status ${status}`) : words;
      onEnd(hasStarted ? why : withTaskLimit(why));
    });
  }

  onProgramExit(listener: Parameters<typeof onProgramExit>[0]): void {
    void this.child.ended.then(onProgramExit(listener));
  }

  onProgramIdle(awaitsAgent: () => boolean, listener: () => void): void {
    const look = (): void => {
      // The timer keeps the event loop alive, which goes on reading the agent's messages.
      if (awaitsAgent()) return void setTimeout(() => {}, IDLE_LOOK_MS);
      process.off('beforeExit', look);
      this.child.keepAlive(true);
      listener();
    };
    this.child.keepAlive(false);
    process.on('beforeExit', look);
    void this.child.ended.then(() => process.off('beforeExit', look));
  }

  tell(text: string): void {
    console.error(`flockstep: ${text}`);
  }

  warn(text: string): void {
    process.emitWarning(text, 'MemberFailureWarning');
  }

  close(): void {
    this.child.process.stdin?.end();
  }
}

/**
 * Makes this program a member of a group that shares only a directory. Resolves when the members have met
 * and the job is open. Otherwise rejects with a FlockstepError that has the agent's error code.
 *
 * @example
 * // Start it with `mpirun -n 4 node sum.js` or `srun -n 4 node sum.js`.
 * await using cluster = await join({ dir: 'job', output: 'out', create: true });
 * const sum = await cluster.allreduce(cluster.rank, (left, right) => left + right);
 */
export const join = async <P extends Procedures = Procedures>(
  options: JoinOptions<P>,
): Promise<Cluster<P>> => {
  if (options.dir === '' || options.output === '') refuseUsage('dir and output are paths');
  warnOfUnknownOptions(options);
  const member = { ...options, onEvent: options.onEvent ?? warnOfReuse() };
  try {
    const cluster = await Cluster.enter(new ProcessChannel(specOf(options)), memberFiles, member);
    warnOfSecondMember(options, cluster);
    return cluster;
  } catch (error) {
    if (!isInUse(error) || !isPlacedByLauncher(options)) throw error;
    const remedy = "a launcher's tasks begin a run of their own, unless they give join: true";
    throw new FlockstepError('E_IN_USE', `${messageOf(error)}; ${remedy}`);
  }
};
