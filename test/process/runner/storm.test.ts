/**
 * Runs storms (random sequences of faults) against real masters that join one directory. The events
 * are:
 * - SIGKILL;
 * - SIGSTOP for less or more than the TTL, including to a master that holds a shard's lock;
 * - an event loop that blocks for longer than the TTL while the rest of the master keeps running;
 * - masters joining and leaving;
 * - clocks that are off by 40 minutes;
 * - locks that start to "lie", meaning that they are granted to every caller.
 *
 * In storms with working locks, a simulated user also sends requests and runs `gc`
 * (test/support/storm-user.ts).
 *
 * The default storm is small. For 8 masters, 20 000 items and 200 events, run:
 *
 *   FLOCKSTEP_TEST_LONG=1 node test/run.mjs process/runner/storm
 *
 * The commands log their own executions, so the checks do not rely on the masters' reports. The
 * invariants are in test/support/storm-judge.ts.
 */
import assert from 'node:assert/strict';
import { describe, test, type TestContext } from 'node:test';
import type { Result } from '../../../src/base/records/generated/result.ts';
import { SeededRandom } from '../../../src/testing/sim/index.ts';
import { shimForSuite, shimMissing } from '../../fault/shim.ts';
import { stormFault, type Execution } from '../../support/storm-judge.ts';
import {
  executionsOf,
  faketime,
  makeFixture,
  membersOf,
  signal,
  startMember,
  startsIn,
  stopWithLock,
  viewsOf,
  type Fixture,
  type Member,
} from '../../support/storm-processes.ts';
import { ACTIONS, StormUser } from '../../support/storm-user.ts';
import { publishedResults, reportOf, startCli } from '../targets/support.ts';
import { isLong, skipUnlessLong } from '../../support/long.ts';

const SEED = Number(process.env['FLOCKSTEP_FIRST_SEED'] ?? 1);
const SIZE = isLong
  ? { masters: 8, items: 20_000, events: 200, actions: 120 }
  : { masters: 4, items: 120, events: 9, actions: 9 };
const TTL_MS = isLong ? 3_000 : 6_000;
const BLOCKED_MS = isLong ? 15_000 : 8_000;
/**
 * Each event fires once its share of the items has started, or after this long without progress.
 */
const STILL_MS = 10_000;
const WORKERS = 2;

const KINDS = [
  'kill',
  'kill',
  'sleep',
  'nap',
  'sleep-locked',
  'nap-locked',
  'leave',
  'join',
  'join',
  'join',
  ...(faketime === '' ? ['join'] : ['join-wrong-clock']),
  'block',
] as const;

test('the stress test checker detects stale tokens, duplicate tokens and overlapping leases', () => {
  const one = (token: number, fromMs: number, toMs: number | null, owner = 'a'): Execution => ({
    item: 'x',
    token,
    owner,
    fromMs,
    toMs,
    view: token,
  });
  const views = [['a', 'b'], ['b']];
  assert.equal(stormFault([one(1, 0, 1), one(2, 2, 3)], views), null);
  assert.equal(stormFault([one(1, 0, 5), one(2, 2, 3, 'b')], views), null, 'a was dropped');
  assert.match(stormFault([one(1, 0, 5), one(2, 2, 3)], [['a'], ['a']]) ?? '', /while a of view 2/);
  assert.match(stormFault([one(1, 0, null), one(2, 2, 3)], [['a'], ['a']]) ?? '', /while a/);
  assert.match(stormFault([one(1, 0, 1), one(1, 2, 3)], views) ?? '', /after token 1/);
  assert.match(stormFault([one(2, 0, 1, 'b'), one(1, 2, 3)], views) ?? '', /after token 2/);
});

class Storm {
  readonly fixture: Fixture;
  readonly members: Member[] = [];
  readonly happened = new Map<string, number>();
  readonly random: SeededRandom;
  readonly workers = WORKERS;
  user: StormUser | null = null;
  private readonly context: TestContext;
  private readonly environment: Readonly<Record<string, string>>;
  private readonly wakes: Promise<void>[] = [];

  constructor(
    context: TestContext,
    about: { random: SeededRandom; environment: Readonly<Record<string, string>> },
  ) {
    this.context = context;
    this.random = about.random;
    this.environment = about.environment;
    this.fixture = makeFixture(context, SIZE.items);
  }

  get living(): Member[] {
    return this.members.filter(({ hasEnded }) => !hasEnded);
  }

