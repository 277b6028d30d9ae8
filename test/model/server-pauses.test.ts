/**
 * Simulates file server outages with the default timing. Each starts at a random file call, so that
 * some interrupt a proof or a commit. `startMaster` checks that every publication has a valid
 * proof.
 *
 * The worker host, the child process that runs commands, is not simulated. It lets commands run
 * only while it has a time-limited permit from its master. These tests check the permits that are
 * issued, and process/host/run-permit checks their effect.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LockDescriptor } from '../../src/base/ports/locks.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { MEMBERSHIP_DEFAULTS } from '../../src/coordinator/members/options.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import { startCluster } from '../../src/testing/index.ts';
import { SeededRandom, simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { amount } from '../support/long.ts';
import { overriding } from '../support/overriding.ts';
import { outcomeOf, published, startMaster, type Started } from './cluster.ts';

const FIRST_SEED = amount('FLOCKSTEP_FIRST_SEED', 1, 1);
const SEEDS = Array.from({ length: amount('FLOCKSTEP_SEEDS', 4, 100) }, (_, n) => FIRST_SEED + n);
const ITEMS = 12;
const { memberTtlMs, clusterTimeoutMs, joinTimeoutMs } = MEMBERSHIP_DEFAULTS;

interface Permit {
  readonly incarnation: string;
  readonly forMs: number;
  readonly untilMs: number;
  /** How often the master had joined the run when it issued the permit. */
  readonly joins: number;
}

/** Two masters on two hosts, whose server the test can pause. */
class Site {
  readonly hosts: Started[];
  readonly starts: { readonly item: string; readonly atMs: number }[] = [];
  readonly permits: Permit[] = [];
  locksHangUntilMs = 0;
  /** The outage that both hosts report. */
  reportedOutage = { fromMs: Infinity, untilMs: Infinity };
  /** Called before each write of a master's register (state file) and each synchronous read. */
  onCall = (_host: number, _isWrite: boolean): void => {};
  readonly world: SimulatedWorld;
  readonly random: SeededRandom;

  constructor(world: SimulatedWorld, seed: number, options: Partial<MasterOptions>) {
    this.world = world;
    this.random = new SeededRandom(`${seed}`);
    for (let item = 0; item < ITEMS; item++)
      world.files.put(`input/${item}`, Buffer.from(`${item}`));
    const timing = { memberTtlMs, clusterTimeoutMs, joinTimeoutMs, renewIntervalMs: 5_000 };
    this.hosts = [0, 1].map((rank) =>
      startMaster(world, {
        client: rank,
        options: { rank, feedback: false, timeoutMs: 0, maxAttempts: 1, ...timing, ...options },
        command: (_, { item }) => {
          this.starts.push({ item, atMs: world.now });
          return { stdout: 'done', durationMs: this.random.between({ min: 8_000, max: 12_000 }) };
        },
        around: (ports) => this.wrap(rank, ports),
      }),
    );
  }

  private wrap(host: number, ports: MasterPorts): MasterPorts {
    const { directory } = ports;
    const clockOriginMs = ports.clock.now() - this.world.now;
    const sinceOutageMs = (): number => {
      const { fromMs, untilMs } = this.reportedOutage;
      return this.world.now < fromMs ? Infinity : Math.max(0, this.world.now - untilMs);
    };
    return {
      ...ports,
      outages: {
        subscribe: () => () => {},
        totalMs: 0,
        get sinceLastMs() {
          return sinceOutageMs();
        },
      },
      readsQuickly: () => false,
      nextIncarnation: () => ports.random.hex(16),
      locks: this.wrapLocks(ports),
      directory: overriding(directory, {
        readFresh: (...given) => {
          this.onCall(host, false);
          return directory.readFresh(...given);
        },
        createRegister: (...given) => {
          const writer = directory.createRegister(...given);
          const write: typeof writer.write = (...line) => {
            this.onCall(host, true);
            writer.write(...line);
          };
          return overriding(writer, { write });
        },
      }),
      workers: (epoch, incarnation) =>
        overriding(ports.workers(epoch, incarnation), {
          permitRunning: (forMs) => {
            // Use the master's clock, because a blocking call moves it ahead of the simulation's.
            const untilMs = ports.clock.now() - clockOriginMs + forMs;
            const joins = this.hosts[host]?.events.filter(({ kind }) => kind === 'joined').length;
            this.permits.push({ incarnation, forMs, untilMs, joins: joins ?? 0 });
          },
        }),
    };
  }

