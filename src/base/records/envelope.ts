/**
 * Seals records (serializes them with a digest) and opens them (parses and verifies them).
 *
 * A record is one JSON object whose last key is `digest`: the SHA-256 of "flockstep-envelope-v1\0"
 * followed by the canonical text of the object without that key. Canonical text is what
 * JSON.stringify yields for the parsed object, so a duplicate key, -0, 2^53+1, white space or a
 * changed byte is rejected.
 *
 * A torn, truncated, partly stale or edited record always fails verification. The digest is
 * unkeyed, so it does not prove authenticity.
 *
 * A record may list format extensions (capabilities) in `requires`, and may then contain keys and
 * values unknown to this release. If such a record fails schema validation, it is reported as an
 * unknown version rather than as malformed.
 */
import { createHash, hash } from 'node:crypto';
import { invariant } from '../errors/assert.ts';
import { readableVersions } from './legacy/versions.ts';
import { parseJson, tryStringifyJson } from '../strings/json.ts';

/** The prefix that keeps the digests of records distinct from other uses of SHA-256. */
export const DOMAIN = 'flockstep-envelope-v1\0';

const digestOf = (canonicalBody: string): string => hash('sha256', DOMAIN + canonicalBody, 'hex');

/**
 * The canonical text of `body`, with its digest appended as the last key. `body` must not have a
 * digest.
 */
export const sealText = (body: object): string => sealCanonical(JSON.stringify(body));

/** Like `sealText`, for text that is already canonical. */
export const sealCanonical = (canonical: string): string => {
  const separator = canonical === '{}' ? '' : ',';
  return `${canonical.slice(0, -1)}${separator}"digest":"${digestOf(canonical)}"}`;
};

/** The bytes of a record file: the sealed text and one newline. */
export const sealRecord = (body: object): Uint8Array => Buffer.from(`${sealText(body)}\n`, 'utf8');

/**
 * Extracts the digest from the output of `sealRecord` without parsing it. The last 67 bytes are the
 * 64 hex digits, a quote, a brace and the newline.
 */
export const sealedDigest = (record: Uint8Array): string =>
  Buffer.from(record.buffer, record.byteOffset, record.byteLength).toString(
    'latin1',
    record.length - 67,
    record.length - 3,
  );

/** Checks the digest of a record file without parsing it. */
export const hasValidDigest = (record: Uint8Array): boolean => {
  const body = record.subarray(0, -(',"digest":"'.length + 67));
  const digest = createHash('sha256').update(DOMAIN).update(body).update('}').digest('hex');
  return Buffer.from(`,"digest":"${digest}"}\n`).equals(record.subarray(body.length));
};

/**
 * The rejection reason for an empty file. It is a separate case because on some clients a new
 * file's name becomes visible before its size does.
 */
const EMPTY = 'empty';

/** The rejection reason for a file that does not exist. */
export const ABSENT = 'it cannot be found any more';

export type Opened<T> =
  | { readonly ok: true; readonly value: T; readonly digest: string }
  | { readonly ok: false; readonly reason: string };

/** The schema name and validator for one type of record. */
export interface RecordKind<T> {
  /**
   * The `schema` key that this release writes. All earlier versions are read too
   * (legacy/versions.ts).
   */
  readonly schema: string;
  /** Validates a value against the schema. */
  readonly is: (value: unknown) => value is T;
  /** Describes why the last call of `is` failed. */
  readonly why: () => string;
}

/**
 * Asserts that a record built by this process matches its schema. A mismatch is a programming
 * error.
 */
export function assertValid<T>(record: unknown, kind: RecordKind<T>): asserts record is T {
  invariant(kind.is(record), `a new record must match its schema (${kind.why()})`);
}

/** The prefix of the rejection reason for a record with an unknown version. */
const UNKNOWN_VERSION_PREFIX = 'unknown version';

const unknownVersionReason = (schema: unknown, kind: { readonly schema: string }): string => {
  const found =
    typeof schema === 'string'
      ? JSON.stringify(schema.slice(0, 80))
      : schema === undefined
        ? 'absent'
        : 'not a string';
  return `${UNKNOWN_VERSION_PREFIX}: schema is ${found}, but this release reads ${kind.schema}`;
};

