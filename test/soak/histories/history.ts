/**
 * Plays a plan with real processes. Each host acts like a patient user: it starts the workload's
 * program, and starts it again, once the host is healthy, until it has succeeded.
 */
import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildLyingFileSystem, type LyingMount } from '../../../src/testing/faults/index.ts';
import { cleanEnvironment, CLI } from '../../support/processes.ts';
import { buildClockLibrary, Host, type Site } from './host.ts';
import { endOf, STOP_AFTER_MS, type Fault, type Plan } from './plan.ts';
import { TICK_MS, Witness } from './witness.ts';
import { WORKLOADS } from './workloads.ts';

const POLL_MS = 250;
const RESTART_MS = 2_000;
const RECOVERY_MS = 15_000;
/** Long enough for a master to notice that it was stalled. */
const FIRST_SUSPENSION_MS = 15_000;
/**
 * After an outage, the survivors wait 150 s for a master that may merely be late to reconnect. On a
 * loaded machine, a second step takes minutes more, because the mounts cache nothing.
 */
const ENDING_MS = 600_000;

export class History {
  readonly backing: string;
  readonly witness: Witness;
  private readonly plan: Plan;
  private readonly root: string;
  private readonly mounts: LyingMount[] = [];
  private readonly hosts: Host[] = [];
  private readonly closing = new AbortController();

  constructor(plan: Plan, root: string) {
    this.plan = plan;
    this.root = root;
    this.backing = join(root, 'disk');
    this.witness = new Witness(join(root, 'witness'));
    writeFileSync(join(root, 'plan.json'), JSON.stringify(plan, null, 2));
  }

  /** Resolves to false if the programs have not finished long after the last fault, or `isStuck`. */
  async play(isStuck: () => boolean): Promise<boolean> {
    await this.createHosts();
    const working = this.until(() => this.witness.read().some(({ event }) => event === 'start'));
    const programs = this.hosts.map(async (host, index) => {
      const joinsAtMs = this.plan.joinsAtMs[index] ?? null;
      if (joinsAtMs !== null) await working.then(() => this.sleep(joinsAtMs));
      await this.runUntilSuccess(host);
    });
    this.noteHealth().catch(() => undefined);
    const faults = working.then(() => this.injectFaults());
    // Before a takeover, one host may have to do the work of two, after joining late.
    const stretch = this.plan.faults.some(({ awaitsTakeover }) => awaitsTakeover) ? 4 : 1;
    const limitMs = stretch * Math.max(...this.plan.faults.map(endOf)) + ENDING_MS;
    return Promise.race([
      Promise.all([...programs, faults]).then(() => true),
      this.sleep(limitMs).then(() => false),
      this.until(isStuck).then(() => false),
    ]);
  }

  async close(): Promise<void> {
    this.closing.abort();
    for (const host of this.hosts) host.kill();
    for (const mount of this.mounts) await mount.unmount();
  }

  private async createHosts(): Promise<void> {
    const { root, backing, witness } = this;
    const shared = join(root, 'shared');
    for (const directory of [backing, shared]) mkdirSync(directory);
    const mountsDeclaredPaths = this.plan.faults.some(({ kind }) => kind === 'declared errors');
    if (mountsDeclaredPaths) mkdirSync(join(backing, 'rows'));
    const clockLibrary = buildClockLibrary(root);
    const site: Site = { root, shared, witness, clockLibrary, mountsDeclaredPaths };
    const fileSystem = buildLyingFileSystem(root);
    const mountAt = async (name: string): Promise<LyingMount> => {
      const point = join(root, name);
      mkdirSync(point, { recursive: true });
      const mount = await fileSystem.mount({ backing, point });
      this.mounts.push(mount);
      return mount;
    };
    for (const index of this.plan.joinsAtMs.keys()) {
      const name = `node${index}`;
      // A mount's source is named after its mount point, and must be the same after a remount.
      this.hosts.push(new Host(name, site, await mountAt(name), await mountAt(`spare/${name}`)));
    }
  }

