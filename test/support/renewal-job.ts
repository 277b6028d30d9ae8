/**
 * Runs jobs with several masters on one real directory, so that a test can break the lock while
 * they work. Each master is a separate process and acts as a separate client. No process outlives
 * its test.
 */
import assert from 'node:assert/strict';
import { spawn, type ChildProcess } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { RenewalMetrics } from '../../src/base/records/generated/renewal-metrics.ts';
import { layout } from '../../src/base/records/layout.ts';
import type { MasterEvent, MasterOutcome } from '../../src/coordinator/members/events.ts';
import type { RenewalPlan, Said, Usage } from '../process/renewal-master.ts';
import { waitUntil } from './wait.ts';
import { processesWith, signalEach } from './processes.ts';
import { removeTree } from './remove-tree.ts';

const MASTER = fileURLToPath(new URL('../process/renewal-master.js', import.meta.url));
const MARKER = 'FLOCKSTEP_TEST_MARKER';
const GENERATIONS_MS = 120_000;

export type Settings = Partial<Omit<RenewalPlan, 'dir' | 'output' | 'input' | 'rank' | 'size'>>;

export interface JobOptions {
  readonly masters: number;
  readonly items?: number;
  readonly settings?: Settings;
  /**
   * The path of the fault shim, a preloaded library that injects errors. Each master gets its own
   * rules for it.
   */
  readonly preload?: string;
  /** An earlier job whose directories are reused. Its masters must have exited. */
  readonly resumes?: Job;
  /**
   * Returns the arguments to put in front of a master's command line. `place` contains both the
   * coordination and the output directory.
   */
  readonly prefix?: (rank: number, place: string) => readonly string[];
}

const DEFAULTS: Omit<RenewalPlan, 'dir' | 'output' | 'input' | 'rank' | 'size'> = {
  workers: 2,
  // The command ignores SIGTERM, so some commands finish after the lock failure, with results that
  // must be discarded.
  command: ['sh', '-c', 'trap "" TERM; sleep 2; cat "$1"', 'sh', '{}'],
  renewIntervalMs: 400,
  renewJitter: 0.1,
  memberTtlMs: 12_000,
  clusterTimeoutMs: 30_000,
  shutdownGraceMs: 10_000,
  usageEvery: 0,
};

/**
 * A minute of work for six workers, so that commands are still running if a busy machine delays the
 * first renewal.
 */
export const ITEMS = 180;

type EventOf<K extends MasterEvent['kind']> = Extract<MasterEvent, { kind: K }>;

/** A master process and the messages that it has printed. */
export class Master {
  readonly rank: number;
  readonly child: ChildProcess;
  readonly said: Said[] = [];
  /** Wall time of the exit. */
  exitedAt = 0;
  errors = '';
  readonly exit: Promise<number | null>;
  readonly #rules: string;

  constructor(rank: number, child: ChildProcess, rules: string) {
    this.rank = rank;
    this.child = child;
    this.#rules = rules;
    let pending = '';
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      const lines = (pending + text).split('\n');
      pending = lines.pop() ?? '';
      for (const line of lines) this.said.push(JSON.parse(line) as Said);
    });
    child.stderr?.setEncoding('utf8').on('data', (text: string) => (this.errors += text));
    child.once('exit', () => (this.exitedAt = Date.now()));
    this.exit = new Promise((settle) => child.once('close', settle));
  }

  /** Replaces the fault shim's rules for this master and its child processes. */
  setRules(rules: readonly string[]): void {
    writeFileSync(`${this.#rules}.new`, rules.map((rule) => `${rule}\n`).join(''));
    renameSync(`${this.#rules}.new`, this.#rules);
  }

  events<K extends MasterEvent['kind']>(kind: K): { at: number; event: EventOf<K> }[] {
    return this.said.flatMap((each) =>
      'event' in each && each.event.kind === kind
        ? [{ at: each.at, event: each.event as EventOf<K> }]
        : [],
    );
  }

  /**
   * The number of the last reported renewal, whether or not it succeeded, or 0 before the first.
   */
  get generation(): number {
    return this.events('renewed').length;
  }

  /**
   * Whether the last reported renewal succeeded and no new view has started since. On a busy
   * machine, a late renewal forces a new view.
   */
  get isProved(): boolean {
    const last = this.said
      .flatMap((each) => ('event' in each ? [each.event] : []))
      .findLast(({ kind }) => kind === 'renewed' || kind === 'view');
    return last?.kind === 'renewed' && last.verified;
  }

  get usages(): Usage[] {
    return this.said.flatMap((each) => ('usage' in each ? [each.usage] : []));
  }

  get outcome(): MasterOutcome {
    for (const each of this.said) if ('outcome' in each) return each.outcome;
    throw new Error(`master ${this.rank} told no outcome: ${this.errors}`);
  }

  /** The renewal metrics, which a master must report exactly once, and the time of that report. */
  get renewals(): { at: number; metrics: RenewalMetrics; quarantined: number } {
    const records = this.events('renewals');
    assert.equal(records.length, 1, `master ${this.rank} tells its renewals once`);
    const { at, event } = records[0] ?? assert.fail();
    return { at, metrics: event.metrics, quarantined: event.quarantined };
  }
}

export class Job {
  readonly scratch: string;
  readonly dir: string;
  readonly output: string;
  readonly masters: readonly Master[];
  readonly settings: typeof DEFAULTS;
  readonly #marker: string;

