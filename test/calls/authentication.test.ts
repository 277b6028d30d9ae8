/**
 * Tests the authentication of remote calls by credential, verifier (an HMAC under the cluster key)
 * and sender's mailbox, using fixed test vectors and every kind of invalid input.
 */
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { readClusterKey } from '../../src/host/fs/cluster-key.ts';
import {
  authenticate,
  CREDENTIAL_BYTES_MAX,
  credentialOf,
  isVerified,
  keyFingerprint,
  mayUseMailbox,
  parseCredential,
  signEnvelope,
  VERIFIER,
  type Credential,
} from '../../src/coordinator/rpc/rules/authentication.ts';
import {
  parseSealedCall,
  parseSealedReply,
  PROCEDURE_STEPS,
  PROGRAM,
  PROGRAM_VERSION,
  RPC_VERSION,
  sealCall,
  sealReply,
  workDigestOf,
} from '../../src/coordinator/rpc/rules/envelope.ts';
import { AUTH } from '../../src/coordinator/rpc/rules/status.ts';
import type { Call } from '../../src/base/records/generated/call.ts';
import type { Reply } from '../../src/base/records/generated/reply.ts';
import { goldenError } from '../support/golden.ts';
import { temporaryDirectory } from '../support/fs.ts';

const KEY = Buffer.from('0123456789abcdef0123456789abcdef');
const OTHER = Buffer.from('0123456789abcdef0123456789abcdeF');

const callBy = (credential: Credential): Omit<Call, 'digest'> => {
  const named = parseCredential(credential);
  const work = {
    program: PROGRAM,
    version: PROGRAM_VERSION,
    procedure: PROCEDURE_STEPS,
    steps: [{ step: 'echo', arguments: { text: 'ü' } }],
  };
  return {
    schema: 'flockstep-call-v1',
    epoch: 'e'.repeat(64),
    from: 'rank-1',
    to: 'rank-0',
    xid: 7,
    rpcVersion: RPC_VERSION,
    ...work,
    credential,
    verifier: { flavor: 0, body: '' },
    workDigest: workDigestOf(work, named.ok ? named.principal : { flavor: 0, id: '', groups: [] }),
  };
};

const credential = credentialOf({ id: 'rank-1', groups: [] }, 'host-a');

const reply: Omit<Reply, 'digest'> = {
  schema: 'flockstep-reply-v1',
  epoch: 'e'.repeat(64),
  from: 'rank-0',
  to: 'rank-1',
  xid: 7,
  life: 1,
  verifier: { flavor: 0, body: '' },
  denied: null,
  accepted: { status: 0, low: 0, high: 0 },
  header: null,
  body: null,
  workDigest: '',
};

test("a call's signature is an HMAC-SHA256 of a domain prefix and all fields except verifier and digest", () => {
  const call = callBy(credential);
  const opened = parseSealedCall(sealCall(signEnvelope(call, KEY)));
  assert.ok(opened.ok);
  const { verifier: _verifier, ...rest } = call;
  const right = createHmac('sha256', KEY)
    .update(`flockstep-call-verifier-v1\0${JSON.stringify(rest)}`)
    .digest('hex');
  assert.deepEqual(opened.value.verifier, { flavor: 537_001_985, body: right });
  // This format is fixed, because other releases must compute the same fingerprint.
  assert.equal(
    keyFingerprint(KEY),
    createHmac('sha256', KEY).update('flockstep-cluster-key-v1\0').digest('hex'),
  );
  assert.ok(isVerified(opened.value, KEY));
});

test('a call signed with the correct key is accepted and identifies its caller', () => {
  const opened = parseSealedCall(sealCall(signEnvelope(callBy(credential), KEY)));
  assert.ok(opened.ok);
  assert.deepEqual(authenticate(opened.value, { endpoint: 'rank-1', key: KEY }), {
    ok: true,
    principal: { flavor: 1, id: 'rank-1', groups: [] },
  });
});

