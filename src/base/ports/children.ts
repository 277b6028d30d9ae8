/**
 * The interface for handling an exploration's children (the inputs that the executor generates) on
 * the worker's host: where they are written, and how their coverage is measured. Files are handled
 * in named batches. A file that crashes the target is examined, that is, run again to classify the
 * crash. Nothing here writes to the shared file system.
 */
import type { CrashExamination, SanitizerCrash, Finding, Measurement } from './exploration.ts';
import type { Assignment } from './workers.ts';

export interface LocalFile {
  readonly name: string;
  /** A path on this host. */
  readonly path: string;
  /**
   * Set if the file is known to have crashed the target under a fuzzer or with an earlier build. It
   * is then examined even if it does not crash while its coverage is measured.
   */
  readonly suspected?: Finding;
  /**
   * Set if the job has already recorded this file as a crash. If rerunning it is inconclusive, its
   * `examination` is then reported as `unexamined`.
   */
  readonly isStored?: true;
  /**
   * The environment variables recorded with the stored crash. The examination tries them first, and
   * then the current run's variables.
   */
  readonly variables?: readonly string[];
}

export interface MeasuredFile extends LocalFile, Measurement {
  /** SHA-256. */
  readonly content: string;
  readonly bytes: number;
  /** The file is the input of the execution, not one of its children. */
  readonly isInput: boolean;
  /**
   * Present if there is a coverage build, and the file crashed it or is `suspected`. A suspected
   * file has a `finding` only if it caused a crash or hang on this host.
   */
  readonly examination?: CrashExamination;
}

export interface Batch {
  /** The files, deduplicated by content. The paths are valid until the batch is removed. */
  readonly files: readonly MeasuredFile[];
  /**
   * The number of files that were left out as already known, duplicate, too large or unreadable.
   */
  readonly skipped: number;
}

/** The reason why the files could not be measured. */
export interface MeasurementFailure {
  readonly failed: string;
  /** Set if the host caused the failure. See `CommandResult.isOfHost`. */
  readonly isOfHost?: true;
}

/**
 * The files that crashed the sanitizer build (the build of the target given with
 * `--sanitizer-build`). The key is the file's path.
 */
export type SanitizerCrashes = ReadonlyMap<string, SanitizerCrash>;

/**
 * The result of `copyInput`: the path of the copy, or the reason why it could not be made. If
 * `copy` is absent, the executor gets the original input.
 */
export type CopiedInput = { readonly copy?: string } | { readonly refusal: string };

/** Whether a file with this SHA-256 is already known, and can be left out of the batch. */
export type IsKnown = (content: string) => boolean;

export interface ChildrenPort {
  /** The path of a batch's {out} directory. Does not create it. */
  outOf(batch: string): string;
  /**
   * Copies the file `path` for the executor, which may change it. The copy lasts until `remove`.
   */
  copyInput?(batch: string, path: string): Promise<CopiedInput>;
  /**
   * Creates {out}, and adds the settings that the executor needs to `assignment`, which describes
   * the command that the worker is about to run.
   */
  equip(batch: string, worker: number, assignment: Assignment): Assignment;
  /**
   * Measures the coverage of the files in {out}. If the executor's `input` is given, it is measured
   * first, using its original content in case the executor has modified it.
   */
  collect(
    batch: string,
    input: LocalFile | null,
    isKnown: IsKnown,
  ): Promise<Batch | MeasurementFailure>;
  /** Measures copies of files from outside {out}. */
  measure(
    batch: string,
    files: readonly LocalFile[],
    isKnown: IsKnown,
  ): Promise<Batch | MeasurementFailure>;
  /** Runs the sanitizer build on files of the measured batch. */
  sanitize?(
    batch: string,
    files: readonly LocalFile[],
  ): Promise<SanitizerCrashes | MeasurementFailure>;
  remove(batch: string): Promise<void>;
  /**
   * Aborts the running measurements, and makes all later ones fail. If `batch` is given, aborts
   * only that batch.
   */
  abort(batch?: string): void;
  /** Removes all local files. */
  close(): Promise<void>;
}
