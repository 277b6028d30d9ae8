/**
 * Simulates `gc`, which may itself stall, while masters start, stall and die. Each command writes
 * one file to {out} when it starts and another when it ends, recreating {out} if necessary. If `gc`
 * removes an attempt's staging directory too early, the result therefore lacks its first file.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CollectionOptions } from '../../src/jobs/gc/collection.ts';
import type { CollectionPorts } from '../../src/jobs/gc/plan.ts';
import { auditDirectory } from '../../src/jobs/reader/audit.ts';
import { latestView } from '../../src/coordinator/members/stored-view.ts';
import { hasCode, isFlockstepError } from '../../src/base/errors/errors.ts';
import { layout } from '../../src/base/records/layout.ts';
import { openResult } from '../../src/base/records/result.ts';
import {
  NO_FAULTS,
  OUTPUT_ROOT,
  SHARED_ROOT,
  simulate,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { appendRequest } from '../../src/runner/steering/log.ts';
import { storeRetry } from '../../src/runner/steering/store.ts';
import { amount, assertReached } from '../support/long.ts';
import { startGc, type StartedGc } from '../support/simulated-gc.ts';
import { putInputs } from '../support/simulated.ts';
import { outcomeOf, published, startMaster, type Started } from './cluster.ts';

const TTL_MS = 4_000;
const CLIENTS = 3;
const SEEDS = amount('FLOCKSTEP_SEEDS', 4, 1_000);
const FIRST_SEED = Number(process.env['FLOCKSTEP_FIRST_SEED'] ?? 1);

interface JoinerPlan {
  readonly client?: number;
  readonly durationMs?: () => number;
  readonly epoch?: string;
  /** Called and awaited before the master creates a view. */
  readonly beforeView?: () => Promise<void>;
}

const startJoiner = (world: SimulatedWorld, plan: JoinerPlan = {}): Started => {
  const { client = 0, durationMs = () => 1_000, epoch = null, beforeView } = plan;
  const started: Started = startMaster(world, {
    client,
    command: (input, { environment }) => {
      started.master.files.write(`${environment['FLOCKSTEP_OUT']}/first`, input);
      return { files: { second: input }, durationMs: durationMs() };
    },
    options: {
      size: 1,
      rank: null,
      join: { anyRun: true },
      epoch,
      feedback: false,
      timeoutMs: 0,
      maxAttempts: 50,
      joinTimeoutMs: 120_000,
    },
    around: (ports) => {
      const { directory } = ports;
      const createOnce = directory.createOnce.bind(directory);
      directory.createOnce = async (path, ...rest) => {
        if (path.startsWith(layout.views)) await beforeView?.();
        return createOnce(path, ...rest);
      };
      return { ...ports, nextIncarnation: () => ports.random.hex(16) };
    },
  });
  return started;
};

/** Makes `gc` wait for `stall` before each of its changes. */
const stalling =
  (stall: (path: string) => Promise<void>) =>
  (ports: CollectionPorts): CollectionPorts => {
    const { directory, removeTree } = ports;
    const createOnce = directory.createOnce.bind(directory);
    const retire = directory.retire.bind(directory);
    directory.createOnce = (path, ...rest) => stall(path).then(() => createOnce(path, ...rest));
    directory.retire = (path, target) => stall(path).then(() => retire(path, target));
    return {
      ...ports,
      removeTree: (path, budget) => stall(path).then(() => removeTree(path, budget)),
    };
  };

/**
 * Starts a `gc` that stalls before its first change to a path matching `part`, until `wake` is
 * called.
 */
const startStalledGc = async (
  world: SimulatedWorld,
  part: RegExp,
  wishes: Partial<CollectionOptions> = {},
): Promise<StartedGc & { readonly wake: () => StartedGc['exit'] }> => {
  let [isStalled, isAwake] = [false, false];
  const stall = async (path: string): Promise<void> => {
    if (!part.test(path)) return;
    isStalled = true;
    await world.until(() => isAwake, 600_000, 'gc to be woken');
  };
  const gc = startGc(world, { client: 1, wishes, around: stalling(stall) });
  await world.until(() => isStalled, 60_000, `gc to reach ${part}`);
  return { ...gc, wake: () => ((isAwake = true), gc.exit) };
};

