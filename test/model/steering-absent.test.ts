/**
 * Tests stop, pause and resume requests to masters that cannot respond immediately, because they
 * are stalled, have no root, are suspended or have not joined yet. The user's commands run on a
 * separate host with its own wall clock.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { latestView } from '../../src/coordinator/members/stored-view.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import { simulate, type SimulatedPorts, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { confirmRequest, type Confirmation } from '../../src/runner/steering/confirm.ts';
import { storeAdd, storePause, storeStop } from '../../src/runner/steering/store.ts';
import { sha256 } from '../support/fs.ts';
import { putInputs } from '../support/simulated.ts';
import { outcomeOf, startMaster, type Started } from './cluster.ts';

const USER = 3;
const ITEMS = 150;
const JOINS = { size: 1, rank: null, join: { anyRun: true } };
const SUBMISSION = 'a'.repeat(64);

type Request = 'stop' | 'pause' | 'resume';

class Job {
  /** The client on which each command started. */
  readonly starts: number[] = [];
  commandMs = 1_000;
  private onStart: (() => void) | undefined;
  private readonly world: SimulatedWorld;
  private readonly options: Partial<MasterOptions>;

  constructor(world: SimulatedWorld, options: Partial<MasterOptions>) {
    this.world = world;
    this.options = { feedback: false, renewIntervalMs: 0, workers: 1, ...options };
    putInputs(world, ITEMS);
  }

  start(client: number, options: Partial<MasterOptions>): Started {
    return startMaster(this.world, {
      client,
      workers: 1,
      options: { ...this.options, ...options },
      command: () => {
        this.starts.push(client);
        this.onStart?.();
        return { durationMs: this.commandMs };
      },
    });
  }

  async working(size: number): Promise<Started[]> {
    const masters = Array.from({ length: size }, (_, rank) => this.start(rank, { size, rank }));
    await this.world.until(() => new Set(this.starts).size === size, 60_000, 'all masters work');
    return masters;
  }

  async asUser<T>(program: (ports: SimulatedPorts) => Promise<T>): Promise<T> {
    const exit = await this.world.createMaster({ client: USER }).run(program);
    assert.equal(exit.kind, 'returned', exit.kind === 'threw' ? String(exit.error) : '');
    return exit.value;
  }

  /** Stores the request and waits for its confirmation, as the command does. */
  ask(request: Request, timeoutMs = 600_000): Promise<Confirmation> {
    return this.asUser(async (ports) => {
      const epoch = (await latestView(ports))?.epoch ?? null;
      const { record } = await (request === 'stop'
        ? storeStop(ports, epoch, { now: false })
        : storePause(ports, epoch ?? '', request === 'pause'));
      const timeout = new AbortController();
      void ports.clock.sleep(timeoutMs).then(() => timeout.abort('in time'));
      return confirmRequest(ports, record, { key: null, signal: timeout.signal });
    });
  }

  nextStart(): Promise<void> {
    return new Promise((resolve) => (this.onStart = resolve));
  }

  async startsWithin(ms: number): Promise<number> {
    const before = this.starts.length;
    await this.world.sleep(ms);
    return this.starts.length - before;
  }

  /**
   * Asserts that no more commands start, and that stopped masters exit with status 75 while paused
   * ones continue after `resume`.
   */
  async assertObeyed(request: Request, masters: readonly Started[], forMs: number): Promise<void> {
    assert.equal(await this.startsWithin(forMs), 0, `commands that began after the ${request}`);
    if (request === 'pause') {
      assert.equal((await this.ask('resume')).trouble, null);
      assert.ok((await this.startsWithin(10_000)) > 0, 'the job goes on after the pause');
      return;
    }
    for (const { exit } of masters) {
      const ended = await Promise.race([exit, this.world.sleep(1).then(() => null)]);
      assert.ok(ended !== null, 'a stopped master has ended');
      assert.equal(outcomeOf(ended).exitCode, 75, outcomeOf(ended).error?.message);
    }
  }
}

const inJob = (
  options: Partial<MasterOptions>,
  play: (job: Job, world: SimulatedWorld) => Promise<void>,
): Promise<void> =>
  simulate({ seed: 1, clients: 4, skewedClocks: true }, (world) =>
    play(new Job(world, options), world),
  );

const isWaiting = ({ events }: Started): boolean => events.some(({ kind }) => kind === 'waiting');

