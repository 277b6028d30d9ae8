/**
 * Builds evidence records from real lock proof results, and tests what their verification detects.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { openRecord } from '../../../src/base/records/envelope.ts';
import type { HostFacts } from '../../../src/base/mounts/mount-diagnoses.ts';
import type { Evidence } from '../../../src/base/records/generated/evidence.ts';
import { EVIDENCE } from '../../../src/base/records/record-kinds.ts';
import {
  evidenceName,
  parseEvidenceName,
  factsPayload,
  sealEvidence,
  serverOf,
  verifyEvidence,
  verifySeries,
} from '../../../src/coordinator/proof/rules/evidence.ts';
import type { ProofResult } from '../../../src/coordinator/proof/rules/result.ts';
import { golden } from '../../support/golden.ts';
import { EPOCH, runGeneration, type Scenario } from '../support/proof-world.ts';

const IN_TURN = fileURLToPath(
  new URL('../../../../test/unit/vectors/evidence-v1.json', import.meta.url),
);

const facts: HostFacts = {
  host: 'node1',
  kernel: 'Linux 6.1',
  mount: { type: 'nfs4', source: 'files:/export', options: 'rw,vers=4.2,addr=10.0.0.9' },
};

const recordOf = (result: ProofResult, writer = 0, view = 1): Evidence => {
  const known = new Map([[0, facts]]);
  const sources = { epoch: EPOCH, view, writer, result, facts: known, visibility: null };
  const bytes = sealEvidence(sources);
  const opened = openRecord(bytes, EVIDENCE);
  assert.ok(opened.ok, opened.ok ? '' : opened.reason);
  return opened.value;
};

const recordsOf = async (scenario: Scenario): Promise<Evidence[]> => {
  const { results } = await runGeneration(scenario);
  return results.map((result, rank) => recordOf(result, rank));
};

const first = (records: readonly Evidence[]): Evidence => {
  const [record] = records;
  assert.ok(record !== undefined);
  return record;
};

const proved = async (): Promise<Evidence> =>
  first(
    await recordsOf({
      masters: ['a', { client: 'b', synthetic: true }, 'a', 'c'],
      generation: 2n ** 63n - 1n,
    }),
  );

/** Every way in which a lock proof can end. */
const SCENARIOS: Readonly<Record<string, Scenario>> = {
  'two clients': { masters: ['a', 'b'] },
  'four masters on three clients': { masters: ['a', 'b', 'a', 'c'], generation: 7n },
  '70 clients, half of which hold a lock,': {
    masters: Array.from({ length: 70 }, (_, rank) => `client ${rank}`),
    generation: 3n,
  },
  '70 clients that each hold a lock': {
    masters: Array.from({ length: 70 }, (_, rank) => `client ${rank}`),
    generation: 3n,
    isWhole: true,
  },
  'a synthetic client identity': { masters: ['a', { client: 'b', synthetic: true }] },
  'one client': { masters: ['a', 'a', 'a'] },
  'one master': { masters: ['a'] },
  'a lock that excludes nobody': {
    masters: ['a', { client: 'b', faults: { lockAlwaysAcquired: true } }],
  },
  'a lock that fails': { masters: ['a', { client: 'b', faults: { lockErrno: 'ENOLCK' } }] },
  'a lock that is not released': {
    masters: [{ client: 'a', faults: { closeKeepsLock: true } }, 'b'],
  },
  'a lock that hangs': { masters: ['a', { client: 'b', faults: { lockHangs: true } }] },
  'an absent master': { masters: ['a', 'b', 'c'], absent: [1] },
  'a master that cannot identify its client': {
    masters: [
      'a',
      {
        client: 'b',
        overrides: (input) => ({
          ...input,
          observation: { ...input.observation, identity: null, localError: 'no boot id' },
        }),
      },
    ],
  },
};

for (const [name, scenario] of Object.entries(SCENARIOS))
  test(`the evidence recorded by a lock proof with ${name} passes verification`, async () => {
    for (const record of await recordsOf(scenario)) assert.deepEqual(verifyEvidence(record), []);
  });

test("an evidence record lists each participant's host, client and mount", async () => {
  const record = await proved();
  assert.equal(record.generation, '9223372036854775807');
  assert.deepEqual(
    [record.verified, record.scope, record.clients, record.syntheticTopology],
    [true, 'cross-client-files-v1', 3, true],
  );
  assert.deepEqual(record.counts, {
    rounds: 3,
    contentionChecks: 9,
    releaseChecks: 3,
    visibilityChecks: 3,
    identityChecks: 4,
  });
  assert.deepEqual(record.members[0], {
    rank: 0,
    client: 'a',
    synthetic: false,
    ...facts,
    mount: { ...facts.mount, server: '10.0.0.9' },
  });
  assert.equal(record.members[1]?.host, '', 'nobody told');
  assert.equal(record.phases.length, 9);
});

