/**
 * Implements `inspect`, which describes any single file that flockstep writes. `ROWS_BY_SCHEMA`
 * maps each value of the `schema` field to a function that parses the record in the same way as the
 * rest of flockstep, and then describes it. Problems with the file are reported as `findings`.
 *
 * Guarantee: a record without findings is complete, is serialized exactly as flockstep would write
 * it, and matches its schema and digest. It may still be incorrect, stale or inconsistent with
 * other records; `verify` checks that.
 */
import { parseSealedRecord, type RecordKind } from '../../../base/records/envelope.ts';
import {
  EVIDENCE_BYTES_MAX,
  RECORD_BYTES_MAX,
  REGISTER_PAGE_BYTES,
} from '../../../base/records/limits.ts';
import { FRAME, OVERVIEW, PROOF } from '../../../base/records/record-kinds.ts';
import { ALLOCATION_ROWS } from './allocations.ts';
import {
  describeCall,
  describeReply,
  describeJournal,
  describeJournalGeneration,
  describeOutbox,
} from '../../../coordinator/rpc/index.ts';
import { describeOverview, describeProof, describeRegister, RECORD_ROWS } from './records.ts';
import {
  describeSchemaless,
  describeMarker,
  describeMemberState,
  describeMpiRanks,
  describeLog,
  describeListing,
  describeSnapshot,
  describeLogIndex,
  describeNotes,
  decodeFileText,
} from './plain.ts';
import {
  fact,
  describeOpened,
  type InspectContext,
  type Description,
  type Describe,
  type Fact,
} from '../../../base/records/inspection.ts';
import { plural, printable } from '../../../base/strings/words.ts';
import { readableVersions } from '../../../base/records/legacy/versions.ts';
import { CALL } from '../../../base/records/generated/call.ts';
import { REPLY } from '../../../base/records/generated/reply.ts';
import { CALL_COMMIT } from '../../../base/records/generated/call-commit.ts';
import { CALL_LIFE } from '../../../base/records/generated/call-life.ts';
import { CALL_SNAPSHOT } from '../../../base/records/generated/call-snapshot.ts';
import { SNAPSHOT } from '../../../base/records/generated/snapshot.ts';
import { STORED_LISTING } from '../../../base/records/generated/stored-listing.ts';
import { parseJson } from '../../../base/strings/json.ts';
import { INSPECT_BYTES_MAX, inspectorRow, sealedRecordRow, type InspectorRow } from './rows.ts';

/**
 * The result of inspecting one file. Here, a finding is a problem with the file, not a crash found
 * by an exploration.
 */
export interface Inspection
  extends Required<Omit<Description, 'verdict'>>, Pick<Description, 'verdict'> {
  readonly facts: readonly Fact[];
  /** 0: valid; 1: problems were found; 69: not a flockstep file. */
  readonly exitCode: 0 | 1 | 69;
  readonly bytes: number;
  /** The schema that the file names, or ''. */
  readonly record: string;
  /** The kind of file, or '' if it is not a flockstep file. */
  readonly kind: string;
  /** Whether the record could be parsed. If not, the first finding gives the reason. */
  readonly isParsed: boolean;
}

/**
 * Defines the entry for an RPC call or reply. The final newline is optional, because these messages
 * have none when embedded in a register (a master's state file).
 */
const rpcMessageRow = <T extends { digest: string }>(
  kind: string,
  record: RecordKind<T>,
  describe: Describe<T>,
): InspectorRow =>
  inspectorRow(kind, [record.schema], (bytes, context) =>
    describeOpened(
      parseSealedRecord(decodeFileText(bytes).replace(/\n$/, ''), record),
      describe,
      context,
    ),
  );

const REGISTER_SCHEMAS: readonly string[] = readableVersions(FRAME);
const OUTBOX_SCHEMAS = ['session', 'posted', 'settled'].map(
  (line) => `flockstep-call-outbox-${line}-v1`,
);