for (const request of ['stop', 'pause'] as const) {
  test(`P-244: ${request} waits for a stalled master whose TTL is longer than the default`, () =>
    inJob({ memberTtlMs: 120_000 }, async (job, world) => {
      const masters = await job.working(1);
      masters[0]?.master.pause(80_000);
      const [askedAt, started] = [world.now, job.starts.length];
      const { trouble, isLive } = await job.ask(request);
      assert.deepEqual([trouble, isLive], [null, true]);
      assert.ok(world.now - askedAt >= 80_000, 'only the master can confirm it');
      assert.equal(job.starts.length, started, 'the master reads the log before its next command');
      await job.assertObeyed(request, masters, 20_000);
    }));

  test(`P-244: a member that wakes from a stall reads a ${request} before it starts a queued item`, () =>
    inJob({ memberTtlMs: 120_000 }, async (job, world) => {
      // Use short commands, so that the masters claim items in advance.
      job.commandMs = 60;
      const masters = await job.working(2);
      await world.sleep(10_000);
      for (const { master } of masters) master.pause(20_000);
      const started = job.starts.length;
      assert.equal((await job.ask(request)).trouble, null);
      assert.equal(job.starts.length, started);
    }));

  test(`P-244: ${request} stops waiting after the TTL, and a stalled master still obeys it on waking`, () =>
    inJob({ memberTtlMs: 4_000 }, async (job, world) => {
      const masters = await job.working(1);
      masters[0]?.master.pause(60_000);
      const askedAt = world.now;
      const { trouble, isLive } = await job.ask(request);
      assert.deepEqual([trouble, isLive], [null, false]);
      const waitedMs = world.now - askedAt;
      assert.ok(waitedMs >= 4_000 && waitedMs < 8_000, `it has waited for ${waitedMs} ms`);
      await job.assertObeyed(request, masters, 90_000);
    }));

  test(`P-244: ${request} is unconfirmed while one of two masters is stalled, but both obey it`, () =>
    inJob({ memberTtlMs: 120_000 }, async (job) => {
      const masters = await job.working(2);
      masters[1]?.master.pause(40_000);
      const { trouble, unconfirmed } = await job.ask(request, 15_000);
      assert.deepEqual([trouble !== null, unconfirmed], [true, 1]);
      await job.assertObeyed(request, masters, 60_000);
    }));

  test(`P-244: the surviving members obey ${request} before they replace a dead root`, () =>
    inJob({ memberTtlMs: 120_000 }, async (job) => {
      const [root, ...others] = await job.working(3);
      root?.master.kill();
      const { trouble, unconfirmed } = await job.ask(request, 20_000);
      assert.deepEqual(
        [trouble !== null, unconfirmed],
        [true, 1],
        'only root has not confirmed it',
      );
      await job.assertObeyed(request, others, 200_000);
    }));

  test(`P-244: ${request} takes effect while masters are running commands without a valid lock proof`, () =>
    inJob(
      { memberTtlMs: 120_000, renewIntervalMs: 5_000, clusterTimeoutMs: 3_000 },
      async (job, world) => {
        const masters = await job.working(3);
        masters[2]?.master.pause(100_000);
        const isSuspended = ({ master }: Started): boolean =>
          master.logLines.some(({ message }) => message.startsWith('commands keep running'));
        await world.until(() => masters.slice(0, 2).every(isSuspended), 40_000, 'a suspension');
        assert.ok((await job.startsWithin(2_000)) > 0, 'suspended masters start commands');
        const { unconfirmed } = await job.ask(request, 10_000);
        assert.equal(unconfirmed, 1, 'only the stalled master has not confirmed it');
        await job.assertObeyed(request, masters, 200_000);
      },
    ));

  test(`P-249: a master that is waiting for a dead master to expire obeys ${request}`, () =>
    inJob({ memberTtlMs: 30_000, joinTimeoutMs: 120_000, ...JOINS }, async (job, world) => {
      const dead = job.start(0, {});
      await world.until(() => job.starts.length > 0, 60_000, 'a command');
      dead.master.kill();
      const waiting = job.start(1, {});
      await world.until(() => isWaiting(waiting), 20_000, 'the second master waits');
      assert.equal((await job.ask(request)).trouble, null);
      await job.assertObeyed(request, [waiting], 60_000);
      assert.equal(job.starts.includes(1), request === 'pause');
    }));
}

