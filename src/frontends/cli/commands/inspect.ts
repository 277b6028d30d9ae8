/**
 * Implements `inspect FILE…`: reads each file and prints its description
 * (display/text/inspect/inspect.ts).
 *
 * It never writes, opens only regular files, and reads no more than the maximum size of a record.
 * An unreadable file does not prevent the others from being inspected. A record that is being
 * written may be reported as invalid.
 */
import { readSync, realpathSync, statSync, type Stats } from 'node:fs';
import { basename, resolve } from 'node:path';
import {
  errnoOf,
  isFlockstepError,
  messageOf,
  refuseUsage,
  storeError,
} from '../../../base/errors/errors.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { readClusterKey } from '../../../host/fs/cluster-key.ts';
import { readRegularFile } from '../../../host/fs/read.ts';
import {
  inspect,
  inspectSize,
  formatInspection,
  type Inspection,
} from '../../../display/text/inspect/inspect.ts';
import { printable } from '../../../base/strings/words.ts';
import { assertValid } from '../../../base/records/envelope.ts';
import {
  INSPECTION,
  type Inspection as InspectionRecord,
} from '../../../base/records/generated/inspection.ts';
import { printData, printJson, printMessage } from '../../terminal/output.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { mostSevere } from '../../terminal/exit-statuses.ts';
import { readHead } from '../../../host/fs/tail.ts';
import { INSPECT_BYTES_MAX } from '../../../display/text/inspect/rows.ts';

type FileRecord = InspectionRecord['files'][number];

const EXIT_UNREADABLE = 69;

/** The message for a path that is not a regular file; null if it is one. */
const fileTypeProblem = (status: Stats): string | null => {
  if (status.isFile()) return null;
  if (status.isDirectory()) return 'is a directory; `flockstep verify DIR` checks a whole job';
  if (status.isFIFO()) return 'is a pipe; use - to read standard input';
  return 'is not a regular file';
};

const BEGINNING_BYTES = 4096;

/**
 * Returns the file's bytes, or an error message. If the file's size and first bytes already
 * determine the result, returns that `Inspection` without reading the rest. Follows symbolic links,
 * because the user typed the path.
 */
const readFileAt = (path: string): Uint8Array | Inspection | string => {
  try {
    const real = realpathSync(path);
    const status = statSync(real);
    const problem = fileTypeProblem(status);
    if (problem !== null) return problem;
    if (status.size > INSPECT_BYTES_MAX)
      return `is too large to be a record (${status.size} bytes; the limit is ${INSPECT_BYTES_MAX})`;
    const earlyResult = inspectSize(status.size, readHead(real, BEGINNING_BYTES));
    return earlyResult ?? readRegularFile(real, INSPECT_BYTES_MAX) ?? 'no longer exists';
  } catch (error) {
    ignoreFailure(error);
    const errno = errnoOf(error);
    if (errno === 'ENOENT') return 'does not exist';
    if (errno === 'ENOTDIR') return 'a component of the path is not a directory';
    if (errno === 'ELOOP') return 'too many levels of symbolic links';
    const failure = isFlockstepError(error) ? error : storeError('read', path, error);
    return `cannot be read: ${failure.message}`;
  }
};

const CHUNK_BYTES = 64 * 1024;

/** Like `readFileAt`, but for standard input. */
const readStandardInput = (): Uint8Array | Inspection | string => {
  const chunks: Buffer[] = [];
  let total = 0;
  const chunk = Buffer.alloc(CHUNK_BYTES);
  for (;;) {
    try {
      const count = readSync(0, chunk, 0, chunk.length, null);
      if (count === 0) return Buffer.concat(chunks);
      total += count;
      if (total > INSPECT_BYTES_MAX)
        return `is too large to be a record (the limit is ${INSPECT_BYTES_MAX} bytes)`;
      chunks.push(Buffer.from(chunk.subarray(0, count)));
      const earlyResult = inspectSize(total, chunks[0] ?? chunk);
      if (earlyResult !== null) return earlyResult;
    } catch (error) {
      ignoreFailure(error);
      const errno = errnoOf(error);
      if (errno === 'EOF') return Buffer.concat(chunks);
      if (errno === 'EISDIR') return 'is a directory';
      // EAGAIN means that another process made the terminal or pipe non-blocking, so retry.
      if (errno !== 'EAGAIN') return `cannot be read: ${messageOf(error)}`;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
    }
  }
};

const unreadable = (path: string, why: string): FileRecord => ({
  path,
  exitCode: EXIT_UNREADABLE,
  bytes: null,
  record: '',
  kind: '',
  headline: printable(why),
  facts: [],
  findings: [printable(why)],
});

interface InspectedFile {
  readonly record: FileRecord;
  /**
   * The description to print. Null if the file could not be read or parsed, in which case
   * `record.headline` gives the reason.
   */
  readonly text: string | null;
}

const inspectFile = (path: string, clusterKey: Uint8Array | null): InspectedFile => {
  const read = path === '-' ? readStandardInput() : readFileAt(resolve(path));
  if (typeof read === 'string') return { record: unreadable(path, read), text: null };
  const name = path === '-' ? '' : basename(path);
  const inspection = read instanceof Uint8Array ? inspect(read, { name, clusterKey }) : read;
  const { isParsed, verdict: _, facts, findings, ...rest } = inspection;
  const record = { path, ...rest, facts: [...facts], findings: [...findings] };
  return { record, text: isParsed ? formatInspection(path, inspection) : null };
};

const errorLineOf = ({ path, headline }: FileRecord): string =>
  `flockstep: ${path === '-' ? 'standard input' : printable(path)}: ${headline}\n`;

export const inspectFiles = async ({ operands, values }: Parsed): Promise<number> => {
  if (operands.filter((path) => path === '-').length > 1)
    refuseUsage('standard input (-) can be read only once');
  if (operands.includes(''))
    refuseUsage('a FILE argument is an empty string; give a path, or - for standard input');
  const keyPath = values['cluster-key'];
  const clusterKey = keyPath === undefined ? null : readClusterKey(resolve(keyPath));
  const files: FileRecord[] = [];
  for (const [index, path] of operands.entries()) {
    const { record, text } = inspectFile(path, clusterKey);
    files.push(record);
    if (values.json === true) continue;
    if (text === null) await printMessage(errorLineOf(record));
    else await printData(`${index === 0 ? '' : '\n'}${text}`);
  }
  const exitCode = mostSevere(files.map((file) => file.exitCode));
  const record: InspectionRecord = {
    schema: 'flockstep-inspection-v1',
    exitCode,
    files: files as InspectionRecord['files'],
  };
  assertValid(record, INSPECTION);
  if (values.json === true) await printJson(record);
  return exitCode;
};