  /**
   * Makes lock requests wait until `locksHangUntilMs`, as they do during an NFS server's grace
   * period.
   */
  private wrapLocks({ locks, clock }: MasterPorts): MasterPorts['locks'] {
    const afterGrace = async <T>(request: () => Promise<T>): Promise<T> => {
      const answer = await request();
      await clock.sleep(this.locksHangUntilMs - this.world.now);
      return answer;
    };
    const delayed = (lock: LockDescriptor): LockDescriptor =>
      overriding(lock, { tryExclusive: () => afterGrace(() => lock.tryExclusive()) });
    return overriding(locks, {
      open: async (...given) => delayed(await locks.open(...given)),
      anchor: async (...given) => {
        const anchor = await locks.anchor(...given);
        return overriding(anchor, {
          openLock: async (name) => delayed(await anchor.openLock(name)),
          prepareLock: (...record) => afterGrace(() => anchor.prepareLock(...record)),
        });
      },
    });
  }

  atWork(): Promise<unknown> {
    return this.world.until(() => this.starts.length >= 4, 20_000, 'both hosts are at work');
  }

  /** Runs `action` inside one of the next `calls` file calls. */
  atRandomCall(calls: number, action: () => void): Promise<void> {
    let left = Math.ceil(this.random.between({ min: 1, max: calls }));
    return new Promise((resolve) => {
      this.onCall = () => {
        if (--left === 0) resolve(action());
      };
    });
  }

  pause(...durationsMs: number[]): void {
    for (const [host, ms] of durationsMs.entries()) this.hosts[host]?.master.pause(ms);
  }

  async exitCodes(hosts = this.hosts): Promise<number[]> {
    return (await Promise.all(hosts.map(({ exit }) => exit))).map(
      (exit) => outcomeOf(exit).exitCode,
    );
  }

  async assertSurvived(): Promise<void> {
    for (const { exit } of this.hosts) assert.equal(outcomeOf(await exit).error, null);
    assert.equal(this.starts.length, ITEMS);
    assert.equal(published(this.world).length, ITEMS);
  }

  get evictions(): number {
    const events = this.hosts.flatMap((host) => host.events);
    return events.filter((event) => event.kind === 'view' && event.evicted.length > 0).length;
  }
}

const onSite = async (
  body: (site: Site, seed: number) => Promise<void>,
  { seeds = SEEDS, ...options }: Partial<MasterOptions> & { readonly seeds?: number[] } = {},
): Promise<void> => {
  for (const seed of seeds)
    await simulate({ seed, clients: 2 }, (world) => body(new Site(world, seed, options), seed));
};

const ONCE = { seeds: [1] };

const pauseAll = async (site: Site, seed: number, lateMs = 0): Promise<void> => {
  const ms = site.random.between({ min: 12_000, max: seed % 2 === 0 ? 60_000 : 600_000 });
  await site.atRandomCall(400, () =>
    site.pause(ms + (seed % 2) * lateMs, ms + (1 - (seed % 2)) * lateMs),
  );
};

test('P-330: no command is restarted when all hosts stall at a random point', () =>
  onSite(async (site, seed) => {
    await pauseAll(site, seed);
    await site.assertSurvived();
  }));

test('P-333: a host that recovers 100 s after its peer is not evicted @mutants', () =>
  onSite(async (site, seed) => {
    await pauseAll(site, seed, 100_000);
    await site.assertSurvived();
    assert.equal(site.evictions, 0);
  }));

test("P-331: no command is restarted when the server's lock grace period begins at a random point", () =>
  onSite(async (site) => {
    await site.atRandomCall(300, () => (site.locksHangUntilMs = site.world.now + 150_000));
    await site.assertSurvived();
  }));

