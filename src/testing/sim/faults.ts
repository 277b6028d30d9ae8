/**
 * The fault plan of a simulated world, and the counters of the faults that were injected.
 *
 * A fault occurs only if the plan allows it, and at most `budget` times. No delay exceeds its
 * `maxMs`. A world with finite budgets therefore becomes fault-free eventually. The default plan
 * has no faults.
 *
 * Several faults affect registers: the two-line files that masters rewrite in place to publish
 * their state.
 */
import type { Range, SeededRandom } from './random.ts';
import { ServerLoad, type FileOperation } from './server.ts';
import type { Trace } from './trace.ts';
import { KERNEL_KINDS, type LockKind } from '../../base/records/lock-kinds.ts';

/** A fault that occurs with the given probability, at most `budget` times. */
export interface Chance {
  readonly probability: number;
  readonly budget: number;
}

/** How long a change stays invisible to another client. */
export interface Delay {
  readonly probability: number;
  readonly minMs: number;
  readonly maxMs: number;
}

/** Where and when a rule applies. An omitted field matches everything. */
export interface Scope {
  readonly client?: number;
  /** A path prefix, relative to the root that the operation works in, for example `registers/`. */
  readonly path?: string;
  readonly fromMs?: number;
  readonly untilMs?: number;
}

/** Makes a file operation fail with an errno, such as 'EIO'. */
export interface ErrorRule extends Scope, Chance {
  readonly operation: FileOperation;
  readonly errno: string;
  /** With `after`, the operation takes effect and still reports the error. */
  readonly effect: 'before' | 'after';
}

/**
 * How locks behave under a `LockRule`. Only 'honest' is correct. With 'never-after-release', a lock
 * that has been released is never granted again. With 'client-local', locks exclude only the
 * processes of the same client. With `{ errno }`, every attempt fails with that error.
 */
export type LockMode =
  | 'honest'
  | 'always-grant'
  | 'always-deny'
  | 'never-after-release'
  | 'client-local'
  /**
   * Grants any lock to a client that holds none, and denies a second one. Tests on one client pass,
   * although clients do not exclude each other.
   */
  | 'one-per-client'
  | 'hang'
  /**
   * As on SMB: the holder's repeated attempt is denied too, and other processes cannot read the
   * file.
   */
  | 'mandatory'
  | { readonly errno: string };

/** The last matching rule applies. If none matches, locks work correctly. */
export interface LockRule extends Scope {
  readonly mode: LockMode;
  /**
   * The lock types to which the rule applies. Default: flock and fcntl. For `names`, the mode
   * 'always-grant' also makes the exclusive creation of an existing file report success.
   */
  readonly kinds?: readonly LockKind[];
}

/** Kills a process, like SIGKILL, just before or after a file operation. */
export interface KillRule extends Scope {
  readonly operation: FileOperation;
  readonly process?: string;
  readonly when: 'before' | 'after';
  /** Number of matching operations that succeed before the kill. */
  readonly skip: number;
}

/**
 * A partition of the clients into two sides. Until `untilMs`, neither side sees the files that the
 * other creates, removes or rewrites.
 */
export interface Partition {
  /** The clients of one side. All other clients form the other side. */
  readonly side: readonly number[];
  readonly untilMs: number;
}

/**
 * The delays and faults of a simulated world. A test specifies only the fields that differ from
 * `NO_FAULTS`.
 */
export interface FaultPlan {
  /** Duration of each asynchronous operation. This is a setting, not a fault. */
  readonly latencyMs: Range;
  /** Duration of each synchronous operation, for which its process is blocked. */
  readonly synchronousMs: number;
  /** Number of requests per millisecond that the server handles, over all processes. */
  readonly serverPerMs: number;
  /** How long each kind of change stays invisible to other clients. */
  readonly visibility: {
    /** The creation of a file or directory. */
    readonly names: Delay;
    readonly removals: Delay;
    /** Registers and other files rewritten in place. */
    readonly rewrites: Delay;
    /**
     * The content of a new file. During the delay, other clients see the name with only a prefix of
     * the content.
     */
    readonly contents: Delay;
  };
  /**
   * Even during a partition, all clients use the same server. Creating a name that the other side
   * has already created therefore fails, and makes the existing file visible.
   */
  readonly partition: Partition | null;
  /** After a failed lookup, the client caches the name as absent for this long. */
  readonly negativeEntryMs: number;
  /** A register read mixes an older and a newer line, or shows one line half-written. */
  readonly tornReads: Chance;
  /** A register read returns an older version than the client could already see. */
  readonly staleReads: Chance;
  /**
   * link, mkdir or unlink succeeds, but the reply is lost and the retransmission reports a failure.
   */
  readonly lostReplies: Chance;
  readonly errors: readonly ErrorRule[];
  readonly kills: readonly KillRule[];
  /** If false, register writes are not synced, as on a local file system. */
  readonly registerSync: boolean;
  readonly locks: readonly LockRule[];
  /** If false, taking a lock does not refresh the client's cache of the locked file. */
  readonly lockRefresh: boolean;
  /** How long the server keeps the locks of a crashed client. */
  readonly lockSustainMs: number;
  /**
   * When a master writes its register, the other masters on its host are notified so that they need
   * not wait for their next poll. This sets the delay of those notifications, and the probability
   * that one is lost.
   */
  readonly nudges: { readonly delayMs: Range; readonly lost: number };
  readonly workers: {
    /** The process that runs a master's commands dies instead of returning a result. */
    readonly crashes: Chance;
    /** The command ignores its timeout and runs until it is killed. */
    readonly hangs: Chance;
    /** A result is delivered a second time, much later. */
    readonly lateResults: Chance;
    /** A worker does not acknowledge the request to shut down. */
    readonly deafStops: Chance;
  };
}