const ALL_ROWS: readonly InspectorRow[] = [
  ...RECORD_ROWS,
  ...ALLOCATION_ROWS,
  rpcMessageRow('call', CALL, describeCall),
  rpcMessageRow('reply', REPLY, describeReply),
  inspectorRow('register', REGISTER_SCHEMAS, describeRegister, INSPECT_BYTES_MAX),
  inspectorRow('overview', readableVersions(OVERVIEW), describeOverview),
  inspectorRow('register of a proof', [PROOF.schema], describeProof),
  sealedRecordRow('life of a journal', CALL_LIFE, RECORD_BYTES_MAX, describeJournalGeneration),
  // A file of the RPC journal, the on-disk log of calls, holds one record per line. It is
  // recognized by the schema of its first line.
  inspectorRow(
    'journal',
    [CALL_COMMIT.schema, CALL_SNAPSHOT.schema],
    describeJournal,
    INSPECT_BYTES_MAX,
  ),
  inspectorRow('outbox', OUTBOX_SCHEMAS, describeOutbox, INSPECT_BYTES_MAX),
  inspectorRow('mark', ['flockstep-directory-v1'], describeMarker),
  inspectorRow('state of a member', ['flockstep-member-state-v1'], describeMemberState),
  inspectorRow('ranks of an MPI program', ['flockstep-mpi-ranks-v1'], describeMpiRanks),
  inspectorRow('notes', ['flockstep-note-v1'], describeNotes, INSPECT_BYTES_MAX),
  inspectorRow('log', ['flockstep-log-v1'], describeLog, INSPECT_BYTES_MAX),
  inspectorRow('snapshot', readableVersions(SNAPSHOT), describeSnapshot, INSPECT_BYTES_MAX),
  inspectorRow('listing', [STORED_LISTING.schema], describeListing, INSPECT_BYTES_MAX),
  inspectorRow('log index', ['flockstep-log-index-v1'], describeLogIndex, INSPECT_BYTES_MAX),
];

const ROWS_BY_SCHEMA = new Map(
  ALL_ROWS.flatMap((kind) => kind.schemas.map((schema) => [schema, kind])),
);

/**
 * Every record is written with `schema` first, so even a partly written record reveals its kind.
 */