test('P-183: fail-fast with an outage timeout survives a restart of the server', () =>
  onSite(
    async (site) => {
      await site.atRandomCall(400, () => {
        site.pause(45_000, 90_000);
        site.locksHangUntilMs = site.world.now + 140_000;
      });
      await site.assertSurvived();
    },
    { failFast: true, outageTimeoutMs: 600_000 },
  ));

test('P-183: fail-fast with an outage timeout still ends the job when a host dies', () =>
  onSite(
    async (site) => {
      await site.atWork();
      site.hosts[1]?.master.kill();
      assert.deepEqual(await site.exitCodes(site.hosts.slice(0, 1)), [75]);
      assert.ok(site.world.now < 2 * memberTtlMs);
    },
    { ...ONCE, failFast: true, outageTimeoutMs: 600_000 },
  ));

test('P-332: a partitioned host loses permission to run its commands before it is dropped @mutants', () =>
  onSite(async (site, seed) => {
    const { world } = site;
    const cutOff = site.hosts[seed % 2]?.master;
    await site.atWork();
    await site.atRandomCall(150, () =>
      cutOff?.pause(site.random.between({ min: 40_000, max: 70_000 })),
    );
    await world.until(() => site.evictions > 0, memberTtlMs + 8_000, 'the takeover');
    const evictedAtMs = world.now;
    assert.deepEqual(await site.exitCodes(), [0, 0]);
    // The pool outlives the eviction, and gets permits again once the master has rejoined.
    const permits = site.permits.filter(
      ({ incarnation, joins, forMs }) =>
        incarnation === cutOff?.ports.incarnation && joins <= 1 && forMs > 0,
    );
    assert.ok(permits.length > 0);
    assert.ok(Math.max(...permits.map(({ untilMs }) => untilMs)) < evictedAtMs);
    assert.equal(published(world).length, ITEMS);
  }));

test('P-332: a heartbeat write that starts on time but completes too late forces a new view @mutants', () =>
  onSite(
    async (site) => {
      await site.atWork();
      site.pause(0, 15_000);
      site.onCall = (host, isWrite) => {
        if (host !== 1 || !isWrite) return;
        site.onCall = () => {};
        site.pause(0, 16_000);
      };
      await site.assertSurvived();
      assert.ok(site.hosts[1]?.events.some(({ kind }) => kind === 'view'));
    },
    { ...ONCE, renewIntervalMs: 0 },
  ));

test('P-97: if the lock is broken after an outage, every master exits with 70 and no command resumes @mutants', () =>
  onSite(async (site) => {
    const { world } = site;
    await site.atWork();
    await site.atRandomCall(150, () => site.pause(60_000, 60_000));
    await world.sleep(50_000);
    world.faults.update({ locks: [{ mode: 'client-local' }] });
    const brokenAtMs = world.now;
    assert.deepEqual(await site.exitCodes(), [70, 70]);
    assert.ok(world.now - brokenAtMs < memberTtlMs);
    assert.ok(site.permits.every(({ untilMs }) => untilMs < brokenAtMs));
    assert.ok(site.starts.every(({ atMs }) => atMs < brokenAtMs));
  }));

for (const renewIntervalMs of [60_000, 0])
  test(`P-350: after a short outage, no result is stored until the lock is proved again (renewal interval ${renewIntervalMs}) @mutants`, () =>
    onSite(
      async (site) => {
        const { world } = site;
        await site.atWork();
        site.pause(15_000, 15_000);
        site.reportedOutage = { fromMs: world.now + 10_000, untilMs: world.now + 15_000 };
        world.faults.update({ locks: [{ mode: 'client-local' }] });
        const stored = published(world);
        assert.deepEqual(await site.exitCodes(), [70, 70]);
        assert.deepEqual(published(world), stored);
      },
      { ...ONCE, renewIntervalMs },
    ));

test('P-350: an outage that lets proofs succeed costs one proof at its start and one at its end', () =>
  onSite(async (site) => {
    await site.atWork();
    site.reportedOutage = { fromMs: site.world.now, untilMs: site.world.now + 15_000 };
    await site.assertSurvived();
    assert.equal(site.hosts[0]?.events.filter(({ kind }) => kind === 'view').length, 2);
  }, ONCE));