const NEVER: Chance = { probability: 0, budget: 0 };
const AT_ONCE: Delay = { probability: 0, minMs: 0, maxMs: 0 };

/** The default plan: operations take a little time, and none fails. */
export const NO_FAULTS: FaultPlan = {
  latencyMs: { min: 0.1, max: 1 },
  synchronousMs: 0.02,
  serverPerMs: Number.POSITIVE_INFINITY,
  visibility: { names: AT_ONCE, removals: AT_ONCE, rewrites: AT_ONCE, contents: AT_ONCE },
  partition: null,
  negativeEntryMs: 0,
  tornReads: NEVER,
  staleReads: NEVER,
  lostReplies: NEVER,
  errors: [],
  kills: [],
  registerSync: true,
  locks: [],
  lockRefresh: true,
  lockSustainMs: 0,
  nudges: { delayMs: { min: 0.05, max: 0.1 }, lost: 0 },
  workers: { crashes: NEVER, hangs: NEVER, lateResults: NEVER, deafStops: NEVER },
};

/** Upper bounds for the random plans of `drawFaultPlan`. */
export interface FaultBounds {
  /** The longest time for which a change stays invisible to a client. Default: 2000. */
  readonly visibilityMsMax?: number;
  /** The maximum number of torn reads, stale reads and lost replies, counted separately. */
  readonly budget?: number;
  /** Whether a client may see a new file with only part of its content. Default: false. */
  readonly halfWritten?: boolean;
}

/** Formats the differences between `plan` and NO_FAULTS as one line of JSON. */
export const describePlan = (plan: FaultPlan): string => {
  const base = Object.entries(NO_FAULTS).map(([key, value]) => [key, JSON.stringify(value)]);
  const defaults = Object.fromEntries(base) as Record<string, string>;
  const changed = Object.entries(plan).filter(
    ([key, value]) => JSON.stringify(value) !== defaults[key],
  );
  return JSON.stringify(Object.fromEntries(changed), (_, value: unknown) =>
    value === Number.POSITIVE_INFINITY ? 'Infinity' : value,
  );
};

/**
 * Generates a random plan from the seed. Each kind of delay, read fault and reply fault may be on
 * or off. Half-written new files are included only with `halfWritten`, because they cannot occur on
 * a mount that supports link(2).
 */
export const drawFaultPlan = (random: SeededRandom, bounds: FaultBounds = {}): FaultPlan => {
  const { visibilityMsMax = 2_000, budget = 200, halfWritten = false } = bounds;
  const delay = (): Delay => {
    if (random.chance(0.3)) return AT_ONCE;
    const maxMs = Math.ceil(visibilityMsMax * random.unit() ** 3);
    return { probability: random.pick([0.05, 0.3, 1]), minMs: 0, maxMs };
  };
  const chance = (): Chance =>
    random.chance(0.3) ? NEVER : { probability: random.pick([0.01, 0.1, 0.5]), budget };
  return {
    ...NO_FAULTS,
    latencyMs: { min: 0.1, max: random.pick([1, 10, 50]) },
    visibility: {
      names: delay(),
      removals: delay(),
      rewrites: delay(),
      contents: halfWritten ? delay() : AT_ONCE,
    },
    negativeEntryMs: random.pick([0, 100, visibilityMsMax]),
    tornReads: chance(),
    staleReads: chance(),
    lostReplies: chance(),
    registerSync: random.chance(0.7),
    lockRefresh: random.chance(0.5),
    nudges: { delayMs: { min: 0.05, max: 1 }, lost: random.pick([0, 0.5, 1]) },
  };
};

type ChanceName =
  | 'tornReads'
  | 'staleReads'
  | 'lostReplies'
  | 'workerCrashes'
  | 'workerHangs'
  | 'workerLateResults'
  | 'workerDeafStops';

const matches = (scope: Scope, client: number, path: string, nowMs: number): boolean =>
  (scope.client === undefined || scope.client === client) &&
  (scope.path === undefined || path.startsWith(scope.path)) &&
  nowMs >= (scope.fromMs ?? 0) &&
  nowMs < (scope.untilMs ?? Infinity);

