/**
 * The resources of this machine that the worker pool gives to its commands: worker numbers,
 * devices, CPUs, scratch directories and the result of `--setup`. They are shared with the other
 * masters on the machine through a local registry (neighbours.ts).
 *
 * Guarantee: a worker is admitted (allowed to run items) only when it has its devices and CPUs, and
 * `--setup` has succeeded on this machine. A scratch directory is created only for a command that
 * uses one.
 */
import { createHash } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { delimiter, isAbsolute, join } from 'node:path';
import { isFraction, loadOf, takeDevices } from '../../runner/scheduler/rules/device-shares.ts';
import {
  FlockstepError,
  boundedText,
  messageOf,
  storeErrorWithAdvice,
} from '../../base/errors/errors.ts';
import type { Assignment, CommandResult } from '../../base/ports/workers.ts';
import { usesScratch } from '../../runner/template/expansion.ts';
import { resolveVerbatim } from '../../runner/template/working-directory.ts';
import { removeGradually } from '../fs/remove-gradually.ts';
import { exactEnvironment } from '../process/raw-bytes.ts';
import { checkCommand } from './command/check.ts';
import { PATH_DEFAULT } from '../process/locate-program.ts';
import type { Devices } from './devices.ts';
import { ranksNamedBy } from './launcher-variables.ts';
import {
  Neighbours,
  newScratchPath,
  processIdentity,
  type HeldResources,
  type Setup,
} from './neighbours.ts';
import { Pinning, type PinOptions } from './pinning.ts';
import {
  readChanges,
  SETUP_VARIABLE,
  setupArguments,
  withChanges,
  type EnvironmentChanges,
} from './setup-shell.ts';
import { threadVariables } from './thread-variables.ts';
import type { CommandSource } from '../../runner/template/template.ts';
import { merged } from '../../base/errors/merged.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { makeDirectoriesSync } from '../process/make-directories.ts';

/** How often to check whether another master has freed devices or finished `--setup`. */
const POLL_MS = 250;
/** The name and item under which the log records the `--setup` command. */
const SETUP_NAME = 'setup';
const SETUP_ITEM = createHash('sha256').update('--setup').digest('hex');
/** How many output lines of a failed `--setup` its error quotes. */
const QUOTED_LINES = 3;
const ENVIRONMENT_LOST_WARNING =
  '--setup succeeded, but the variables that it exported could not be captured, so commands ' +
  'will run without them; check whether the setup calls exec or sets an EXIT trap';

export interface ResourceOptions extends CommandSource {
  /** Identifies the job, so that its masters on this machine can share `--setup` and `--delay`. */
  readonly job: string;
  /** A shell command that runs once on each machine. */
  readonly setup?: string;
  /**
   * The GPUs to use, chosen from `all`. Normally each worker gets `perItem` devices of its own, or
   * shares one if `perItem` is a fraction. If `pooled` is set, the master reserves that many
   * devices for all workers together, and each command is given some of them.
   */
  readonly devices?: { readonly perItem: number; readonly pooled?: number; readonly all: Devices };
  /** The number of CPUs per command, unless the assignment overrides it. */
  readonly cpus?: number;
  readonly pin?: PinOptions;
  /** The minimum time between two starts of the job's commands on this machine. */
  readonly delayMs?: number;
  /** Lets tests use a registry of their own. */
  readonly neighbours?: () => Neighbours;
}

const lowestFree = (taken: ReadonlySet<number>, count: number): number[] => {
  const numbers: number[] = [];
  for (let number = 1; numbers.length < count; number += 1)
    if (!taken.has(number)) numbers.push(number);
  return numbers;
};

export const scratchParent = (
  { TMPDIR, SLURM_TMPDIR }: Readonly<NodeJS.ProcessEnv> = process.env,
): string =>
  [TMPDIR, SLURM_TMPDIR].find((path) => path?.startsWith('/') && existsSync(`${path}/`)) ?? '/tmp';

export const createPrivateDirectory = (path: string): void => {
  try {
    makeDirectoriesSync(path, 0o700);
  } catch (error) {
    throw storeErrorWithAdvice(
      'make',
      path,
      error,
      'flockstep needs this scratch directory, so set TMPDIR to a writable local directory',
    );
  }
};

const lastLines = (result: CommandResult): string => {
  const textOf = (base64: string): string => Buffer.from(base64, 'base64').toString('utf8').trim();
  const text =
    textOf(result.stderrTailBase64 ?? result.stderrBase64 ?? '') ||
    textOf(result.stdoutTailBase64 ?? result.stdoutBase64);
  return text
    .split(/[\r\n]+/)
    .slice(-QUOTED_LINES)
    .join(' / ');
};