  /** Records regularly whether some host could work, until the history is closed. */
  private async noteHealth(): Promise<void> {
    for (;;) {
      await this.sleep(TICK_MS);
      const canWork = this.hosts.some((host) => host.isHealthy && host.isRunning);
      this.witness.note('test', 'tick', canWork ? 'healthy' : 'down');
    }
  }

  private async injectFaults(): Promise<void> {
    await Promise.all(
      this.plan.faults.map(async (fault) => {
        if (fault.awaitsAllHosts) await this.until(() => this.haveAllStarted());
        await this.sleep(fault.atMs);
        if (fault.kind === 'turns') return this.takeTurns(fault);
        const strikes = fault.hosts.map((index) => this.strike(this.hosts[index]!, fault));
        await Promise.all([...strikes, fault.isStopped && this.stopDuring(fault)]);
      }),
    );
    // The workloads stretch their work until this file exists, so that every fault strikes some,
    // and so does the recovery from the last one.
    await this.sleep(RECOVERY_MS);
    writeFileSync(`${this.witness.path}.calm`, '');
  }

  private haveAllStarted(): boolean {
    const starts = this.witness.read().filter(({ event }) => event === 'start');
    return new Set(starts.map(({ host }) => host)).size === this.hosts.length;
  }

  /**
   * As under gang scheduling, no two hosts are ever awake together. All are suspended first, so that
   * none can take the silence of another for a death in its first turn.
   */
  private async takeTurns(fault: Fault): Promise<void> {
    const { hosts, plan } = this;
    const suspend = (host: Host): (() => void) => {
      let wake = (): void => {};
      const woken = new Promise<void>((resolve) => (wake = resolve));
      void host.suffer({ ...fault, kind: 'suspension' }, () => woken);
      return wake;
    };
    const wakers = hosts.map(suspend);
    await this.sleep(FIRST_SUSPENSION_MS);
    for (let turn = 0; turn * plan.ttlMs < fault.durationMs; turn++) {
      const index = turn % hosts.length;
      wakers[index]!();
      await this.sleep(plan.ttlMs);
      wakers[index] = suspend(hosts[index]!);
    }
    for (const wake of wakers) wake();
  }

  /** A host that has lost the job's directory cannot read a request, so it gets signals. */
  private async stopDuring({ kind, hosts }: Fault): Promise<void> {
    await this.sleep(STOP_AFTER_MS);
    const isRequested = kind === 'declared errors';
    const stopped = this.hosts.filter((_, index) => isRequested || hosts.includes(index));
    for (const host of stopped) if (host.isRunning) this.witness.note(host.name, 'stop');
    if (!isRequested) return stopped.forEach((host) => host.interrupt());
    const options = { cwd: this.backing, env: cleanEnvironment, stdio: 'ignore' } as const;
    const stop = spawn(process.execPath, [CLI, 'stop', '--now', 'first'], options);
    this.closing.signal.addEventListener('abort', () => stop.kill('SIGKILL'));
  }

  private strike(host: Host, fault: Fault): Promise<void> {
    return host.suffer(fault, async () => {
      if (fault.awaitsTakeover) await this.until(() => !this.witness.hasOpenItem(host.name));
      await this.sleep(fault.durationMs);
    });
  }

  private async runUntilSuccess(host: Host): Promise<void> {
    for (;;) {
      await this.until(() => host.isHealthy);
      this.witness.note(host.name, 'launch');
      const status = await host.run(WORKLOADS[this.plan.workload].argv(this.plan));
      this.closing.signal.throwIfAborted();
      this.witness.note(host.name, 'exit', status ?? 'killed');
      if (status === 0) return;
      await this.sleep(RESTART_MS);
    }
  }

  private sleep(ms: number): Promise<unknown> {
    return sleep(ms, null, { signal: this.closing.signal });
  }

  private async until(condition: () => boolean): Promise<void> {
    while (!condition()) await this.sleep(POLL_MS);
  }
}