/** Decides from the current plan when a fault occurs, and counts the occurrences. */
export class Faults {
  private current: FaultPlan;
  private readonly random: SeededRandom;
  private readonly trace: Trace;
  private readonly clock: { readonly now: number };
  private readonly counters = new Map<string, number>();
  /** For each error rule, how often it has fired. For each kill rule, how often it has matched. */
  private readonly ruleCounts = new Map<object, number>();
  private readonly server = new ServerLoad();

  constructor(
    plan: FaultPlan,
    parts: { random: SeededRandom; trace: Trace; clock: { readonly now: number } },
  ) {
    this.current = plan;
    this.random = parts.random;
    this.trace = parts.trace;
    this.clock = parts.clock;
  }

  get plan(): FaultPlan {
    return this.current;
  }

  /** Updates the plan. File system changes that are already delayed keep their delay. */
  update(patch: Partial<FaultPlan>): void {
    this.current = { ...this.current, ...patch };
    this.trace.add(this.clock.now, 'faults', `plan changed: ${Object.keys(patch).join(', ')}`);
  }

  /** Turns off all faults, so that a test can check that the system recovers. */
  stop(): void {
    const { latencyMs, synchronousMs, serverPerMs } = this.current;
    this.update({ ...NO_FAULTS, latencyMs, synchronousMs, serverPerMs });
  }

  /** How often each fault has happened, by name, sorted. */
  counts(): Readonly<Record<string, number>> {
    return Object.fromEntries([...this.counters].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  count(name: string): number {
    return this.counters.get(name) ?? 0;
  }

  /** Records that a fault happened. */
  note(name: string, detail: string): void {
    this.counters.set(name, this.count(name) + 1);
    this.trace.add(this.clock.now, 'faults', `${name} ${detail}`);
  }

  /** Decides at random whether this fault occurs now, and if so counts it against its budget. */
  strikes(name: ChanceName, chance: Chance, detail: string): boolean {
    if (this.count(name) >= chance.budget || !this.random.chance(chance.probability)) return false;
    this.note(name, detail);
    return true;
  }

  /**
   * The time until which the partition hides `writer`'s changes from `client`, or 0 if it does not.
   */
  cutOffUntilMs(client: number, writer: number): number {
    const { partition } = this.current;
    if (partition === null || this.clock.now >= partition.untilMs) return 0;
    const { side, untilMs } = partition;
    return side.includes(client) === side.includes(writer) ? 0 : untilMs;
  }

  /** The time that an operation which begins at `atMs` spends in the server's queue. */
  queuedMs(atMs: number, operation?: FileOperation): number {
    return this.server.waitMs(atMs, this.current.serverPerMs, operation);
  }

  /** Draws the visibility delay of one change for one client. */
  delayMs(name: keyof FaultPlan['visibility'], detail: string): number {
    const delay = this.current.visibility[name];
    if (!this.random.chance(delay.probability)) return 0;
    const ms = this.random.between({ min: delay.minMs, max: delay.maxMs });
    if (ms > 0) this.note(`delayed ${name}`, `${ms.toFixed(3)} ${detail}`);
    return ms;
  }

  /** Draws the error to inject into this operation, or null for none. */
  failure(
    operation: FileOperation,
    client: number,
    path: string,
  ): { errno: string; effect: 'before' | 'after' } | null {
    for (const rule of this.current.errors) {
      if (rule.operation !== operation || !matches(rule, client, path, this.clock.now)) continue;
      const spent = this.ruleCounts.get(rule) ?? 0;
      if (spent >= rule.budget || !this.random.chance(rule.probability)) continue;
      this.ruleCounts.set(rule, spent + 1);
      this.note(rule.errno, `${operation} ${path} (${rule.effect})`);
      return { errno: rule.errno, effect: rule.effect };
    }
    return null;
  }

  /** Whether a kill rule ends the process at this point. */
  kills(point: {
    operation: FileOperation;
    when: 'before' | 'after';
    client: number;
    process: string;
    path: string;
  }): boolean {
    for (const rule of this.current.kills) {
      const { operation, when, client, process, path } = point;
      if (rule.operation !== operation || rule.when !== when) continue;
      if (rule.process !== undefined && rule.process !== process) continue;
      if (!matches(rule, client, path, this.clock.now)) continue;
      const passed = this.ruleCounts.get(rule) ?? 0;
      this.ruleCounts.set(rule, passed + 1);
      if (passed !== rule.skip) continue;
      this.note('killed', `${process} ${when} ${operation} ${path}`);
      return true;
    }
    return false;
  }

  lockMode(client: number, path: string, kind: LockKind = 'flock'): LockMode {
    let mode: LockMode = 'honest';
    for (const rule of this.current.locks)
      if (
        (rule.kinds ?? KERNEL_KINDS).includes(kind) &&
        matches(rule, client, path, this.clock.now)
      )
        mode = rule.mode;
    return mode;
  }
}
