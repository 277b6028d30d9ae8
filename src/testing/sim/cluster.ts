/**
 * Simulates a whole cluster in one process and in virtual time. Clients (hosts) share one simulated
 * file system. Each master runs on a client with simulated ports, which are its interfaces to
 * files, locks, clocks and workers. For example:
 *
 * ```ts
 * await simulate({ seed: 7, clients: 3, faults: { negativeEntryMs: 30_000 } }, async (world) => {
 *   const master = world.createMaster({ client: 0 });
 *   const run = master.run((ports) => runMaster(options, ports, …));
 *   await world.sleep(500);
 *   master.pause(2_000);
 *   …
 * });
 * ```
 *
 * A run is deterministic for given options, provided that the code uses only the ports. An error
 * thrown by `simulate` includes the seed.
 */
import { FlockstepError, messageOf } from '../../base/errors/errors.ts';
import type { RootObserver } from '../../base/ports/locks.ts';
import { layout } from '../../base/records/layout.ts';
import { SimulatedClock, NO_SKEW, type ClockSkew } from './clock.ts';
import { ProcessContext } from './context.ts';
import { SimulatedCorpus, INPUT_ROOT, OUTPUT_ROOT, type SimulatedInputs } from './corpus.ts';
import { SimulatedDirectory } from './directory.ts';
import {
  Faults,
  NO_FAULTS,
  describePlan,
  drawFaultPlan,
  type FaultBounds,
  type FaultPlan,
} from './faults.ts';
import { SimulatedFiles } from './files.ts';
import { SimulatedClient, SimulatedIdentity } from './identity.ts';
import { SimulatedJournalFiles } from './journal.ts';
import { LockTable, SimulatedLocks } from './locks.ts';
import { SeededRandom } from './random.ts';
import { Scheduler } from './scheduler.ts';
import { Trace } from './trace.ts';
import { SimulatedWakeup } from './wakeup.ts';
import { SimulatedWorkers, type HostFiles, type SimulatedCommand } from './workers.ts';
import type { MasterExit, SimulatedLogLine, SimulatedPorts } from './master-ports.ts';
import { isError } from '../../base/errors/is-error.ts';

/** The coordination directory in `world.files`. */
export const SHARED_ROOT = 'shared';

/** The seed, hosts and faults of a world for `simulate`. */
export interface WorldOptions {
  readonly seed: string | number;
  /** Number of hosts, each with its own mount. Default: 1. */
  readonly clients?: number;
  /** Overrides of NO_FAULTS, or bounds within which the seed chooses the faults at random. */
  readonly faults?: Partial<FaultPlan> | { readonly drawn: FaultBounds };
  /**
   * Draws each master's clock origin, drift (up to 200 ppm) and wall-clock offset from the seed.
   */
  readonly skewedClocks?: boolean;
  /** Whether the hosts' identities are marked as simulated in lock proofs. Default: true. */
  readonly synthetic?: boolean;
  /** Keeps the whole trace instead of only its last lines. */
  readonly keepTrace?: boolean;
}

/** The host, workers and command of a process for `world.createMaster`. */
export interface MasterPlan {
  readonly client: number;
  readonly name?: string;
  readonly workers?: number;
  readonly command?: SimulatedCommand;
  readonly inputs?: SimulatedInputs;
  /** Overrides of the origin, drift or wall time of the master's clock. */
  readonly skew?: Partial<ClockSkew>;
  /** The error that the master's local file system checks report, or '' if they pass. */
  readonly probes?: string;
  /** The key that authenticates remote calls, as with `--cluster-key`. */
  readonly clusterKey?: Uint8Array;
}

/** One process of the simulated cluster. */
export class SimulatedMaster {
  readonly name: string;
  readonly client: number;
  readonly ports: SimulatedPorts;
  readonly logLines: SimulatedLogLine[];
  /** The files that this process's commands read and write, by host path. */
  readonly files: HostFiles;
  private readonly context: ProcessContext;
  private readonly killNow: () => void;
  /** Resolves the promise that `run` returned; null until `run` is called. */
  private resolveRun: ((exit: MasterExit<never>) => void) | null = null;

  constructor(parts: {
    context: ProcessContext;
    ports: SimulatedPorts;
    logLines: SimulatedLogLine[];
    files: HostFiles;
    kill: () => void;
  }) {
    this.files = parts.files;
    this.context = parts.context;
    this.name = parts.context.name;
    this.client = parts.context.client;
    this.ports = parts.ports;
    this.logLines = parts.logLines;
    this.killNow = parts.kill;
  }

  get alive(): boolean {
    return this.context.owner.alive;
  }