type Edit = (record: Evidence) => Partial<Evidence>;

const counted = (change: Partial<Evidence['counts']>): Edit => {
  return ({ counts }) => ({ counts: { ...counts, ...change } });
};
const member = (rank: number, change: Partial<Evidence['members'][number]>): Edit => {
  return ({ members }) => ({
    members: members.map((each) => (each.rank === rank ? { ...each, ...change } : each)),
  });
};

/** Edits that each falsify one aspect of a verified record. Verification must detect every one. */
const FORGERIES: Readonly<Record<string, Edit>> = {
  'another epoch': () => ({ epoch: 'cd'.repeat(32) }),
  'another generation': () => ({ generation: '5' }),
  'a generation beyond 63 bits': () => ({ generation: '9223372036854775808' }),
  'another transcript': () => ({ transcript: 'ef'.repeat(32) }),
  'no transcript': () => ({ transcript: '' }),
  'one round less': counted({ rounds: 2 }),
  'one contention check less': counted({ contentionChecks: 8 }),
  'one release check more': counted({ releaseChecks: 4 }),
  'no visibility': counted({ visibilityChecks: 0 }),
  'one identity check less': counted({ identityChecks: 3 }),
  'a renamed client': member(3, { client: 'd' }),
  'a holder less': () => ({ holders: [0, 1] }),
  'two clients made one': member(3, { client: 'a' }),
  'a client taken away': member(3, { client: '' }),
  'a member less': ({ members }) => ({ members: members.slice(0, 3) }),
  'members in another order': ({ members }) => ({ members: members.toReversed() }),
  'another representative': () => ({ representatives: [2, 1, 3] }),
  'one client less': () => ({ clients: 2 }),
  'a topology that hides its injection': () => ({ syntheticTopology: false }),
  'an injection made real': member(1, { synthetic: false }),
  'another scope': () => ({ scope: 'same-client-v1' }),
  'not clean': () => ({ clean: false }),
  'an error': () => ({ error: 'x' }),
  'no way of reading': () => ({ ways: [] }),
  'a way named twice': () => ({ ways: ['reopen', 'reopen'] }),
  'a probe less': ({ operations }) => ({
    operations: operations.filter((name) => name !== 'hard_link'),
  }),
  'a phase less': ({ phases }) => ({ phases: phases.filter(({ phase }) => phase !== 'excluded') }),
  'a phase more': ({ phases }) => ({
    phases: [...phases, { phase: 'x', localMs: 0, elapsedMs: 0 }],
  }),
  'a part longer than the whole': ({ phases }) => ({
    phases: phases.map((each) => ({ ...each, localMs: 1e6 })),
  }),
  'phases longer than the whole': ({ phases }) => ({
    phases: phases.map((each) => ({ ...each, elapsedMs: 1e6 })),
  }),
  'a foreign writer': () => ({ writer: 9 }),
  'one boot of two kernels': (record) => member(2, { kernel: 'Linux 5.0' })(record),
  'called unverified': () => ({ verified: false, scope: 'same-client-v1', transcript: '' }),
};

/**
 * The number of findings for each forgery that several checks detect. Counting them ensures that a
 * missing check is not masked by the others.
 */
const DIAGNOSES: Readonly<Record<string, number>> = {
  'one round less': 2,
  'one contention check less': 2,
  'one release check more': 2,
  'one identity check less': 2,
  'a holder less': 5,
  'two clients made one': 4,
  'a client taken away': 7,
  'a member less': 6,
  'members in another order': 4,
  'another representative': 2,
  'a part longer than the whole': 9,
  'called unverified': 8,
};

for (const [name, edit] of Object.entries(FORGERIES))
  test(`verification rejects a successful lock proof's evidence record after it is falsified (change: ${name})`, async (t) => {
    const record = await proved();
    const findings = verifyEvidence({ ...record, ...edit(record) });
    assert.equal(findings.length, DIAGNOSES[name] ?? 1, findings.join('\n'));
    golden(t, findings.join('\n'));
  });

