import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FlockstepError } from '../../../src/base/errors/errors.ts';
import { lockFailure } from '../../../src/base/errors/failure-kinds.ts';
import { TIMEOUT_TEXT_OF_PEER } from '../../../src/base/records/timeout-texts.ts';
import { LOCK_FAILURES } from '../../../src/coordinator/proof/rules/messages.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { runProofCatchingErrors, observeHost } from '../../../src/coordinator/proof/observation.ts';
import type { ProofInput } from '../../../src/coordinator/proof/prove.ts';
import type { ProofResult } from '../../../src/coordinator/proof/rules/result.ts';
import type { Capability } from '../../../src/base/ports/identity.ts';
import { golden } from '../../support/golden.ts';
import {
  Client,
  Disk,
  EPOCH,
  observationFor,
  rootObserver,
  runGeneration,
  VirtualClock,
  type Outcome,
} from '../support/proof-world.ts';

const failsAlike = (outcome: Outcome, masters: number): string => {
  assert.equal(outcome.results.length, masters);
  const texts = new Set(outcome.results.map(({ error }) => error));
  assert.equal(texts.size, 1, [...texts].join(' | '));
  for (const { clean, verified, scope, transcript } of outcome.results)
    assert.deepEqual(
      { clean, verified, scope, transcript },
      { clean: false, verified: false, scope: 'none', transcript: '' },
    );
  assert.equal(outcome.disk.openDescriptors, 0);
  return outcome.results[0]?.error ?? '';
};

const withInputs =
  (change: Partial<ProofInput['observation']>) =>
  (input: ProofInput): ProofInput => ({
    ...input,
    observation: { ...input.observation, ...change },
  });

test("one master's local probe failure is reported to all masters before any lock is tested", async () => {
  const outcome = await runGeneration({
    masters: ['a', { client: 'b', overrides: withInputs({ localError: 'hard_link: EPERM' }) }, 'c'],
  });
  assert.equal(failsAlike(outcome, 3), 'master 1 local probe failed: hard_link: EPERM');
  for (const { rounds, members } of outcome.results) {
    assert.equal(rounds, 0);
    assert.equal(members.length, 3);
  }
  assert.deepEqual(outcome.bus.phases, ['membership']);
  assert.equal(outcome.disk.files.size, 0);
});

test("if several masters fail the proof, all report the lowest rank's error", async () => {
  const broken = (text: string) => withInputs({ localError: text });
  const outcome = await runGeneration({
    masters: [
      'a',
      { client: 'b', overrides: broken('first') },
      { client: 'c', overrides: broken('x') },
    ],
  });
  assert.equal(failsAlike(outcome, 3), 'master 1 local probe failed: first');
});

test('a changed state directory identity fails the proof before any lock is tested', async (t) => {
  const disk = new Disk();
  const { capability } = observationFor(disk, 'b');
  const stale: Capability = {
    operations: capability?.operations ?? [],
    roots: [{ label: 'state root', ...disk.rootIdentity, device: '8' }],
  };
  const outcome = await runGeneration({
    masters: ['a', { client: 'b', overrides: withInputs({ capability: stale }) }],
    disk,
  });
  golden(t, failsAlike(outcome, 2));
  assert.equal(outcome.results[0]?.rounds, 0);
});

test('the proof fails and names the missing operation if the file system lacks one', async (t) => {
  const disk = new Disk();
  const { capability } = observationFor(disk, 'b');
  const partial: Capability = {
    operations: ['file_fsync', 'directory_fsync', 'advisory_lock_exclusion'],
    roots: capability?.roots ?? [],
  };
  const outcome = await runGeneration({
    masters: ['a', { client: 'b', overrides: withInputs({ capability: partial }) }],
    disk,
  });
  golden(t, failsAlike(outcome, 2));
});

test('the proof fails if masters disagree on the generation', async () => {
  const other = (input: ProofInput): ProofInput => ({ ...input, generation: 2n });
  const outcome = await runGeneration({
    masters: ['a', { client: 'b', overrides: other }],
    generation: 1n,
    timeoutMs: 25,
  });
  assert.equal(outcome.results.length, 2);
  for (const { verified, error } of outcome.results) {
    assert.equal(verified, false);
    assert.match(error, /malformed|timed out/);
  }
});

