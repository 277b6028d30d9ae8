/**
 * A job for testing crashes during view changes. Masters join, leave and are killed, and the master
 * that proposes the next view is killed at a chosen file operation ("act") of that change.
 */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { publishedResults, start } from '../process/targets/support.ts';
import type { Shim } from '../../src/testing/faults/index.ts';
import { stormFault } from './storm-judge.ts';
import {
  executionsOf,
  makeFixture,
  SCRIPT,
  signal,
  startsIn,
  viewRecords,
  viewsOf,
  type Fixture,
  type Member,
} from './storm-processes.ts';
import type { ViewMasterPlan } from './view-master.ts';
import { waitUntil } from './wait.ts';
import { command } from './command.ts';

const MASTER = fileURLToPath(new URL('view-master.js', import.meta.url));
/**
 * Long enough that no live master is dropped or replaced as the proposer. A killed master is
 * detected sooner, because its process is gone (P-172).
 */
const TTL_MS = 30_000;
const TIMEOUT_MS = 90_000;
/**
 * How long a lock call is delayed. This bounds the wait for a lock that a dead master's helper
 * process still holds.
 */
const HELD_MS = 4_000;

/** The event that triggers the view change. */
export type Kind = 'join' | 'leave' | 'evict' | 'new root';

export interface Strike {
  /**
   * A rule for the fault shim (a preloaded library that injects faults), without its effect:
   * `CALL WHEN PATH`, where N stands for the number of the next view. `flock` and `unlock` run in a
   * helper process, so these calls are delayed, and the master is killed before they take effect.
   */
  readonly act: string;
  readonly phase: 'before' | 'half' | 'after';
  /**
   * Set if the view change may not include this operation. The test then stops waiting for it soon
   * after the change.
   */
  readonly mayMiss?: boolean;
}

const pidsOf = (processes: readonly { readonly pid: number }[]): string =>
  processes
    .map(({ pid }) => pid)
    .toSorted((a, b) => a - b)
    .join(' ');

export class ViewJob {
  readonly fixture: Fixture;
  private readonly context: TestContext;
  private readonly shim: Shim;
  /** The live members, ordered by rank. */
  private living: Member[] = [];
  private readonly everybody: Member[] = [];
  private readonly gone: Member[] = [];
  private readonly itemSeconds: number;
  private armed = 0;

  constructor(context: TestContext, shim: Shim, items: number, itemSeconds: number) {
    this.itemSeconds = itemSeconds;
    this.context = context;
    this.shim = shim;
    this.fixture = makeFixture(context, items);
  }

  private rulesOf(member: Pick<Member, 'who'>): string {
    return `${this.fixture.witness}.rules-${member.who}`;
  }

  private get newest(): number {
    return viewRecords(this.fixture).at(-1)?.view ?? 0;
  }

  private start(): Member {
    const { directory, input, output, witness } = this.fixture;
    const who = `m${this.everybody.length}`;
    const plan: ViewMasterPlan = {
      dir: directory,
      input,
      output,
      client: who,
      memberTtlMs: TTL_MS,
      command: ['sh', '-c', SCRIPT, 'sh', witness, '{}', directory],
    };
    const started = start(this.context, [process.execPath, MASTER, JSON.stringify(plan)], {
      ...this.shim.alone(this.rulesOf({ who }), []),
      WHO: who,
      ITEM_S: `${this.itemSeconds}`,
    });
    const state = { hasEnded: false, isGoing: false, stopped: [] };
    const member: Member = { ...started, ...state, who };
    void started.ended.then(() => (member.hasEnded = true));
    this.everybody.push(member);
    return member;
  }

  /**
   * Waits until the newest view has exactly these members, its lock is proved, and one of them has
   * started a command in it.
   */
  private async stands(members: readonly Member[], what: string): Promise<void> {
    const wanted = pidsOf(members);
    const names = new Set(members.map(({ who }) => who));
    const isSo = async (): Promise<boolean> => {
      for (const { who, hasEnded, ended } of members)
        if (hasEnded) assert.fail(`${who} has ended: ${what}: ${JSON.stringify(await ended)}`);
      const view = viewRecords(this.fixture).at(-1);
      const pids = pidsOf(view?.members ?? []);
      if (view === undefined || pids !== wanted) return false;
      const evidence = `epochs/${view.epoch}/evidence/${view.view}.0.json`;
      if (!existsSync(`${this.fixture.directory}/${evidence}`)) return false;
      return startsIn(this.fixture, (who, number) => names.has(who) && number >= view.view) > 0;
    };
    await waitUntil(isSo, `${[...names].join(' ')} to go on: ${what}`, TIMEOUT_MS);
    const order = (viewRecords(this.fixture).at(-1)?.members ?? []).map(({ pid }) => pid);
    this.living = [...members].toSorted((a, b) => order.indexOf(a.pid) - order.indexOf(b.pid));
  }