const describeExit = ({ startError, signal, exitStatus, interruptedBy }: CommandResult): string => {
  if (startError !== null) return startError;
  if (interruptedBy !== undefined) return `interrupted by signal ${interruptedBy}`;
  return signal === null ? `exit status ${exitStatus}` : `ended by signal ${signal}`;
};

/**
 * Makes relative PATH entries absolute, because they would resolve differently inside `--workdir`.
 */
const absoluteSearchPath = ({ PATH }: Readonly<NodeJS.ProcessEnv>): Record<string, string> => {
  const entries = PATH?.split(delimiter) ?? [];
  return entries.every(isAbsolute)
    ? {}
    : { PATH: entries.map((entry) => resolveVerbatim(process.cwd(), entry)).join(delimiter) };
};

const leaseKey = ({ item, token }: Pick<Assignment, 'item' | 'token'>): string =>
  `${item} ${token}`;

/** The parts of the worker pool that HostResources uses. */
interface ResourceUser {
  readonly workers: number;
  readonly onNotice: (kind: string, text: string) => void;
  /** Runs the `--setup` command on a worker that is not yet admitted. */
  readonly runSetup: (assignment: Assignment) => Promise<CommandResult>;
  /** Applies the environment changes made by `--setup` to all later commands. */
  readonly changeEnvironment: (changes: EnvironmentChanges) => void;
  readonly isIdle: (worker: number) => boolean;
  /**
   * Takes an idle worker out of service until `onAdmitted`. Returns false if the master is about to
   * use it.
   */
  readonly recall: (worker: number) => boolean;
  /** Called when `admits` may have become true for some worker. */
  readonly onAdmitted: () => void;
}

export class HostResources {
  private readonly options: ResourceOptions;
  private readonly pool: ResourceUser;
  private readonly usesScratch: boolean;
  private neighbours: Neighbours | null = null;
  private hostPid: number | null = null;
  /** FLOCKSTEP_WORKER of each worker, at index worker - 1. */
  private workerNumbers: readonly number[] = [];
  /** The indexes of each worker's devices in `options.devices.all`. */
  private readonly devices = new Map<number, readonly number[]>();
  /** The indexes of the pooled devices. */
  private pooled: readonly number[] = [];
  /**
   * Maps the lease of each unfinished command to its worker. Tracked only when commands use a
   * fraction of a device, to balance them across the devices.
   */
  private readonly workerByLease = new Map<string, number>();
  /** Caches the result of `environmentOf` for each worker. */
  private readonly environments = new Map<number, Record<string, string>>();
  private readonly pinning: Pinning | null;
  /** The admitted workers that have been idle since the last poll. */
  private idle = new Set<number>();
  /** The environment that all commands share. */
  private sharedEnvironment: Readonly<NodeJS.ProcessEnv> = { ...process.env };
  private isSetUp = false;
  private isCancelled = false;
  private pollTimer: NodeJS.Timeout | undefined;
  private scratchRoot: string | null = null;
  private scratchCount = 0;
  /** The scratch directories of running commands, by lease. */
  private readonly scratches = new Map<string, string>();

  constructor(options: ResourceOptions, pool: ResourceUser) {
    this.options = options;
    this.pool = pool;
    this.usesScratch = usesScratch(options);
    const { pin, cpus = 1 } = options;
    this.pinning = pin === undefined ? null : new Pinning(pin, cpus);
  }

  /**
   * Reserves worker numbers and devices. If the registry cannot be opened and no option needs it,
   * the numbers are unique within this master only. `hostPid` is the process that runs the
   * commands. The reservation lasts until it exits, even if the master is killed.
   */
  open(hostPid: number | null): void {
    this.hostPid = hostPid;
    try {
      this.neighbours = this.options.neighbours?.() ?? new Neighbours();
      this.reserve();
    } catch (error) {
      ignoreFailure(error);
      const { devices, setup, pin } = this.options;
      if ((devices ?? setup ?? pin) !== undefined) throw error;
      this.pool.onNotice('neighbours-unknown', messageOf(error));
      this.workerNumbers = lowestFree(new Set(), this.pool.workers);
    }
  }

