/**
 * Tests probation: a joiner runs a lock proof with root before it is admitted to a view. If that
 * proof fails, only the joiner exits.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import {
  simulate,
  type FaultPlan,
  type LockMode,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { golden } from '../support/golden.ts';
import { seeds } from '../support/long.ts';
import { overriding } from '../support/overriding.ts';
import { outcomeOf, published, startMaster, startMasters, type Started } from './cluster.ts';

const ITEMS = 4;
const JOINING = { join: { anyRun: true }, size: 1, rank: null, feedback: false, timeoutMs: 0 };

class Job {
  readonly world: SimulatedWorld;
  readonly members: Started[];
  starts = 0;
  private readonly commandMs: number;

  constructor(
    world: SimulatedWorld,
    size: number,
    commandMs = 6_000,
    lock: MasterOptions['lock'] = 'auto',
  ) {
    this.world = world;
    this.commandMs = commandMs;
    for (let item = 0; item < ITEMS; item += 1)
      world.files.put(`input/${item}`, Buffer.from(`${item}`));
    const options = { feedback: false, timeoutMs: 0, lock };
    this.members = startMasters(world, size, { command: this.command, workers: 4, options });
  }

  private readonly command = (): { stdout: string; durationMs: number } => {
    this.starts += 1;
    return { stdout: 'done', durationMs: this.commandMs };
  };

  atWork(): Promise<void> {
    return this.world.until(() => this.starts === ITEMS, 10_000, 'all commands run');
  }

  join(
    client: number,
    around: (ports: MasterPorts) => MasterPorts = (ports) => ports,
    options: Partial<MasterOptions> = JOINING,
  ): Started {
    return startMaster(this.world, { client, command: this.command, options, around });
  }

  get views(): number {
    return this.world.files.pristineNames('shared/views')?.length ?? 0;
  }

  get probationFiles(): string[] {
    return this.world.files.paths().filter((path) => path.includes('probation'));
  }

  /** Asserts that the existing members finish the job without starting any command twice. */
  async assertUntouched(): Promise<void> {
    for (const { exit } of this.members) assert.equal(outcomeOf(await exit).error, null);
    assert.deepEqual([this.starts, published(this.world).length], [ITEMS, ITEMS]);
    assert.deepEqual(this.probationFiles, []);
  }
}

const refusalOf = async ({ exit }: Started): Promise<string> => {
  const { exitCode, error, rank } = outcomeOf(await exit);
  assert.deepEqual([exitCode, error?.code, rank], [65, 'E_NOT_QUALIFIED', null]);
  return error?.message ?? '';
};

const hasJoined = ({ events }: Started): boolean => events.some(({ kind }) => kind === 'joined');

const mounted =
  (type: string, options: string) =>
  (ports: MasterPorts): MasterPorts => {
    const mount = { type, source: 'server:/export', options };
    return { ...ports, identity: { observe: () => ({ ...ports.identity.observe(), mount }) } };
  };

const BAD_MOUNTS: readonly LockMode[] = [
  'client-local',
  'always-deny',
  'never-after-release',
  'one-per-client',
  'hang',
  { errno: 'ENOLCK' },
];

for (const mode of BAD_MOUNTS)
  test(`P-197: a joiner with faulty locks (${JSON.stringify(mode)}) is rejected with an error that names its host`, (t) =>
    simulate({ seed: 1, clients: 3, faults: { locks: [{ mode, client: 2 }] } }, async (world) => {
      const job = new Job(world, 2, mode === 'hang' ? 25_000 : 6_000);
      await job.atWork();
      const message = await refusalOf(job.join(2));
      assert.match(message, /^host host-2 cannot join/);
      assert.doesNotMatch(message, /host-[01]/);
      golden(t, message);
      await job.assertUntouched();
      assert.equal(job.views, 1);
      const warnings = job.members[0]?.master.logLines.filter(({ level }) => level === 'warn');
      assert.deepEqual(
        warnings?.map((line) => line.message),
        [message],
      );
    }));

test('P-197: a join error names the faulty mount option and its host, even if that host is the only member', (t) =>
  simulate(
    { seed: 2, clients: 3, faults: { locks: [{ mode: 'client-local', client: 0 }] } },
    async (world) => {
      world.files.put('input/0', Buffer.from('0'));
      const command = () => ({ durationMs: 9_000 });
      const start = (client: number, around: (ports: MasterPorts) => MasterPorts): Started =>
        startMaster(world, { client, command, options: JOINING, around });
      const lone = start(0, mounted('lustre', 'rw,localflock'));
      await world.sleep(1_000);
      const message = await refusalOf(start(1, mounted('lustre', 'rw,flock')));
      assert.match(message, /mount options on host-0 keep locks local.*\(localflock; on host-0\)/);
      golden(t, message);
      assert.equal(outcomeOf(await lone.exit).exitCode, 0);
    },
  ));