test('v1 proof evidence still verifies, alone or in a series with the current format', async () => {
  const opened = openRecord(readFileSync(IN_TURN), EVIDENCE);
  assert.ok(opened.ok, opened.ok ? '' : opened.reason);
  const { value: old } = opened;
  assert.deepEqual([old.schema, old.verified], ['flockstep-evidence-v1', true]);
  assert.deepEqual(verifyEvidence(old), []);
  const { phases } = await proved();
  const [finding] = verifyEvidence({ ...old, phases });
  assert.equal(
    finding,
    "phase 1 of the lock proof should be 'root-anchor-open', but is recorded as 'prepare'",
  );
  const next = { ...(await proved()), epoch: old.epoch, view: 2, generation: '0' };
  const series = [
    { key: { view: old.view, generation: BigInt(old.generation) }, record: old },
    { key: { view: 2, generation: 0n }, record: next },
  ];
  assert.deepEqual(verifySeries(old.epoch, series), []);
});

test('single-client evidence that claims cross-client checks is rejected', async (t) => {
  const record = first(await recordsOf({ masters: ['a', 'a'] }));
  for (const change of [
    { verified: true, scope: 'cross-client-files-v1' },
    { scope: 'cross-client-files-v1' },
    { transcript: 'ab'.repeat(32) },
    { ways: ['reopen'] },
    { error: 'x' },
    { counts: { ...record.counts, identityChecks: 2 } },
    { phases: [] },
  ] as const) {
    const findings = verifyEvidence({ ...record, ...change } as Evidence);
    golden(t, findings.join('\n'));
  }
});

test('evidence of a failed proof is rejected if its fields contradict the failure', async (t) => {
  const record = first(
    await recordsOf({ masters: ['a', { client: 'b', faults: { lockErrno: 'EIO' } }] }),
  );
  assert.equal(record.clean, false);
  for (const change of [
    { scope: 'cross-client-files-v1' },
    { transcript: 'ab'.repeat(32) },
    { error: '' },
    { counts: { ...record.counts, rounds: 3 } },
    { phases: record.phases.toReversed() },
  ] as const) {
    const findings = verifyEvidence({ ...record, ...change } as Evidence);
    golden(t, findings.join('\n'));
  }
});

test('the server of a mount comes from its options, or else from its source', () => {
  for (const [source, options, server] of [
    ['files:/export', 'rw,addr=10.0.0.9,clientaddr=10.0.0.1', '10.0.0.9'],
    ['files:/export', 'rw,clientaddr=10.0.0.1', 'files'],
    ['[fe80::1]:/export', '', '[fe80::1]'],
    ['//server/share', 'rw,username=x', 'server'],
    ['mon:6789:/', '', 'mon:6789'],
    ['/dev/sda1', 'rw', ''],
    ['tmpfs', '', ''],
  ] as const)
    assert.equal(serverOf({ type: 'x', source, options }), server, source);
});

test('long host and mount details are truncated to fit in a register', () => {
  const long = '"\\é'.repeat(400);
  const mount = { type: long, source: long, options: long };
  const payload = factsPayload(65535, { host: long, kernel: long, mount });
  assert.ok(Buffer.byteLength(JSON.stringify(payload)) < 1100);
  assert.ok(payload.mount.options.length > 50);
});

test('evidence files are named by view and generation', () => {
  const key = { view: 12, generation: 2n ** 63n - 1n };
  assert.deepEqual(parseEvidenceName(evidenceName(key)), key);
  for (const name of ['1.json', '0.1.json', '1.01.json', '1.1.json.tmp', 'x.1.json', '-1.1.json'])
    assert.equal(parseEvidenceName(name), null, name);
});

test('verifySeries detects foreign, missing, misnamed and out-of-order evidence records', async (t) => {
  const results = await Promise.all(
    [0n, 1n, 2n].map((generation) => runGeneration({ masters: ['a', 'b'], generation })),
  );
  const series = results.map(({ results: [result] }) => {
    assert.ok(result !== undefined);
    return { key: { view: 1, generation: result.generation }, record: recordOf(result) };
  });
  assert.deepEqual(verifySeries(EPOCH, series), []);
  const [zero, one, two] = series;
  assert.ok(zero !== undefined && one !== undefined && two !== undefined);
  const failed = { ...one, record: { ...one.record, clean: false } };
  const next = { key: { view: 2, generation: 0n }, record: { ...zero.record, view: 2 } };
  assert.deepEqual(verifySeries(EPOCH, [zero, failed, next]), [], 'another view begins anew');
  for (const changed of [
    [zero, two],
    [zero, failed, two],
    [zero, { ...one, record: two.record }],
    [{ ...zero, record: { ...zero.record, view: 3 } }],
    [one, zero],
    [{ ...zero, record: { ...zero.record, epoch: 'cd'.repeat(32) } }],
  ] as const) {
    const findings = verifySeries(EPOCH, changed);
    assert.equal(findings.length, 1, findings.join('\n'));
    golden(t, findings.join('\n'));
  }
});