  /** Runs `program` as this process. Resolves when it returns, throws or is killed. */
  run<T>(program: (ports: SimulatedPorts) => Promise<T>): Promise<MasterExit<T>> {
    return new Promise((resolve) => {
      this.resolveRun = resolve;
      this.context.scheduler.schedule(this.context.owner, 0, 'started', () => {
        program(this.ports).then(
          (value) => resolve({ kind: 'returned', value }),
          (error: unknown) => resolve({ kind: 'threw', error }),
        );
      });
    });
  }

  /**
   * Delivers an external event to this process. It is deferred during a pause and dropped after a
   * kill.
   */
  soon(label: string, action: () => void): void {
    this.context.scheduler.schedule(this.context.owner, 0, label, action);
  }

  /**
   * This process's view of the files below `root`, for simulating a program other than a master.
   */
  directoryAt(root: string): SimulatedDirectory {
    return new SimulatedDirectory(this.context, { root, registerWritten: () => undefined });
  }

  /** Like SIGSTOP now and SIGCONT after `durationMs`. */
  pause(durationMs: number): void {
    this.context.scheduler.pause(this.context.owner, durationMs);
  }

  /** Like SIGKILL: the process's locks are released, and its writes remain. */
  kill(): void {
    if (!this.alive) return;
    this.killNow();
  }

  /** Called by the world once the process is dead. */
  noteKilled(): void {
    this.resolveRun?.({ kind: 'killed' });
  }
}

/**
 * Simulated hosts that share one file system, with their processes, faults and virtual time.
 * `simulate` and `startCluster` each create a world.
 */
export class SimulatedWorld {
  readonly seed: string;
  readonly random: SeededRandom;
  readonly trace: Trace;
  readonly scheduler: Scheduler;
  readonly faults: Faults;
  readonly files: SimulatedFiles;
  readonly locks: LockTable;
  readonly clients: readonly SimulatedClient[];
  readonly masters: SimulatedMaster[] = [];
  private readonly options: WorldOptions;
  private readonly contexts = new Map<SimulatedMaster, ProcessContext>();
  private readonly wakeups: { client: number; wakeup: SimulatedWakeup }[] = [];

  constructor(options: WorldOptions) {
    this.options = options;
    this.seed = String(options.seed);
    this.random = new SeededRandom(this.seed);
    this.trace = new Trace({ keepAll: options.keepTrace ?? false });
    this.scheduler = new Scheduler(this.random.fork('scheduler'), this.trace);
    const { scheduler: clock, trace } = this;
    const plan = planOf(options, this.random.fork('plan'));
    this.faults = new Faults(plan, { random: this.random.fork('faults'), trace, clock });
    const clients = options.clients ?? 1;
    this.files = new SimulatedFiles({
      clients,
      faults: this.faults,
      random: this.random.fork('files'),
      clock,
    });
    this.locks = new LockTable({ clock, faults: this.faults });
    const synthetic = options.synthetic ?? true;
    this.clients = Array.from(
      { length: clients },
      (_, index) => new SimulatedClient(index, { synthetic }),
    );
    for (const root of [SHARED_ROOT, INPUT_ROOT, OUTPUT_ROOT]) this.files.putDirectory(root);
  }

  /** Virtual milliseconds since the world began. */
  get now(): number {
    return this.scheduler.now;
  }

  /** Sleeps in the test's own code. Masters use their own clocks. */
  sleep(ms: number): Promise<void> {
    return this.scheduler.delay(this.scheduler.driver, ms, 'slept');
  }

  /** Sleeps until `condition` holds. Throws after `timeoutMs` of virtual time. */
  async until(condition: () => boolean, timeoutMs: number, what: string): Promise<void> {
    const deadlineMs = this.now + timeoutMs;
    while (!condition()) {
      if (this.now >= deadlineMs)
        throw new FlockstepError(
          'E_INVARIANT',
          `timed out after ${timeoutMs} ms of virtual time while waiting for: ${what}`,
        );
      await this.sleep(Math.min(5, timeoutMs));
    }
  }

  createMaster(plan: MasterPlan): SimulatedMaster {
    const client = this.clients[plan.client];
    if (client === undefined)
      throw new RangeError(`simulated client ${plan.client} does not exist`);
    const name = plan.name ?? `master-${this.masters.length}`;
    const random = this.random.fork(`process ${this.masters.length} ${name}`);
    const { scheduler, files, faults } = this;
    const owner = scheduler.createOwner(name);
    const kill = (): void => {
      this.stopMaster(master);
      this.locks.releaseProcess(name);
    };
    const context = new ProcessContext({
      name,
      client: plan.client,
      owner,
      scheduler,
      files,
      faults,
      random: random.fork('calls'),
      kill,
    });
    const logLines: SimulatedLogLine[] = [];
    const ports = this.createPorts(plan, context, client, random, logLines);
    const master: SimulatedMaster = new SimulatedMaster({
      context,
      ports,
      logLines,
      files: this.hostFiles(context),
      kill,
    });
    this.contexts.set(master, context);
    this.masters.push(master);
    return master;
  }