test('P-197: a join error blames neither host if both have the same mount type and options', (t) =>
  simulate(
    { seed: 3, clients: 2, faults: { locks: [{ mode: 'client-local', client: 0 }] } },
    async (world) => {
      world.files.put('input/0', Buffer.from('0'));
      const plan = {
        command: () => ({ durationMs: 9_000 }),
        options: JOINING,
        around: mounted('fuse.bindfs', 'rw'),
      };
      const lone = startMaster(world, { ...plan, client: 0 });
      await world.sleep(1_000);
      const message = await refusalOf(startMaster(world, { ...plan, client: 1 }));
      assert.match(message, /; on both hosts\)/);
      golden(t, message);
      assert.equal(outcomeOf(await lone.exit).exitCode, 0);
    },
  ));

const loneAmong = (seed: number, bad: FaultPlan['locks'], joiners: readonly number[]) =>
  simulate({ seed, clients: 3, faults: { locks: bad } }, async (world) => {
    const job = new Job(world, 1);
    await job.atWork();
    const messages = await Promise.all(joiners.map((client) => refusalOf(job.join(client))));
    await job.assertUntouched();
    const warned = job.members[0]?.master.logLines.map(({ message }) => message);
    for (const message of messages) assert.ok(warned?.includes(message), 'both sides agree');
    return messages.filter((message) => !message.includes("Either host's mount may be at fault"));
  });

test('P-197: the only member is blamed if two joiners on different clients fail the lock proof against it', async (t) => {
  for (const seed of seeds(1, 20, 0)) {
    const blaming = await loneAmong(seed, [{ mode: 'client-local', client: 0 }], [1, 2]);
    assert.equal(blaming.length, 1);
    assert.match(blaming[0] ?? '', /2 different mounts have now failed this test with host-0/);
    if (seed === 0) golden(t, blaming[0]?.replace(/host-[12]/, 'host-N') ?? '');
  }
});

test('P-197: root is not blamed when one client fails the lock proof twice or joiners get I/O errors', async () => {
  assert.deepEqual(await loneAmong(1, [{ mode: 'client-local', client: 1 }], [1, 1]), []);
  const failing = [1, 2].map((client) => ({ mode: { errno: 'EIO' }, client }) as const);
  assert.deepEqual(await loneAmong(1, failing, [1, 2]), []);
});

test('P-197: root is not blamed when joiners fail the lock proof because they mounted with nolock', () => {
  const locks = [1, 2].map((client) => ({ mode: 'client-local', client }) as const);
  return simulate({ seed: 3, clients: 3, faults: { locks } }, async (world) => {
    const job = new Job(world, 1);
    await job.atWork();
    for (const client of [1, 2]) {
      const message = await refusalOf(job.join(client, mounted('nfs', 'vers=3,nolock')));
      assert.match(
        message,
        /\. The mount options on host-[12] keep locks local, and must be changed/,
      );
    }
    await job.assertUntouched();
  });
});

test("P-196: a joiner on a member's client needs no separate lock proof, but is rejected if its probes fail", () =>
  simulate({ seed: 4, clients: 2 }, async (world) => {
    const job = new Job(world, 2, 12_000);
    await job.atWork();
    const joiner = job.join(1);
    const isDecided = (): boolean => hasJoined(joiner) || job.probationFiles.length > 0;
    await world.until(isDecided, 5_000, 'it joins');
    assert.ok(hasJoined(joiner));
    const probes = async (): Promise<string> => 'advisory_lock_exclusion: a second process got it';
    const ranked = { ...JOINING, join: undefined, size: 2, rank: 1 } as unknown as MasterOptions;
    for (const unfit of [JOINING, ranked].map((as) => job.join(1, (p) => ({ ...p, probes }), as)))
      assert.match(await refusalOf(unfit), /cannot join.*a second process got it/);
    await job.assertUntouched();
    assert.equal(job.views, 2);
  }));

test('P-192: when many masters join at once, one view change admits the healthy ones and the rest are rejected', () => {
  const [first, clients] = [2, 22];
  const bad = [3, 11, 21];
  const locks = bad.map((client) => ({ mode: 'client-local', client }) as const);
  return simulate({ seed: 5, clients, faults: { locks } }, async (world) => {
    const job = new Job(world, first, 8_000);
    await job.atWork();
    const others = Array.from({ length: clients - first }, (_, index) => first + index);
    const joiners = [...others, 3, 4].map((client) => job.join(client));
    for (const joiner of joiners)
      if (bad.includes(joiner.master.client))
        assert.match(await refusalOf(joiner), new RegExp(`^host host-${joiner.master.client} `));
      else assert.equal(outcomeOf(await joiner.exit).exitCode, 0);
    await job.assertUntouched();
    assert.equal(job.views, 2);
  });
});

