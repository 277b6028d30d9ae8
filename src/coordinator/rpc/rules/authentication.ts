/**
 * Authenticates calls and replies, in the style of ONC RPC: a credential names the caller (the
 * principal), and a verifier signs the message. Also decides which principal may use which mailbox,
 * that is, send calls under which endpoint name.
 *
 * With a cluster key, a process without the key can neither have a call executed nor forge a reply.
 * Verifiers are compared in constant time. Messages are not encrypted. There is no protection
 * against a holder of the key or, without a key, against anyone who can write to the directory.
 * Replayed calls are detected elsewhere, by the slot table.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { check } from '../../../base/errors/assert.ts';
import type { Call, UnsealedCall, UnsealedReply, Principal } from './envelope.ts';
import { AUTH, type AuthStatus } from './status.ts';
import type { ClusterKey } from '../../../base/records/cluster-key.ts';
import type { Bulletin } from '../../../base/records/generated/bulletin.ts';

/** Credential flavors: none, or a named principal. Other flavors are refused. */
export const CREDENTIAL = { NONE: 0, NAMED: 1 } as const;
/**
 * Verifier flavors: none, or HMAC-SHA256 with the cluster key. The HMAC flavor's number is in RFC
 * 5531's user-defined range.
 */
export const VERIFIER = { NONE: 0, HMAC: 0x2002_0001 } as const;

/** RFC 5531's limit on the body of a credential. */
export const CREDENTIAL_BYTES_MAX = 400;

export type Credential = Call['credential'];
export type CallVerifier = Call['verifier'];

export const NO_VERIFIER: CallVerifier = { flavor: VERIFIER.NONE, body: '' };

const NAME = /^[A-Za-z0-9][A-Za-z0-9._@-]{0,127}$/;
const MACHINE = /^[^\0]{0,255}$/u;
const GROUPS_MAX = 16;

const isName = (value: unknown): value is string => typeof value === 'string' && NAME.test(value);

interface NamedCredentialBody {
  readonly machine: string;
  readonly id: string;
  readonly groups: readonly string[];
}

const isNamedCredentialBody = (body: object): body is NamedCredentialBody => {
  const { machine, id, groups } = body as Partial<NamedCredentialBody>;
  return (
    Object.keys(body).length === 3 &&
    typeof machine === 'string' &&
    MACHINE.test(machine) &&
    isName(id) &&
    Array.isArray(groups) &&
    groups.length <= GROUPS_MAX &&
    groups.every(isName)
  );
};

/**
 * Builds a principal's credential. The machine name is only informative, and is truncated to fit.
 */
export const credentialOf = (
  principal: Pick<Principal, 'id' | 'groups'>,
  machine: string,
): Credential => {
  const body = { machine: '', id: principal.id, groups: [...principal.groups] };
  check(isNamedCredentialBody(body), 'the identity of the caller must have a valid name');
  const machineBytesMax = CREDENTIAL_BYTES_MAX - Buffer.byteLength(JSON.stringify(body));
  check(
    machineBytesMax >= 0,
    'the identity of the caller must fit within the credential size limit',
  );
  const characters = [...machine.replaceAll('\0', '?')].slice(0, 255);
  // Measure the JSON text, because an escape is longer than its character.
  while (Buffer.byteLength(JSON.stringify(characters.join(''))) - 2 > machineBytesMax)
    characters.pop();
  return { flavor: CREDENTIAL.NAMED, body: { ...body, machine: characters.join('') } };
};

export type Authenticated =
  | { readonly ok: true; readonly principal: Principal }
  | { readonly ok: false; readonly status: AuthStatus };

const refused = (status: AuthStatus): Authenticated => ({ ok: false, status });

/** Validates a credential and returns the principal that it names. */
export const parseCredential = (credential: Credential): Authenticated => {
  const { flavor, body } = credential;
  if (flavor === CREDENTIAL.NONE) return refused(AUTH.BADCRED);
  if (Buffer.byteLength(JSON.stringify(body)) > CREDENTIAL_BYTES_MAX) return refused(AUTH.BADCRED);
  if (flavor !== CREDENTIAL.NAMED) return refused(AUTH.REJECTEDCRED);
  if (!isNamedCredentialBody(body)) return refused(AUTH.BADCRED);
  return { ok: true, principal: { flavor, id: body.id, groups: [...body.groups] } };
};

const RANK_ENDPOINT = /^rank-(0|[1-9][0-9]{0,9})$/;

/**
 * Whether `principal` may send calls under the name `endpoint`. A name such as `rank-2` is reserved
 * for the master of that rank: only the principal `rank-2` may use the mailbox `rank-2`, and it may
 * use no other. Any other principal may use any mailbox that is not named after a rank.
 */
export const mayUseMailbox = (principal: Principal, endpoint: string): boolean =>
  principal.id === endpoint || (!RANK_ENDPOINT.test(endpoint) && !RANK_ENDPOINT.test(principal.id));

/** Prefixed to the signed text, so that an HMAC made for another purpose is never a verifier. */
const DOMAIN = 'flockstep-call-verifier-v1\0';

type Envelope = UnsealedCall | UnsealedReply | Bulletin;

/** The HMAC of the envelope without the fields that are computed last: verifier and digest. */
const macOf = (envelope: Envelope, key: Uint8Array): Buffer => {
  const rest: Record<string, unknown> = { ...envelope };
  delete rest['verifier'];
  delete rest['digest'];
  return createHmac('sha256', key)
    .update(DOMAIN + JSON.stringify(rest))
    .digest();
};

/** Returns the envelope with its verifier filled in. The order of its fields is unchanged. */
export const signEnvelope = <E extends Envelope>(envelope: E, key: ClusterKey): E => ({
  ...envelope,
  verifier:
    key === null
      ? NO_VERIFIER
      : { flavor: VERIFIER.HMAC, body: macOf(envelope, key).toString('hex') },
});

/** With a key, the verifier must be the envelope's HMAC. Without a key, it must be empty. */
export const isVerified = (envelope: Envelope, key: ClusterKey): boolean => {
  const { flavor, body } = envelope.verifier;
  if (key === null) return flavor === VERIFIER.NONE && body === '';
  const given = Buffer.from(body, 'hex');
  const expected = macOf(envelope, key);
  const isSame = given.length === expected.length && timingSafeEqual(given, expected);
  return flavor === VERIFIER.HMAC && isSame;
};

/**
 * Authenticates a call from the mailbox of `endpoint`. Checks credential, verifier and mailbox in
 * that order, and stops at the first failure [P-242].
 */
export const authenticate = (
  call: UnsealedCall,
  { endpoint, key }: { readonly endpoint: string; readonly key: ClusterKey },
): Authenticated => {
  const named = parseCredential(call.credential);
  if (!named.ok) return named;
  if (!isVerified(call, key)) return refused(AUTH.BADVERF);
  return mayUseMailbox(named.principal, endpoint) ? named : refused(AUTH.TOOWEAK);
};

const FINGERPRINT_DOMAIN = 'flockstep-cluster-key-v1\0';

/** Identifies a key without revealing it. Returns '' without a key. */
export const keyFingerprint = (key: ClusterKey): string =>
  key === null ? '' : createHmac('sha256', key).update(FINGERPRINT_DOMAIN).digest('hex');
