/**
 * The options of `join`. Each entry defines an option's type, its documentation and the
 * corresponding flag of `flockstep agent`.
 */
import type { LockOption } from '../../base/records/lock-kinds.ts';
import type { MemberOptions } from '../client/cluster.ts';
import { warnOfIgnored } from '../client/operands.ts';
import type { Procedures } from '../client/procedures.ts';
import type { JobFlags } from '../options/job-spec.ts';

/**
 * Command-line flags by name. The more precise type `JobFlags` is avoided here, because it would
 * pull the types of all commands into the published type declarations.
 */
type Flags = Record<string, unknown>;
/**
 * Converts an option's value into flags. `earlier` holds the flags produced by the preceding
 * entries.
 */
type Option<T> = (value: T | undefined, earlier: Flags) => Flags;

/** Defines an option that maps to the single flag `name`, optionally converting its value. */
const flag =
  <T>(name: keyof JobFlags, convert = (value?: T): unknown => value): Option<T> =>
  (value) => ({ [name]: convert(value) });

const isTrue = (value?: boolean): boolean => value === true;
const toSeconds = (ms?: number): number | undefined => (ms === undefined ? undefined : ms / 1000);
const commaSeparated = (values: readonly unknown[] = []): string | undefined =>
  values.length === 0 ? undefined : values.join(',');

/** Appends the time limits for retries to the `--timeout` flag that `timeoutMs` produced. */
const laterTimeouts: Option<readonly number[]> = (later, { timeout }) =>
  timeout === undefined
    ? {}
    : { timeout: commaSeparated([timeout, ...(later ?? []).map(toSeconds)]) };

const OPTIONS = {
  /** The coordination directory, on a file system that every member sees. */
  dir: flag<string>('dir'),
  /** The directory for the results of items. */
  output: flag<string>('output'),
  /**
   * Directories of input files, or files that list paths. By default, the members publish the
   * items.
   */
  input: flag<string | readonly string[]>('input'),
  /** Creates `dir` and `output` if they are missing. Default: false. */
  create: flag<boolean>('create', isTrue),
  /**
   * The number of members that must arrive before `join` resolves. Default: the number of tasks
   * that a launcher such as mpirun, srun or torchrun started. Without a launcher, this member joins
   * any members that are already running.
   */
  size: flag<number>('size'),
  /**
   * This member's rank. Default: the launcher's rank. Without a launcher, ranks are assigned
   * automatically.
   */
  rank: flag<number>('rank'),
  /**
   * Ignores the launcher: the program joins the members in the directory, or starts alone. It
   * cannot be combined with `size`. Default: true if there is neither a launcher nor `size`.
   */
  join: flag<boolean>('join'),
  /**
   * Stops all members as soon as one is lost or leaves
   * (docs/reference/groups.md#when-a-member-fails). Default: false.
   */
  failFast: flag<boolean>('fail-fast', isTrue),
  /**
   * The name under which the members meet. Default: the launcher's job and step, or else 'default'.
   */
  run: flag<string>('run-id'),
  /** Fails unless the job has this id. */
  epoch: flag<string>('epoch'),
  /** The maximum number of items that this member holds or waits for at once. Default: 64. */
  workers: flag<number>('workers'),
  /** An item that is not completed within this time is taken back. Default: no limit. */
  timeoutMs: flag<number>('timeout', toSeconds),
  /**
   * The successive time limits for retries after a timeout. It needs
   * `timeoutMs`.
   */
  laterTimeoutsMs: laterTimeouts,
  /** The number of attempts before an item, or a call of `map`, counts as failed. Default: 3. */
  maxAttempts: flag<number>('max-attempts'),
  /** Which failures to retry. 'exit' stands for `item.fail`. Default: both. */
  retryOn: flag<readonly ('exit' | 'timeout')[]>('retry-on', commaSeparated),
  /**
   * The delays before the second attempt, the third and so on. The last value repeats. Default: no
   * delay.
   */
  retryDelaysMs: flag<readonly number[]>('retry-delay', (delays) =>
    commaSeparated(delays?.map(toSeconds)),
  ),
  /**
   * Stops the job when too many items have failed permanently. Give a count, such as 100, or a
   * percentage, such as '10%'. Default: no limit.
   */
  maxFailures: flag<number | `${number}%`>('max-failures'),
  /** Creates an item from each file that is left in `item.out`. Default: false. */
  feedback: flag<boolean>('feedback', isTrue),
  /** A member whose agent writes no heartbeat for this long counts as dead. Default: 30 s. */
  memberTtlMs: flag<number>('member-ttl', toSeconds),
  /** How long the members wait for each other at the start. Default: 60 s. */
  joinTimeoutMs: flag<number>('join-timeout', toSeconds),
  /** How long one proof of the lock may take. Default: 30 s. */
  clusterTimeoutMs: flag<number>('cluster-timeout', toSeconds),
  /**
   * How long to wait for a file server that does not respond. Default: 30 minutes. If you set
   * `failFast`, or lower `memberTtlMs` or `clusterTimeoutMs`, the default is about `memberTtlMs`
   * instead.
   */
  outageTimeoutMs: flag<number>('outage-timeout', toSeconds),
  /**
   * The time between two proofs of the lock. With 0, the lock is proved only at the start and when
   * the members change. Default: 60 s.
   */
  renewIntervalMs: flag<number>('renew-interval', toSeconds),
  /** The kind of lock. Default: 'auto'. */
  lock: flag<LockOption>('lock'),
  /** How long held items may still be completed when the member ends. Default: 30 s. */
  shutdownGraceMs: flag<number>('shutdown-grace', toSeconds),
  /**
   * A file with a secret that authenticates calls and messages
   * (docs/reference/calls.md#authentication).
   */
  clusterKey: flag<string>('cluster-key'),
  /** A file that is kept up to date with this member's metrics, in Prometheus format. */
  metrics: flag<string>('metrics'),
};

type Values = {
  readonly [Name in keyof typeof OPTIONS]: Exclude<
    Parameters<(typeof OPTIONS)[Name]>[0],
    undefined
  >;
};
type RequiredName = 'dir' | 'output';

/** The options of `join`. They are those of `flockstep agent`, with times in milliseconds. */
export interface JoinOptions<P = Procedures>
  extends MemberOptions<P>, Pick<Values, RequiredName>, Partial<Omit<Values, RequiredName>> {}

export const agentFlagsOf = (options: JoinOptions<unknown>): Flags => {
  const flags: Flags = {};
  for (const [name, toFlags] of Object.entries(OPTIONS) as [keyof Values, Option<unknown>][])
    Object.assign(flags, toFlags(options[name], flags));
  return flags;
};

/** These options are handled in the calling process, so they have no agent flag. */
const CLIENT_OPTIONS: Record<keyof MemberOptions, null> = {
  procedures: null,
  compareCode: null,
  onEvent: null,
  signal: null,
};
const NAMES = Object.keys({ ...OPTIONS, ...CLIENT_OPTIONS });

/**
 * Unknown options cause only a warning, because a program may pass an object that also holds its
 * own settings.
 */
export const warnOfUnknownOptions = (options: object): void => {
  for (const name of Object.keys(options).filter((each) => !NAMES.includes(each))) {
    const meant = NAMES.find((known) =>
      known.toLowerCase().startsWith(name.toLowerCase().replaceAll('_', '')),
    );
    warnOfIgnored(
      `join ignores the unknown option \`${name}\`` +
        (meant === undefined ? '' : `; did you mean \`${meant}\`?`),
    );
  }
};
