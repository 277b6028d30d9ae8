/**
 * A simulated job with masters, request commands (such as `stop` and `add`) and `gc`, each of which
 * can fail at any file system call.
 */
import assert from 'node:assert/strict';
import { auditDirectory } from '../../src/jobs/reader/audit.ts';
import { findJobWithPorts } from '../../src/jobs/reader/open.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import type { CorpusPort } from '../../src/base/ports/corpus.ts';
import type { SharedDirectory } from '../../src/base/ports/directory.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { isFlockstepError } from '../../src/base/errors/errors.ts';
import { openResult } from '../../src/base/records/result.ts';
import {
  OUTPUT_ROOT,
  type SimulatedMaster,
  type SimulatedPorts,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { confirmRequest, exitStatusOf } from '../../src/runner/steering/confirm.ts';
import {
  storeAdd,
  storeCancel,
  storePause,
  storeRetry,
  storeStop,
} from '../../src/runner/steering/store.ts';
import { startMaster } from '../model/cluster.ts';
import { sha256 } from './fs.ts';
import { History, type Command, type Intent, type Master } from './requests-history.ts';
import { judge } from './requests-judge.ts';
import { Troubles } from './requests-troubles.ts';
import { startGc, type StartedGc } from './simulated-gc.ts';

export const TTL_MS = 4_000;
/** All processes must exit within this much virtual time after the faults stop. */
const ENDING_MS = 300_000;

export interface JobPlan {
  /**
   * Each input contains its own name. The command fails for inputs whose name starts with `bad`.
   */
  readonly inputs: readonly string[];
  /** Inputs that enter the job only through `add`. */
  readonly others?: readonly string[];
  readonly durationMs: (name: string) => number;
  /** The longest delay before a host sees a new file name. */
  readonly visibilityMs?: number;
  readonly options?: Partial<MasterOptions>;
}

export interface Running<T> {
  readonly process: SimulatedMaster;
  readonly ended: Promise<T>;
}

const OPTIONS: Partial<MasterOptions> = {
  size: 1,
  rank: null,
  shards: 2,
  feedback: false,
  timeoutMs: 0,
  maxAttempts: 2,
  memberTtlMs: TTL_MS,
  joinTimeoutMs: 30_000,
  clusterTimeoutMs: 60_000,
};

export const JOINS: Partial<MasterOptions> = { join: { anyRun: true } };

export class SteeredJob {
  readonly world: SimulatedWorld;
  readonly history: History;
  readonly troubles: Troubles;
  /** Counts one event of the given kind. */
  readonly count: (what: string) => void;
  private readonly plan: JobPlan;
  private readonly names = new Map<string, string>();
  private readonly endings: Promise<unknown>[] = [];
  private readonly errors: unknown[] = [];

  constructor(world: SimulatedWorld, plan: JobPlan, count = (_what: string): void => undefined) {
    this.world = world;
    this.plan = plan;
    this.count = count;
    this.history = new History(world);
    this.troubles = new Troubles(world, this.history, count);
    for (const name of [...plan.inputs, ...(plan.others ?? [])]) {
      world.files.put(`input/${name}`, Buffer.from(name));
      this.names.set(sha256(name), name);
    }
  }

  startMaster(client: number, options: Partial<MasterOptions> = JOINS): Running<Master> {
    const { world, history, plan } = this;
    const started = startMaster(world, {
      client,
      workers: 1,
      options: { ...OPTIONS, ...plan.options, ...options },
      // If the staging directory is removed while the command runs, the result will lack the file
      // `first`.
      command: (input, { item, environment }) => {
        const name = Buffer.from(input).toString();
        history.starts.push({ master, item, atMs: world.now });
        started.master.files.write(`${environment['FLOCKSTEP_OUT']}/first`, input);
        const exitStatus = name.startsWith('bad') ? 1 : 0;
        return { files: { second: input }, exitStatus, durationMs: plan.durationMs(name) };
      },
      around: (ports) => this.portsOf(master, ports),
    });
    const { name } = started.master;
    const retriesFailed = options.retryFailed === true;
    const incarnations = new Set([started.master.ports.incarnation]);
    const start = (options.size ?? 1) > 1 ? `ranks at ${world.now}` : name;
    const master: Master = {
      name,
      start,
      retriesFailed,
      incarnations,
      beganAtMs: Infinity,
      end: null,
    };
    history.masters.push(master);
    const ended = started.exit.then((exit) => {
      if (exit.kind === 'threw') throw exit.error;
      master.end = { outcome: exit.kind === 'killed' ? 'killed' : exit.value, atMs: world.now };
      const how = exit.kind === 'killed' ? 'killed' : (exit.value.error?.code ?? 'finished');
      this.count(`master ${how}`);
      return master;
    });
    return this.track(started.master, ended);
  }

  private portsOf(master: Master, ports: MasterPorts): MasterPorts {
    const { others = [] } = this.plan;
    const corpus = (epoch: string): CorpusPort => {
      const inner = ports.corpus(epoch);
      const scan = inner.scan.bind(inner);
      inner.scan = async function* (share) {
        for await (const entry of scan(share))
          if (entry.kind !== 'input' || !others.includes(entry.input.name ?? '')) yield entry;
      };
      return inner;
    };
    const nextIncarnation = (): string => {
      const incarnation = ports.random.hex(16);
      master.incarnations.add(incarnation);
      return incarnation;
    };
    return { ...ports, corpus, nextIncarnation };
  }

  startCommand(client: number, intent: Intent, timeoutMs = 120_000): Running<Command> {
    const { world, history } = this;
    const name = `command-${world.masters.length}`;
    const process = world.createMaster({ client, name });
    const command: Command = { name, intent, offered: new Set(), end: null };
    history.commands.push(command);
    const directory: SharedDirectory = process.ports.directory;
    const createOnce = directory.createOnce.bind(directory);
    directory.createOnce = (path, bytes, options) => {
      command.offered.add(Buffer.from(bytes).toString());
      return createOnce(path, bytes, options);
    };
    const ended = process
      .run((ports) => this.steer(ports, intent, timeoutMs))
      .then((exit) => {
        let status: number | 'killed' = exit.kind === 'returned' ? exit.value : 'killed';
        if (exit.kind === 'threw') {
          if (!isFlockstepError(exit.error) || exit.error.code === 'E_INVARIANT') throw exit.error;
          status = exit.error.exitCode;
        }
        command.end = { status, atMs: world.now };
        // Release the process's timers and locks, as a real exit would.
        process.kill();
        this.count(`${intent.kind} ${status}`);
        this.count(`status ${status}`);
        return command;
      });
    return this.track(process, ended);
  }

  /** Reproduces what src/frontends/cli/steering does after validating the command line. */
  private async steer(given: SimulatedPorts, intent: Intent, timeoutMs: number): Promise<number> {
    const unknown = { isMissing: () => false, isStopped: () => false, clockLeadMs: () => null };
    const job = await findJobWithPorts({ ...given, ...unknown });
    const ports = job?.ports ?? given;
    const { record } = await this.store(ports, job?.view.epoch ?? null, intent);
    const timeout = new AbortController();
    void ports.clock.sleep(timeoutMs).then(() => timeout.abort('in time'));
    const results = given.corpus(record.state.epoch);
    const options = { key: null, signal: timeout.signal, results };
    const confirmation = await confirmRequest(ports, record, options);
    if (confirmation.trouble === null) this.count(confirmation.isLive ? 'live' : 'stored');
    return exitStatusOf(confirmation);
  }

  private store(
    ports: Parameters<typeof storeStop>[0],
    epoch: string | null,
    { kind, items = [] }: Intent,
  ): ReturnType<typeof storeStop> {
    if (kind === 'stop' || kind === 'stop-now')
      return storeStop(ports, epoch, { now: kind === 'stop-now' });
    assert.ok(epoch !== null, 'only a stop is sent before every host sees the job');
    if (kind === 'pause' || kind === 'resume') return storePause(ports, epoch, kind === 'pause');
    if (kind === 'cancel') return storeCancel(ports, epoch, items);
    if (kind === 'retry') return storeRetry(ports, epoch);
    const added = items.map((item) => {
      const name = this.names.get(item) ?? '';
      return { item, name, bytes: name.length, parent: null, adopted: false, isNamed: true };
    });
    return storeAdd(ports, epoch, added, { retryFailed: kind === 'add-retry' });
  }

  startGc(client: number): Running<void> {
    const ofEnded = new Set<string>();
    const gc: StartedGc = startGc(this.world, {
      client,
      around: (ports) => ({
        ...ports,
        removeTree: (path, budget) => {
          if (this.mayGoUnrevoked(path)) ofEnded.add(path);
          return ports.removeTree(path, budget);
        },
      }),
    });
    const ended = gc.exit.then((exit) => {
      const unfenced = gc.unfenced.filter((path) => !ofEnded.has(path));
      assert.deepEqual(unfenced, [], 'gc removed stages whose tokens could commit');
      gc.process.kill();
      if (exit.kind !== 'threw')
        return this.count(`gc ${exit.kind === 'killed' ? 'killed' : exit.value.exitCode}`);
      if (!isFlockstepError(exit.error) || exit.error.code === 'E_INVARIANT') throw exit.error;
      return this.count(`gc ${exit.error.exitCode}`);
    });
    return this.track(gc.process, ended);
  }

  /**
   * Whether `gc` may remove this staging directory without first revoking the lease of its attempt.
   * A lease cannot be revoked on a full disk, so this is allowed if the disk has been full and the
   * lease's holder has exited.
   */
  private mayGoUnrevoked(stage: string): boolean {
    const { steps, masters, fullDisks } = this.history;
    const [, item = ''] = /([0-9a-f]{64})-\d+\./.exec(stage) ?? [];
    const { writer = '' } = steps.get(item)?.findLast(({ kind }) => kind === 'claim') ?? {};
    const holder = masters.find(({ incarnations }) => incarnations.has(writer));
    return fullDisks.length > 0 && typeof holder?.end?.outcome === 'object';
  }

  private track<T>(process: SimulatedMaster, ended: Promise<T>): Running<T> {
    ended.catch((error: unknown) => this.errors.push(error));
    this.endings.push(ended);
    return { process, ended };
  }

  async until(what: string, isOver: () => boolean): Promise<void> {
    const deadlineMs = this.world.now + ENDING_MS;
    while (!isOver()) {
      assert.ifError(this.errors[0]);
      assert.ok(this.world.now < deadlineMs, `waited in vain for ${what}`);
      await this.world.sleep(250);
    }
  }

  /**
   * Stops injecting faults, lifts any pause, waits for every process to exit, performs one more run
   * without faults, and checks the history.
   */
  async finish(): Promise<void> {
    const { world, history, plan } = this;
    const { visibilityMs = 0 } = plan;
    const isOver = ({ end }: Command | Master): boolean => end !== null;
    this.troubles.end();
    await this.until('the end of the commands', () => history.commands.every(isOver));
    await world.sleep(visibilityMs);
    if (history.log.findLast(({ kind }) => /^(pause|resume|stop)$/.test(kind))?.kind === 'pause')
      await this.startCommand(0, { kind: 'resume' }).ended;
    await this.until('the end of the masters', () => history.masters.every(isOver));
    await Promise.all(this.endings);
    await world.sleep(visibilityMs);
    const last = this.startMaster(0);
    await this.until('the last run', () => history.masters.every(isOver));
    judge(history, plan.inputs.map(sha256), { visibilityMs, obeyedWithinMs: 2 * TTL_MS });
    const { outcome = 'killed' } = (await last.ended).end ?? {};
    assert.equal(outcome === 'killed' ? outcome : outcome.error, null, 'the last run finishes');
    this.assertResults();
  }

  /**
   * Asserts that every item is finished, with a complete result if it is done and no result
   * otherwise.
   */
  private assertResults(): void {
    const { world, history } = this;
    const published = new Map<string, string[]>();
    for (const path of world.files.paths()) {
      if (!/^output\/results\/.*\.json$/.test(path)) continue;
      const opened = openResult(world.files.pristine(path) ?? new Uint8Array());
      assert.ok(opened.ok, path);
      const { item, files } = opened.value;
      published.set(
        item,
        files.map(({ name, sha256: id }) => `${name} ${id}`),
      );
    }
    for (const item of new Set([...history.steps.keys(), ...this.plan.inputs.map(sha256)])) {
      const [name, phase] = [this.names.get(item), history.phaseOf(item)];
      assert.ok(phase !== 'open' && phase !== 'absent', `${name} is ${phase} after the last run`);
      const whole = phase === 'done' ? [`first ${item}`, `second ${item}`] : undefined;
      assert.deepEqual(published.get(item), whole, `the result of ${name}, which is ${phase}`);
    }
    const observer = world.createMaster({ client: 0 });
    const [directory, output] = [observer.ports.directory, observer.directoryAt(OUTPUT_ROOT)];
    assert.deepEqual(auditDirectory({ directory, output }).findings, []);
  }
}
