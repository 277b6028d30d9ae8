/**
 * A simulated user who issues requests and runs `gc` during a storm (a run of real masters with
 * many random faults). The user's commands are sometimes killed.
 *
 * Each exit status is compared with the request log as soon as the command exits. Each stored
 * request is then compared with the log of executions (the witness file) and with the published
 * results.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Steering } from '../../src/base/records/generated/steering.ts';
import type { StoredRequest } from '../../src/base/records/record-kinds.ts';
import type { SeededRandom } from '../../src/testing/sim/index.ts';
import { startCli, type Ended } from '../process/targets/support.ts';
import { sha256 } from './fs.ts';
import { membersOf, signal, startsIn, type Fixture, type Member } from './storm-processes.ts';

export const ACTIONS = ['pause', 'cancel', 'add', 'stop', 'gc', 'gc'] as const;
export type Action = (typeof ACTIONS)[number];

/** Long enough for several commands to run, so that a master that ignores the pause is detected. */
const PAUSE_MS = 1_000;
/** Roughly the duration of a command that does not wait for the masters to respond. */
const KILL_WITHIN_MS = 800;
const ADDED_AT_ONCE = 3;

interface Asked {
  readonly isStored: boolean;
  /** Null unless the command exited normally and confirmed its request. */
  readonly answer: Steering | null;
}

export interface SteeredStorm {
  readonly fixture: Fixture;
  readonly members: readonly Member[];
  readonly workers: number;
  /** Starts the next run. */
  afterStop(): void;
}

export class StormUser {
  readonly history: string[] = [];
  /** Whether an `add` may have been stored after the masters exited. */
  mayHaveLeftWork = false;
  private readonly context: TestContext;
  private readonly storm: SteeredStorm;
  private readonly random: SeededRandom;
  /**
   * For each input name, whether it must have a result at the end, or null if either outcome is
   * valid.
   */
  private readonly expected = new Map<string, boolean | null>();
  private readonly stopped: { readonly member: Member; readonly starts: number }[] = [];

  constructor(context: TestContext, storm: SteeredStorm, random: SeededRandom) {
    this.context = context;
    this.storm = storm;
    this.random = random;
    for (let item = 0; item < storm.fixture.items; item += 1) this.expected.set(`${item}`, true);
  }

  async act(action: Action, isKilled: boolean): Promise<void> {
    if (action !== 'gc') return this[action](isKilled);
    const ended = await this.run(['gc', '--yes'], isKilled);
    assert.ok(ended.signal === 'SIGKILL' || ended.status === 0, ended.stdout + ended.stderr);
    // The lock left by a killed `gc` would block the next one until it expired.
    if (ended.signal === 'SIGKILL')
      rmSync(join(this.storm.fixture.directory, 'gc.lock'), { recursive: true, force: true });
  }