for (const afterMs of [0, 60, 120])
  test(`P-196: a joiner that dies ${afterMs} ms into its lock proof causes no view change and blocks no other joiner`, () =>
    simulate({ seed: 6, clients: 4 }, async (world) => {
      const job = new Job(world, 2);
      await job.atWork();
      const [dying, other] = [job.join(2), job.join(3)];
      const { incarnation } = dying.master.ports;
      const isInvited = (): boolean => job.probationFiles.some((it) => it.includes(incarnation));
      await world.until(isInvited, 5_000, 'the probation begins');
      await world.sleep(afterMs);
      dying.master.kill();
      assert.equal(outcomeOf(await other.exit).summary?.masters, 3);
      await job.assertUntouched();
      assert.equal(job.views, 2);
    }));

test("P-196: if root dies during a joiner's lock proof, the next root repeats the proof", () =>
  simulate({ seed: 7, clients: 3 }, async (world) => {
    const job = new Job(world, 2, 9_000);
    await job.atWork();
    const joiner = job.join(2);
    await world.until(() => job.probationFiles.length > 1, 5_000, 'the probation begins');
    job.members[0]?.master.kill();
    const { exitCode, summary } = outcomeOf(await joiner.exit);
    assert.deepEqual([exitCode, summary?.masters, summary?.verified], [0, 2, true]);
    assert.deepEqual(
      job.probationFiles.filter((path) => path.endsWith('.probation')),
      [],
    );
  }));

for (const lock of ['fcntl', 'names'] as const)
  test(`P-196: a joiner is tested only for the lock type that the job uses (${lock})`, (t) => {
    const others = (['flock', 'fcntl'] as const).filter((kind) => kind !== lock);
    const locks = [
      { mode: 'always-grant', client: 2, kinds: [lock] },
      { mode: 'client-local', client: 3, kinds: others },
    ] as const;
    return simulate({ seed: 8, clients: 4, faults: { locks } }, async (world) => {
      const job = new Job(world, 2, 6_000, lock);
      await job.atWork();
      const [bad, good] = [job.join(2), job.join(3)];
      golden(t, await refusalOf(bad));
      const { summary } = outcomeOf(await good.exit);
      assert.deepEqual([summary?.masters, summary?.lock], [3, lock]);
      await job.assertUntouched();
    });
  });

test("P-196: a single-master job switches to fcntl when a joiner's proof shows that flock is host-local", () => {
  const locks = [{ mode: 'client-local', kinds: ['flock'] }] as const;
  return simulate({ seed: 9, clients: 3, faults: { locks } }, async (world) => {
    const job = new Job(world, 1);
    await job.atWork();
    for (const { exit } of [job.join(1), job.join(2)]) {
      const { summary } = outcomeOf(await exit);
      assert.deepEqual([summary?.masters, summary?.lock, summary?.verified], [3, 'fcntl', true]);
    }
    await job.assertUntouched();
  });
});

test('P-196: if one joiner supports only flock and another only fcntl, the later one is rejected', () => {
  const locks = [
    { mode: 'client-local', client: 1, kinds: ['flock'] },
    { mode: 'client-local', client: 2, kinds: ['fcntl'] },
  ] as const;
  return simulate({ seed: 10, clients: 3, faults: { locks } }, async (world) => {
    const job = new Job(world, 1, 9_000);
    await job.atWork();
    const exits = await Promise.all([job.join(1).exit, job.join(2).exit]);
    assert.deepEqual(new Set(exits.map((exit) => outcomeOf(exit).exitCode)), new Set([0, 65]));
    await job.assertUntouched();
  });
});

test('P-196: a joiner that supports only fcntl is rejected if a member requires flock', () => {
  const locks = [{ mode: 'client-local', client: 1, kinds: ['flock'] }] as const;
  return simulate({ seed: 11, clients: 2, faults: { locks } }, async (world) => {
    const job = new Job(world, 1, 12_000);
    await job.atWork();
    const member = job.join(0, undefined, { ...JOINING, lock: 'flock' });
    await world.until(
      () => member.events.some(({ kind }) => kind === 'progress'),
      5_000,
      'it works',
    );
    await refusalOf(job.join(1));
    await job.assertUntouched();
  });
});

test("P-19: a joiner's slow lock proof does not count towards the join timeout", () =>
  simulate({ seed: 12, clients: 2 }, async (world) => {
    const job = new Job(world, 1, 25_000);
    await job.atWork();
    const slow = (ports: MasterPorts): MasterPorts => ({
      ...ports,
      locks: overriding(ports.locks, {
        anchor: (...given) => ports.clock.sleep(3_000).then(() => ports.locks.anchor(...given)),
      }),
    });
    const joiner = job.join(1, slow, { ...JOINING, joinTimeoutMs: 4_000 });
    assert.equal(outcomeOf(await joiner.exit).summary?.masters, 2);
  }));
