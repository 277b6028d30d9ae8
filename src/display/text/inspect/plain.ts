/**
 * Defines how `inspect` describes files other than sealed (digest-protected) records. These include
 * the file that marks a coordination directory, a master's command log and event log ("notes"),
 * lock files, and the message payloads that masters exchange.
 */
import { layout } from '../../../base/records/layout.ts';
import { createHash } from 'node:crypto';
import { contentDigest } from '../../../base/records/content.ts';
import { isDirectory } from '../../../base/records/generated/directory.ts';
import { openRecord } from '../../../base/records/envelope.ts';
import { SNAPSHOT } from '../../../base/records/generated/snapshot.ts';
import { BINARY, TEXT } from '../../../base/records/items/snapshot-forms.ts';
import { STORED_LISTING } from '../../../base/records/generated/stored-listing.ts';
import { isLogIndex } from '../../../base/records/generated/log-index.ts';
import { isLogRecord, type LogRecord } from '../../../base/records/generated/log-record.ts';
import { isMpiRanks } from '../../../base/records/generated/mpi-ranks.ts';
import { isMemberState } from '../../../base/records/generated/member-state.ts';
import { isNote, type Note } from '../../../base/records/generated/note.ts';
import {
  fact,
  short,
  tally,
  type InspectContext,
  type Description,
} from '../../../base/records/inspection.ts';
import { plural } from '../../../base/strings/words.ts';
import { parseJson } from '../../../base/strings/json.ts';

export const decodeFileText = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('utf8');

/**
 * Describes the file that marks a coordination directory. Here and below, a string result is the
 * reason why the file is damaged.
 */
export const describeMarker = (bytes: Uint8Array): Description | string => {
  const text = decodeFileText(bytes);
  const mark = parseJson(text);
  return isDirectory(mark) && text === `${JSON.stringify(mark)}\n`
    ? { headline: 'shows that this directory belongs to flockstep' }
    : 'unexpected content';
};

const PROGRAM_STATES = {
  computes: 'computing',
  waits: 'waiting',
  stopped: 'suspended by a signal',
} as const;

export const describeMemberState = (bytes: Uint8Array): Description | string => {
  const state = parseJson(decodeFileText(bytes));
  if (!isMemberState(state)) return 'it does not match its schema';
  const waits = state.waits.map(({ type, name }) => name ?? type).join(', ');
  return {
    headline: `the program of rank ${state.rank} is ${PROGRAM_STATES[state.program]}`,
    facts: [waits !== '' && fact('waits in', waits)],
  };
};

export const describeMpiRanks = (bytes: Uint8Array): Description | string => {
  const ranks = parseJson(decodeFileText(bytes));
  if (!isMpiRanks(ranks)) return 'it does not match its schema';
  return {
    headline:
      ranks.masters === 1
        ? 'describes the ranks hosted by the only master'
        : `describes the ranks hosted by one of the ${ranks.masters} masters`,
    facts: ranks.lines.map((line, index) =>
      fact(ranks.hasFailed && index === 0 ? 'failure' : 'ranks', line),
    ),
  };
};

/**
 * Parses an append-only file with one JSON record per line, and returns the valid records as
 * `whole`. An unterminated last line is not an error, because the write may still be in progress.
 */
const parseAppendOnly = <T extends { readonly kind: string }>(
  bytes: Uint8Array,
  isRecord: (value: unknown) => value is T,
): { readonly whole: readonly T[] } & Required<Pick<Description, 'facts' | 'findings'>> => {
  const lines = decodeFileText(bytes).split('\n');
  const rest = lines.pop() ?? '';
  const records = lines.map(parseJson);
  const whole = records.filter((record): record is T => isRecord(record));
  const damaged = records.length - whole.length;
  return {
    whole,
    facts: [
      fact('records', whole.length === 0 ? 'none' : tally(whole.map(({ kind }) => `"${kind}"`))),
      rest !== '' && fact('last line', 'incomplete: still being written, or truncated'),
    ],
    findings: damaged === 0 ? [] : [`${plural(damaged, 'line')} cannot be read`],
  };
};

export const describeLog = (bytes: Uint8Array): Description => {
  const { whole, facts, findings } = parseAppendOnly<LogRecord>(bytes, isLogRecord);
  const starts = whole.filter(({ kind }) => kind === 'start').length;
  const headline = `output of ${plural(starts, 'attempt')} that one master started`;
  return { headline, facts: [...facts, fact('more', 'flockstep logs ITEM')], findings };
};

export const describeLogIndex = (bytes: Uint8Array): Description => {
  const lines = decodeFileText(bytes).split('\n').slice(0, -1);
  const parts = lines.map(parseJson).filter((part) => isLogIndex(part));
  const items = new Set(parts.flatMap((part) => part.items.map(({ item }) => item)));
  const damaged = lines.length - parts.length;
  return {
    headline: `locates the output of ${plural(items.size, 'item')} in a master's command log`,
    findings: damaged === 0 ? [] : [`${plural(damaged, 'line')} cannot be read`],
  };
};

