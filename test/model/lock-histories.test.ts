/**
 * Tests named locks with random programs that contend for two locks on a slow, faulty file system.
 * Meanwhile, members are added, killed, or paused until they are evicted, hosts sleep with their
 * clocks stopped, and sometimes all stall as in an outage. Half of the faults target root. A member
 * is considered current if it is in the newest view on the simulated server.
 *
 * The seed also sets the size of the group, because a member that is alone has no peer whose
 * heartbeat could tell it that it has been replaced.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasCode } from '../../src/base/errors/errors.ts';
import type { View } from '../../src/base/records/record-kinds.ts';
import { startCluster, type TestCluster, type TestMember } from '../../src/testing/index.ts';
import { SeededRandom } from '../../src/testing/sim/random.ts';
import { seeds } from '../support/long.ts';
import { drawFaultPlan, NO_FAULTS, type FaultPlan } from '../../src/testing/sim/faults.ts';

const TTL_MS = 4_000;
const CLIENTS = 3;
const SIZES = [4, 1, 2] as const;
const NAMES = ['a', 'b'];
const FAULTS = ['kill', 'evict', 'leave', 'outage', 'stall', 'sleep'] as const;

interface Holder {
  readonly member: TestMember;
  readonly name: string;
  isOvertaken: boolean;
}

class History {
  readonly violations: string[] = [];
  acquisitions = 0;
  private readonly cluster: TestCluster;
  private readonly random: SeededRandom;
  private readonly holders = new Set<Holder>();
  private readonly lastTokens = new Map<string, number>();
  private readonly healthy = new Set<TestMember>();
  private readonly tasks = new Set<Promise<unknown>>();
  /** The number of healthy members below which another one is added. */
  private readonly sizeMin: number;
  private isOver = false;

  constructor(cluster: TestCluster, seed: number) {
    this.cluster = cluster;
    this.sizeMin = Math.min(cluster.members.length, CLIENTS);
    this.random = new SeededRandom(`locks ${seed}`);
    for (const member of cluster.members) this.startProgram(member);
  }

  async run(): Promise<void> {
    const { cluster, random } = this;
    const faults = [...FAULTS, ...FAULTS].map((fault) => ({ fault, order: random.unit() }));
    for (const { fault } of faults.toSorted((a, b) => a.order - b.order)) {
      await cluster.sleep(random.below(TTL_MS));
      await this.inject(fault);
      while (this.healthy.size < this.sizeMin) this.startProgram(await cluster.add());
      if (random.chance(0.5)) await this.awaitProgress();
    }
    this.isOver = true;
    await cluster.world?.until(() => this.tasks.size === 0, 100 * TTL_MS, 'every waiter');
    await this.awaitProgress();
  }

  /**
   * Checks that each lock can still be acquired. This cannot wait until the end, because a new root
   * rebuilds the lock table, which would hide a stuck lock.
   */
  private async awaitProgress(): Promise<void> {
    const member = this.random.pick([...this.healthy]);
    for (const name of NAMES) await member.withLock(name, () => {}, { deadlineMs: 30 * TTL_MS });
  }

  private async inject(fault: (typeof FAULTS)[number]): Promise<void> {
    const { random } = this;
    const members = [...this.healthy].toSorted((a, b) => a.rank - b.rank);
    const targetsRoot = random.chance(0.5) || members.length === 1;
    const victim = random.pick(targetsRoot ? members.slice(0, 1) : members.slice(1));
    if (fault === 'outage') return this.pause(this.cluster.members, 3 * TTL_MS);
    if (fault === 'stall') return this.pause([victim], random.below(TTL_MS / 2));
    if (fault === 'sleep') return this.suspendHostOf(victim);
    this.healthy.delete(victim);
    if (fault === 'evict') victim.pause(TTL_MS + random.below(2 * TTL_MS));
    else void victim[fault]();
  }

  /** The host sleeps for long enough that its members may be evicted, and may not be. */
  private suspendHostOf(victim: TestMember): void {
    const { cluster, random } = this;
    const hostOf = (member: TestMember): number => cluster.members.indexOf(member) % CLIENTS;
    for (const member of this.healthy)
      if (hostOf(member) === hostOf(victim)) this.healthy.delete(member);
    cluster.world?.suspendClient(hostOf(victim), TTL_MS / 2 + random.below(4 * TTL_MS), {
      stopsWallClock: random.chance(0.5),
    });
  }

  /**
   * Pauses members and waits for them to resume, because a member added in the meantime would
   * correctly evict them.
   */
  private async pause(members: readonly TestMember[], durationMs: number): Promise<void> {
    for (const member of members) member.pause(durationMs);
    await this.cluster.sleep(durationMs + TTL_MS / 4);
  }

  private startProgram(member: TestMember): void {
    this.healthy.add(member);
    for (let count = 0; count < 2; count += 1) {
      const task = this.contend(member).finally(() => this.tasks.delete(task));
      this.tasks.add(task);
    }
  }

  private async contend(member: TestMember): Promise<void> {
    const { random } = this;
    while (!this.isOver) {
      const holder = { member, name: random.pick(NAMES), isOvertaken: false };
      const deadlineMs = random.pick([undefined, undefined, 0, random.below(1_000)]);
      try {
        await member.withLock(holder.name, ({ token }) => this.hold(holder, token), { deadlineMs });
        if (holder.isOvertaken) this.violations.push('a block succeeded after losing its lock');
      } catch (error) {
        if (hasCode(error, 'E_EXCHANGE') && deadlineMs !== undefined) continue;
        if (this.healthy.has(member)) this.violations.push(`a healthy member got ${String(error)}`);
        return;
      }
    }
  }

  private async hold(holder: Holder, token: number): Promise<void> {
    const { member, name } = holder;
    const current = this.currentMembers();
    const last = this.lastTokens.get(name) ?? 0;
    if (token <= last) this.violations.push(`token ${token} follows ${last}`);
    this.lastTokens.set(name, token);
    for (const other of this.holders) {
      if (other.name !== name) continue;
      other.isOvertaken = true;
      if (current.includes(other.member.id))
        this.violations.push(`${member.id} entered while ${other.member.id} held ${name}`);
    }
    this.acquisitions += 1;
    this.holders.add(holder);
    await this.cluster.sleep(this.random.below(this.random.chance(0.1) ? 3 * TTL_MS : 300));
    this.holders.delete(holder);
  }

  private currentMembers(): string[] {
    const { files } = this.cluster.world ?? assert.fail();
    const newest = Math.max(
      ...(files.pristineNames('shared/views') ?? []).map((name) => parseInt(name)),
    );
    const bytes = files.pristine(`shared/views/${newest}.json`) ?? assert.fail('no view');
    const view = JSON.parse(Buffer.from(bytes).toString()) as View;
    return view.members.map(({ incarnation }) => incarnation);
  }
}