  private requestsOf(kind: string): number {
    const folder = join(this.storm.fixture.directory, 'requests');
    return (existsSync(folder) ? readdirSync(folder) : [])
      .filter((name) => /^\d+\.json$/.test(name))
      .map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as StoredRequest)
      .filter(({ request }) => request.kind === kind).length;
  }

  /**
   * Runs a command. If `isKilled`, kills it at a random time, or just after it has stored its
   * request.
   */
  private async run([command = '', ...rest]: readonly string[], isKilled: boolean): Promise<Ended> {
    const before = this.requestsOf(command);
    const words = [command, '--output', this.storm.fixture.output, '--json', ...rest];
    const { pid, ended } = startCli(this.context, words);
    if (isKilled) {
      const isAimed = command !== 'gc' && this.random.unit() < 0.5;
      const atMs = performance.now() + (isAimed ? Infinity : KILL_WITHIN_MS * this.random.unit());
      const isDue = (): boolean => performance.now() >= atMs || this.requestsOf(command) > before;
      let end: Ended | null = null;
      while (end === null && !isDue()) end = await Promise.race([ended, sleep(5, null)]);
      if (end === null) signal([pid], 'SIGKILL');
    }
    const end = await ended;
    this.history.push(`${command} ${end.signal ?? end.status}`);
    return end;
  }

  private async ask(words: readonly string[], isKilled: boolean): Promise<Asked> {
    const [kind = ''] = words;
    const before = this.requestsOf(kind);
    const { status, stdout, stderr } = await this.run(words, isKilled);
    const stored = this.requestsOf(kind) - before;
    const reported = `${words.join(' ')} ended ${status} and stored ${stored}: ${stdout}${stderr}`;
    // Root also stores a resume, when the job ends during a pause.
    assert.ok(stored <= (kind === 'resume' ? 2 : 1), reported);
    if (status === null) return { isStored: stored > 0, answer: null };
    assert.ok((stored > 0 ? [0, 1] : [2, 75]).includes(status), reported);
    const answer = stored > 0 ? (JSON.parse(stdout) as Steering) : null;
    return { isStored: stored > 0, answer: answer?.confirmed === true ? answer : null };
  }

  private startsOf({ who }: Member): number {
    return startsIn(this.storm.fixture, (each) => each === who);
  }

  /**
   * A command logs its start with a short delay, so each worker may still add one line to the
   * witness file.
   */
  private assertStartsNothing(member: Member, before: number, request: string): void {
    const more = this.startsOf(member) - before;
    assert.ok(more <= this.storm.workers, `${member.who} began ${more} commands after ${request}`);
  }

  async pause(isKilled: boolean): Promise<void> {
    const { isStored, answer } = await this.ask(['pause'], isKilled);
    if (answer !== null) {
      const before = this.storm.members.map((member) => this.startsOf(member));
      await sleep(PAUSE_MS);
      for (const [at, member] of this.storm.members.entries())
        this.assertStartsNothing(member, before[at] ?? 0, 'the pause');
    }
    let isResumed = !isStored;
    if (!isResumed && isKilled) isResumed = (await this.ask(['resume'], true)).isStored;
    if (!isResumed) assert.ok((await this.ask(['resume'], false)).isStored);
  }

  async stop(isKilled: boolean): Promise<void> {
    // Expect only processes that have been in a view to obey the stop. A process that is still
    // starting may count as part of a later run, to which the stop does not apply.
    const pids = membersOf(this.storm.fixture);
    const bound = this.storm.members.filter(({ pid }) => pids.has(pid));
    const { isStored, answer } = await this.ask(['stop'], isKilled);
    if (answer !== null)
      this.stopped.push(...bound.map((member) => ({ member, starts: this.startsOf(member) })));
    if (!isStored) return;
    const reliable = bound.filter(({ isGoing }) => !isGoing);
    for (const member of this.storm.members) member.isGoing = true;
    for (const { ended } of reliable) await ended;
    this.storm.afterStop();
  }

  async cancel(isKilled: boolean): Promise<void> {
    const witnessed = readFileSync(this.storm.fixture.witness, 'utf8');
    const names = [...this.expected.keys()].filter((each) => this.expected.get(each));
    const fresh = names.filter((each) => !witnessed.includes(sha256(`${each}\n`)));
    const name = this.random.pick(fresh.length > 0 ? fresh : names);
    const { isStored, answer } = await this.ask(['cancel', name], isKilled);
    if (!isStored) return;
    this.expected.set(name, answer === null ? null : answer.exitCode === 1);
  }

  async add(isKilled: boolean): Promise<void> {
    const folder = `${this.storm.fixture.input}-${this.history.length}`;
    const names = Array.from({ length: ADDED_AT_ONCE }, (_, at) => `${this.history.length}-${at}`);
    mkdirSync(folder);
    for (const name of names) writeFileSync(join(folder, name), `${name}\n`);
    const { isStored, answer } = await this.ask(['add', '--input', folder], isKilled);
    for (const name of names) this.expected.set(name, isStored);
    if (answer !== null) assert.equal(answer.added, names.length);
    this.mayHaveLeftWork ||= isStored && answer?.live !== true;
  }

  /** Checks the effects of all requests. `done` lists the inputs that have a result. */
  assertEffects(done: readonly string[]): void {
    const reported = this.history.join(', ');
    for (const { member, starts } of this.stopped)
      this.assertStartsNothing(member, starts, 'the stop');
    const isCertain = (name: string): boolean => this.expected.get(name) !== null;
    const wanted = [...this.expected.keys()].filter((name) => this.expected.get(name) === true);
    assert.deepEqual(done.filter(isCertain).toSorted(), wanted.toSorted(), reported);
  }
}