test('a call with a missing, malformed or wrong signature is rejected with BADVERF', () => {
  const good = signEnvelope(callBy(credential), KEY);
  const badVerf = { ok: false, status: AUTH.BADVERF };
  const judge = (call: Omit<Call, 'digest'>, key: Uint8Array | null = KEY) =>
    authenticate(call, { endpoint: 'rank-1', key });
  assert.deepEqual(judge(signEnvelope(callBy(credential), OTHER)), badVerf);
  assert.deepEqual(judge(signEnvelope(callBy(credential), null)), badVerf);
  assert.deepEqual(judge(good, OTHER), badVerf);
  // Without a key, the verifier cannot be checked, so it is rejected.
  assert.deepEqual(judge(good, null), badVerf);
  const { body } = good.verifier;
  for (const verifier of [
    { flavor: VERIFIER.NONE, body },
    { flavor: 6, body },
    { flavor: VERIFIER.HMAC, body: '' },
    { flavor: VERIFIER.HMAC, body: body.slice(2) },
    { flavor: VERIFIER.HMAC, body: `${body}00` },
    { flavor: VERIFIER.HMAC, body: `${body.slice(0, -1)}${body.endsWith('0') ? '1' : '0'}` },
    { flavor: VERIFIER.HMAC, body: '00'.repeat(32) },
  ])
    assert.deepEqual(judge({ ...good, verifier }), badVerf, JSON.stringify(verifier));
});

test('changing any field of a call invalidates its signature', () => {
  const good = signEnvelope(callBy(credential), KEY);
  const changes: Partial<Call>[] = [
    { epoch: 'f'.repeat(64) },
    { from: 'rank-2' },
    { to: 'rank-2' },
    { xid: 8 },
    { rpcVersion: 3 },
    { program: 1 },
    { version: 2 },
    { procedure: 0 },
    { credential: credentialOf({ id: 'rank-1', groups: ['wheel'] }, 'host-a') },
    { steps: [{ step: 'echo', arguments: { text: 'u' } }] },
    { workDigest: '0'.repeat(64) },
  ];
  for (const change of changes)
    assert.equal(isVerified({ ...good, ...change }, KEY), false, JSON.stringify(change));
});

test('replies are signed, and a modified or unsigned reply fails verification', () => {
  const good = parseSealedReply(sealReply(signEnvelope(reply, KEY)));
  assert.ok(good.ok);
  assert.ok(isVerified(good.value, KEY));
  for (const change of [{ body: {} }, { xid: 9 }, { life: 2 }, { denied: null, accepted: null }])
    assert.equal(isVerified({ ...good.value, ...change }, KEY), false, JSON.stringify(change));
  assert.equal(isVerified(signEnvelope(reply, null), KEY), false);
  assert.ok(isVerified(signEnvelope(reply, null), null));
});

test('missing, malformed or oversized credentials get BADCRED, and unknown flavors get REJECTEDCRED', () => {
  const body = credential.body as { machine: string; id: string; groups: string[] };
  const ofBytes = (bytes: number): Credential => {
    const empty = JSON.stringify({ ...body, groups: ['', '', '', ''] }).length;
    const rest = bytes - empty;
    const groups = [0, 1, 2, 3].map((index) =>
      'g'.repeat(Math.floor(rest / 4) + (index < rest % 4 ? 1 : 0)),
    );
    const made = { flavor: 1, body: { ...body, groups } };
    assert.equal(JSON.stringify(made.body).length, bytes);
    return made;
  };
  assert.ok(parseCredential(ofBytes(CREDENTIAL_BYTES_MAX)).ok);
  const cases: [Credential, number][] = [
    [{ flavor: 0, body: {} }, AUTH.BADCRED],
    [{ flavor: 0, body }, AUTH.BADCRED],
    [ofBytes(CREDENTIAL_BYTES_MAX + 1), AUTH.BADCRED],
    [{ flavor: 2, body: {} }, AUTH.REJECTEDCRED],
    [{ flavor: 6, body }, AUTH.REJECTEDCRED],
    [{ flavor: 1, body: {} }, AUTH.BADCRED],
    [{ flavor: 1, body: { ...body, extra: 1 } }, AUTH.BADCRED],
    [{ flavor: 1, body: { ...body, id: '' } }, AUTH.BADCRED],
    [{ flavor: 1, body: { ...body, id: 'a b' } }, AUTH.BADCRED],
    [{ flavor: 1, body: { ...body, id: 7 } }, AUTH.BADCRED],
    [{ flavor: 1, body: { ...body, groups: 'x' } }, AUTH.BADCRED],
    [{ flavor: 1, body: { ...body, groups: [''] } }, AUTH.BADCRED],
    [{ flavor: 1, body: { ...body, machine: null } }, AUTH.BADCRED],
  ];
  for (const [wrong, status] of cases)
    assert.deepEqual(parseCredential(wrong), { ok: false, status }, JSON.stringify(wrong));
});

