/** Finds the pickle files in `python/` that a Python call needs in order to run. */
import { join } from 'node:path';
import { readFilePart } from '../../host/fs/read.ts';
import type { Parameters } from '../../base/records/items/item.ts';
import {
  pythonCallOf,
  pickleNameIn,
  PYTHON_DIRECTORY,
} from '../../base/records/items/python-call.ts';

/** In a pickle, this text precedes the file name of an array that several calls share. */
export const ARRAY_PREFIX = 'flockstep-array:';

/**
 * Matches a reference from one pickle to another file: an initializer or a shared array. A function
 * is pickled as a dictionary with an `initializer` entry. The bytes after that key are the protocol
 * 4 opcodes that introduce a 32-character string.
 */
const REFERENCE = new RegExp(`(initializer\x94\x8c |${ARRAY_PREFIX})([0-9a-f]{32})`, 'g');
const CHUNK_BYTES = 1024 * 1024;
/** Chunks overlap by more than the length of a reference, so that none is missed at a boundary. */
const OVERLAP_BYTES = 64;

type Role = 'function' | 'arguments' | 'initializer' | 'shared array';

export class InputPickles {
  /** The role of each file found so far, by file name. */
  readonly roles = new Map<string, Role>();
  private readonly directory: string;

  constructor(output: string) {
    this.directory = join(output, PYTHON_DIRECTORY);
  }

  /**
   * Yields the files that the call needs, except those already yielded for another call. The call's
   * arguments are either the name of a pickle file, an inline JSON array, or an inline pickle in
   * base64. Only pickles can refer to further files.
   */
  *findNewFiles(input: { readonly parameters?: Parameters | undefined }): Generator<string> {
    const call = pythonCallOf(input);
    if (call === null) return;
    yield* this.withReferences(call.function, 'function');
    const name = pickleNameIn(call.arguments);
    if (name !== undefined) yield* this.withReferences(name, 'arguments');
    else if (!call.arguments.startsWith('['))
      yield* this.referencesIn(Buffer.from(call.arguments, 'base64'));
  }

  private *withReferences(name: string, role: Role): Generator<string> {
    if (this.roles.has(name)) return;
    this.roles.set(name, role);
    yield name;
    if (role === 'shared array') return;
    for (let offset = 0; ; offset += CHUNK_BYTES - OVERLAP_BYTES) {
      const chunk =
        readFilePart(join(this.directory, name), offset, CHUNK_BYTES) ?? Buffer.alloc(0);
      yield* this.referencesIn(chunk);
      if (chunk.length < CHUNK_BYTES) return;
    }
  }

  private *referencesIn(bytes: Uint8Array): Generator<string> {
    for (const [, kind, name] of Buffer.from(bytes).toString('latin1').matchAll(REFERENCE))
      yield* this.withReferences(
        name as string,
        kind === ARRAY_PREFIX ? 'shared array' : 'initializer',
      );
  }
}