test('P-244: a master that stalls just before it starts a command reads a pause first', () =>
  inJob({ memberTtlMs: 120_000 }, async (job) => {
    const [root] = await job.working(1);
    const startsBeforeStall = new Set<number>();
    // The periodic listing finds the pause in time unless a start is imminent, so try each moment
    // between the end of one command and the start of the next.
    for (let afterMs = 0; afterMs < 6; afterMs += 0.25) {
      await job.nextStart();
      startsBeforeStall.add(await job.startsWithin(job.commandMs + afterMs));
      root?.master.pause(10_000);
      const started = job.starts.length;
      assert.equal((await job.ask('pause')).trouble, null);
      assert.equal(job.starts.length, started, `stalled ${afterMs} ms after a command ended`);
      assert.equal((await job.ask('resume')).trouble, null);
    }
    assert.deepEqual(startsBeforeStall, new Set([0, 1]), 'the moments span the next start');
  }));

test('P-246: an add request sent while root is opening the job is confirmed with item counts', () =>
  inJob({}, async (job, world) => {
    for (const rank of [0, 1]) job.start(rank, { rank });
    await world.until(() => world.files.pristine('shared/views/1.json') !== null, 60_000, 'a view');
    assert.equal(job.starts.length, 0);
    world.files.put('input/later/new', Buffer.from('new'));
    const input = { name: 'later/new', bytes: 3, parent: null, adopted: false, isNamed: true };
    const { trouble, counts } = await job.asUser(async (ports) => {
      const epoch = (await latestView(ports))?.epoch ?? '';
      const items = [{ item: sha256('new'), ...input }];
      const { record } = await storeAdd(ports, epoch, items, { retryFailed: false });
      return confirmRequest(ports, record, { key: null, signal: new AbortController().signal });
    });
    assert.deepEqual([trouble, counts], [null, { added: 1, open: 0, done: 0, failed: 0 }]);
  }));

test('P-249: a stop applies to masters still waiting for their peers, but not to a later run', () =>
  inJob({ size: 3, joinTimeoutMs: 600_000 }, async (job, world) => {
    const early = [0, 1].map((rank) => job.start(rank, { rank }));
    await world.sleep(10_000);
    assert.equal((await job.ask('stop')).trouble, null);
    await job.assertObeyed('stop', early, 10_000);
    for (const rank of [0, 1, 2]) job.start(rank, { rank, run: 'later' });
    await world.until(() => job.starts.length > 30, 60_000, 'the later run works');
  }));

test('P-249: a waiting master obeys a stop even if its last peer arrives just after the request', () =>
  inJob({ size: 2 }, async (job, world) => {
    const early = job.start(0, { rank: 0 });
    await world.sleep(5_000);
    await job.ask('stop');
    job.start(1, { rank: 1 });
    await world.sleep(60_000);
    assert.equal(outcomeOf(await early.exit).exitCode, 75);
    assert.ok(!job.starts.includes(0));
  }));

test('P-249: a joiner obeys a stop sent at any point while it is joining', async () => {
  for (const afterMs of [50, 300, 1_000, 2_500])
    await inJob({ ...JOINS }, async (job, world) => {
      const first = job.start(0, {});
      await world.until(() => job.starts.length > 0, 60_000, 'a command');
      const joiner = job.start(1, {});
      await world.sleep(afterMs);
      assert.equal((await job.ask('stop')).trouble, null);
      await job.assertObeyed('stop', [first, joiner], 40_000);
    });
});

test('P-249: a stalled master that wakes up to an old stop request does not stop a newer run', () =>
  inJob({ ...JOINS }, async (job, world) => {
    const old = job.start(0, {});
    await world.until(() => job.starts.length > 0, 60_000, 'a command');
    old.master.pause(60_000);
    assert.equal((await job.ask('stop')).trouble, null);
    const started = job.starts.length;
    job.start(1, {});
    assert.equal(outcomeOf(await old.exit).exitCode, 75);
    await world.sleep(20_000);
    assert.ok((await job.startsWithin(10_000)) > 0, 'the later run goes on');
    assert.ok(!job.starts.slice(started).includes(0), 'the stopped master has started nothing');
  }));

test('P-249: a stop applies to later masters of the same submission, but not to other submissions', () =>
  inJob({ ...JOINS }, async (job, world) => {
    await job.asUser((ports) => storeStop(ports, null, { now: false, submission: SUBMISSION }));
    await job.assertObeyed('stop', [job.start(0, { submission: SUBMISSION })], 10_000);
    job.start(1, { submission: 'b'.repeat(64) });
    await world.until(() => job.starts.length > 0, 60_000, 'the next submission works');
    const late = job.start(2, { submission: SUBMISSION });
    assert.equal(outcomeOf(await late.exit).exitCode, 75);
    await world.sleep(20_000);
    assert.ok((await job.startsWithin(10_000)) > 0, 'the next submission goes on');
    assert.deepEqual(new Set(job.starts), new Set([1]));
  }));