test('a long machine name is truncated so that the credential stays within its size limit', () => {
  for (const machine of [
    '',
    'h',
    'x'.repeat(5_000),
    'ü'.repeat(255),
    '\u0001'.repeat(255),
    '𝄞'.repeat(300),
  ]) {
    const made = credentialOf({ id: 'rank-65535', groups: ['a', 'b'] }, machine);
    assert.ok(Buffer.byteLength(JSON.stringify(made.body)) <= CREDENTIAL_BYTES_MAX, machine);
    assert.ok(parseCredential(made).ok, machine.slice(0, 4));
  }
});

test("a caller that uses another master's mailbox is rejected with TOOWEAK, even with the correct key", () => {
  const good = signEnvelope(callBy(credential), KEY);
  assert.deepEqual(authenticate(good, { endpoint: 'rank-2', key: KEY }), {
    ok: false,
    status: AUTH.TOOWEAK,
  });
  const principal = (id: string) => ({ flavor: 1, id, groups: [] });
  assert.ok(mayUseMailbox(principal('rank-1'), 'rank-1'));
  assert.ok(mayUseMailbox(principal('tool'), 'tool'));
  assert.ok(mayUseMailbox(principal('anna@host'), 'tool'));
  assert.ok(!mayUseMailbox(principal('tool'), 'rank-1'));
  assert.ok(!mayUseMailbox(principal('rank-1'), 'tool'), 'nobody calls himself like a master');
});

test('authentication checks the credential first, then the signature, then the mailbox', () => {
  const unsigned = callBy({ flavor: 9, body: {} });
  const judge = (call: Omit<Call, 'digest'>, endpoint: string) => {
    const said = authenticate(call, { endpoint, key: KEY });
    return said.ok ? 0 : said.status;
  };
  assert.equal(judge(unsigned, 'rank-9'), AUTH.REJECTEDCRED);
  assert.equal(judge(callBy(credential), 'rank-9'), AUTH.BADVERF);
  assert.equal(judge(signEnvelope(callBy(credential), KEY), 'rank-9'), AUTH.TOOWEAK);
});

test('the cluster key file must be a private regular file of 32 to 4096 bytes', (context) => {
  const directory = temporaryDirectory(context);
  const path = (name: string): string => join(directory, name);
  const make = (name: string, bytes: number, mode = 0o600): string => {
    writeFileSync(path(name), Buffer.alloc(bytes, 7));
    chmodSync(path(name), mode);
    return path(name);
  };
  for (const bytes of [32, 33, 4096])
    assert.deepEqual(Buffer.from(readClusterKey(make('good', bytes))), Buffer.alloc(bytes, 7));
  assert.equal(readClusterKey(make('read-only', 32, 0o400)).length, 32);
  symlinkSync(path('good'), path('link'));
  assert.equal(readClusterKey(path('link')).length, 4096);
  mkdirSync(path('folder'));
  execFileSync('mkfifo', [path('fifo')]);
  const wrong = [
    path('absent'),
    path('folder'),
    path('fifo'),
    make('short', 31),
    make('empty', 0),
    make('long', 4097),
    make('group', 32, 0o640),
    make('other', 32, 0o602),
  ];
  for (const file of wrong)
    assert.throws(() => readClusterKey(file), goldenError(context, 'E_USAGE'));
});
