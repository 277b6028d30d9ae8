/**
 * Tests that simulated masters renew the lock proof while they work, and that a failed renewal
 * stops them all in the same way.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  SHARED_ROOT,
  simulate,
  type LockMode,
  type SimulatedCommand,
} from '../../src/testing/sim/index.ts';
import type { MasterEvent } from '../../src/coordinator/members/events.ts';
import { inspect } from '../../src/display/text/inspect/inspect.ts';
import { configurationFingerprint } from '../../src/coordinator/proof/rules/digest.ts';
import { openRecord, sealRecord } from '../../src/base/records/envelope.ts';
import { EVIDENCE } from '../../src/base/records/record-kinds.ts';
import { verifyEvidence } from '../../src/coordinator/proof/rules/evidence.ts';
import { auditDirectory } from '../../src/jobs/reader/audit.ts';
import { GRANTED_TWICE, LOCK_HANGS } from '../support/lock-failures.ts';
import { outcomeOf, startMasters, type Started } from './cluster.ts';
import { putInputs, outcomesOf } from '../support/simulated.ts';

/** Returns a command that takes `durationMs` and produces no output. */
const slow =
  (durationMs: number): SimulatedCommand =>
  () => ({ durationMs });

const metricsOf = ({ events }: Started) => {
  const records = events.filter(
    (event): event is Extract<MasterEvent, { kind: 'renewals' }> => event.kind === 'renewals',
  );
  assert.equal(records.length, 1, 'metrics are told exactly once');
  return records[0]?.metrics;
};

const options = { renewIntervalMs: 200, memberTtlMs: 3_000, feedback: false };
/** The renewal timeout: min(cluster timeout, member TTL / 3). */
const TIMEOUT_MS = 1_000;
/** The default cluster timeout of simulated masters. */
const CLUSTER_TIMEOUT_MS = 20_000;

test('the proof is renewed while commands run, and every master reports the same renewal count', async () => {
  await simulate({ seed: 5, clients: 3 }, async (world) => {
    putInputs(world, 12);
    const masters = startMasters(world, 3, { command: slow(1_000), options });
    const outcomes = await outcomesOf(masters);
    for (const outcome of outcomes) assert.deepEqual([outcome.exitCode, outcome.error], [0, null]);
    const metrics = masters.map(metricsOf);
    const generation = Number(metrics[0]?.generation);
    assert.ok(generation >= 3, `generation ${generation}`);
    for (const each of metrics) {
      assert.equal(each?.generation, metrics[0]?.generation);
      assert.deepEqual(
        [each?.attempts, each?.successes, each?.failures],
        [generation, generation, 0],
      );
    }
    assert.equal(outcomes[0]?.summary?.generation, String(generation));
    assert.equal(outcomes[0]?.summary?.verified, true);
  });
});

test('renewal statistics are reported once after a view change, with earlier views counted separately', async () => {
  await simulate({ seed: 9, clients: 3 }, async (world) => {
    putInputs(world, 30);
    const masters = startMasters(world, 3, { command: slow(1_000), options });
    await world.sleep(4_000);
    masters[2]?.master.kill();
    const stayed = masters.slice(0, 2);
    for (const { exit } of stayed) assert.equal(outcomeOf(await exit).exitCode, 0);
    for (const each of stayed) {
      const reported = metricsOf(each);
      assert.ok(reported);
      assert.deepEqual([reported.attempts, reported.failures], [Number(reported.generation), 0]);
      assert.ok(reported.attempts > 0);
      const { views, attempts, successes, failures, totalElapsedSeconds } = reported.earlier;
      assert.equal(views, 1);
      assert.ok(successes > 2, `${successes} renewals before the view changed`);
      assert.equal(attempts, successes + failures);
      assert.ok(totalElapsedSeconds > 0);
      const renewed = each.events.filter(({ kind }) => kind === 'renewed').length;
      assert.ok(
        renewed <= attempts + reported.attempts && renewed >= successes + reported.successes,
      );
    }
  });
});

/**
 * Builds the manifest that an earlier release wrote once per epoch, to force later runs to use the
 * same renewal settings.
 */
const oldManifest = (epoch: string): Uint8Array => {
  const timing = { intervalSeconds: 7, timeoutSeconds: 1, jitterFraction: 0.25 };
  const fingerprint = configurationFingerprint(epoch, timing);
  const configuration = {
    schema: 'flockstep-renewal-configuration-v1',
    epoch,
    ...timing,
    maximumIntervalSeconds: 8.75,
    fingerprint,
  };
  return sealRecord({
    schema: 'flockstep-renewal-manifest-v1',
    epoch,
    fingerprint,
    configuration,
  });
};

