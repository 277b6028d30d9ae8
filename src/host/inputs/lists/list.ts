/**
 * Opens a list of paths (a file, a pipe or standard input), and resolves its lines to files.
 *
 * Waiting for the writer of a pipe blocks nothing else, and ends when `signal` is aborted. A line
 * resolves to the first candidate path that exists. Paths relative to the list file are tried
 * before those relative to the working directory, and the exact text before the trimmed text.
 */
import { closeSync, constants, createReadStream, fstatSync, openSync } from 'node:fs';
import { isUtf8 } from 'node:buffer';
import { Socket } from 'node:net';
import { dirname, posix } from 'node:path';
import { addAbortSignal, type Readable } from 'node:stream';
import { FlockstepError, storeError, withStoreError } from '../../../base/errors/errors.ts';
import { decodeFileName } from '../../fs/file-names.ts';
import { readListText, type PathListLine } from './lines.ts';
import type { InputSource } from '../files/source.ts';
import { streamOf } from '../copies.ts';
import { workingDirectory } from '../../process/raw-bytes.ts';
import { bytesOfText, escapeRawBytes } from '../../../base/strings/bytes.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { exists } from '../../fs/file-stamp.ts';

/**
 * Opens a named pipe without waiting for a writer. It is wrapped in a socket, as Node does for
 * standard input, so that it is read only when data has arrived or the writer has closed it.
 */
export const openPipe = (path: string): Readable => {
  const descriptor = withStoreError('open', path, () =>
    openSync(path, constants.O_RDONLY | constants.O_NONBLOCK),
  );
  if (fstatSync(descriptor).isFIFO())
    return new Socket({ fd: descriptor, readable: true, writable: false });
  closeSync(descriptor);
  throw new FlockstepError(
    'E_DIRECTORY',
    `cannot read input: the named pipe ${path} was replaced by another kind of file; ` +
      'recreate the pipe and run the command again',
  );
};

export type ListSource = Extract<InputSource, { kind: 'list' | 'pipe' | 'stdin' }>;

export const listNameOf = (source: ListSource): string =>
  source.kind === 'stdin' ? 'standard input' : source.path;

const openList = (source: ListSource): Readable => {
  if (source.kind === 'pipe') return openPipe(source.path);
  if (source.copy !== undefined) return streamOf(source.copy);
  return source.kind === 'stdin' ? source.stream : createReadStream(source.path);
};

/** Reads the whole list. Returns an empty buffer if `signal` is aborted. */
export const readPathList = (
  source: ListSource,
  isNull: boolean,
  signal?: AbortSignal,
): Promise<Buffer> => {
  const stream = openList(source);
  if (signal !== undefined) addAbortSignal(signal, stream);
  return readListText(stream, listNameOf(source), isNull).catch((error: unknown) => {
    ignoreFailure(error);
    if (signal?.aborted === true) return Buffer.alloc(0);
    throw storeError('read', listNameOf(source), error);
  });
};

/**
 * A directory against which relative lines are resolved, and the prefix for the names of those
 * inputs.
 */
interface Base {
  readonly path: string;
  readonly prefix: string;
}

/** The bases of a list, in the order in which they are tried. */
export const basesOf = (source: ListSource): Base[] => {
  const here = { path: workingDirectory(), prefix: '' };
  if (source.kind !== 'list') return [here];
  const beside = { path: posix.resolve(dirname(source.path)), prefix: source.prefix ?? '' };
  return beside.path === here.path ? [beside] : [beside, here];
};

/** A file that a line may name. Both strings are Latin-1, with one character per byte. */
export interface PathCandidate {
  /** The absolute path. */
  readonly path: string;
  /** The name as listed, preceded by the base's prefix. */
  readonly listed: string;
}

const SLASH = 0x2f;
const BLANKS = /^[ \t\r\n]+|[ \t\r\n]+$/g;
const latin1 = (text: string): string => bytesOfText(text).toString('latin1');

/**
 * Yields the ways in which the name in a line may be spelled on disk. The strings are Latin-1, with
 * one character per byte, so that Node's path functions can handle any bytes.
 */
function* spellingsOf({ bytes, hasReturn }: PathListLine): Generator<string> {
  const text = bytes.toString('latin1');
  yield text;
  const trimmed = text.replaceAll(BLANKS, '');
  if (trimmed !== text && trimmed !== '') yield trimmed;
  if (hasReturn) yield `${text}\r`;
}

export const isBlank = ({ bytes }: PathListLine): boolean =>
  bytes.every((byte) => byte === 32 || (byte >= 9 && byte <= 13));

/** Yields the files that a line may name, in the order in which they are tried. */
export function* candidatesOf(
  line: PathListLine,
  bases: readonly Base[],
): Generator<PathCandidate> {
  for (const text of spellingsOf(line)) {
    const isAbsolute = text.startsWith('/');
    for (const { path, prefix } of isAbsolute ? bases.slice(0, 1) : bases)
      yield {
        path: posix.resolve(latin1(path), text),
        listed: isAbsolute ? text : latin1(prefix) + text,
      };
  }
}

/** This many relative lines are tried to find out which bases a list uses. */
const LINES_TRIED = 16;

/**
 * Returns the bases against which the first few relative lines resolve. Unused bases are omitted
 * because the job records each returned one as an input directory, and could later mistake an
 * unused one for a directory that has moved. '/' is always included, for paths outside the other
 * bases.
 */
export const basesUsed = (lines: Iterable<PathListLine>, bases: readonly Base[]): string[] => {
  const used = new Set(['/']);
  let tried = 0;
  for (const line of lines) {
    if (isBlank(line) || line.bytes[0] === SLASH) continue;
    const isThere = (base: Base): boolean =>
      [...candidatesOf(line, [base])].some(({ path }) => exists(Buffer.from(path, 'latin1')));
    used.add(escapeRawBytes(bases.find(isThere)?.path ?? '/'));
    if (++tried === LINES_TRIED) break;
  }
  return [...used];
};

/**
 * Returns the input's name and its path. The path is a Buffer if it is not valid UTF-8, or if the
 * name had to be escaped.
 */
export const fileOfCandidate = ({
  path,
  listed,
}: PathCandidate): { name: string; path: string | Buffer } => {
  const normalized = posix.normalize(listed);
  const name =
    normalized.length > 1 && normalized.endsWith('/') ? normalized.slice(0, -1) : normalized;
  const { text, isExact } = decodeFileName(Buffer.from(name, 'latin1'));
  const bytes = Buffer.from(path, 'latin1');
  return { name: text, path: isExact && isUtf8(bytes) ? bytes.toString('utf8') : bytes };
};
