/**
 * Tests user requests to simulated masters. Covers lost replies, the death of root, pauses, and the
 * file operations of idle masters after a request.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { callRoot } from '../../src/coordinator/rpc/outside.ts';
import type { CallResult } from '../../src/coordinator/rpc/service.ts';
import { latestView } from '../../src/coordinator/members/stored-view.ts';
import { readLedger } from '../../src/runner/ledger/reader.ts';
import { storeAddition } from '../../src/runner/steering/additions.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import type { SharedDirectory } from '../../src/base/ports/directory.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { simulate, type SimulatedPorts, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { isLong } from '../support/long.ts';
import { outcomeOf, startMaster, type Started } from './cluster.ts';
import { counting, noCounts } from './counting.ts';
import { sha256 } from '../support/fs.ts';

const USER = 3;
const OPTIONS = { feedback: false, timeoutMs: 0, renewIntervalMs: 0, workers: 1 };
const SLOT_REPLY = /\/replies\/[0-9a-f]{32}\.0\./;

interface Plan {
  readonly inputs: readonly string[];
  readonly durationMs: (name: string) => number;
  readonly options?: Partial<MasterOptions>;
  readonly directory?: (inner: SharedDirectory, rank: number) => SharedDirectory;
}

class Job {
  readonly masters: Started[] = [];
  /** Each start of a command. */
  readonly starts: { readonly name: string; readonly client: number }[] = [];
  private readonly world: SimulatedWorld;
  private readonly plan: Plan;

  constructor(world: SimulatedWorld, size: number, plan: Plan) {
    this.world = world;
    this.plan = plan;
    for (const name of plan.inputs) world.files.put(`input/${name}`, Buffer.from(name));
    for (let rank = 0; rank < size; rank++) this.start(rank, { size, rank });
  }

  start(client: number, options: Partial<MasterOptions>): Started {
    const { durationMs, directory = (inner) => inner } = this.plan;
    const started = startMaster(this.world, {
      client,
      workers: 1,
      options: { ...OPTIONS, ...this.plan.options, ...options },
      command: (input) => {
        const name = Buffer.from(input).toString();
        this.starts.push({ name, client });
        return { durationMs: durationMs(name) };
      },
      around: (ports: MasterPorts) => ({ ...ports, directory: directory(ports.directory, client) }),
    });
    this.masters.push(started);
    return started;
  }

  /** Runs a program of the user on a host without a master. */
  async asUser<T>(program: (ports: SimulatedPorts, epoch: string) => Promise<T>): Promise<T> {
    const exit = await this.world
      .createMaster({ client: USER })
      .run(async (ports) => program(ports, (await latestView(ports))?.epoch ?? ''));
    assert.equal(exit.kind, 'returned', exit.kind === 'threw' ? String(exit.error) : '');
    return exit.value;
  }

  call(procedure: string, args: object, isRepeatable = false): Promise<CallResult> {
    return this.asUser((ports, epoch) => {
      const timeout = new AbortController();
      void ports.clock.sleep(60_000).then(() => timeout.abort());
      const about = { epoch, run: () => 'test', key: null, signal: timeout.signal };
      return callRoot(ports, { ...about, procedure, args, isRepeatable });
    });
  }

  async listFor(name: string): Promise<object> {
    this.world.files.put(`input/${name}`, Buffer.from(name));
    const input = { name, bytes: name.length, parent: null, adopted: false, isNamed: true };
    const items = [{ item: sha256(name), ...input }];
    const addition = await this.asUser((ports, epoch) => storeAddition(ports, epoch, items));
    return { addition, retryFailed: false };
  }

  async stateOf(name: string) {
    const states = await this.asUser((ports, epoch) => readLedger({ epoch, shards: 4 }, ports));
    return states.map(({ items }) => items.get(sha256(name))).find((state) => state !== undefined);
  }

  untilStarts(count: number): Promise<void> {
    return this.world.until(() => this.starts.length >= count, 30_000, `${count} commands`);
  }
}

const resultIn = (answer: CallResult): object => {
  assert.ok(answer.kind === 'replied' && answer.ok, JSON.stringify(answer));
  return answer.result;
};

/**
 * Wraps a directory to call `before` whenever a file is about to be created. If it returns false,
 * the file is silently dropped.
 */