const stages = ({ files }: SimulatedWorld): string[] => {
  const root = `${OUTPUT_ROOT}/.flockstep-stage`;
  return (files.pristineNames(root) ?? []).flatMap(
    (fan) => files.pristineNames(`${root}/${fan}`) ?? [],
  );
};

const shared = ({ files }: SimulatedWorld, folder: string): string[] =>
  files.pristineNames(`${SHARED_ROOT}/${folder}`) ?? [];

const untilRunning = (world: SimulatedWorld): Promise<void> =>
  world.until(
    () => world.files.paths().some((path) => path.endsWith('/out/first')),
    60_000,
    'a command',
  );

const assertEnds = async ({ exit }: Started, exitCode: number): Promise<void> => {
  const outcome = outcomeOf(await exit);
  assert.equal(outcome.exitCode, exitCode, outcome.error?.message);
};

/** Resolves to the exit status of `gc`, or to its error code if it refused to run. */
const endOf = async ({ exit, unfenced }: StartedGc): Promise<number | string> => {
  const end = await exit;
  assert.deepEqual(unfenced, [], 'stages were removed while their tokens could commit');
  if (end.kind !== 'threw') return end.kind === 'killed' ? 'killed' : end.value.exitCode;
  if (!isFlockstepError(end.error)) throw end.error;
  return end.error.code;
};

const gcNow = (world: SimulatedWorld, wishes: Partial<CollectionOptions> = {}) =>
  endOf(startGc(world, { client: 1, wishes }));