  /**
   * Simulates a host's power loss: its processes die, and its caches and unsynced changes are lost.
   */
  crashClient(index: number): void {
    for (const master of this.masters)
      if (master.client === index && master.alive) this.stopMaster(master);
    this.locks.crashClient(index);
    this.files.crashClient(index);
    this.clients[index]?.reboot();
  }

  /**
   * Puts a host to sleep for `durationMs`. Its processes stop, and so do their monotonic clocks, as
   * on a suspended laptop. With `stopsWallClock`, nothing on the host shows that time has passed,
   * as in a paused virtual machine.
   */
  suspendClient(index: number, durationMs: number, { stopsWallClock = false } = {}): void {
    for (const { client, ports } of this.masters)
      if (client === index && ports.clock instanceof SimulatedClock)
        ports.clock.suspend(durationMs, stopsWallClock);
  }

  /**
   * Describes the seed, clocks, fault plan and injected faults, so that the run can be reproduced.
   */
  describe(): string {
    const { clients = 1, skewedClocks = false } = this.options;
    return [
      `seed ${this.seed}, ${clients} clients, ${this.masters.length} masters`,
      ...this.masters.map((master) => `${master.name}: ${describeClock(master, skewedClocks)}`),
      `faults ${describePlan(this.faults.plan)}`,
      `faults injected: ${JSON.stringify(this.faults.counts())}`,
      `${this.scheduler.statistics.events} events in ${this.now.toFixed(1)} virtual ms`,
    ].join('\n');
  }

  private stopMaster(master: SimulatedMaster): void {
    const context = this.contexts.get(master);
    if (context === undefined) return;
    this.scheduler.kill(context.owner);
    master.noteKilled();
  }

  private createPorts(
    plan: MasterPlan,
    context: ProcessContext,
    client: SimulatedClient,
    random: SeededRandom,
    logLines: SimulatedLogLine[],
  ): SimulatedPorts {
    const clock = new SimulatedClock(this.scheduler, context.owner, this.skewOf(plan, random));
    const wakeup = new SimulatedWakeup(context, clock);
    this.wakeups.push({ client: plan.client, wakeup });
    const directory = new SimulatedDirectory(context, {
      root: SHARED_ROOT,
      registerWritten: (path) => this.notify(plan.client, wakeup, path),
    });
    const host = this.hostFiles(context);
    const command = plan.command ?? (() => ({}));
    const inputs = plan.inputs ?? { kind: 'directory' };
    const loggerFor = (level: SimulatedLogLine['level']) => {
      return (fields: Record<string, unknown>, message: string): void => {
        logLines.push({ atMs: this.now, level, fields, message });
        this.trace.add(this.now, context.name, `log ${level} ${message}`);
      };
    };
    const journalFiles = (path: string): SimulatedJournalFiles =>
      new SimulatedJournalFiles(context, { directory, root: SHARED_ROOT, path });
    return {
      incarnation: random.fork('incarnation').hex(16),
      // A world with one client models a fast local disk. With several clients, reads go through a
      // file server.
      readsQuickly: () => this.clients.length === 1,
      directory,
      locks: new SimulatedLocks(context, {
        table: this.locks,
        root: SHARED_ROOT,
        deviceOf: () => client.device,
      }),
      clock,
      wakeup,
      random: random.fork('random port'),
      identity: new SimulatedIdentity(client, 1_000 + this.masters.length),
      probes: async () => {
        await context.pass('probes');
        return plan.probes ?? '';
      },
      roots: [
        this.rootObserver(context, client, 'state root', SHARED_ROOT),
        this.rootObserver(context, client, 'publication root', OUTPUT_ROOT),
      ],
      workers: () => new SimulatedWorkers(context, { size: plan.workers ?? 1, command, host }),
      corpus: (epoch) => new SimulatedCorpus(context, { epoch, inputs, shared: directory }),
      journalFiles,
      calls: {
        clusterKey: plan.clusterKey ?? null,
        journal: (epoch, endpoint) => journalFiles(layout.callJournal(epoch, endpoint)),
        outbox: (epoch, endpoint, peer) => journalFiles(layout.callOutbox(epoch, endpoint, peer)),
      },
      log: {
        debug: loggerFor('debug'),
        info: loggerFor('info'),
        warn: loggerFor('warn'),
        error: loggerFor('error'),
      },
    };
  }

