/**
 * Tests damaged records and incompatible masters. Every master must exit with the same error code
 * and name the cause. Once the problem is fixed, the same masters must finish the job.
 *
 * The simulation has no symbolic links, so the `bad-input-*` files in test/process cover those.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ERRORS, type ErrorCode } from '../../src/base/errors/errors.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { BROKEN, flippedAt, ofAnotherVersion, truncated, type Damage } from '../support/damage.ts';
import { outcomesOf, putInputs } from '../support/simulated.ts';
import { published, startMasters, type Started } from './cluster.ts';

const ITEMS = 4;
const MIB = 1024 * 1024;

/** Ways to damage a file, by name. Null replaces the file with a directory. */
type Damages = Readonly<Record<string, Damage | null>>;

class Job {
  private readonly world: SimulatedWorld;
  private readonly clients: number;
  begun = 0;
  commandMs = 100;

  constructor(world: SimulatedWorld, clients: number) {
    this.world = world;
    this.clients = clients;
    putInputs(world, ITEMS);
  }

  start(size: number, ...optionsByRank: Partial<MasterOptions>[]): Started[] {
    return startMasters(this.world, size, {
      command: () => {
        this.begun += 1;
        return { stdout: 'done', durationMs: this.commandMs };
      },
      workers: 1,
      options: { shards: 1, workers: 1, feedback: false, memberTtlMs: 6_000, timeoutMs: 3_600_000 },
      clientOf: (rank) => rank % this.clients,
      optionsOf: (rank) => optionsByRank[rank] ?? {},
    });
  }

  async untilBegun(count: number): Promise<void> {
    while (this.begun < count) await this.world.sleep(10);
  }

  async stopAfterFirstItem(): Promise<void> {
    const masters = this.start(1);
    await this.untilBegun(1);
    for (const { drain } of masters) drain.abort();
    await assertRefused(masters, 'E_INTERRUPTED', /with \d items? left/);
  }

  async complete(size: number): Promise<void> {
    for (const { exitCode, error, summary } of await outcomesOf(this.start(size)))
      assert.deepEqual([exitCode, error, summary?.items, summary?.done], [0, null, ITEMS, ITEMS]);
    assert.equal(published(this.world).length, ITEMS);
  }

  /** Returns the matching paths, ordered by the numbers in their names. */
  pathsLike(pattern: RegExp): string[] {
    const paths = this.world.files.paths().filter((path) => pattern.test(path));
    return paths.toSorted((a, b) => a.length - b.length);
  }

  lastLike(pattern: RegExp): string {
    return this.pathsLike(pattern).at(-1) ?? assert.fail(`no file matches ${pattern}`);
  }

  read(path: string): Buffer {
    return Buffer.from(this.world.files.pristine(path) ?? assert.fail(`${path} is no file`));
  }

  spoil(path: string, damage: Damage | null, good = this.read(path)): void {
    const { files } = this.world;
    files.removeNow(path);
    if (damage === null) files.putDirectory(path);
    else files.put(path, damage(good));
  }
}

const withJob = async (
  scenario: (job: Job, world: SimulatedWorld) => Promise<void>,
  clients = 1,
): Promise<void> => {
  await simulate({ seed: 1, clients }, (world) => scenario(new Job(world, clients), world));
};

const assertRefused = async (
  masters: readonly Started[],
  code: ErrorCode,
  cause: string | RegExp,
): Promise<void> => {
  for (const { exitCode, error } of await outcomesOf(masters)) {
    const message = error?.message ?? 'no error';
    assert.deepEqual([exitCode, error?.code], [ERRORS[code].exitCode, code], message);
    assert.ok(typeof cause === 'string' ? message.includes(cause) : cause.test(message), message);
    assert.doesNotMatch(message, /\n/);
  }
};

/** Strips the first path component, which the simulated directory omits from its read errors. */
const nameOf = (path: string): string => path.slice(path.indexOf('/') + 1);

const largerThan =
  (bound: number): Damage =>
  (good) =>
    Buffer.concat([good], bound + 1);

const replacing =
  (text: string, replacement: string): Damage =>
  (good) =>
    Buffer.from(good.toString('latin1').replaceAll(text, replacement), 'latin1');

const ofSealed = (bound: number): Damages => ({
  ...BROKEN,
  'another version': ofAnotherVersion,
  oversized: largerThan(bound),
  'a directory': null,
});

const REGISTER = /\/registers\/\w+\.json$/;
const REGISTER_BOUND = 2 * 16 * MIB + 4096;

interface Kind {
  readonly name: string;
  readonly pattern: RegExp;
  readonly damages: Damages;
  /** True if simply removing the damaged file also lets the job complete. */
  readonly isDispensable?: true;
}

