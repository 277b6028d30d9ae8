/**
 * The published result of one attempt: `results/<2 hex>/<item>.json` in the output directory.
 *
 * The record is sealed, meaning that it ends with its own digest. It lists everything that belongs
 * to the result, and refers to file contents by digest. It holds no host path except the name under
 * which the input was listed.
 *
 * The record holds the beginning of each output stream. `truncated` means that there was more, and
 * `file` identifies a stored file with more of the stream. `bytes` and `sha256` cover the whole
 * stream.
 */
import { openRecord, sealedDigest, sealRecord, type Opened } from './envelope.ts';
import type { AttemptResult, Lease } from './items/item.ts';
import { isResult, RESULT, type Result } from './generated/result.ts';
import { lastLineOfCut, tailOf } from './output-cut.ts';
import { StageLayout } from './output-layout.ts';
import { lastLine } from '../strings/error-text.ts';
import { parseJson } from '../strings/json.ts';
import { unlessFailing } from '../errors/expected-failures.ts';

export { RESULT, type Result };

/**
 * The size limit for a result record. It allows for the digests and attributes of OUTPUT_FILES_MAX
 * files (180 MiB), their names (RESULT_NAMES_BYTES_MAX), the item's parameters, and the beginnings
 * of both output streams (0.4 MiB each, because JSON escaping can turn one byte into six).
 */
export const RESULT_BYTES_MAX = 320 * 1024 * 1024;
/** The limit for all file names of one result, in JSON. */
export const RESULT_NAMES_BYTES_MAX = 96 * 1024 * 1024;

/**
 * The largest `--results table` file that readers accept. Writers start a new file at a quarter of
 * this size.
 */
export const TABLE_BYTES_MAX = 1024 * 1024 * 1024;

/**
 * The details of an execution needed to build its record. CommandResult (base/ports/workers.ts)
 * satisfies this interface.
 */
export interface Execution {
  readonly exitStatus: number | null;
  readonly signal: string | null;
  readonly timedOut: boolean;
  readonly durationMs: number;
  readonly stdout: ContentName & { readonly truncated: boolean };
  readonly stderr: ContentName & { readonly truncated?: boolean };
  /** The part of the stream that the record will hold. */
  readonly stdoutBase64: string;
  readonly stderrBase64?: string;
  /** The subdirectories of {out} that the record lists. */
  readonly directories?: Result['directories'];
}

const STRICT_UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Returns text if the bytes are valid UTF-8, and otherwise base64. */
export const textOrBase64 = (
  bytes: Uint8Array,
):
  | { readonly text: string; readonly base64: null }
  | { readonly text: null; readonly base64: string } => {
  const text = unlessFailing(() => STRICT_UTF8.decode(bytes));
  return text === null
    ? { text, base64: Buffer.from(bytes).toString('base64') }
    : { text, base64: null };
};

/** Length of the longest prefix of `bytes` that does not end inside a UTF-8 sequence. */
export const wholeCharactersLength = (bytes: Uint8Array): number => {
  for (let back = 1; back <= 3 && back <= bytes.length; back++) {
    const byte = bytes[bytes.length - back] as number;
    if ((byte & 0b1100_0000) === 0b1000_0000) continue;
    const needed = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : byte >= 0xc0 ? 2 : 1;
    return needed > back ? bytes.length - back : bytes.length;
  }
  return bytes.length;
};

/**
 * Identifies a file in the content-addressed store, such as a stream that is too long for its
 * record.
 */
export interface ContentName {
  readonly sha256: string;
  readonly bytes: number;
}

/**
 * Decodes the part of a stream that goes into the record. If the stream was truncated (`isCut`) in
 * the middle of a character, drops that character, so that the output can still be stored as text.
 */
const decodeStoredOutput = (base64: string, isCut: boolean): ReturnType<typeof textOrBase64> => {
  const kept = Buffer.from(base64, 'base64');
  const endsAtCut = isCut && tailOf(kept) === null;
  return textOrBase64(endsAtCut ? kept.subarray(0, wholeCharactersLength(kept)) : kept);
};

/** Copies the `keys` that are defined in `attempt` into `picked`, and returns `picked`. */
const pick = <K extends keyof AttemptResult>(
  attempt: Partial<Pick<AttemptResult, K>> | undefined,
  keys: readonly K[],
  picked: Partial<Pick<AttemptResult, K>> = {},
): Pick<AttemptResult, K> => {
  for (const key of keys) if (attempt?.[key] !== undefined) picked[key] = attempt[key];
  return picked as Pick<AttemptResult, K>;
};

