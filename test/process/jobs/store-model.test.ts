/**
 * Applies seeded random sequences of events to a job's stored results, using real files on one
 * host. The events are runs, edits, purges, damage, copies and `gc`, which may be killed or may
 * stall for an entire run. A kill is simulated by failing every subsequent file modification. Stale
 * caches are not modelled.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { amount, isLong } from '../../support/long.ts';
import { Killed, NAMES, StoreWorld } from '../../support/store-world.ts';
import { tagIf } from '../../support/tags.ts';

const root = mkdtempSync(join(tmpdir(), 'flockstep-store-model-'));
after(() => rmSync(root, { recursive: true, force: true }));

type Option = 'replaced' | 'files';

const EVENTS = 14;
const CALLS = Array.from({ length: 24 }, (_, index) => index + 1);

const assertPresent = (paths: readonly string[], what: string): void =>
  assert.deepEqual(
    paths.filter((path) => !existsSync(path)),
    [],
    what,
  );

const killedAt =
  (last: number) =>
  async (call: number): Promise<void> => {
    if (call >= last) throw new Killed();
  };

/**
 * Stalls `gc` at file operation number `at` while a whole run takes place. Returns false if `gc`
 * finished before reaching that operation.
 */
const stallBesideRun = async (world: StoreWorld, option: Option, at: number): Promise<boolean> => {
  let hasRun = false;
  const outcome = await world.gc(option, async (call) => {
    if (call !== at) return;
    // Make the run need exactly the files that gc has decided to remove.
    if (option === 'replaced') world.salt = 1 - world.salt;
    await world.run('--rerun', 'all');
    hasRun = true;
  });
  if (!hasRun) return false;
  assert.match(outcome, /^(done|E_IN_USE)$/);
  assertPresent(world.storedOf(NAMES), `gc --${option} stalled at call ${at}`);
  assert.deepEqual((await world.export()).lacking, []);
  return true;
};

/**
 * Performs the rerun that the export suggests. Unless `gc` has freed some results, it must repeat
 * exactly the items missing from the export.
 */
const followAdvice = async (world: StoreWorld): Promise<void> => {
  const { lacking, stderr } = await world.export();
  if (lacking.length === 0) return;
  const rerun = /to remake .* --rerun (all|changed)/.exec(stderr)?.[1];
  assert.ok(rerun, stderr);
  assert.deepEqual(await world.run('--rerun', rerun), rerun === 'all' ? NAMES : lacking);
  assert.deepEqual((await world.export()).lacking, []);
};

/** A plain run remakes no lost result, so it fails if there is one, and only then. */
const checkPlainRun = async (world: StoreWorld, mayBeFreed: boolean): Promise<void> => {
  const { status, stderr } = await world.tryRun();
  if (status === 0) {
    if (!mayBeFreed) assertPresent(world.storedOf(NAMES), 'the run has succeeded');
    return;
  }
  assert.match(stderr, /\[E_OUTDATED\]/);
  assert.notDeepEqual((await world.export()).lacking, [], stderr);
};

const history = async (seed: number): Promise<void> => {
  let draws = 0;
  const pick = <const T>(values: readonly T[]): T =>
    values[
      createHash('sha256').update(`${seed} ${draws++}`).digest().readUInt32BE() % values.length
    ] as T;
  let world = new StoreWorld(root, seed % 3 === 0 ? ['--results', 'table'] : []);
  let mayBeFreed = false;
  const anyStored = (): string | undefined =>
    pick([...world.filesIn('files'), ...world.filesIn('results')]);
  const gc = async (option: Option): Promise<void> => {
    const { lacking } = await world.export();
    const present = world.storedOf(NAMES).filter(existsSync);
    mayBeFreed ||= option === 'files';
    const outcome = await world.gc(option, killedAt(pick([Infinity, pick(CALLS)])));
    assert.match(outcome, lacking.length > 0 ? /^(done|killed|E_RECORD)$/ : /^(done|killed)$/);
    const now = await world.export();
    if (lacking.length === 0) assert.doesNotMatch(now.stderr, /is lost/);
    if (option === 'files') return;
    assertPresent(present, 'gc --replaced keeps current files');
    assert.deepEqual(now.lacking, lacking);
  };
  const events: Record<string, () => unknown> = {
    edit: () => {
      world.edit(pick(NAMES), pick(['a', 'b']));
      return checkPlainRun(world, mayBeFreed);
    },
    rerun: () => {
      world.salt = 1 - world.salt;
      return world.run('--rerun', 'all');
    },
    purge: (path = anyStored()) => path !== undefined && rmSync(path),
    damage: (path = anyStored()) =>
      path !== undefined && writeFileSync(path, readFileSync(path).fill('X', 0, 1)),
    copy: () => {
      const original = world;
      world = original.copy();
      original.remove();
    },
    replaced: () => gc('replaced'),
    files: () => gc('files'),
    stall: async () => {
      const option = pick(['replaced', 'files']);
      const hasRun = await stallBesideRun(world, option, pick(CALLS));
      mayBeFreed ||= option === 'files' && !hasRun;
    },
    mend: () => followAdvice(world),
  };
  await world.run();
  for (let count = 0; count < EVENTS; count++) {
    await pick(Object.values(events))();
    // An export flags damaged files. Skip it sometimes, so that undetected damage is tested too.
    if (pick([true, false])) await world.export();
  }
  await followAdvice(world);
  world.remove();
};

/** Together, seeds 2 and 3 cover every event and both result formats. */
const FIRST_SEED = amount('FLOCKSTEP_FIRST_SEED', 2, 1);
/** Kill `gc` at every third file operation, or at every one with FLOCKSTEP_TEST_LONG=1. */
const KILL_STEP = isLong ? 1 : 3;

for (let seed = FIRST_SEED; seed < FIRST_SEED + amount('FLOCKSTEP_STORE_SEEDS', 2, 300); seed++)
  test(`after random damage, no command returns wrong data and the suggested rerun repairs the job (seed ${seed})`, () =>
    history(seed));

for (const option of ['replaced', 'files'] as const)
  test(`P-280: gc --${option} is safe if it is killed at any file operation or stalls during a run${tagIf(option === 'files', '@mutants')}`, async () => {
    const start = new StoreWorld(root);
    await start.run();
    start.edit('ann', 'b');
    start.salt = 1;
    await start.run('--rerun', 'all');
    let calls = 1;
    for (; ; calls += KILL_STEP) {
      const world = start.copy();
      const outcome = await world.gc(option, killedAt(calls));
      assert.doesNotMatch((await world.export()).stderr, /is lost/);
      assert.equal(await world.gc(option), 'done');
      const current = [...new Set(world.storedOf(NAMES))].toSorted();
      if (option === 'replaced') assert.deepEqual(world.filesIn('files'), current);
      else assert.deepEqual(current.filter(existsSync), []);
      const verified = await world.flockstep('verify', 'out');
      assert.equal(verified.status, 0, verified.stdout);
      if (outcome === 'done') break;
    }
    assert.ok(calls > 10);
    for (let call = isLong ? 1 : 2; call < (isLong ? calls : 9); call += isLong ? 1 : 3)
      assert.ok(await stallBesideRun(start.copy(), option, call));
  });