test('an invalid generation or epoch fails the proof with the same error on all masters', async () => {
  for (const generation of [-1n, 2n ** 63n]) {
    const outcome = await runGeneration({ masters: ['a', 'b'], generation });
    assert.equal(
      failsAlike(outcome, 2),
      'master 0 local probe failed: invalid cluster lock generation',
    );
  }
  const one = await runGeneration({
    masters: ['a', { client: 'b', overrides: (input) => ({ ...input, generation: -1n }) }],
  });
  assert.equal(failsAlike(one, 2), 'master 1 local probe failed: invalid cluster lock generation');
  const bad = (input: ProofInput): ProofInput => ({ ...input, epoch: 'nonsense' });
  const outcome = await runGeneration({
    masters: ['a', 'b'].map((client) => ({ client, overrides: bad })),
  });
  assert.equal(failsAlike(outcome, 2), 'master 0 local probe failed: invalid work epoch');
});

test('an invalid member list fails the proof before any messages are exchanged', async () => {
  for (const members of [[], [0, 0], [1, 0], [-1, 0], [0.5, 1], [1, 2]]) {
    const refused = await runGeneration({
      masters: [{ client: 'a', overrides: (input) => ({ ...input, members }) }],
    });
    assert.equal(failsAlike(refused, 1), 'invalid expected master topology');
    assert.deepEqual(refused.bus.phases, []);
    assert.deepEqual(refused.results[0]?.phases, []);
  }
});

test('the proof fails at its deadline if a master is missing', async (t) => {
  const clock = new VirtualClock();
  const startMs = clock.now();
  const outcome = await runGeneration({ masters: ['a', 'b'], absent: [1], timeoutMs: 25, clock });
  golden(t, failsAlike(outcome, 1));
  assert.equal(outcome.results[0]?.elapsedMs, 25);
  assert.equal(clock.now() - startMs, 25);
  assert.equal(outcome.disk.files.size, 0);
});

test('the proof fails if both reopening a file and listing new files give stale data under the lock, but passes if only one does', async () => {
  const verifier = (faults: object) =>
    runGeneration({ masters: [{ client: 'a', faults }, { client: 'b', faults }, 'b'] });
  const reopen = await verifier({ staleReopen: true });
  const listing = await verifier({ staleListing: true });
  for (const [outcome, ways] of [
    [reopen, ['fresh-name']],
    [listing, ['reopen']],
  ] as const)
    for (const result of outcome.results) {
      assert.equal(result.verified, true, result.error);
      assert.deepEqual(result.ways, ways);
      assert.equal(result.visibilityChecks, 2);
    }
  const both = await verifier({ staleReopen: true, staleListing: true });
  assert.equal(
    failsAlike(both, 3),
    'master 0 reacquired failed: data was not current under the reacquired lock ' +
      '(reopen: content is stale, fresh-name: name is not listed)',
  );
  assert.equal(both.results[0]?.visibilityChecks, 0);
  assert.equal(both.results[0]?.releaseChecks, 0);
});

test('the proof fails if reopened files are stale on one client and directory listings are stale on another', async () => {
  const outcome = await runGeneration({
    masters: [
      { client: 'a', faults: { staleReopen: true } },
      { client: 'b', faults: { staleListing: true } },
    ],
  });
  assert.equal(failsAlike(outcome, 2), 'no way of reading was current under every lock');
  assert.equal(outcome.results[0]?.visibilityChecks, 0);
});

test('an exception in any proof operation is either tolerated or reported to all masters', async () => {
  let tolerated = 0;
  let failed = 0;
  for (const rank of [0, 1, 2]) {
    for (let index = 0; ; index++) {
      const faults = { throwAtOperation: { index, error: new URIError('injected\nfailure') } };
      const outcome = await runGeneration({
        masters: ['a', 'b', 'b'].map((client, each) =>
          each === rank ? { client, faults } : client,
        ),
      });
      const verdicts = new Set(
        outcome.results.map(({ verified, error }) => `${verified} ${error}`),
      );
      assert.equal(verdicts.size, 1, [...verdicts].join(' | '));
      assert.equal(outcome.disk.openDescriptors, 0);
      assert.equal(outcome.results.length, 3);
      const { verified, error, elapsedMs } = outcome.results[0] as ProofResult;
      assert.equal(elapsedMs, 0, 'nobody waits for a timeout');
      if ((outcome.clients[rank]?.operations ?? 0) <= index) break;
      if (verified) tolerated++;
      else {
        failed++;
        assert.match(error, new RegExp(`^master ${rank} .*URIError: injected failure$`));
      }
    }
  }
  // Only a few operations may fail without failing the proof: one of the two read methods, reading
  // old state, and cleanup.
  assert.ok(tolerated > 0 && failed > 2 * tolerated, `${failed} failed, ${tolerated} tolerated`);
});