  /** Runs or awaits `--setup`, then admits each worker as soon as it has its devices. */
  async prepare(): Promise<void> {
    const { setup } = this.options;
    if (setup !== undefined && !(await this.awaitSetup(setup))) return;
    this.isSetUp = true;
    this.pool.onAdmitted();
    if ((this.admitsAll && this.pinning === null) || this.isCancelled) return;
    if (this.pinning?.admits(1) === false)
      this.pool.onNotice(
        'processors-taken',
        '--pin: waiting for other masters on this host to release CPUs or other resources',
      );
    this.pollTimer = setInterval(() => this.poll(), POLL_MS).unref();
  }

  private poll(): void {
    if (!this.admitsAll || this.idle.size > 0) this.tolerateLostRegistry(() => this.reserve());
    this.pool.onAdmitted();
    this.idle = new Set(this.workers.filter((each) => this.admits(each) && this.pool.isIdle(each)));
    if (this.admitsAll && this.pinning === null) clearInterval(this.pollTimer);
  }

  private get workers(): number[] {
    return Array.from({ length: this.pool.workers }, (_, index) => index + 1);
  }

  admits(worker: number): boolean {
    const hasDevices = this.options.devices === undefined || this.devices.has(worker);
    return this.isSetUp && hasDevices && this.pinning?.admits(worker) !== false;
  }

  private reserve(): void {
    this.neighbours?.change((others, own) => {
      const taken = new Set(others.flatMap(({ numbers }) => numbers));
      this.workerNumbers =
        own.numbers.length > 0 ? own.numbers : lowestFree(taken, this.pool.workers);
      return {
        ...own,
        numbers: this.workerNumbers,
        ...this.reserveDevices(others, own),
        ...this.reserveCpus(others),
        host: this.hostPid === null ? null : processIdentity(this.hostPid),
      };
    });
  }

  private reserveDevices(
    others: readonly HeldResources[],
    own: HeldResources,
  ): Pick<HeldResources, 'devices' | 'deviceFraction'> {
    const { devices } = this.options;
    if (devices === undefined) return { devices: [] };
    const { all, perItem, pooled = 0 } = devices;
    const held = [...others, own].flatMap(({ devices: ids, deviceFraction = 1 }) =>
      ids.map((id) => ({ id, load: loadOf(deviceFraction) })),
    );
    const loads = all.ids.map((id) =>
      held.reduce((sum, each) => sum + (each.id === id ? each.load : 0), 0),
    );
    // Reserve all the pooled devices at once, or none. Otherwise two masters could each hold some
    // of the devices, and wait forever for the rest.
    if (this.pooled.length < pooled) this.pooled = takeDevices(loads, pooled) ?? [];
    if (this.pooled.length < pooled) return { devices: [] };
    for (const worker of this.workers) {
      const indexes = this.devices.get(worker) ?? takeDevices(loads, perItem);
      if (indexes !== null) this.devices.set(worker, indexes);
    }
    return {
      devices: [this.pooled, ...this.devices.values()].flat().map((index) => all.ids[index] ?? ''),
      ...(isFraction(perItem) && { deviceFraction: perItem }),
    };
  }

  /**
   * CPUs are reserved only for workers that already have their devices, so that two masters cannot
   * deadlock.
   */
  private reserveCpus(
    others: readonly HeldResources[],
  ): Pick<HeldResources, 'processors' | 'lacksProcessors'> {
    const { pinning, idle } = this;
    if (pinning === null) return { processors: [] };
    if (others.some(({ lacksProcessors }) => lacksProcessors === true))
      pinning.releaseIdle(this.workers, idle, this.pool.recall);
    const usable = this.options.devices === undefined ? this.pool.workers : this.devices.size;
    // A master with an idle worker does not need more CPUs.
    const wanted = this.workers.slice(0, idle.size > 0 ? 0 : usable);
    const taken = others.flatMap(({ processors }) => processors);
    const processors = pinning.reserve(wanted.length, taken);
    return { processors, lacksProcessors: wanted.some((worker) => !pinning.admits(worker)) };
  }

  /** A /tmp cleanup job may delete the registry. That must not crash the master. */
  private tolerateLostRegistry(update: () => void): void {
    try {
      update();
    } catch (error) {
      ignoreFailure(error);
      if (this.admitsAll) clearInterval(this.pollTimer);
      this.pool.onNotice('neighbours-unknown', messageOf(error));
    }
  }

  private get admitsAll(): boolean {
    return this.workers.every((worker) => this.admits(worker));
  }