  /**
   * Returns an observer that reports a top-level directory's device and inode, with which a master
   * detects that the directory was replaced. The inode is looked up on each call, so that tests can
   * exercise that check.
   */
  private rootObserver(
    context: ProcessContext,
    client: SimulatedClient,
    label: string,
    root: string,
  ): RootObserver {
    return {
      label,
      observe: async () => {
        await context.pass(label);
        const node = this.files.lookup(client.index, root);
        if (node === null) throw context.storeFailure('ENOENT', `look at the ${label}`, root);
        return { device: client.device, inode: String(node.inode) };
      },
    };
  }

  private skewOf(plan: MasterPlan, random: SeededRandom): ClockSkew {
    const draw = random.fork('clock');
    const drawn: ClockSkew = this.options.skewedClocks
      ? {
          originMs: Math.floor(draw.between({ min: 0, max: 1e9 })),
          rate: 1 + draw.between({ min: -200e-6, max: 200e-6 }),
          wallMs: NO_SKEW.wallMs + Math.floor(draw.between({ min: -3_600_000, max: 3_600_000 })),
        }
      : NO_SKEW;
    return { ...drawn, ...plan.skew };
  }

  /**
   * Tells the other processes on `client` that the register (a master's state file) at `path` was
   * written.
   */
  private notify(client: number, writer: SimulatedWakeup, path: string): void {
    for (const other of this.wakeups)
      if (other.client === client && other.wakeup !== writer) other.wakeup.notify(path);
  }

  private hostFiles(context: ProcessContext): HostFiles {
    const { files } = this;
    const prefix = `/simulated/client-${context.client}/`;
    const pathInMount = (hostPath: string): string => {
      if (hostPath.startsWith(prefix)) return hostPath.slice(prefix.length);
      throw new FlockstepError(
        'E_INVARIANT',
        `${hostPath} is outside the simulated mount of ${context.name}`,
      );
    };
    return {
      read: (hostPath) => {
        const node = files.lookup(context.client, pathInMount(hostPath));
        if (node?.kind !== 'file') return null;
        const seen = node.content.view(context.client, this.now)?.value;
        return seen === undefined ? null : new Uint8Array(seen);
      },
      write: (hostPath, bytes) => {
        const path = pathInMount(hostPath);
        const parents = path.split('/').slice(0, -1);
        for (let length = 1; length <= parents.length; length += 1) {
          const parent = parents.slice(0, length).join('/');
          if (files.lookup(context.client, parent) === null)
            files.makeDirectory(context.client, parent, { durable: false });
        }
        const node = files.newFile(context.client, bytes, { durable: false, path });
        files.link(context.client, path, node, { durable: false });
      },
    };
  }
}

const planOf = ({ faults = {} }: WorldOptions, random: SeededRandom): FaultPlan =>
  'drawn' in faults ? drawFaultPlan(random, faults.drawn) : { ...NO_FAULTS, ...faults };

const describeClock = (master: SimulatedMaster, drawn: boolean): string => {
  const clock = master.ports.clock;
  const skew = clock instanceof SimulatedClock ? clock.skew : NO_SKEW;
  return `client ${master.client}, clock ${drawn ? 'drawn' : 'plain'} ${JSON.stringify(skew)}`;
};

/**
 * Runs `body` in a new world, in virtual time, until it settles. The same seed repeats the same
 * run. An error from the world or the body is rethrown with the seed and the fault plan appended to
 * its message. To test a program that uses `join`, see `startCluster`.
 *
 * @example
 * ```ts
 * const exit = await simulate({ seed: 7 }, async (world) => {
 *   const master = world.createMaster({ client: 0 });
 *   const running = master.run((ports) => ports.clock.sleep(60_000));
 *   await world.sleep(500);
 *   master.kill();
 *   return running;
 * });
 * console.log(exit.kind); // 'killed'
 * ```
 */
export const simulate = async <T>(
  options: WorldOptions,
  body: (world: SimulatedWorld) => Promise<T>,
): Promise<T> => {
  const world = new SimulatedWorld(options);
  try {
    return await world.scheduler.run(() => body(world));
  } catch (error) {
    const described = isError(error) ? error : new Error(messageOf(error));
    described.message = `${described.message}\n${world.describe()}`;
    described.stack = `${described.stack ?? ''}\n${world.describe()}`;
    throw described;
  }
};