  constructor(context: TestContext, options: JobOptions) {
    const { resumes } = options;
    this.scratch =
      resumes?.scratch ?? mkdtempSync(join(realpathSync(tmpdir()), 'flockstep-renewal-'));
    this.#marker = `${this.scratch}-${resumes === undefined ? 'first' : 'resumed'}`;
    context.after(async () => {
      for (const master of this.masters) master.child.kill('SIGKILL');
      signalEach(this.processes(), 'SIGKILL');
      await waitUntil(() => this.processes().length === 0, 'the processes of a job to end');
      removeTree(this.scratch);
    });
    const place = join(this.scratch, 'place');
    mkdirSync(place, { recursive: true });
    this.dir = join(place, 'dir');
    this.output = join(place, 'out');
    const input = join(this.scratch, 'in');
    mkdirSync(input, { recursive: true });
    for (let index = 0; index < (options.items ?? ITEMS); index++)
      writeFileSync(join(input, `${index}.txt`), `input ${index}\n`);
    this.settings = { ...DEFAULTS, ...options.settings };
    this.masters = Array.from({ length: options.masters }, (_, rank) =>
      this.#start(rank, input, options),
    );
  }

  #start(rank: number, input: string, options: JobOptions): Master {
    const { dir, output } = this;
    const rules = join(this.scratch, `rules-${rank}`);
    writeFileSync(rules, '');
    const plan = { ...this.settings, dir, output, input, rank, size: options.masters };
    const words = [
      ...(options.prefix?.(rank, join(this.scratch, 'place')) ?? []),
      ...[process.execPath, '--expose-gc', MASTER, JSON.stringify(plan)],
    ];
    const child = spawn(words[0] ?? '', words.slice(1), {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        ...process.env,
        [MARKER]: this.#marker,
        ...(options.preload === undefined
          ? {}
          : { LD_PRELOAD: options.preload, FLOCKSTEP_SHIM: rules }),
      },
    });
    return new Master(rank, child, rules);
  }

  /** The PIDs of this job's running processes. */
  processes(): number[] {
    return processesWith(`${MARKER}=${this.#marker}\0`);
  }

  /**
   * Describes each running process, with its arguments and what it is waiting for in the kernel.
   */
  describeProcesses(): string[] {
    return this.processes().flatMap((pid) => {
      const read = (name: string): string => readFileSync(`/proc/${pid}/${name}`, 'utf8');
      try {
        const state = /^State:\s+(.*)$/m.exec(read('status'))?.[1] ?? '';
        return [`${pid} (${state}, ${read('wchan')}): ${read('cmdline').replaceAll('\0', ' ')}`];
      } catch {
        return [];
      }
    });
  }

  get isRunning(): boolean {
    return this.masters.every(({ child }) => child.exitCode === null && child.signalCode === null);
  }

  /**
   * Waits until every master has completed renewal number `generation` and has a valid proof. If
   * `publishing` is true, also waits for a result.
   */
  async reach(generation: number, publishing = true): Promise<void> {
    await waitUntil(
      () => {
        if (!this.isRunning) throw new Error(`a master ended early:\n${this.tell()}`);
        return this.masters.every((each) => each.generation >= generation && each.isProved);
      },
      `generation ${generation}`,
      GENERATIONS_MS,
    );
    if (publishing) await waitUntil(() => this.results().length > 0, 'a result');
  }

  /** Waits for all masters to exit, and returns their exit statuses. */
  async end(): Promise<(number | null)[]> {
    return Promise.all(this.masters.map(({ exit }) => exit));
  }

  /**
   * Returns the results published by the time the last master reports its failure. The masters exit
   * only after that.
   */
  async resultsAtFailure(output: string): Promise<Set<string>> {
    await waitUntil(
      () => this.masters.every((each) => each.exitedAt > 0 || each.events('renewals').length > 0),
      'every master to tell its failure',
      // Allow for several timeouts. A master that lags behind root reports a hung lock call too
      // late for that proof, and each time this happens, the masters start over in a new view.
      10 * DEFAULTS.clusterTimeoutMs,
    );
    return new Set(this.results(output));
  }

  /** The path of a file in the epoch's state directory. */
  state(name: string): string {
    const [epoch = ''] = readdirSync(join(this.dir, 'epochs'));
    return join(this.dir, 'epochs', epoch, name);
  }

  /**
   * The path of a lock file that the current proof uses. Each view has its own, and a busy machine
   * may have caused a view change.
   */
  get lock(): string {
    const views = this.masters
      .flatMap((each) => each.events('view'))
      .map(({ event }) => event.view);
    return this.state(layout.clusterLock(Math.max(1, ...views), 0));
  }

  /** Items whose results are published. */
  results(output = this.output): string[] {
    const root = join(output, 'results');
    try {
      return readdirSync(root).flatMap((fan) =>
        readdirSync(join(root, fan)).map((name) => name.replace(/\.json$/, '')),
      );
    } catch {
      return [];
    }
  }

  /** Describes how each master ended, for assertion messages. */
  tell(): string {
    return this.masters
      .map(({ rank, said, errors }) => {
        const last = said.findLast((each) => 'outcome' in each);
        return `${rank}: ${JSON.stringify(last ?? said.at(-1))} ${errors.slice(0, 500)}`;
      })
      .join('\n');
  }
}