const intercepting = (inner: SharedDirectory, before: (path: string) => boolean): SharedDirectory =>
  new Proxy(inner, {
    get: (target, name: keyof SharedDirectory) => {
      const member: unknown = Reflect.get(target, name);
      if (name !== 'createOnce') return typeof member === 'function' ? member.bind(target) : member;
      return (...words: Parameters<SharedDirectory['createOnce']>) =>
        before(words[0]) ? target.createOnce(...words) : Promise.resolve({ outcome: 'created' });
    },
  });

interface Trouble {
  readonly request: 'add' | 'cancel';
  readonly seed: number;
  readonly lostReplies?: number;
  /** Kills root during the request, just before it creates the first file whose path matches. */
  readonly diesBefore?: RegExp;
  readonly diesAfterMs?: number;
  /**
   * Enables a deliberate bug: the caller resends the request in a new session, where it executes
   * again.
   */
  readonly isRepeatable?: boolean;
}

/**
 * Makes one request under the given faults, checks the answer against the ledger, and returns the
 * answer's kind.
 */
const requestIn = (trouble: Trouble): Promise<CallResult['kind']> =>
  simulate({ seed: trouble.seed, clients: 4 }, async (world) => {
    let isArmed = false;
    let lost = trouble.lostReplies ?? 0;
    const killRoot = (): void => job.masters[0]?.master.kill();
    const before = (path: string): boolean => {
      if (!isArmed) return true;
      if (trouble.diesBefore?.test(path) !== true) return !SLOT_REPLY.test(path) || lost-- <= 0;
      killRoot();
      return false;
    };
    const job: Job = new Job(world, 3, {
      inputs: ['a', 'b', 'c', 'd'],
      durationMs: () => 600_000,
      directory: (inner, rank) => (rank === 0 ? intercepting(inner, before) : inner),
    });
    await job.untilStarts(3);
    await world.sleep(2_000);
    const isAdd = trouble.request === 'add';
    const name = isAdd ? 'new' : (job.starts.find(({ client }) => client === 2)?.name ?? '');
    const args = isAdd ? await job.listFor(name) : { items: [sha256(name)] };
    isArmed = true;
    if (trouble.diesAfterMs !== undefined) void world.sleep(trouble.diesAfterMs).then(killRoot);
    const answer = await job.call(`flockstep.${trouble.request}`, args, trouble.isRepeatable);
    const state = await job.stateOf(name);
    assert.notEqual(answer.kind, 'refused', 'a master is left to answer');
    assert.ok(isAdd || (state?.grants ?? 0) <= 2, 'at most one cancellation has used a token');
    if (answer.kind === 'unknown') return answer.kind;
    const reported = isAdd
      ? { added: 1, open: 0, done: 0, failed: 0 }
      : { outcomes: ['cancelled-running'] };
    assert.deepEqual(resultIn(answer), reported, 'the answer is that of the only execution');
    assert.ok(
      isAdd ? state !== undefined : state?.cancelled,
      'the ledger has what the answer says',
    );
    return answer.kind;
  });