test('an exception during an exchange is returned as a failed proof result', async () => {
  const overrides = (input: ProofInput): ProofInput => ({
    ...input,
    exchange: () => Promise.reject(new URIError('register gone')),
  });
  const outcome = await runGeneration({ masters: [{ client: 'a', overrides }] });
  const [result] = outcome.results;
  assert.equal(result?.error, 'cluster lock qualification raised: URIError: register gone');
  assert.equal(result?.elapsedMs, 0);
  assert.equal(outcome.disk.openDescriptors, 0);
});

test('a hung lock call times out and is reported to all masters', async () => {
  const clock = new VirtualClock();
  const startMs = clock.now();
  const outcome = await runGeneration({
    masters: ['a', { client: 'b', faults: { lockHangs: true } }],
    clock,
    timeoutMs: 30_000,
  });
  assert.equal(
    failsAlike(outcome, 2),
    'master 1 held failed: taking the cluster lock did not return before the deadline',
  );
  assert.equal(clock.now() - startMs, 29_000);
});

test('file descriptors returned after an open has timed out are closed', async (t) => {
  const clock = new VirtualClock();
  const openAfter = clock.sleep(40_000);
  const outcome = await runGeneration({
    masters: ['a', { client: 'b', faults: { openAfter } }],
    clock,
    timeoutMs: 30_000,
  });
  golden(t, failsAlike(outcome, 2));
  const { disk } = outcome;
  const openedBefore = disk.openedDescriptors;
  await clock.drive(openAfter);
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(disk.openedDescriptors, openedBefore + 2);
  assert.equal(disk.openDescriptors, 0);
});

test('an interrupted proof rethrows E_INTERRUPTED and closes all file descriptors', async () => {
  for (const index of [0, 4, 6, 9]) {
    const error = new FlockstepError('E_INTERRUPTED', 'asked to stop');
    const outcome = await runGeneration({
      masters: [{ client: 'a', faults: { throwAtOperation: { index, error } } }, 'b'],
      mayReject: true,
      timeoutMs: 50,
    });
    assert.deepEqual(outcome.rejections, [error]);
    assert.equal(outcome.results.length, 1);
    assert.match(outcome.results[0]?.error ?? '', /timed out/);
    assert.equal(outcome.disk.openDescriptors, 0);
  }
});

test('runProofCatchingErrors converts exceptions to failed results, but rethrows bugs and interruptions', async (t) => {
  class LookupError extends Error {
    override name = 'LookupError';
  }
  class Mute extends Error {
    override get message(): string {
      throw new Error('not even this');
    }
  }
  const about = {
    generation: 3n,
    observation: { ...observationFor(new Disk(), 'a'), localError: '' },
  };
  const contain = (error: unknown): Promise<ProofResult> =>
    runProofCatchingErrors(about, async () => {
      throw error;
    });
  const plain = await contain(new LookupError('no such master'));
  assert.equal(plain.error, 'cluster lock qualification raised: LookupError: no such master');
  assert.equal(plain.generation, 3n);
  assert.equal(plain.capability, about.observation.capability);
  assert.equal(plain.elapsedMs, 0);
  assert.deepEqual(
    [plain.members, plain.representatives, plain.transcript, plain.rounds],
    [[], [], '', 0],
  );
  const mute = await contain(new Mute());
  golden(t, mute.error);
  const long = new LookupError('x');
  long.name = 'Long'.repeat(1000);
  assert.equal((await contain(long)).error.length, 512);
  assert.equal((await contain('y'.repeat(5000))).error.length, 512);
  assert.match((await contain(null)).error, /raised: null$/);
  const odd = await runProofCatchingErrors({ ...about, generation: -5n }, async () => {
    throw new Error('z');
  });
  assert.equal(odd.generation, 0n);
  await assert.rejects(contain(new FlockstepError('E_INTERRUPTED', 'stop')));
  await assert.rejects(contain(new FlockstepError('E_INVARIANT', 'bug')));
  await assert.rejects(contain(new TypeError('bug')));
  await assert.rejects(contain(new DOMException('aborted', 'AbortError')));
});

