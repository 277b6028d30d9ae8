/**
 * Copies of lists and tables that are read in place of their files. The file's own path still
 * decides the names and origins of the items, and appears in messages.
 */
import { resolve } from 'node:path';
import { Readable } from 'node:stream';

export interface Copy {
  readonly sha256: string;
  /** Throws if the copy is missing or damaged. */
  readonly read: () => Buffer;
}

/** The key is the path of the original, as the options name it. '-' is standard input. */
export type Copies = ReadonlyMap<string, Copy>;

/** The readers check the length of lines between chunks, so these must be as small as a file's. */
const CHUNK_BYTES = 64 * 1024;

const keyOf = (path: string): string => (path === '-' ? path : resolve(path));

export const copyOf = (copies: Copies | undefined, path: string): Copy | undefined =>
  [...(copies ?? [])].find(([name]) => keyOf(name) === keyOf(path))?.[1];

function* chunksOf(bytes: Buffer): Generator<Buffer> {
  for (let start = 0; start < bytes.length; start += CHUNK_BYTES)
    yield bytes.subarray(start, start + CHUNK_BYTES);
}

export const streamOf = (copy: Copy): Readable => Readable.from(chunksOf(copy.read()));
