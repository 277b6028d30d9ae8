/**
 * Runs flockstep inside this process, using its real parser, inputs, ledger, dry run and results on
 * real files.
 *
 * Workers are simulated by a function that behaves like the test script. A kill is simulated by
 * restoring the output directory to its state at that moment. The file system probes are skipped.
 * The working directory is changed for the duration of a run.
 */
import { cpSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ItemResult } from '../../../src/jobs/reader/results/item-result.ts';
import { isCoordination } from '../../../src/jobs/reader/locate.ts';
import { readResults } from '../../../src/index.ts';
import { listingOf } from '../../../src/jobs/reader/results/listing.ts';
import { mostSevere } from '../../../src/frontends/terminal/exit-statuses.ts';
import { parse } from '../../../src/library/options/parse.ts';
import { placementOf } from '../../../src/jobs/site/launcher.ts';
import { settingsOf, type Settings } from '../../../src/library/options/settings.ts';
import { FileLocks } from '../../../src/host/fs/locks/locks.ts';
import { openHost, runMaster } from '../../../src/library/api/master.ts';
import { previewHost } from '../../../src/library/api/preview.ts';
import type {
  Assignment,
  ShutdownOutcome,
  WorkerEvents,
  WorkerPool,
} from '../../../src/base/ports/workers.ts';
import { contentDigest } from '../../../src/base/records/content.ts';
import { commandExpander } from '../../../src/runner/template/expansion.ts';
import { noResult } from '../../../src/runner/scheduler/attempt.ts';
import type { MasterOutcome } from '../../../src/coordinator/members/events.ts';
import { isListed } from '../listed.ts';
import { fails, inputOf, leftBy, versionIn } from './solver.ts';
import type { Invocation, Observation, Product } from './terms.ts';

const RUN_MS_MAX = 60_000;
/**
 * A new master waits less than this for heartbeats from killed masters. Its clock is advanced by
 * this amount to skip the wait.
 */
const SILENCE_MS = 15_000;

type Execute = (argv: readonly string[]) => Promise<{ line: string; exitStatus: number }>;

class FunctionPool implements WorkerPool {
  readonly size: number;
  private readonly execute: Execute;
  private readonly workers: number[];
  private events: WorkerEvents | null = null;

  constructor(size: number, execute: Execute) {
    this.size = size;
    this.execute = execute;
    this.workers = Array.from({ length: size }, (_, index) => index + 1);
  }

  async start(events: WorkerEvents): Promise<void> {
    this.events = events;
    for (const worker of this.workers) events.ready(worker);
  }

  assign(worker: number, assignment: Assignment): void {
    const startedAt = Date.now();
    const finish = ({ line, exitStatus }: Awaited<ReturnType<Execute>>): void => {
      const bytes = Buffer.from(`${line}\n`);
      this.events?.result({
        ...noResult(assignment, worker),
        exitStatus,
        startedAt,
        stdout: { bytes: bytes.length, sha256: contentDigest(bytes), truncated: false },
        stdoutBase64: bytes.toString('base64'),
      });
      this.events?.ready(worker);
    };
    this.execute(assignment.argv).then(finish, (error) => this.events?.died(String(error)));
  }

  killAll(): void {}

  async shutdown(): Promise<ShutdownOutcome> {
    return {
      clean: true,
      acknowledged: this.workers,
      pending: [],
      quarantinedAcks: 0,
      communicationErrors: 0,
      elapsedMs: 0,
    };
  }
}

/**
 * Copies a tree, with retries, because file operations in progress on other threads may still
 * change it.
 */
const copyAtRest = (from: string, to: string): void => {
  for (let tries = 1; ; tries += 1) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
    try {
      return cpSync(from, to, { recursive: true, verbatimSymlinks: true });
    } catch (error) {
      if (tries === 5) throw error;
      rmSync(to, { recursive: true, force: true });
    }
  }
};

class Run {
  private readonly invocation: Invocation;
  private readonly settings: Settings;
  private readonly drain = new AbortController();
  private readonly now = new AbortController();
  private readonly started: string[] = [];
  private interrupting: Promise<void> | null = null;
  private isKilled = false;

  constructor(invocation: Invocation, settings: Settings) {
    this.invocation = invocation;
    this.settings = settings;
  }