test('P-174: a host that sleeps at a random point, with its clocks stopped, rejoins or carries on', () =>
  onSite(async (site, seed) => {
    const { world, random } = site;
    await site.atWork();
    await site.atRandomCall(150, () =>
      world.suspendClient(seed % 2, random.between({ min: 10_000, max: 90_000 }), {
        stopsWallClock: random.chance(0.5),
      }),
    );
    assert.deepEqual(await site.exitCodes(), [0, 0]);
    assert.equal(published(world).length, ITEMS);
  }));

test('P-330: no command is restarted when all hosts sleep with their clocks stopped', () =>
  onSite(async (site, seed) => {
    await site.atRandomCall(400, () => {
      for (const host of [0, 1])
        site.world.suspendClient(host, 600_000, { stopsWallClock: seed % 2 === 0 });
    });
    await site.assertSurvived();
  }));

test('P-333: a host that dies during an outage is dropped after the recovery grace period', () =>
  onSite(async (site) => {
    await site.atWork();
    site.pause(60_000);
    site.hosts[1]?.master.kill();
    await site.world.until(
      () => site.evictions > 0,
      60_000 + 120_000 + memberTtlMs + 5_000,
      'the eviction',
    );
    assert.deepEqual(await site.exitCodes(site.hosts.slice(0, 1)), [0]);
  }, ONCE));

for (const [when, status] of [
  ['at startup', 65],
  ['during the job', 70],
] as const)
  test(`P-331: if locks hang ${when}, the run exits with ${status} after the outage timeout`, () =>
    onSite(
      async (site) => {
        if (status === 70) await site.atWork();
        site.locksHangUntilMs = 1e9;
        assert.deepEqual(await site.exitCodes(), [status, status]);
        assert.ok(site.world.now > 95_000 && site.world.now < 140_000, `${site.world.now}`);
      },
      { ...ONCE, outageTimeoutMs: 100_000 },
    ));

test('P-330: with a shortened TTL, a lock that hangs ends the job in the first renewal', () =>
  onSite(
    async (site) => {
      await site.atWork();
      site.locksHangUntilMs = 1e9;
      assert.deepEqual(await site.exitCodes(), [70, 70]);
      assert.ok(site.world.now < memberTtlMs);
    },
    { ...ONCE, memberTtlMs: 20_000 },
  ));

test('an immediate stop does not wait for hung lock calls', () =>
  onSite(async (site) => {
    await site.atWork();
    site.locksHangUntilMs = 1e9;
    await site.world.sleep(50_000);
    for (const { now } of site.hosts) now.abort();
    assert.deepEqual(await site.exitCodes(), [75, 75]);
    assert.ok(site.world.now < 55_000 + clusterTimeoutMs);
  }, ONCE));

test('P-200: each group call runs once and no collective fails when hosts recover from an outage at different times', async () => {
  const ROUNDS = 8;
  for (const seed of SEEDS) {
    const random = new SeededRandom(`${seed}`);
    const runs: string[] = [];
    const note = {
      effect: 'outside',
      run: (call: object) => ({ count: runs.push(JSON.stringify(call)) }),
    } as const;
    const cluster = await startCluster({
      masters: 3,
      clients: 3,
      seed,
      memberOf: () => ({ procedures: { note } }),
    });
    try {
      const programs = cluster.members.map(async (member, rank) => {
        for (let round = 0; round < ROUNDS; round++) {
          const answer = await member.call((rank + 1) % 3, 'note', { rank, round });
          assert.equal(answer.kind, 'replied', `seed ${seed}`);
          await member.barrier();
        }
      });
      const runsBefore = random.between({ min: 0, max: 2 * ROUNDS });
      while (runs.length < runsBefore) await cluster.sleep(1);
      for (const member of cluster.members)
        member.pause(random.between({ min: 300_000, max: 360_000 }));
      await Promise.all(programs);
      assert.ok(cluster.now > 300_000);
      assert.deepEqual([runs.length, new Set(runs).size], [3 * ROUNDS, 3 * ROUNDS]);
    } finally {
      await cluster.close();
    }
  }
});