for (const request of ['add', 'cancel'] as const) {
  test(`P-244: ${request} takes effect once and is answered even when replies are lost`, async () => {
    assert.equal(await requestIn({ request, seed: 1, lostReplies: 2 }), 'replied');
  });

  test(`P-244: if root dies after executing a request to ${request} an item but before replying, the next root reports the original outcome`, async () => {
    assert.equal(await requestIn({ request, seed: 2, diesBefore: SLOT_REPLY }), 'replied');
  });

  test(`P-244: if root dies while it executes ${request}, the outcome is unknown`, async () => {
    assert.equal(await requestIn({ request, seed: 3, diesBefore: /\/ledger\// }), 'unknown');
  });

  test(`P-244: if root dies at any point during ${request}, the reported outcome is either correct or unknown`, async () => {
    const kinds = new Set<string>();
    for (let diesAfterMs = 0; diesAfterMs < 2_000; diesAfterMs += isLong ? 20 : 1_000)
      kinds.add(await requestIn({ request, seed: 10 + diesAfterMs, diesAfterMs }));
    assert.ok(kinds.has('replied'));
  });

  test(`with an injected bug that executes a resent ${request} request twice, checking the reply after root dies exposes the duplicate`, async () => {
    const mutant = requestIn({ request, seed: 2, diesBefore: SLOT_REPLY, isRepeatable: true });
    await assert.rejects(mutant, /the answer is that of the only execution/);
  });
}

test("P-248: a cancelled item's command is killed promptly and not retried while lock renewals continue", () =>
  simulate({ seed: 4, clients: 4 }, async (world) => {
    const options = { memberTtlMs: 60_000, renewIntervalMs: 2_000 };
    const inputs = ['a', 'b', 'c'];
    const job = new Job(world, 2, { inputs, durationMs: () => 100_000, options });
    await job.untilStarts(2);
    const name = job.starts.find(({ client }) => client === 1)?.name ?? '';
    resultIn(await job.call('flockstep.cancel', { items: [sha256(name)] }));
    await world.until(() => job.starts.length === 3, 5_000, 'the worker takes the next item');
    for (const { exit } of job.masters) assert.equal(outcomeOf(await exit).exitCode, 1);
    const { summary } = outcomeOf(await (job.masters[0] as Started).exit);
    const failed = summary?.failedItems.map((each) => [each.name, each.reason]);
    assert.deepEqual(failed, [[name, 'cancelled on request']]);
    assert.equal(job.starts.length, 3, 'the item gets no other attempt');
  }));

test('P-245: a pause applies to joiners and survives a change of root until the job is resumed', () =>
  simulate({ seed: 5, clients: 4 }, async (world) => {
    const inputs = Array.from({ length: 40 }, (_, index) => `item-${index}`);
    const job = new Job(world, 2, { inputs, durationMs: () => 1_000 });
    await job.untilStarts(2);
    const pause = async (paused: boolean): Promise<object> =>
      resultIn(await job.call('flockstep.pause', { paused }, true));
    assert.deepEqual(await pause(true), { changed: true, unconfirmed: 0 });
    const started = job.starts.length;
    const joiner = job.start(2, { size: 1, rank: null, join: { anyRun: true } });
    await world.until(
      () => joiner.events.some(({ kind }) => kind === 'progress'),
      30_000,
      'a join',
    );
    job.masters[0]?.master.kill();
    await world.sleep(20_000);
    assert.ok(
      joiner.events.some(({ kind }) => kind === 'view'),
      'root was replaced',
    );
    assert.equal(job.starts.length, started);
    assert.deepEqual(await pause(true), { changed: false, unconfirmed: 0 });
    assert.deepEqual(await pause(false), { changed: true, unconfirmed: 0 });
    assert.equal(outcomeOf(await joiner.exit).summary?.done, inputs.length);
  }));

test('P-81: a stop request drains all masters, and a following immediate stop kills their commands', () =>
  simulate({ seed: 6, clients: 4 }, async (world) => {
    const options = { memberTtlMs: 120_000 };
    const job = new Job(world, 2, { inputs: ['a', 'b', 'c'], durationMs: () => Infinity, options });
    await job.untilStarts(2);
    for (const kind of ['drain', 'now']) {
      await world.sleep(20_000);
      const askedAt = world.now;
      assert.deepEqual(resultIn(await job.call('flockstep.stop', { kind }, true)), {
        rank: 0,
        view: 1,
        kind,
      });
      assert.ok(world.now - askedAt < 5_000, `${kind} is answered after ${world.now - askedAt} ms`);
    }
    for (const { exit } of job.masters) assert.equal(outcomeOf(await exit).exitCode, 75);
  }));

test('a pause request adds no idle file operations afterwards, except for root polling its mailbox', () =>
  simulate({ seed: 7, clients: 4 }, async (world) => {
    const counts = [noCounts(), noCounts()];
    const job = new Job(world, 2, {
      inputs: ['a', 'b', 'c'],
      durationMs: () => Infinity,
      options: { memberTtlMs: 30_000 },
      directory: (inner, rank) => counting(inner, counts[rank] ?? noCounts(), () => true),
    });
    const totals = (): number[] =>
      counts.map((each) => Object.values(each).reduce((a: number, b: number) => a + b));
    const perSecond = async (): Promise<number[]> => {
      await world.sleep(60_000);
      const before = totals();
      await world.sleep(120_000);
      return totals().map((total, rank) => (total - (before[rank] ?? 0)) / 120);
    };
    const [root = 0, member = 0] = await perSecond();
    resultIn(await job.call('flockstep.pause', { paused: true }, true));
    const [rootAfter = 0, memberAfter = 0] = await perSecond();
    assert.ok(memberAfter <= member + 0.02, `a member: ${member}, then ${memberAfter}`);
    assert.ok(rootAfter <= root + 0.1, `root: ${root}, then ${rootAfter}`);
  }));