/** The keys shared by an attempt and its result: `attemptDetails` in schemas/shared.json. */
const DETAIL_KEYS = [
  'origin',
  'leftoversKilled',
  'suspendedMs',
  'usage',
  'cause',
  'resources',
  'programs',
  'namedFiles',
  'made',
  'paths',
  'inputChanged',
  'watchedNs',
] as const;

export interface ResultParts {
  readonly epoch: string;
  readonly lease: Pick<Lease, 'item' | 'name' | 'token' | 'parent' | 'parameters'>;
  readonly result: Execution;
  /** The details of the attempt, which the ledger also stores. */
  readonly attempt?: AttemptResult;
  /** The stored files of the streams that are too long for the record. */
  readonly streams?: { readonly stdout: ContentName | null; readonly stderr: ContentName | null };
  /** Why the item failed. */
  readonly reason?: string;
  /** The files that the command left in {out}. */
  readonly files: readonly Readonly<ResultFile>[];
}

type ResultFile = Result['files'][number];

/**
 * Joins `directory` and the exact name of a file in {out}. Returns a Buffer if the name is not
 * valid UTF-8.
 */
export const pathOfFile = (
  directory: string,
  { name, nameBase64 }: Pick<ResultFile, 'name' | 'nameBase64'>,
): string | Buffer =>
  nameBase64 === undefined
    ? `${directory}/${name}`
    : Buffer.concat([Buffer.from(`${directory}/`), Buffer.from(nameBase64, 'base64')]);

/** The files that a result refers to, with their paths in the attempt's staging directory. */
export const stagedFilesOf = (
  result: Result,
  stages = new StageLayout(result.epoch),
): { path: string | Buffer; sha256: string; bytes: number }[] => {
  const { item, token, files } = result;
  const out = stages.out(item, token);
  return [
    ...files.map((file) => ({
      path:
        file.link === true ? `${stages.links(item, token)}/${file.sha256}` : pathOfFile(out, file),
      sha256: file.sha256,
      bytes: file.bytes,
    })),
    ...(['stdout', 'stderr'] as const).flatMap((stream) => {
      const { file } = result[stream];
      return file === undefined ? [] : [{ path: stages.stream(item, token, stream), ...file }];
    }),
  ];
};

/** A serialized result record and its parsed form. */
export interface BuiltResult {
  readonly record: Uint8Array;
  readonly value: Result;
}

/** Builds a result record and appends its digest. */
export const sealResult = (parts: ResultParts): BuiltResult => {
  const { epoch, lease, result, files, attempt, streams, reason } = parts;
  const { parent = null, parameters } = lease;
  const { stderrBase64 } = result;
  const truncated = result.stderr.truncated === true;
  const fileOf = (stream: ContentName | null | undefined) =>
    stream === null || stream === undefined ? {} : { file: { ...stream } };
  const body: Omit<Result, 'digest'> = {
    schema: 'flockstep-result-v4',
    epoch,
    item: lease.item,
    name: lease.name,
    token: lease.token,
    exitStatus: result.exitStatus,
    signal: result.signal,
    timedOut: result.timedOut,
    durationMs: Math.round(result.durationMs),
    stdout: {
      bytes: result.stdout.bytes,
      sha256: result.stdout.sha256,
      truncated: result.stdout.truncated,
      ...decodeStoredOutput(result.stdoutBase64, result.stdout.truncated),
      ...fileOf(streams?.stdout),
    },
    stderr: {
      bytes: result.stderr.bytes,
      sha256: result.stderr.sha256,
      ...(stderrBase64 === undefined
        ? {}
        : {
            truncated,
            ...decodeStoredOutput(stderrBase64, truncated),
            ...fileOf(streams?.stderr),
          }),
    },
    files: files.map(({ name, sha256, bytes, link, nameBase64, mode, modifiedUs }) => ({
      name,
      sha256,
      bytes,
      ...(link === undefined ? {} : { link }),
      ...(nameBase64 === undefined ? {} : { nameBase64 }),
      ...(mode === undefined || modifiedUs === undefined ? {} : { mode, modifiedUs }),
    })),
    ...(result.directories === undefined ? {} : { directories: result.directories }),
    ...(parent === null ? {} : { parent }),
    ...(parameters === undefined ? {} : { parameters }),
    ...(attempt === undefined ? {} : { content: attempt.content ?? lease.item }),
    ...pick(attempt, ['attempts', 'startedAt', 'host', 'worker', 'finding']),
    ...pick(attempt, DETAIL_KEYS),
    ...(reason === undefined ? {} : { reason }),
  };
  const record = sealRecord(body);
  return { record, value: Object.assign(body, { digest: sealedDigest(record) }) };
};