  private async fill(size: number): Promise<void> {
    const more = Array.from({ length: size - this.living.length }, () => this.start());
    if (more.length > 0) await this.stands([...this.living, ...more], `${more.length} join`);
  }

  private member(rank: number): Member {
    return this.living[rank] ?? assert.fail(`no master of rank ${rank}`);
  }

  private kill(member: Member): void {
    signal([member.pid], 'SIGKILL');
    this.gone.push(member);
  }

  /** Installs the shim rule that kills `proposer`. */
  private arm(proposer: Member, { act, phase }: Strike): void {
    const [call = '', when = '', path = ''] = act.replaceAll('N', `${this.newest + 1}`).split(' ');
    const isLock = path.endsWith('.lock') || path.startsWith('/cluster.');
    const effect = isLock ? `delay ${HELD_MS}` : `kill ${phase}`;
    const program = isLock ? '' : 'view-master';
    // The shim counts matching calls per rule text, so pad each rule with spaces to make it unique.
    const gap = ' '.repeat((this.armed += 1));
    this.shim.alone(this.rulesOf(proposer), [`${call} ${effect} ${when} ${path}${gap}${program}`]);
  }

  /**
   * Triggers a view change and kills its proposer at `point`. The survivors must create the next
   * view and work in it. Returns false if the operation never occurred, so the proposer survived.
   */
  async strike(kind: Kind, point: Strike): Promise<boolean> {
    await this.fill(kind === 'join' ? 2 : 3);
    const proposer = this.member(kind === 'new root' ? 1 : 0);
    const what = `${kind}, ${point.phase} ${point.act}`;
    this.arm(proposer, point);
    const before = this.newest;
    const joiners = kind === 'join' ? [this.start()] : [];
    const dropped = kind === 'leave' ? [this.member(1)] : [];
    if (kind === 'leave') signal([this.member(1).pid], 'SIGTERM');
    if (kind === 'evict' || kind === 'new root') {
      const victim = this.member(kind === 'evict' ? 2 : 0);
      dropped.push(victim);
      this.kill(victim);
    }
    const rest = (): Member[] => [...this.living, ...joiners].filter((m) => !dropped.includes(m));
    const died = await this.fate(proposer, before, rest, what, point);
    if (died) {
      dropped.push(proposer);
      this.gone.push(proposer);
    }
    await this.stands(rest(), what);
    for (const member of dropped)
      if (!this.gone.includes(member)) {
        const { status } = await member.ended;
        assert.equal(status, 75, `${member.who} has left: ${what}`);
      }
    return died;
  }

  /** Resolves to true once the proposer is dead, or to false if it survives the view change. */
  private async fate(
    proposer: Member,
    before: number,
    rest: () => Member[],
    what: string,
    { mayMiss = false }: Strike,
  ): Promise<boolean> {
    let overSinceMs: number | null = null;
    const settled = (): boolean => {
      if (this.shim.struck(this.rulesOf(proposer)).some((line) => / delay /.test(line)))
        signal([proposer.pid], 'SIGKILL');
      if (proposer.hasEnded) return true;
      if (!mayMiss) return false;
      const view = viewRecords(this.fixture).at(-1);
      const isOver = view !== undefined && view.view > before && this.works(rest(), view.view);
      overSinceMs = isOver ? (overSinceMs ?? performance.now()) : null;
      return overSinceMs !== null && performance.now() - overSinceMs > 1_500;
    };
    await waitUntil(settled, what, TIMEOUT_MS);
    if (proposer.hasEnded) {
      const { signal: by, stdout, stderr } = await proposer.ended;
      assert.equal(by, 'SIGKILL', `the proposer was killed: ${what} ${stdout}${stderr}`);
      return true;
    }
    this.shim.alone(this.rulesOf(proposer), []);
    return false;
  }

  private works(members: readonly Member[], view: number): boolean {
    const names = new Set(members.map(({ who }) => who));
    return startsIn(this.fixture, (who, number) => names.has(who) && number >= view) > 0;
  }

  /**
   * Finishes the job at full speed, and checks that all remaining masters succeed and that no
   * result is missing or duplicated.
   */
  async complete(): Promise<string> {
    const { fixture } = this;
    writeFileSync(`${fixture.witness}.hurry`, '');
    for (const { who, ended } of this.living) {
      const { status, stdout, stderr } = await ended;
      assert.equal(status, 0, `${who}: ${stdout}${stderr}`);
    }
    const executions = executionsOf(fixture, this.everybody);
    assert.equal(stormFault(executions, viewsOf(fixture)), null);
    assert.equal(publishedResults(fixture.output).length, fixture.items);
    const places = [fixture.directory, '--output', fixture.output];
    const verified = await command(['verify', ...places]);
    assert.equal(verified.status, 0, verified.stdout);
    const aborts = join(fixture.directory, 'aborts');
    assert.deepEqual(existsSync(aborts) ? readdirSync(aborts) : [], [], 'nobody ended the job');
    return `${this.everybody.length} masters, ${this.gone.length} killed, ${this.newest} views`;
  }
}