const KINDS: readonly Kind[] = [
  { name: 'the latest view', pattern: /\/views\/1\.json$/, damages: ofSealed(MIB) },
  {
    name: 'a roster record of this run',
    pattern: /\/roster\/test\/\w+\.json$/,
    damages: ofSealed(MIB),
    isDispensable: true,
  },
  {
    name: 'the register of a master of the latest view',
    pattern: REGISTER,
    damages: {
      truncated,
      'a flipped byte': (good) => flippedAt(good, 100, 4196),
      'another version': replacing('-frame-v7', '-frame-v9'),
      'a duplicate key': replacing('{"schema":"flockstep-frame-v7",', '{"rank":0,"rank":0,'),
      oversized: largerThan(REGISTER_BOUND),
      'a directory': null,
    },
    isDispensable: true,
  },
  { name: 'job.json', pattern: /\/job\.json$/, damages: ofSealed(MIB) },
  {
    name: 'the last ledger transaction',
    pattern: /\/ledger\/0\/[^/]+\/\d+\.json$/,
    damages: ofSealed(8 * MIB),
    isDispensable: true,
  },
  {
    name: 'an earlier ledger transaction',
    pattern: /\/ledger\/0\/[^/]+\/2\.json$/,
    damages: ofSealed(8 * MIB),
  },
];

for (const { name, pattern, damages, isDispensable } of KINDS)
  for (const [index, [how, damage]] of Object.entries(damages).entries())
    test(`the next run reports ${name} as damaged: ${how}`, () =>
      withJob(async (job, { files }) => {
        await job.stopAfterFirstItem();
        const path = job.lastLike(pattern);
        const good = job.read(path);
        job.spoil(path, damage);
        await assertRefused(job.start(index === 0 ? 2 : 1), 'E_RECORD', nameOf(path));
        // Try each repair only once, because its result does not depend on the kind of damage.
        if (index > 1) return;
        if (index === 1 && isDispensable === true) files.removeNow(path);
        else files.put(path, good);
        await job.complete(1);
      }));

test('the empty register of a dead master blocks no other master', () =>
  withJob(async (job, { files }) => {
    await job.stopAfterFirstItem();
    files.put(job.lastLike(REGISTER), Buffer.alloc(0));
    await job.complete(1);
  }));

for (const [what, rank, damage] of [
  ['another file', 0, () => Buffer.alloc(9000, 'x')],
  ['a directory', 1, null],
  ['an oversized file', 1, largerThan(REGISTER_BOUND)],
] as const)
  test(`every master reports the path of an active register that was replaced by ${what} @mutants`, () =>
    withJob(async (job, { files }) => {
      job.commandMs = 60_000;
      const masters = job.start(2);
      await job.untilBegun(2);
      const path = job
        .pathsLike(REGISTER)
        .find((each) => job.read(each).includes(`"rank":${rank},`));
      assert.ok(path !== undefined);
      job.spoil(path, damage);
      await assertRefused(masters, 'E_RECORD', nameOf(path));
      files.removeNow(path);
      job.commandMs = 100;
      await job.complete(2);
    }));

const OF_LOCK_FILE: Damages = {
  truncated,
  'a flipped byte': (good) => flippedAt(good, 20),
  'too large': largerThan(2 * MIB),
};

for (const [how, damage] of Object.entries(OF_LOCK_FILE))
  test(`masters on two clients report the path of a damaged lock file: ${how}`, () =>
    withJob(async (job) => {
      await job.complete(2);
      const earlier = job.lastLike(/\/cluster\.1\.0\.lock$/);
      const path = earlier.replace('cluster.1.', 'cluster.2.');
      job.spoil(path, damage, job.read(earlier));
      await assertRefused(job.start(2), 'E_NOT_QUALIFIED', path);
    }, 2));

for (const [what, first, second, cause] of [
  [
    'are too few',
    { size: 3, joinTimeoutMs: 5_000 },
    { size: 3, joinTimeoutMs: 3_600_000 },
    /2 of 3 masters of run test have started|gave up/,
  ],
  ['were started with different --size values', {}, { size: 3 }, /--size [23]|gave up/],
  ['were started with different options', {}, { maxAttempts: 7 }, /different options|gave up/],
] as const)
  test(`masters that ${what} all report the mismatch and do not block the next run @mutants`, () =>
    withJob(async (job) => {
      await assertRefused(job.start(2, first, second), 'E_RENDEZVOUS', cause);
      await job.complete(2);
      assert.equal(job.begun, ITEMS);
    }));