  join(more: Readonly<Record<string, string>> = {}): Member {
    const { environment } = this;
    const preload = [environment['LD_PRELOAD'], more['LD_PRELOAD']].filter(Boolean).join(':');
    const member = startMember(this.context, this.fixture, {
      who: `m${this.members.length}`,
      writesOut: this.user !== null,
      words: [
        ...['--join', '--workers', `${WORKERS}`, '--member-ttl', `${TTL_MS / 1000}`],
        ...(environment['FLOCKSTEP_SHIM'] === undefined ? [] : ['--renew-interval', '0']),
      ],
      environment: {
        ...environment,
        ...more,
        ...(preload === '' ? {} : { LD_PRELOAD: preload }),
        ITEM_S: isLong ? '0.02' : '0.5',
        BLOCKED_MS: `${BLOCKED_MS}`,
      },
    });
    this.members.push(member);
    return member;
  }

  afterStop(): void {
    while (this.living.filter(({ isGoing }) => !isGoing).length < SIZE.masters - 1) this.join();
  }

  /**
   * Performs the user's actions in random order. Each kind runs to completion once, so that its
   * response is checked. Additional actions may be killed midway.
   */
  async steer(user: StormUser, random: SeededRandom): Promise<void> {
    const plan = Array.from({ length: SIZE.actions }, (_, at) => ({
      action: ACTIONS[at] ?? random.pick(ACTIONS),
      isKilled: at >= ACTIONS.length && (!isLong || random.unit() < 0.5),
      order: random.unit(),
    })).toSorted((a, b) => a.order - b.order);
    for (const [at, { action, isKilled }] of plan.entries()) {
      await this.progress(1 + Math.floor((at / (plan.length + 2)) * SIZE.items));
      await user.act(action, isKilled);
    }
  }

  private joinWithWrongClock(): void {
    this.join({
      LD_PRELOAD: faketime,
      FAKETIME: this.random.pick(['+40m', '-40m']),
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
      NO_FAKE_STAT: '1',
    });
  }

  private sleepLater(member: Member, ms: number): void {
    const wake = async (): Promise<void> => {
      await new Promise((resolve) => setTimeout(resolve, ms));
      signal(member.stopped, 'SIGCONT');
      member.stopped = [];
    };
    this.wakes.push(wake());
  }

  private async victim(what: string): Promise<Member | null> {
    const awake = (): Member[] =>
      this.living.filter(({ stopped, isGoing }) => stopped.length === 0 && !isGoing);
    // Always leave one master to finish the job.
    if (awake().length < 2) return null;
    // Block only masters that have joined. Before that, the SIGURG handler may not be installed,
    // and the signal would be ignored.
    if (what === 'block') {
      const pids = membersOf(this.fixture);
      const grown = awake().filter(({ pid }) => pids.has(pid));
      return grown.length === 0 ? null : this.random.pick(grown);
    }
    if (what.endsWith('locked')) return stopWithLock(this.fixture, awake, 5_000);
    return this.random.pick(awake());
  }

  async happen(what: string): Promise<void> {
    if (what === 'join') this.join();
    else if (what === 'join-wrong-clock') this.joinWithWrongClock();
    else {
      const member = await this.victim(what);
      if (member === null) return;
      member.isGoing = !what.startsWith('nap');
      if (what === 'kill') signal([member.pid], 'SIGKILL');
      else if (what === 'leave') signal([member.pid], 'SIGTERM');
      else if (what === 'block') signal([member.pid], 'SIGURG');
      else {
        if (member.stopped.length === 0) member.stopped = [member.pid];
        signal(member.stopped, 'SIGSTOP');
        const times = what.startsWith('nap') ? 0.2 : 1.5 + this.random.unit();
        this.sleepLater(member, TTL_MS * times);
      }
    }
    this.happened.set(what, (this.happened.get(what) ?? 0) + 1);
  }

  /** Waits until `starts` commands have started, or there has been no progress for STILL_MS. */
  async progress(starts: number): Promise<void> {
    for (let seen = -1, sinceMs = performance.now(); ;) {
      const now = startsIn(this.fixture);
      if (now >= starts || this.living.length === 0) return;
      if (now !== seen) [seen, sinceMs] = [now, performance.now()];
      else if (performance.now() - sinceMs > STILL_MS) return;
      await new Promise((resolve) => setTimeout(resolve, isLong ? 200 : 50));
    }
  }

  /** Waits for all masters, and returns the exit statuses of those that were not killed. */
  async ends(mayBreak: boolean): Promise<number[]> {
    await Promise.all(this.wakes);
    const statuses: number[] = [];
    for (const { who, ended } of this.members) {
      const end = await ended;
      if (end.signal === 'SIGKILL') continue;
      const code = reportOf(end).error?.code ?? '';
      const isFine =
        end.status === 0 ||
        (end.status === 1 && this.user !== null) ||
        (end.status === 75 && ['E_EVICTED', 'E_INTERRUPTED'].includes(code)) ||
        (mayBreak && [65, 70].includes(end.status ?? -1));
      assert.ok(isFine, `${who} ended ${end.status}: ${end.stderr}`);
      statuses.push(end.status ?? -1);
    }
    return statuses;
  }
}