  async observe(followsKill: boolean): Promise<Observation> {
    const { output } = this.invocation;
    const ranks = Array.from({ length: this.settings.localMasters }, (_, rank) => rank);
    const timer = setTimeout(() => this.now.abort(), RUN_MS_MAX);
    const outcomes = await Promise.all(ranks.map((rank) => this.master(rank, followsKill))).finally(
      () => clearTimeout(timer),
    );
    if (this.isKilled) {
      rmSync(output, { recursive: true });
      renameSync(`${output}.killed`, output);
    }
    return {
      started: this.started,
      status: this.isKilled ? null : mostSevere(outcomes.map(({ exitCode }) => exitCode)),
      wasInterrupted: this.drain.signal.aborted,
      said: outcomes.map(({ error }) => error?.message ?? '').join(' '),
    };
  }

  private async master(rank: number, followsKill: boolean): Promise<MasterOutcome> {
    const { settings } = this;
    const { run } = this.invocation;
    const options = { ...settings.master, rank };
    const pool = new FunctionPool(options.workers, (argv) => this.execute(argv));
    const host = await openHost(settings, options);
    const ports = {
      ...host,
      locks: new FileLocks(settings.dir),
      probes: async () => '',
      workers: () => pool,
      // Use the run number as the PID, so that the masters of earlier runs appear to have exited.
      identity: { observe: () => ({ ...host.identity.observe(), pid: run }) },
      isMissing: ({ pid }: { readonly pid: number }) => pid !== run,
    };
    let skippedMs = 0;
    host.clock.now = () => performance.now() + skippedMs;
    return runMaster(options, ports, {
      drain: this.drain.signal,
      now: this.now.signal,
      onEvent: ({ kind }) => {
        if (kind === 'waiting' && followsKill) skippedMs = SILENCE_MS;
      },
    });
  }

  private async execute(argv: readonly string[]): ReturnType<Execute> {
    const { run, cwd, interruption } = this.invocation;
    const { text, label } = inputOf(argv, cwd);
    if (!this.isKilled) this.started.push(label);
    if (interruption !== null && this.started.length > interruption.after)
      await (this.interrupting ??= this.interrupt());
    await sleep(0);
    const isFailure = fails(text, versionIn(cwd));
    const left = isFailure ? null : leftBy(text);
    if (left !== null) writeFileSync(join(argv[2] ?? '', 'next'), `${left}\n`);
    return { line: `${run} ${label}`, exitStatus: isFailure ? 3 : 0 };
  }

  private async interrupt(): Promise<void> {
    const { output, interruption } = this.invocation;
    while (!isListed(output) && !this.now.signal.aborted) await sleep(2);
    this.isKilled = interruption?.kind === 'kill';
    if (this.isKilled) copyAtRest(output, `${output}.killed`);
    this.drain.abort();
  }
}

const withSettings = async <T>(
  { cwd, run, options, command }: Invocation,
  act: (settings: Settings) => Promise<T>,
): Promise<T> => {
  const parsed = parse(['run', ...options, '--', ...command], {});
  if (parsed.kind !== 'command') throw new Error('the words are no command');
  const host = { directory: cwd, processors: 2, randomRun: `${run}`, holdsJob: isCoordination };
  const before = process.cwd();
  process.chdir(cwd);
  try {
    return await act(settingsOf(parsed.parsed, placementOf({}), host));
  } finally {
    process.chdir(before);
  }
};

export const inProcess = (): Product => {
  let wasKilled = false;
  return {
    dryRun: (invocation) =>
      withSettings(invocation, async (settings) => {
        const { master } = settings;
        const { first, job } = await previewHost(settings, master, Infinity);
        const commands = first
          .map(commandExpander(master))
          .map((each) => ('argv' in each ? each.argv : []));
        return {
          due: commands.map((argv) => inputOf(argv, invocation.cwd).label),
          done: job?.done.count ?? 0,
          failed: job?.failed.count ?? 0,
        };
      }),
    run: (invocation) =>
      withSettings(invocation, async (settings) => {
        const observation = await new Run(invocation, settings).observe(wasKilled);
        wasKilled = observation.status === null;
        return observation;
      }),
    results: async ({ output }) => {
      const all: ItemResult[] = [];
      for await (const result of readResults({ output, current: false })) all.push(result);
      return [...listingOf(all, { areMarked: true }).latest()].flatMap(
        ({ status, lastLine, current }) =>
          status === 'done' || status === 'failed' ? [{ status, output: lastLine, current }] : [],
      );
    },
  };
};