  /** Returns false if cancelled. Throws E_SETUP if the command has failed on this machine. */
  private async awaitSetup(command: string): Promise<boolean> {
    const key = createHash('sha256').update(`${this.options.job} ${command}`).digest('hex');
    while (!this.isCancelled) {
      const setup = this.joinSetup(key);
      if (setup?.state === 'done') {
        this.applySetupChanges(setup.changes ?? {});
        return true;
      }
      if (setup?.state === 'failed') throw new FlockstepError('E_SETUP', setup.said);
      if (setup !== null) await this.runSetup(command, setup);
      else await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    return false;
  }

  /**
   * Applies the environment changes of `--setup` to all later commands. Throws E_COMMAND if the
   * command's program is missing even after the setup.
   */
  private applySetupChanges(changes: EnvironmentChanges): void {
    this.sharedEnvironment = withChanges(exactEnvironment(), changes);
    checkCommand(this.options, this.sharedEnvironment['PATH'] ?? PATH_DEFAULT);
    this.pool.changeEnvironment(changes);
  }

  /**
   * Returns the machine's setup record, or null while another master is running the setup. The
   * state `runs` means that this master must run it.
   */
  private joinSetup(key: string): Setup | null {
    const { setup } = (this.neighbours as Neighbours).change((others, own) => {
      if (own.setup !== null) return own;
      const known = others.flatMap((other) => (other.setup?.key === key ? [other.setup] : []));
      const ended = known.find(({ state }) => state !== 'runs');
      if (known.length > 0 && ended === undefined) return own;
      const directory = newScratchPath(scratchParent());
      const joined: Setup = ended ?? { key, state: 'runs', directory, said: '' };
      return { ...own, setup: joined, directories: [...own.directories, joined.directory] };
    });
    return setup;
  }

  private async runSetup(command: string, setup: Setup): Promise<void> {
    const neighbours = this.neighbours as Neighbours;
    if (/FLOCKSTEP_(HOST_)?SCRATCH/.test(command))
      this.warnOfUnusedTmpdir('the scratch directory of --setup');
    // These files capture the environment that `--setup` leaves. They go in the local registry
    // rather than in TMPDIR, which may be on a shared file system.
    const captureDirectory = newScratchPath(neighbours.directory);
    neighbours.addDirectory(captureDirectory);
    for (const directory of [setup.directory, captureDirectory]) createPrivateDirectory(directory);
    const result = await this.pool.runSetup({
      item: SETUP_ITEM,
      token: 1,
      name: SETUP_NAME,
      timeoutMs: 0,
      argv: setupArguments(captureDirectory, this.sharedEnvironment['PATH']),
      environment: {
        [SETUP_VARIABLE]: command,
        FLOCKSTEP_SCRATCH: setup.directory,
        FLOCKSTEP_HOST_SCRATCH: setup.directory,
      },
    });
    if (this.isCancelled) return;
    const isDone = result.exitStatus === 0 && result.interruptedBy === undefined;
    const changes = isDone ? readChanges(captureDirectory) : {};
    rmSync(captureDirectory, { recursive: true, force: true });
    if (changes === null) this.pool.onNotice('setup-environment', ENVIRONMENT_LOST_WARNING);
    const failureText = isDone
      ? ''
      : boundedText(
          `--setup failed on ${hostname()} (${describeExit(result)}); ` +
            `its last output was: ${lastLines(result) || '(none)'}`,
        );
    neighbours.change((_, own) => ({
      ...own,
      setup: {
        ...setup,
        state: isDone ? 'done' : 'failed',
        said: failureText,
        changes: changes ?? {},
      },
    }));
  }

  /**
   * Adds the worker's variables to an assignment, and tracks its scratch directory until `release`.
   */
  configure(worker: number, assignment: Assignment): Assignment {
    this.idle.delete(worker);
    if (isFraction(this.options.devices?.perItem ?? 0))
      this.spreadOverDevices(worker, leaseKey(assignment));
    const scratch = assignment.environment['FLOCKSTEP_SCRATCH'];
    if (this.usesScratch && scratch !== undefined)
      this.scratches.set(leaseKey(assignment), scratch);
    const environment = {
      ...assignment.environment,
      ...this.environmentOf(worker),
      ...this.pooledDeviceVariables(assignment),
      ...(assignment.directory !== undefined && absoluteSearchPath(this.sharedEnvironment)),
    };
    return this.withCpus(worker, merged(assignment, { environment }));
  }

  private withCpus(worker: number, assignment: Assignment): Assignment {
    const { pinning, sharedEnvironment } = this;
    const needed = assignment.cpus || this.options.cpus;
    if (needed === undefined) return assignment;
    const commandCpus = pinning?.lend(worker, leaseKey(assignment), needed) ?? [];
    const threads = threadVariables(
      commandCpus.length || needed,
      sharedEnvironment,
      assignment.environment,
    );
    return {
      ...assignment,
      argv:
        pinning?.pinned(assignment.argv, commandCpus, sharedEnvironment['PATH']) ?? assignment.argv,
      environment: { ...assignment.environment, ...threads },
    };
  }

  /**
   * Returns the variables that give a command its share of the pooled devices. The assignment
   * identifies them by their positions in the pool.
   */
  private pooledDeviceVariables({ devices: positions = [] }: Assignment): Record<string, string> {
    const { devices } = this.options;
    if (devices?.pooled === undefined) return {};
    return devices.all.environment(this.pooled.filter((_, at) => positions.includes(at)));
  }

  /**
   * Balances the load when commands use a fraction of a device: if an idle worker's device is
   * running fewer commands than this worker's, the two workers swap devices.
   */
  private spreadOverDevices(worker: number, lease: string): void {
    const busy = new Set(this.workerByLease.values());
    this.workerByLease.set(lease, worker);
    if (busy.has(worker)) return;
    const deviceOf = (each: number): number | undefined => this.devices.get(each)?.[0];
    const running = new Map<number | undefined, number>();
    const countOf = (each: number): number => running.get(deviceOf(each)) ?? 0;
    for (const each of busy) running.set(deviceOf(each), countOf(each) + 1);
    const idle = [...this.devices.keys()].filter((each) => !busy.has(each));
    const best = idle.reduce((a, b) => (countOf(b) < countOf(a) ? b : a), worker);
    if (best === worker) return;
    const [own = [], other = []] = [worker, best].map((each) => this.devices.get(each));
    this.devices.set(worker, other).set(best, own);
    for (const each of [worker, best]) this.environments.delete(each);
  }

  private environmentOf(worker: number): Record<string, string> {
    const known = this.environments.get(worker);
    if (known !== undefined) return known;
    const directory = this.neighbours?.holding.setup?.directory;
    const devices = this.options.devices?.all.environment(this.devices.get(worker) ?? []);
    const environment = {
      ...ranksNamedBy(this.options.command, process.env),
      FLOCKSTEP_WORKER: `${this.workerNumbers[worker - 1]}`,
      ...(directory === undefined ? {} : { FLOCKSTEP_HOST_SCRATCH: directory }),
      ...devices,
    };
    this.environments.set(worker, environment);
    return environment;
  }

  /** Frees the device share, CPUs and scratch directory of a command that has ended. */
  release(result: CommandResult): void {
    this.workerByLease.delete(leaseKey(result));
    this.pinning?.release(leaseKey(result));
    const scratch = this.scratches.get(leaseKey(result));
    if (scratch === undefined) return;
    this.scratches.delete(leaseKey(result));
    // If this fails, `close` removes the directory together with its parent.
    removeGradually(scratch).catch(ignoreFailure);
  }

  private warnOfUnusedTmpdir(what: string): void {
    const { TMPDIR } = this.sharedEnvironment;
    const parent = scratchParent(this.sharedEnvironment);
    if (!TMPDIR || TMPDIR === parent) return;
    const problem = TMPDIR.startsWith('/')
      ? `not a directory on ${hostname()}`
      : 'not an absolute path';
    this.pool.onNotice(
      'tmpdir-unused',
      boundedText(`TMPDIR (${TMPDIR}) is ${problem}, so ${what} is in ${parent} instead`),
    );
  }

  /** Creates a `{scratch}` directory for one command. Returns null if the job does not use one. */
  scratch(): string | null {
    if (!this.usesScratch) return null;
    if (this.scratchRoot === null) {
      this.warnOfUnusedTmpdir('{scratch}');
      const root = newScratchPath(scratchParent(this.sharedEnvironment));
      // Registered before it is created, so that the next master removes it after a crash.
      this.tolerateLostRegistry(() => this.neighbours?.addDirectory(root));
      this.scratchRoot = root;
    }
    this.scratchCount += 1;
    const path = join(this.scratchRoot, `${this.scratchCount}`);
    createPrivateDirectory(path);
    return path;
  }

  /**
   * Stops waiting for `--setup` and devices. A setup that is killed now is not recorded as failed.
   */
  cancel(): void {
    this.isCancelled = true;
    clearInterval(this.pollTimer);
  }

  /** Releases all resources. Call it after the last command has ended. */
  async close(): Promise<void> {
    await this.neighbours?.close();
  }
}