const assertHolds = async (context: TestContext, storm: Storm): Promise<void> => {
  const { fixture, members } = storm;
  const executions = executionsOf(fixture, members);
  assert.equal(stormFault(executions, viewsOf(fixture)), null);
  const results = publishedResults(fixture.output);
  if (storm.user === null) assert.equal(results.length, SIZE.items);
  else {
    const records = results.map(({ bytes }) => JSON.parse(bytes) as Result);
    storm.user.assertEffects(records.map(({ name }) => name ?? ''));
    for (const { name, stdout, files } of records) {
      const parts = [stdout.text, ...files.map((file) => `${file.name} ${file.bytes}`)];
      assert.deepEqual(parts, [`${name}\n`, 'first 6', 'last 5'], 'each result is whole');
    }
    context.diagnostic(storm.user.history.join(', '));
  }
  const ran = new Set(
    executions.filter(({ toMs }) => toMs !== null).map(({ item, token }) => `${item} ${token}`),
  );
  for (const { item, record } of results)
    assert.ok(ran.has(`${item} ${record.token}`), 'what is published ran to its end');
  const places = [fixture.directory, '--output', fixture.output];
  const verified = await startCli(context, ['verify', ...places]).ended;
  assert.equal(verified.status, 0, verified.stdout);
  const again = executions.filter(({ token }) => token > 1).length;
  const counts = [...storm.happened].map(([what, count]) => `${what} ${count}`).toSorted();
  context.diagnostic(
    `seed ${SEED}: ${counts.join(', ')}; ${members.length} masters, ${viewsOf(fixture).length} views, ${again} executions under later tokens`,
  );
};

interface Lie {
  readonly environment: Readonly<Record<string, string>>;
  readonly begin: () => void;
  readonly end: () => void;
  /**
   * If true, all locks are broken, not just the shard locks, so a new view's lock proof may fail.
   */
  readonly everywhere: boolean;
}

const weather = async (context: TestContext, name: string, lie: Lie | null): Promise<void> => {
  const random = new SeededRandom(`storm ${name} ${SEED}`);
  const storm = new Storm(context, { random, environment: lie?.environment ?? {} });
  if (lie === null) storm.user = new StormUser(context, storm, random.fork('user'));
  for (let index = 0; index < SIZE.masters; index += 1) storm.join();
  const steering = storm.user && storm.steer(storm.user, random.fork('actions'));
  // Avoid an unhandled rejection. Any failure is reported when `steering` is awaited below.
  steering?.catch(() => undefined);
  const { events, items } = SIZE;
  for (let event = 0; event < events; event += 1) {
    await storm.progress(Math.floor(((event + 1) / (events + 2)) * items));
    if (event === Math.floor(events / 3)) lie?.begin();
    const isShort = storm.living.filter(({ isGoing }) => !isGoing).length < SIZE.masters / 2;
    // Ensure that even a small storm blocks an event loop at least once.
    if (event === 1) await storm.happen('block');
    else await storm.happen(isShort ? 'join' : random.pick(KINDS));
  }
  await steering;
  const statuses = await storm.ends(lie?.everywhere === true);
  lie?.end();
  // A completed job exits with status 1 if an item was cancelled.
  const isComplete = (status: number | null): boolean => status === 0 || status === 1;
  if (storm.user?.mayHaveLeftWork === true)
    assert.ok(isComplete((await storm.join().ended).status));
  if (!statuses.some(isComplete)) {
    assert.ok(lie?.everywhere === true, 'somebody completes the job');
    context.diagnostic('the lie was noticed; the job is completed afterwards');
    const more = [storm.join(), storm.join()];
    for (const { ended } of more) assert.equal((await ended).status, 0, (await ended).stderr);
  }
  await assertHolds(context, storm);
};

test('under random faults, every request takes effect and every result is published once and intact @gate', (context) =>
  weather(context, 'honest', null));

// Skipped by default, because model/storm, process/runner/ledger-claims and fault/renewal-locks
// also cover broken locks.
describe(
  'locks that stop excluding mid-run, with no renewal',
  { skip: skipUnlessLong || shimMissing },
  () => {
    const shim = shimForSuite();
    const lie = (everywhere: boolean): Lie => ({
      environment: shim.environment,
      begin: () => shim.set([`flock grant - * ${everywhere ? '*' : '/locks/'}`]),
      end: () => shim.set([]),
      everywhere,
    });

    test('no item is leased twice when the shard locks stop working', (context) =>
      weather(context, 'lying shards', lie(false)));

    test('no item is leased twice when all locks stop working, even if the failure goes undetected', (context) =>
      weather(context, 'lying', lie(true)));
  },
);