const SCHEMA_FIRST = /^[\s\0]*\{\s*"schema"\s*:\s*"([A-Za-z0-9._-]{1,64})"/;

const namedSchema = (value: unknown): string | null => {
  if (typeof value !== 'object' || value === null || !('schema' in value)) return null;
  return typeof value.schema === 'string' ? value.schema.slice(0, 64) : null;
};

/**
 * Finds the schema name by matching the start of the file, then by parsing the whole file as JSON,
 * and finally by parsing only its first line.
 */
export const detectSchema = (bytes: Uint8Array): string | null => {
  const text = decodeFileText(bytes);
  // Check first for a register (a master's state file), which must be recognized even if its start
  // is damaged. It consists of two lines of equal length, so look for a schema at the midpoint of
  // the file, where the second line starts.
  const lineBytes = Math.floor(bytes.length / 2 / REGISTER_PAGE_BYTES) * REGISTER_PAGE_BYTES;
  const second =
    lineBytes > 0 ? SCHEMA_FIRST.exec(decodeFileText(bytes.subarray(lineBytes)))?.[1] : undefined;
  if (second !== undefined && REGISTER_SCHEMAS.includes(second)) return second;
  const first = SCHEMA_FIRST.exec(text)?.[1];
  if (first !== undefined) return first;
  const value = parseJson(text) ?? parseJson(text.slice(0, Math.max(0, text.indexOf('\n'))));
  return namedSchema(value);
};

const isPadding = (byte: number): boolean => byte === 0x20 || byte === 0x0a || byte === 0;

/** Builds the result for a file that cannot be parsed. `headline` gives the reason. */
const buildRejection = (
  bytes: Pick<Uint8Array, 'length'>,
  about: { readonly exitCode: 1 | 69; readonly record?: string; readonly kind?: string },
  headline: string,
): Inspection => ({
  exitCode: about.exitCode,
  bytes: bytes.length,
  record: about.record ?? '',
  kind: about.kind ?? '',
  isParsed: false,
  headline: printable(headline),
  facts: [],
  findings: [printable(headline)],
});

/** Captures the name of a schema without its version. */
const STEM = /^(flockstep-[a-z-]+)-v[0-9]+$/;

/** Explains why `ROWS_BY_SCHEMA` has no entry for a schema. */
const unknownSchemaText = (schema: string): string => {
  const stem = STEM.exec(schema)?.[1];
  if (stem === undefined)
    return `is not a flockstep record: its schema is ${JSON.stringify(schema)}`;
  const known = [...ROWS_BY_SCHEMA.keys()].find((other) => STEM.exec(other)?.[1] === stem);
  return known === undefined
    ? `cannot be inspected: this release does not recognize its schema, ${schema}`
    : `unsupported format version: its schema is ${schema}, but this release reads ${known}`;
};

/** Builds the result for a file that was parsed. */
const buildInspection = (
  bytes: Uint8Array,
  about: { readonly record: string; readonly kind: string },
  { headline, facts = [], findings = [], verdict }: Description,
): Inspection => ({
  ...about,
  ...(verdict === undefined ? {} : { verdict }),
  headline: printable(headline),
  facts: [...facts.flatMap((each) => each || []), fact('size', plural(bytes.length, 'byte'))],
  findings: findings.map(printable),
  exitCode: findings.length === 0 ? 0 : 1,
  bytes: bytes.length,
  isParsed: true,
});

const inspectSchemaless = (bytes: Uint8Array, context: InspectContext): Inspection => {
  const schemaless = describeSchemaless(bytes, context);
  if (schemaless !== null)
    return buildInspection(bytes, { record: '', kind: schemaless.kind }, schemaless.description);
  if (bytes.length === 0) return buildRejection(bytes, { exitCode: 1 }, 'is empty');
  // A register that has not been written yet consists only of padding.
  if (bytes.length >= 2 * REGISTER_PAGE_BYTES && bytes.every(isPadding)) {
    const row = ROWS_BY_SCHEMA.get(FRAME.schema) as InspectorRow;
    return inspectRecord(bytes, FRAME.schema, row, { name: '', clusterKey: null });
  }
  const text = decodeFileText(bytes);
  if (parseJson(text) === undefined)
    return buildRejection(
      bytes,
      { exitCode: 69 },
      'is not a flockstep record: it is not valid JSON',
    );
  return buildRejection(
    bytes,
    { exitCode: 69 },
    'is not a flockstep record: it has no "schema" key',
  );
};

const inspectRecord = (
  bytes: Uint8Array,
  record: string,
  row: InspectorRow,
  context: InspectContext,
): Inspection => {
  const { kind } = row;
  const about = { exitCode: 1, record, kind } as const;
  if (bytes.length > row.bytesMax)
    return buildRejection(
      bytes,
      about,
      `damaged ${labelOf(kind)}: the file is too large (the limit is ${row.bytesMax} bytes)`,
    );
  const description = row.describe(bytes, context);
  if (typeof description === 'string')
    return buildRejection(bytes, about, `damaged ${labelOf(kind)}: ${description}`);
  return buildInspection(bytes, { record, kind }, description);
};

/**
 * Rejects a file that exceeds the size limit for its kind, without reading all of it. Returns null
 * if the file must be read.
 *
 * A file of up to EVIDENCE_BYTES_MAX is always read. Any larger flockstep file starts with its
 * schema, so `beginning` is enough to determine which limit applies.
 */
export const inspectSize = (size: number, beginning: Uint8Array): Inspection | null => {
  if (size <= EVIDENCE_BYTES_MAX) return null;
  const file = { length: size };
  const record = detectSchema(beginning) ?? '';
  const row = ROWS_BY_SCHEMA.get(record);
  const { kind = '', bytesMax = EVIDENCE_BYTES_MAX } = row ?? {};
  if (size <= bytesMax) return null;
  const text = `too large (${size} bytes; the limit is ${bytesMax})`;
  return row === undefined
    ? buildRejection(file, { exitCode: 69 }, `is not a flockstep record: ${text}`)
    : buildRejection(
        file,
        { exitCode: 1, record, kind },
        `damaged ${labelOf(kind)}: the file is ${text}`,
      );
};

export const inspect = (bytes: Uint8Array, context: InspectContext): Inspection => {
  const schema = detectSchema(bytes);
  if (schema === null) return inspectSchemaless(bytes, context);
  const row = ROWS_BY_SCHEMA.get(schema);
  if (row === undefined)
    return buildRejection(bytes, { exitCode: 69, record: schema }, unknownSchemaText(schema));
  return inspectRecord(bytes, schema, row, context);
};

/**
 * These tables map the names of file kinds and of facts (the fields of a description) to clearer
 * labels for the text output. `--json` prints the names themselves, which must not change.
 */
const KIND_LABELS: ReadonlyMap<string, string> = new Map([
  ['abort record', 'failure record'],
  ['addition to a job', 'item list'],
  ['cluster lock', 'lock proof file'],
  ['delays of a proof', 'lock proof timings'],
  ['end of an allocation', 'allocation outcome'],
  ['endings of a ledger segment', 'ledger archive'],
  ['entry of the coverage log', 'coverage log'],
  ['evidence', 'lock proof result'],
  ['free lock of a proof', 'spare lock file for the lock proof'],
  ['last list', 'input list summary'],
  ['life of a journal', 'call journal marker'],
  ['journal', 'call journal'],
  ['listing', 'results cache'],
  ['lock of a shard', 'lock file of a ledger shard'],
  ['log', 'command log'],
  ['mark', 'directory marker'],
  ['nodes wanted', 'node count change'],
  ['nonce', 'lock proof test data'],
  ['notes', 'event log'],
  ['order of the inputs', 'input order'],
  ['outbox', 'call outbox'],
  ['overview', 'job progress summary'],
  ['payloads of an exchange', 'barrier data'],
  ['queue', 'cached queue status'],
  ['ranks of an MPI program', 'MPI program status'],
  ['register', 'heartbeat file'],
  ['register of a proof', 'lock proof status'],
  ['renewal manifest', 'lock proof settings'],
  ['request of a user', 'request log'],
  ['retired results', 'summary of a retired job'],
  ['roster record', 'master registration'],
  ['round of a job', 'command record'],
  ['snapshot', 'ledger snapshot'],
  ['sources of a job', 'input sources'],
  ['state of a member', 'group member status'],
  ['state of iterate', '`iterate` checkpoint'],
  ['step of a pipeline', 'pipeline step'],
  ['submission', 'submit record'],
  ['ticket of a batch job', 'batch job record'],
  ['transaction', 'ledger update'],
  ['view', 'member list'],
]);

/** A key of the form `kind/name` applies to one kind of file, and takes precedence. */
const FACT_LABELS: ReadonlyMap<string, string> = new Map([
  ['an item is', 'items identified by'],
  ['begun by', 'started by master'],
  ['campaign', 'totals so far'],
  ['carrier', 'write method'],
  ['client', 'caller'],
  ['columns', 'table columns'],
  ['counted', 'tested'],
  ['decision', 'barrier outcome'],
  ['end', 'end-of-run check'],
  ['exchange', 'current proof'],
  ['failed', 'problem'],
  ['fingerprint', 'checksum'],
  ['from', 'earlier job'],
  ['header', 'session status'],
  ['heartbeat', 'heartbeat count'],
  ['incarnation', 'master ID'],
  ['its word', 'barrier'],
  ['job', 'job ID'],
  ['last', 'last event'],
  ['life', 'restart marker'],
  ['line', 'command'],
  ['line 0', 'heartbeat copy 1'],
  ['line 1', 'heartbeat copy 2'],
  ['list', 'list checksum'],
  ['lock', 'lock type'],
  ['made so far', 'totals so far'],
  ['makes', '--makes'],
  ['master', 'master ID'],
  ['more', 'not shown'],
  ['names', 'caller'],
  ['nonce', 'random value'],
  ['options', 'scheduler options'],
  ['paused afterwards', 'paused after this entry'],
  ['principal', 'caller identity'],
  ['process', 'process ID'],
  ['program', 'protocol'],
  ['records', 'entries by type'],
  ['register', 'heartbeat file'],
  ['rings', 'message to'],
  ['root', 'directory'],
  ['segment', 'ledger segment'],
  ['size', 'file size'],
  ['state of', 'stateful procedures'],
  ['stop', 'asked to stop'],
  ['to be applied', 'pending effects'],
  ['token', 'lease token'],
  ['transcript', 'transcript checksum'],
  ['unfinished', 'problem'],
  ['verdict', 'last outcome'],
  ['verifier', 'signature'],
  ['vote', 'has work left'],
  ['waits in', 'pending operations'],
  ['with', '--with'],
  ['work digest', 'call checksum'],
  ['written by', 'written by master'],
  ['xid', 'call ID'],
  ['abort record/more', 'for help, run'],
  ['call/slots in use', 'delivery'],
  ['job/options', 'options checksum'],
  ['log/more', 'to read it, run'],
  ['register of a proof/its word', 'progress'],
  ['roster record/options', 'options checksum'],
  ['transaction/previous', 'previous update'],
  ['view/previous', 'previous view'],
]);

const labelOf = (kind: string): string => KIND_LABELS.get(kind) ?? kind;

const factLabelOf = (kind: string, name: string): string => {
  const [word, index] = name.split(' ');
  if (kind === 'call' && word === 'step') return `operation ${index}`;
  if (kind === 'reply' && word === 'result' && index !== undefined) return `operation ${index}`;
  return FACT_LABELS.get(`${kind}/${name}`) ?? FACT_LABELS.get(name) ?? name;
};

/** The headline, the aligned facts and the findings. Ends with a newline. */
export const formatInspection = (path: string, inspection: Inspection): string => {
  const {
    kind,
    headline,
    facts,
    findings,
    verdict: validText = 'the record is valid',
  } = inspection;
  const width = Math.max(6, ...facts.map(({ name }) => factLabelOf(kind, name).length)) + 2;
  const verdict =
    findings.length === 0 ? [`  ${validText}`] : findings.map((finding) => `  INVALID: ${finding}`);
  return [
    `${printable(path)}: ${labelOf(kind)}: ${headline}`,
    ...facts.map(({ name, text }) => `  ${factLabelOf(kind, name).padEnd(width)}${text}`),
    ...verdict,
    '',
  ].join('\n');
};
