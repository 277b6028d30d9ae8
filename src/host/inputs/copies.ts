/**
 * Stored copies of input lists and tables, which are read instead of the original files. The
 * original's path still determines the names and identities of the items, and appears in messages.
 */
import { resolve } from 'node:path';
import { Readable } from 'node:stream';

export interface Copy {
  readonly sha256: string;
  /** Throws if the copy is missing or damaged. */
  readonly read: () => Buffer;
}

/** Copies by the path of their original, as given in the options. '-' is standard input. */
export type Copies = ReadonlyMap<string, Copy>;

/**
 * Matches the chunk size of a file stream, because readers check line lengths only between chunks.
 */
const CHUNK_BYTES = 64 * 1024;

const keyOf = (path: string): string => (path === '-' ? path : resolve(path));

export const copyOf = (copies: Copies | undefined, path: string): Copy | undefined =>
  [...(copies ?? [])].find(([name]) => keyOf(name) === keyOf(path))?.[1];

function* chunksOf(bytes: Buffer): Generator<Buffer> {
  for (let start = 0; start < bytes.length; start += CHUNK_BYTES)
    yield bytes.subarray(start, start + CHUNK_BYTES);
}

export const streamOf = (copy: Copy): Readable => Readable.from(chunksOf(copy.read()));
