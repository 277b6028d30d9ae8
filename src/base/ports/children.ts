/**
 * The children of executions on the worker's host: where an executor writes them, and what they
 * cover. Nothing here writes to the shared disk.
 */
import type { Examination, SanitizerCrash } from '../records/exploration/bugs.ts';
import type { Finding, Measurement } from '../records/exploration/features.ts';
import type { Assignment } from './workers.ts';

export interface LocalFile {
  readonly name: string;
  /** On this host. */
  readonly path: string;
  /** A fuzzer or an earlier build has crashed on it, so it is run again even if it measures well. */
  readonly suspected?: Finding;
  /** It is a stored crash, so an examination that is in doubt leaves it `unexamined`. */
  readonly isStored?: true;
  /** The variables of the stored crash. The examination tries them before those of this run. */
  readonly variables?: readonly string[];
}

export interface MeasuredFile extends LocalFile, Measurement {
  /** SHA-256. */
  readonly content: string;
  readonly bytes: number;
  /** The file is the input of the execution, not one of its children. */
  readonly isInput: boolean;
  /**
   * Present if there is a coverage build, and the file has crashed it or is suspected. A suspected
   * file has a `finding` only if it has crashed or hung on this host.
   */
  readonly examination?: Examination;
}

export interface Batch {
  /** Each content once. The paths are valid until the directory is removed. */
  readonly files: readonly MeasuredFile[];
  /** Files that were left out: known, repeated, too large or unreadable. */
  readonly skipped: number;
}

/** The reason why the files could not be measured. */
export interface Unmeasured {
  readonly failed: string;
  /** See `CommandResult.isOfHost`. */
  readonly isOfHost?: true;
}

/** The files on which the sanitizer build has crashed. The key is the file's path. */
export type Sanitized = ReadonlyMap<string, SanitizerCrash>;

/** Without `copy`, the executor gets the input itself. */
export type CopiedInput = { readonly copy?: string } | { readonly refusal: string };

export type IsKnown = (content: string) => boolean;

export interface ChildrenPort {
  /** The {out} of the batch with this name. Creates nothing. */
  outOf(batch: string): string;
  /** Copies the file `path` for the executor, which may change it. The copy lasts until `remove`. */
  copyInput?(batch: string, path: string): Promise<CopiedInput>;
  /** Creates {out}, and adds what the engine needs to the assignment. */
  equip(batch: string, worker: number, assignment: Assignment): Assignment;
  /** Measures the files in {out}, after `input` if there is one, as it was before the execution. */
  collect(batch: string, input: LocalFile | null, isKnown: IsKnown): Promise<Batch | Unmeasured>;
  /** Measures copies of files that lie elsewhere. */
  measure(
    batch: string,
    files: readonly LocalFile[],
    isKnown: IsKnown,
  ): Promise<Batch | Unmeasured>;
  /** Runs the sanitizer build on files of the measured batch. */
  sanitize?(batch: string, files: readonly LocalFile[]): Promise<Sanitized | Unmeasured>;
  remove(batch: string): Promise<void>;
  /** Ends the running measurements, and fails all later ones. With `batch`, ends only that one. */
  abort(batch?: string): void;
  /** Removes all local files. */
  close(): Promise<void>;
}