test('a stopped job resumes with new renewal options and ignores an old stored configuration', async () => {
  await simulate({ seed: 10, clients: 2 }, async (world) => {
    putInputs(world, 30);
    const run = async (change: object, generations: number): Promise<[string, number]> => {
      const masters = startMasters(world, 2, {
        command: slow(600),
        options: { ...options, ...change },
      });
      const isReached = () =>
        masters.every(
          ({ events }) => events.filter(({ kind }) => kind === 'renewed').length >= generations,
        );
      await world.until(isReached, 30_000, `${generations} renewals`);
      for (const { drain } of masters) drain.abort();
      const [outcome] = await outcomesOf(masters);
      assert.deepEqual([outcome?.exitCode, outcome?.error?.code], [75, 'E_INTERRUPTED']);
      return [
        outcome?.summary?.epoch ?? '',
        metricsOf(masters[0] as Started)?.intervalSeconds ?? 0,
      ];
    };
    const [epoch] = await run({}, 2);
    const written = world.files.paths().filter((path) => path.includes('renewal'));
    assert.deepEqual(written, [], 'nothing holds a later run to the timing of this one');
    const manifest = oldManifest(epoch);
    world.files.put(`${SHARED_ROOT}/epochs/${epoch}/renewal-configuration.json`, manifest);
    for (const change of [{ renewIntervalMs: 300 }, { renewJitter: 0.3 }, { memberTtlMs: 2_400 }])
      assert.deepEqual(await run(change, 1), [epoch, (change.renewIntervalMs ?? 200) / 1000]);

    const { directory } = world.createMaster({ client: 0, name: 'auditor' }).ports;
    assert.deepEqual(auditDirectory({ directory, output: null }).findings, []);
    const { headline, exitCode } = inspect(manifest, { name: '', clusterKey: null });
    assert.deepEqual([headline, exitCode], ['the proof is renewed every 7 s', 0]);
  });
});

test('a run on a single client performs no renewals', async () => {
  await simulate({ seed: 6, clients: 1 }, async (world) => {
    for (let index = 0; index < 4; index++)
      world.files.put(`input/${index}`, Buffer.from(`${index}`));
    const masters = startMasters(world, 2, { command: slow(800), options, clientOf: () => 0 });
    for (const outcome of await outcomesOf(masters)) assert.equal(outcome.exitCode, 0);
    for (const { events } of masters)
      assert.ok(events.every(({ kind }) => kind !== 'renewed' && kind !== 'renewals'));
  });
});

const FAULTS: readonly (readonly [string, LockMode, RegExp])[] = [
  ['every try acquired', 'always-grant', GRANTED_TWICE],
  ['never granted after release', 'never-after-release', /lock state was contended/],
  ['client-local', 'client-local', GRANTED_TWICE],
  ['EIO', { errno: 'EIO' }, /EIO/],
  ['ENOLCK', { errno: 'ENOLCK' }, /ENOLCK/],
  ['ENOSYS', { errno: 'ENOSYS' }, /ENOSYS/],
  ['hang', 'hang', LOCK_HANGS],
];

for (const [name, mode, text] of FAULTS) {
  test(`all masters exit with 70 and report matching counts when the lock breaks mid-run (${name})`, async () => {
    const breakAtMs = 2_500;
    // Break only the proof's lock. The ledger's short-lived locks keep working.
    const locks = [{ mode, path: 'epochs/', fromMs: breakAtMs }];
    await simulate({ seed: 7, clients: 2, faults: { locks } }, async (world) => {
      putInputs(world, 40);
      const masters = startMasters(world, 2, { command: slow(1_000), options });
      const outcomes = await outcomesOf(masters);
      const endedAtMs = world.now;
      for (const outcome of outcomes) {
        assert.equal(outcome.exitCode, 70);
        assert.match(outcome.error?.message ?? '', text);
      }
      const [first, second] = masters.map(metricsOf);
      assert.deepEqual(
        [first?.generation, first?.attempts, first?.successes, first?.failures],
        [second?.generation, second?.attempts, second?.successes, second?.failures],
      );
      assert.equal(first?.failures, 1);
      // Allow for heartbeats to carry the failure to the other masters, both before and after the
      // view change.
      const hearingMs = options.renewIntervalMs * 1.1 + TIMEOUT_MS + 2_500;
      // A master whose lock call hangs may appear unresponsive. The failure then occurs in the
      // first proof of a new view.
      const hasNewView = masters[0]?.events.some((each) => each.kind === 'view' && each.view > 1);
      const boundMs = hearingMs + (mode === 'hang' && hasNewView ? CLUSTER_TIMEOUT_MS : 0);
      assert.ok(endedAtMs - breakAtMs <= boundMs, `${endedAtMs - breakAtMs} ms, bound ${boundMs}`);
    });
  });
}

test('if root dies and the next lock renewal never starts, the survivor still writes an evidence record of the failure', async () => {
  await simulate({ seed: 8, clients: 2 }, async (world) => {
    putInputs(world, 40);
    // Use fail-fast, because otherwise the survivor would suspend the view and prove the lock in a
    // new one.
    const fast = { ...options, failFast: true };
    const [root, peer] = startMasters(world, 2, { command: slow(1_000), options: fast });
    assert.ok(root && peer);
    const renewed = (): number => root.events.filter(({ kind }) => kind === 'renewed').length;
    await world.until(() => renewed() === 2, 10_000, 'two renewals');
    await world.sleep(50);
    // Without root, no master starts the next renewal, so the proof expires before root is presumed
    // dead.
    root.master.kill();
    const outcome = outcomeOf(await peer.exit);
    assert.equal(outcome.exitCode, 70);
    const metrics = metricsOf(peer);
    assert.equal(metrics?.failures, 1);
    const name = `.${metrics?.generation}.json`;
    const path = world.files
      .paths()
      .find((each) => each.includes('/evidence/') && each.endsWith(name));
    assert.ok(path !== undefined, `no evidence of generation ${metrics?.generation}`);
    const opened = openRecord(world.files.pristine(path) ?? new Uint8Array(), EVIDENCE);
    assert.ok(opened.ok);
    assert.equal(opened.value.clean, false);
    assert.match(opened.value.error, /did not begin in time/);
    assert.deepEqual(verifyEvidence(opened.value), []);
  });
});