/** Describes the cache of the rows that `results` prints: a header line, followed by the rows. */
export const describeListing = (bytes: Uint8Array): Description | string => {
  const headerBytes = bytes.indexOf(0x0a) + 1;
  const opened = openRecord(bytes.subarray(0, headerBytes), STORED_LISTING);
  if (!opened.ok) return opened.reason;
  const { shards, sha256 } = opened.value;
  if (contentDigest(bytes.subarray(headerBytes)) !== sha256) return 'its checksum does not match';
  const transactions = shards.reduce((sum, { number }) => sum + number, 0);
  return {
    headline:
      `the rows that \`flockstep results\` lists, ` +
      `as of ${plural(transactions, 'ledger update')}`,
  };
};

/**
 * Describes a snapshot: the saved state of all items in a ledger shard. Two related formats have
 * the same header and are also handled here. A delta holds only the items that changed, and an
 * image is a snapshot in binary form.
 */
export const describeSnapshot = (bytes: Uint8Array): Description | string => {
  const headerBytes = bytes.indexOf(0x0a) + 1;
  const opened = openRecord(bytes.subarray(0, headerBytes), SNAPSHOT);
  if (!opened.ok) return opened.reason;
  const { shard, number, since, sha256 } = opened.value;
  const body = Buffer.from(
    bytes.buffer,
    bytes.byteOffset + headerBytes,
    bytes.length - headerBytes,
  );
  const isIntact = [TEXT, BINARY].some((form) => {
    const sum = createHash('sha256');
    let start = 0;
    while (start < body.length) start = form.read(body, start, sum)?.end ?? Infinity;
    return start === body.length && sum.digest('hex') === sha256;
  });
  if (!isIntact) return 'its checksum does not match';
  const what = since === undefined ? 'all items' : 'the recently changed items';
  return { headline: `the state of ${what} in shard ${shard}, as of ledger update ${number}` };
};

export const describeNotes = (bytes: Uint8Array): Description => {
  const { whole, facts, findings } = parseAppendOnly<Note>(bytes, isNote);
  const last = whole.at(-1);
  return {
    headline: `one master recorded ${plural(whole.length, 'event')}`,
    facts: [...facts, last !== undefined && fact('last', last.text)],
    findings,
  };
};

/** The content of a lock file that the lock proof uses. Captures the file's ID. */
const CLUSTER_LOCK = /^symcc-cross-host-lock-v1\n([0-9a-f]{64})\n$/;

/** The names of the empty files in a job, other than lock files (see `layout`). */
const EMPTY_MARKER = /^(?:\.keep|marks-kept|no-versions|[0-9]+\.tool\.[0-9a-f]+)$/;

/** Returns a problem if the content does not match `digest`, which comes from the file's name. */
const checkName = (bytes: Uint8Array, digest: string | undefined): string[] =>
  contentDigest(bytes) === digest
    ? []
    : ['the contents no longer match the checksum in the file name'];

/** Describes a file that has no schema. Returns null if it is not a flockstep file. */
export const describeSchemaless = (
  bytes: Uint8Array,
  context: InspectContext,
): { readonly kind: string; readonly description: Description } | null => {
  const text = bytes.length > 4096 ? '' : decodeFileText(bytes);
  const identity = CLUSTER_LOCK.exec(text)?.[1];
  if (identity !== undefined) {
    const headline = `masters lock this file to test locking across hosts (ID ${short(identity)})`;
    return { kind: 'cluster lock', description: { headline } };
  }
  if (bytes.length === 0 && /^(cluster\.[0-9]+\.free-|[0-9]+\.)[0-9]+\.lock$/.test(context.name)) {
    const headline = 'empty, as expected (the file is used only for locking)';
    const kind = context.name.startsWith('cluster') ? 'free lock of a proof' : 'lock of a shard';
    return { kind, description: { headline } };
  }
  if (bytes.length === 0 && EMPTY_MARKER.test(context.name)) {
    const headline = 'empty, as expected (its path records a fact about the job)';
    return { kind: 'empty marker', description: { headline } };
  }
  if (context.name === layout.salt) {
    const headline = 'random bytes that keep the digests of environment variables private';
    return { kind: 'salt', description: { headline } };
  }
  const [, selection, digestInName] = /^([0-9]+)\.([0-9a-f]{64})$/.exec(context.name) ?? [];
  if (digestInName !== undefined && /^\[[0-9]/.test(decodeFileText(bytes.subarray(0, 2)))) {
    const headline = `records the input order for version ${selection} of the job's selection`;
    return {
      kind: 'order of the inputs',
      description: { headline, findings: checkName(bytes, digestInName) },
    };
  }
  const digest = /^([0-9a-f]{64})\.json$/.exec(context.name)?.[1];
  const value = digest === undefined ? undefined : parseJson(decodeFileText(bytes));
  if (!Array.isArray(value)) return null;
  const names = value.map((payload: unknown) =>
    typeof payload === 'object' && payload !== null && 'schema' in payload
      ? String(payload.schema).slice(0, 64)
      : 'of unspecified format',
  );
  return {
    kind: 'payloads of an exchange',
    description: {
      headline: `${plural(names.length, 'message')}, one per master (${tally(names)})`,
      findings: checkName(bytes, digest),
    },
  };
};