const assertWholeResults = (world: SimulatedWorld): void => {
  for (const path of world.files
    .paths()
    .filter((each) => /^output\/(results|history)\//.test(each))) {
    // A killed master may leave a temporary file.
    if (!path.endsWith('.json')) continue;
    const opened = openResult(world.files.pristine(path) ?? new Uint8Array());
    assert.ok(opened.ok, path);
    assert.deepEqual(
      opened.value.files.map(({ name }) => name),
      ['first', 'second'],
      path,
    );
    for (const { sha256 } of opened.value.files)
      assert.ok(world.files.pristine(`output/files/${sha256.slice(0, 2)}/${sha256}`), sha256);
  }
};

const assertComplete = (world: SimulatedWorld, items: number): void => {
  assertWholeResults(world);
  assert.equal(published(world).filter((path) => path.endsWith('.json')).length, items);
  const observer = world.createMaster({ client: 0 });
  const [directory, output] = [observer.ports.directory, observer.directoryAt(OUTPUT_ROOT)];
  assert.deepEqual(auditDirectory({ directory, output }).findings, []);
};

const inWorld = (items: number, body: (world: SimulatedWorld) => Promise<void>) => () =>
  simulate({ seed: 1, clients: CLIENTS }, (world) => {
    putInputs(world, items);
    return body(world);
  });

const killWhileRunning = async (world: SimulatedWorld): Promise<void> => {
  const { master } = startJoiner(world);
  await untilRunning(world);
  master.kill();
};

test(
  'P-140: gc removes the staging directories of a killed run, and the job can be resumed',
  inWorld(3, async (world) => {
    await killWhileRunning(world);
    assert.equal(await gcNow(world), 0);
    assert.deepEqual(stages(world), []);
    await assertEnds(startJoiner(world), 0);
    assertComplete(world, 3);
  }),
);

test(
  'P-140: a master that stalls past its TTL reruns an item whose staging directory gc has removed',
  inWorld(2, async (world) => {
    const sleeper = startJoiner(world);
    await untilRunning(world);
    sleeper.master.pause(3 * TTL_MS);
    assert.equal(await gcNow(world), 0);
    assert.deepEqual(stages(world), []);
    await assertEnds(sleeper, 0);
    assertComplete(world, 2);
  }),
);

test(
  'P-140: gc spares an attempt whose master wakes up and commits before the lease is revoked',
  inWorld(1, async (world) => {
    const sleeper = startJoiner(world);
    await untilRunning(world);
    sleeper.master.pause(3 * TTL_MS);
    const gc = await startStalledGc(world, /\/ledger\//);
    await world.until(() => published(world).length > 0, 60_000, 'the result');
    await gc.wake();
    assert.equal(await endOf(gc), 0);
    await assertEnds(sleeper, 0);
    assertComplete(world, 1);
  }),
);

test(
  'P-140: gc keeps staging directories that match no lease in the ledger or belong to another job @mutants',
  inWorld(1, async (world) => {
    await killWhileRunning(world);
    const [own = ''] = stages(world);
    const kept = [
      own.replace('-1.', '-2.'),
      own.replace(/^./, (digit) => (digit === '0' ? '1' : '0')),
      own.replace(/[0-9a-f]{12}$/, 'f'.repeat(12)),
    ];
    for (const name of [...kept, own.replace(/\..*/, '')])
      world.files.put(
        `output/.flockstep-stage/${name.slice(0, 2)}/${name}/out/x`,
        Buffer.from('x'),
      );
    assert.equal(await gcNow(world), 0);
    assert.deepEqual(stages(world).toSorted(), kept.toSorted());
  }),
);

test(
  'P-141: gc removes no files of a master that stalls while creating a job',
  inWorld(1, async (world) => {
    let isStalled = false;
    const beforeView = async (): Promise<void> => {
      isStalled = true;
      founder.master.pause(600_000);
    };
    const founder = startJoiner(world, { beforeView });
    await world.until(() => isStalled, 60_000, 'the proposal');
    const before = world.files.paths();
    assert.equal(await gcNow(world), 0);
    assert.deepEqual(world.files.paths(), before);
    assert.equal(shared(world, layout.epochs).length, 1);
    await assertEnds(founder, 0);
  }),
);

const RETIRE = { retire: true, unfinished: true };

test(
  "P-142: gc --retire fails with E_IN_USE if a run starts before the job's removal is committed",
  inWorld(2, async (world) => {
    await assertEnds(startJoiner(world), 0);
    const gc = await startStalledGc(world, /^views/, RETIRE);
    putInputs(world, 3);
    const run = startJoiner(world);
    await untilRunning(world);
    await gc.wake();
    assert.equal(await endOf(gc), 'E_IN_USE');
    await assertEnds(run, 0);
    assertComplete(world, 3);
  }),
);

const EPOCH = /^epochs\/\w+$/;
const STEPS = {
  'the epoch': EPOCH,
  'its removal': /retired/,
  'a staging directory': /-stage/,
  'a register': /registers/,
};

for (const [step, part] of Object.entries(STEPS))
  test(
    `P-142: a gc --retire that stalls while deleting a job does not affect the next job (stalled at ${step})`,
    inWorld(2, async (world) => {
      await killWhileRunning(world);
      const [old] = shared(world, layout.epochs);
      const gc = await startStalledGc(world, part, RETIRE);
      assert.equal(await gcNow(world, RETIRE), 0, 'the same command continues');
      assert.deepEqual(
        [stages(world), shared(world, layout.epochs), shared(world, layout.registers)],
        [[], [], []],
      );
      const run = startJoiner(world);
      await untilRunning(world);
      await gc.wake();
      assert.equal(await endOf(gc), 0);
      await assertEnds(run, 0);
      assert.ok(!shared(world, layout.epochs).includes(old ?? ''));
      assertComplete(world, 2);
    }),
  );

test(
  'P-142: a master that wakes up after gc --retire removed its job exits without affecting the next job',
  inWorld(4, async (world) => {
    const sleeper = startJoiner(world);
    await untilRunning(world);
    sleeper.master.pause(3 * TTL_MS);
    assert.equal(await gcNow(world, RETIRE), 0);
    const run = startJoiner(world, { durationMs: () => 3 * TTL_MS });
    assert.notEqual(outcomeOf(await sleeper.exit).exitCode, 0);
    await assertEnds(run, 0);
    assertComplete(world, 4);
  }),
);

test(
  'P-142: a master that stalls during startup creates a new job if gc --retire has removed the old one',
  inWorld(2, async (world) => {
    await assertEnds(startJoiner(world), 0);
    const [old] = shared(world, layout.epochs);
    let isStalled = false;
    const beforeView = async (): Promise<void> => {
      if (!isStalled) founder.master.pause(3 * TTL_MS);
      isStalled = true;
    };
    const founder = startJoiner(world, { beforeView });
    await world.until(() => isStalled, 60_000, 'the proposal');
    assert.equal(await gcNow(world, RETIRE), 0);
    await assertEnds(founder, 0);
    assert.notEqual(outcomeOf(await founder.exit).summary?.epoch, old);
    assertComplete(world, 2);
  }),
);

test(
  "P-143: after gc --retire, a job's ID cannot be reused until its ledger is deleted",
  inWorld(1, async (world) => {
    const epoch = 'e'.repeat(64);
    await assertEnds(startJoiner(world, { epoch }), 0);
    (await startStalledGc(world, EPOCH, RETIRE)).process.kill();
    await assertEnds(startJoiner(world, { epoch }), 69);
    assert.equal(await gcNow(world), 0);
    for (const path of published(world)) world.files.unlink(0, path);
    await assertEnds(startJoiner(world, { epoch }), 0);
    assert.equal(await gcNow(world), 0);
    assertComplete(world, 1);
  }),
);

const ITEMS = 24;
const LATE = { probability: 0.2, minMs: 0, maxMs: 400 };

/**
 * Randomly starts, stalls and kills masters and `gc` processes, then finishes the job with a final
 * run.
 */
const storm = async (world: SimulatedWorld, retires: boolean): Promise<StartedGc[]> => {
  const random = world.random.fork('storm');
  const durationMs = (): number => random.between({ min: 100, max: 5_000 });
  const stallMs = (): number => random.between({ min: 0, max: 5 * TTL_MS });
  const masters: Started[] = [];
  const collections: StartedGc[] = [];
  const join = (): void =>
    void masters.push(startJoiner(world, { client: random.below(CLIENTS), durationMs }));
  const collect = (): void => {
    const wishes = {
      ...(retires && random.chance(0.4) ? RETIRE : {}),
      ...(random.chance(0.5) ? { memberTtlMs: 1 } : {}),
    };
    const around = stalling(() => world.sleep(random.chance(0.15) ? stallMs() : 0));
    collections.push(startGc(world, { client: random.below(CLIENTS), wishes, around }));
  };
  const living = () => masters.map(({ master }) => master).filter(({ alive }) => alive);
  const acts = [
    join,
    join,
    collect,
    collect,
    collect,
    () => living().at(-1)?.pause(stallMs()),
    () => living().forEach((master) => master.pause(stallMs())),
    () => living().at(0)?.kill(),
    () => living().forEach((master) => master.kill()),
    () => collections.at(-1)?.process.kill(),
  ];
  join();
  for (let turn = 0; turn < 25; turn++) {
    await world.sleep(random.between({ min: 0, max: TTL_MS }));
    acts[random.below(acts.length)]?.();
  }
  const ends = await Promise.all(collections.map(endOf));
  // Status 66 occurs if a master writes to a staging directory that is being removed. The error
  // codes result from a removed ledger, so they are allowed only with `gc --retire`, which removes
  // the job. Nothing else removes a ledger.
  const allowed = [
    0,
    66,
    'killed',
    ...(retires ? ['E_IN_USE', 'E_DIRECTORY', 'E_NO_CLOBBER', 'E_RECORD'] : []),
  ];
  for (const end of ends) assert.ok(allowed.includes(end), `gc ended with ${end}`);
  const views = shared(world, layout.views).map((name) =>
    world.files.pristine(`${SHARED_ROOT}/views/${name}`),
  );
  const isRetired = views.some((bytes) => Buffer.from(bytes ?? []).includes('"retired"'));
  for (const { exit } of masters) {
    const end = await exit;
    if (end.kind === 'killed') continue;
    const { error } = outcomeOf(end);
    const isExcused = isRetired ? error?.code !== 'E_INVARIANT' : error?.code === 'E_EVICTED';
    assert.ok(error === null || isExcused, `${error?.code}: ${error?.message}`);
  }
  return collections;
};

test('no result loses a file and no master fails when gc and masters stall or die at random', async () => {
  let revocations = 0;
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
    const visibility = { ...NO_FAULTS.visibility, names: LATE, removals: LATE };
    const faults = seed % 2 === 0 ? { visibility } : {};
    await simulate({ seed, clients: CLIENTS, skewedClocks: true, faults }, async (world) => {
      putInputs(world, ITEMS);
      await storm(world, seed % 3 === 0);
      assertWholeResults(world);
      await world.sleep(TTL_MS);
      await assertEnds(startJoiner(world), 0);
      await world.sleep(TTL_MS);
      assert.equal(await gcNow(world), 0);
      assert.deepEqual(stages(world), []);
      assertComplete(world, ITEMS);
      revocations += world.files
        .paths()
        .filter(
          (path) =>
            path.includes('/ledger/') &&
            Buffer.from(world.files.pristine(path) ?? []).includes('"revoke"'),
        ).length;
    });
  }
  assertReached(SEEDS < 6 || revocations > 0, 'the storms reach the fence');
});

for (const [part, isKept] of [
  [/^requests\//, true],
  [/^views\//, false],
] as const)
  test(`P-142: if gc --retire stalls before changing a path that matches ${part.source}, a new retry request ${isKept ? 'prevents the removal of the job' : 'is refused'}`, () =>
    simulate({ seed: 1, clients: CLIENTS }, async (world) => {
      world.files.put('input/a', Buffer.from('a'));
      await assertEnds(startJoiner(world), 0);
      const gc = await startStalledGc(world, part, { retire: true });
      const request = await world
        .createMaster({ client: 2 })
        .run(async (ports) => storeRetry(ports, (await latestView(ports))?.epoch ?? ''));
      assert.equal(request.kind, isKept ? 'returned' : 'threw');
      await gc.wake();
      assert.equal(await endOf(gc), isKept ? 'E_IN_USE' : 0);
    }));

/** Runs the job `runs` times. Each run adds a view and an entry to the request log. */
const age = async (world: SimulatedWorld, runs: number): Promise<void> => {
  for (let run = 0; run < runs; run += 1) await assertEnds(startJoiner(world), 0);
};

const numbered = (world: SimulatedWorld, log: string): number[] =>
  shared(world, log)
    .filter((name) => name.endsWith('.json'))
    .map((name) => Number.parseInt(name, 10))
    .toSorted((a, b) => a - b);

test(
  'P-351: gc leaves the last 32 views and requests, and the job still verifies and runs',
  inWorld(2, async (world) => {
    await age(world, 34);
    assert.equal(await gcNow(world), 0);
    await age(world, 2);
    assert.equal(await gcNow(world), 0);
    for (const log of ['views', 'requests']) {
      assert.deepEqual([numbered(world, log)[0], numbered(world, log).length], [5, 32]);
      assert.deepEqual(
        shared(world, log).filter((name) => !name.endsWith('.json')),
        ['collected.4'],
      );
    }
    assert.ok(shared(world, '').includes('requires.collected-history'));
    await age(world, 1);
    assertComplete(world, 2);
  }),
);

test(
  'P-351: writers that stalled until their numbers were free again decide nothing',
  inWorld(2, async (world) => {
    await age(world, 1);
    let [stalled, isAwake] = [0, false];
    const stall = async (): Promise<void> => {
      stalled += 1;
      await world.until(() => isAwake, 600_000, 'the writers to be woken');
    };
    const retiring = await startStalledGc(world, /^views\//, { retire: true });
    const request = world.createMaster({ client: 2 }).run(async (ports) => {
      const { directory } = ports;
      const createOnce = directory.createOnce.bind(directory);
      directory.createOnce = (...given) => stall().then(() => createOnce(...given));
      const entry = () => ({ request: { kind: 'pause' } }) as const;
      return appendRequest(ports, { epoch: null, entry, isForUser: true });
    });
    await world.until(() => stalled === 1, 60_000, 'the request to stall');
    await age(world, 1);
    const founder = startJoiner(world, { client: 2, beforeView: stall });
    await world.until(() => stalled === 2, 60_000, 'the founder to stall');
    await age(world, 36);
    assert.equal(await gcNow(world), 0);
    assert.equal(numbered(world, 'views')[0], 7);
    isAwake = true;
    await retiring.wake();
    assert.equal(await endOf(retiring), 'E_IN_USE');
    const end = await request;
    assert.ok(end.kind === 'threw' && hasCode(end.error, 'E_OUTCOME_UNKNOWN'));
    await founder.exit;
    assert.ok(founder.events.every((event) => event.kind !== 'joined' || event.view > 38));
    await age(world, 1);
    assertComplete(world, 2);
  }),
);