test('observeHost queries each source once and returns failures as error text', async () => {
  const disk = new Disk();
  const { locks } = new Client(disk);
  const roots = [rootObserver('state root', locks, layout.state(EPOCH))];
  const { identity, capability } = observationFor(disk, 'a');
  assert.ok(identity !== null && capability !== null);
  let probes = 0;
  let observations = 0;
  const observe = (probe: () => null, identify: () => unknown) =>
    observeHost({
      localFailure: null,
      capability: {
        probe: () => {
          probes++;
          return Promise.resolve().then(probe);
        },
        roots,
      },
      identity: {
        observe: () => {
          observations++;
          return identify() as typeof identity;
        },
      },
    });
  const fail = (text: string) => () => {
    throw new Error(text);
  };
  const good = await observe(
    () => null,
    () => identity,
  );
  assert.deepEqual(good, { capability, identity, localError: '' });
  const both = await observe(fail('disk on fire'), fail('no boot id'));
  assert.deepEqual([probes, observations], [2, 2]);
  assert.equal(
    both.localError,
    'filesystem capability probe raised: disk on fire; client identity probe raised: no boot id',
  );
  assert.equal(both.capability, null);
  assert.equal(both.identity, null);
  const odd = await observe(
    () => null,
    () => ({ client: '' }),
  );
  assert.equal(odd.localError, 'client identity probe returned an invalid result');
  const long = await observe(fail('f'.repeat(600)), fail('g'));
  assert.equal(long.localError.length, 512);
  await assert.rejects(
    observe(
      () => {
        throw new FlockstepError('E_INTERRUPTED', 'stop');
      },
      () => identity,
    ),
  );
  assert.equal(disk.openDescriptors, 0);
  // The master whose local probes failed still takes part, so the others receive its errors.
  const outcome = await runGeneration({
    masters: ['a', { client: 'b', overrides: withInputs(both) }],
  });
  assert.equal(failsAlike(outcome, 2), `master 1 local probe failed: ${both.localError}`);
  assert.deepEqual(
    outcome.results[0]?.members.map(({ rank, client }) => [rank, client]),
    [
      [0, 'a'],
      [1, ''],
    ],
  );
  assert.deepEqual(outcome.results[0]?.representatives, [0]);
});

test('a renewal reuses the file system capabilities probed at startup', async () => {
  const { identity, capability } = observationFor(new Disk(), 'a');
  assert.ok(identity !== null);
  const port = { observe: () => identity };
  const known = (value: unknown, localError: string | null = null) =>
    observeHost({
      localFailure: localError === null ? null : { text: localError, cause: { kind: 'other' } },
      capability: { known: value as Capability | null },
      identity: port,
    });
  assert.deepEqual(await known(capability), { capability, identity, localError: '' });
  assert.equal((await known(null)).localError, 'local filesystem capability is unavailable');
  assert.equal((await known(null, 'heartbeat')).localError, 'heartbeat');
  assert.equal((await known('v1')).localError, 'filesystem capability input is invalid');
  assert.equal((await known({})).localError, 'filesystem capability input is invalid');
});

test("P-39 if the holder's lock process dies, the proof blames that process rather than the lock", async () => {
  const outcome = await runGeneration({
    masters: ['a', { client: 'b', faults: { losesLocks: true } }, 'c'],
  });
  const [, , result] = outcome.results;
  assert.equal(result?.error, 'master 1 attested failed: the lock process ended with SIGKILL');
});

test('the kind of a failure reaches every master, whatever its message says', async () => {
  const messages = ['something went wrong', LOCK_FAILURES.granted(0), TIMEOUT_TEXT_OF_PEER];
  for (const kind of ['timeout', 'lock-call-hung', 'granted-twice', 'full-disk', 'other'] as const)
    for (const text of messages) {
      const failsInProbe = withInputs({ localError: text, localCause: { kind } });
      const failsInPhase = (input: ProofInput): ProofInput => {
        const locks = Object.create(input.locks);
        locks.anchor = () => Promise.reject(lockFailure(kind, text));
        return { ...input, locks };
      };
      for (const [phase, overrides] of [
        ['local probe', failsInProbe],
        ['prepare', failsInPhase],
      ] as const) {
        const { results } = await runGeneration({ masters: ['a', { client: 'b', overrides }] });
        const expected = [kind, { rank: 1, phase }];
        assert.deepEqual(
          results.map(({ failure }) => [failure.kind, failure.origin]),
          [expected, expected],
        );
      }
    }
});