const MISSING_CAPABILITY_PREFIX = `${UNKNOWN_VERSION_PREFIX}: it requires `;

/**
 * The rejection reason for a job or record that requires capabilities this release does not
 * support.
 */
export const missingCapabilityReason = (capabilities: readonly string[]): string =>
  `${MISSING_CAPABILITY_PREFIX}${JSON.stringify(capabilities.join(', ').slice(0, 80))}, ` +
  'which this release does not support';

type RecordFault = 'absent' | 'empty' | 'missing-capability' | 'unknown-version' | 'damaged';

/**
 * Classifies the reason why a record was rejected. Reasons are passed around as text, for example
 * in the `details` of an E_RECORD error. Build them from the constants above, because any other
 * wording is classified as 'damaged'.
 */
export const decodeRecordFault = (reason: string): RecordFault => {
  if (reason === ABSENT) return 'absent';
  if (reason === EMPTY) return 'empty';
  if (reason.startsWith(MISSING_CAPABILITY_PREFIX)) return 'missing-capability';
  return reason.startsWith(UNKNOWN_VERSION_PREFIX) ? 'unknown-version' : 'damaged';
};

/** Whether a rejected record may be intact, but in a format that this release cannot read. */
export const isUnknownFormat = (reason: string): boolean => {
  const fault = decodeRecordFault(reason);
  return fault === 'unknown-version' || fault === 'missing-capability';
};

/** The capabilities that an undamaged record requires. */
const requiredBy = (parsed: { requires?: unknown; digest?: unknown }, text: string): string[] => {
  const { digest: _, ...body } = parsed;
  const isIntactWithRequires = Array.isArray(body.requires) && sealText(body) === text;
  return isIntactWithRequires
    ? (body.requires as unknown[]).filter((name) => typeof name === 'string')
    : [];
};

/**
 * Parses sealed text, verifying its syntax, version, canonical form, schema and digest. Never
 * throws. If `text` was produced by JSON.stringify from a parsed value, pass that value as `source`
 * to avoid parsing and serializing it again.
 */
export const parseSealedRecord = <T extends { digest: string }>(
  text: string,
  kind: RecordKind<T>,
  source?: object,
): Opened<T> => {
  const parsed = source ?? parseJson(text);
  if (parsed === undefined)
    return { ok: false, reason: text.length === 0 ? EMPTY : 'invalid JSON' };
  if (typeof parsed !== 'object' || parsed === null)
    return { ok: false, reason: 'not a JSON object' };
  const schema = (parsed as { schema?: unknown }).schema;
  if (schema !== kind.schema && !readableVersions(kind).includes(schema as string))
    return { ok: false, reason: unknownVersionReason(schema, kind) };
  const reserialized = source === undefined ? tryStringifyJson(parsed) : text;
  if (reserialized === null) return { ok: false, reason: 'its JSON is nested too deeply' };
  if (reserialized !== text)
    return { ok: false, reason: 'its JSON has been reformatted or has a duplicate key' };
  if (!kind.is(parsed)) {
    const required = requiredBy(parsed, text);
    const reason =
      required.length > 0 ? missingCapabilityReason(required) : `malformed: ${kind.why()}`;
    return { ok: false, reason };
  }
  const digestKeyOffset = text.lastIndexOf(',"digest":"');
  if (digestKeyOffset < 0 || digestKeyOffset + 11 + 64 + 2 !== text.length)
    return { ok: false, reason: 'its JSON keys have been reordered' };
  if (digestOf(`${text.slice(0, digestKeyOffset)}}`) !== parsed.digest)
    return { ok: false, reason: 'its checksum does not match the content' };
  return { ok: true, value: parsed, digest: parsed.digest };
};

/** Opens the bytes of a record file, which must end with exactly one newline. */
export const openRecord = <T extends { digest: string }>(
  bytes: Uint8Array,
  kind: RecordKind<T>,
): Opened<T> => {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('utf8');
  if (!text.endsWith('\n'))
    return { ok: false, reason: text.length === 0 ? EMPTY : 'truncated (no final newline)' };
  return parseSealedRecord(text.slice(0, -1), kind);
};