/**
 * The proof rightly rejects a mount that hides both rewritten files and new names from the holder of a
 * lock, so each seed delays only one of them.
 */
const drawFaults = (seed: number): FaultPlan => {
  const random = new SeededRandom(`faults ${seed}`);
  const plan = drawFaultPlan(random, { visibilityMsMax: 200 });
  const { visibility, staleReads, tornReads } = NO_FAULTS;
  return random.chance(0.5)
    ? { ...plan, visibility: { ...plan.visibility, names: visibility.names } }
    : {
        ...plan,
        visibility: { ...plan.visibility, rewrites: visibility.rewrites },
        staleReads,
        tornReads,
      };
};

for (const seed of seeds(3, 200))
  test(`P-265: no two current members hold the same lock at once, and tokens increase (seed ${seed})`, async (context) => {
    const cluster = await startCluster({
      masters: SIZES[(seed - 1) % SIZES.length] as number,
      clients: CLIENTS,
      join: true,
      seed,
      options: { memberTtlMs: TTL_MS, ...(seed % 2 === 0 && { lock: 'names' }) },
      faults: drawFaults(seed),
    });
    context.after(() => cluster.close());
    const history = new History(cluster, seed);
    await history.run();
    assert.deepEqual(history.violations, []);
    assert.ok(history.acquisitions >= 10, `only ${history.acquisitions} acquisitions`);
  });

test('a test cluster stays open for a member that joins while the last one leaves', async (context) => {
  const cluster = await startCluster({ masters: 1, join: true });
  context.after(() => cluster.close());
  const [, member] = await Promise.all([cluster.members[0]!.leave(), cluster.add()]);
  assert.equal(await member.withLock('a', () => 'held'), 'held');
});