/**
 * Converts a result back into arguments for `sealResult`, to build another record with the same
 * output.
 */
export const partsOfResult = (record: Result): Omit<ResultParts, 'lease'> => {
  const { epoch, stdout, stderr, files } = record;
  const hasStderr = stderr.truncated !== undefined;
  return {
    epoch,
    files,
    streams: { stdout: stdout.file ?? null, stderr: stderr.file ?? null },
    result: {
      ...record,
      stdoutBase64: inlineBytesOf(stdout).toString('base64'),
      ...(hasStderr && { stderrBase64: inlineBytesOf(stderr).toString('base64') }),
    },
  };
};

/** Like `sealResult`, but returns only the serialized record. */
export const buildResult = (parts: ResultParts): Uint8Array => sealResult(parts).record;

/** Parses a record, and verifies its digest and schema. */
export const openResult = (bytes: Uint8Array): Opened<Result> => openRecord(bytes, RESULT);

const NEWLINE = 0x0a;

/** Yields each line of a `--results table` file with its newline. Omits an incomplete last line. */
export function* linesOfTable(bytes: Uint8Array): Generator<Uint8Array> {
  for (let start = 0; ;) {
    const end = bytes.indexOf(NEWLINE, start) + 1;
    if (end === 0) return;
    yield bytes.subarray(start, end);
    start = end;
  }
}

/**
 * Parses a result stored inline in a ledger transaction, or returns null if it is invalid. Its
 * digest is not checked, because the transaction's digest covers it.
 */
export const parseInlineResult = (sealed: string): Result | null => {
  const value = parseJson(sealed);
  return isResult(value) ? value : null;
};

/**
 * The stream that summarises an attempt: standard error if the attempt failed and wrote any, else
 * standard output.
 */
export const summaryStreamOf = (result: Result): Result['stdout'] | Result['stderr'] =>
  result.reason === undefined || result.stderr.bytes === 0 ? result.stdout : result.stderr;

/** The part of an output that the record itself holds. */
export const inlineBytesOf = ({ text, base64 }: Result['stdout' | 'stderr']): Buffer =>
  typeof text === 'string' ? Buffer.from(text) : Buffer.from(base64 ?? '', 'base64');

/**
 * The last line of `summaryStreamOf(result)`, or '' if the stream is empty or its end is not in the
 * record.
 */
export const lastLineOfResult = (result: Result): string => {
  const { truncated = false, text, base64 } = summaryStreamOf(result);
  if (!truncated) return lastLine(text ?? Buffer.from(base64 ?? '', 'base64').toString('utf8'));
  return lastLineOfCut(inlineBytesOf(summaryStreamOf(result)));
};

const ATTEMPT_KEYS = [
  'worker',
  'attempts',
  'startedAt',
  'finding',
  'host',
  'parameters',
  ...DETAIL_KEYS,
] as const;

/** Converts a result record to the shorter summary of the attempt that the ledger stores. */
export const attemptIn = (result: Result): AttemptResult => {
  const { exitStatus, signal, durationMs, stdout, stderr, timedOut, name, item, content } = result;
  const attempt: AttemptResult = {
    exitStatus,
    signal,
    durationMs,
    stdout: { bytes: stdout.bytes, sha256: stdout.sha256 },
    stderr: { bytes: stderr.bytes, sha256: stderr.sha256 },
  };
  pick(result, ATTEMPT_KEYS, attempt);
  if (timedOut) attempt.timedOut = true;
  if (name !== null) attempt.name = name;
  if (content !== undefined && content !== item) attempt.content = content;
  return attempt;
};

/** Whether only a part of the stream is stored, in the record or in a file. */
export const isCut = ({ file, truncated, sha256 }: Result['stdout' | 'stderr']): boolean =>
  truncated === true && file?.sha256 !== sha256;
