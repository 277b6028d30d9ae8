/**
 * The interface for publishing the output of commands as results. Output first goes to a stage, the
 * attempt's private directory. It is then sealed (made durable), committed in the ledger, and
 * published. The returned paths are valid only on this host and are never stored. The output
 * directory holds:
 *
 *   results/<2 hex>/<item>.json    the record of an item that produced something
 *   failures/<2 hex>/<item>.json   the last attempt of a failed item
 *   history/<2 hex>/…              earlier results of items that were run again
 *   files/<2 hex>/<sha256>         output files, named by content
 *   .flockstep-stage/<1 hex>/<item>-<token>.<12 hex of the epoch>/   the stage of one attempt:
 *     out/                         its {out} directory
 *     in/                          the directory `{}` of a step
 *     made                         an empty marker: the master created this stage
 *     links/<sha256>               the targets of the symbolic links in {out}
 *     stdout, stderr               spooled output
 *     result.json                  a sealed record that is too large for the ledger
 */
import type { Result } from '../records/result.ts';
import type { Attributes } from './output-files.ts';

export interface OutputFile extends Partial<Attributes> {
  /** Path relative to the command's {out} directory, '/'-separated. */
  readonly name: string;
  readonly sha256: string;
  readonly bytes: number;
  /** The file is a symbolic link, and its content is the link's target. */
  readonly link?: true;
  /** The exact bytes of a name that is not UTF-8. `name` then shows them with escapes. */
  readonly nameBase64?: string;
}

export type OutputDirectory = Pick<OutputFile, 'name' | 'nameBase64'> & Attributes;

/**
 * The contents of an attempt's {out} directory. `directories` lists its subdirectories, and is
 * omitted if there are none.
 */
export type Inventory =
  | { files: OutputFile[]; directories?: OutputDirectory[] }
  | {
      /** Why the attempt cannot count as a success. */
      refused: string;
      /** The files that can be stored with the failure. */
      kept?: OutputFile[];
      directories?: OutputDirectory[];
      /**
       * True if the output was refused for exceeding a limit, so a retry would fail in the same
       * way.
       */
      isOverLimit?: boolean;
    };

export interface SpooledStreams {
  readonly stdout: { readonly sha256: string; readonly bytes: number } | null;
  readonly stderr: { readonly sha256: string; readonly bytes: number } | null;
}

/**
 * A stored file from `files/`, and the directory (`folder`) in which to create a link to it for the
 * user.
 */
export interface ExposedFile {
  readonly folder: string;
  /** The name of the link. Defaults to the digest. */
  readonly name?: string;
  readonly sha256: string;
  readonly bytes: number;
}

/** Each method resolves to null if its file is absent, damaged, or not yet visible on this host. */
export interface StoredResults {
  result(item: string, recordSha256: string): Promise<Result | null>;
  failure(item: string, token: number): Promise<Result | null>;
  /** The path of a result's file on this host. Reads the whole file to check it. */
  pathOf(file: OutputFile): Promise<string | null>;
}

export interface ResultPort {
  /**
   * Gives access to the stored results. Returns null if results are written to tables instead of
   * individual records.
   */
  stored?(): StoredResults | null;
  /** Creates the private {out} directory of one attempt. */
  stage(item: string, token: number): Promise<string>;
  /**
   * Hashes the files in {out} and sorts them by name. Follows no symbolic link. Refuses special
   * files, and output that exceeds the limits on what one attempt may leave in {out}.
   */
  inventory(item: string, token: number): Promise<Inventory>;
  /**
   * Whether the stage is still the directory that `stage` created. False if it was removed, even if
   * the command has since recreated {out}.
   */
  isStageIntact?(item: string, token: number): Promise<boolean>;
  /** The directory in which a worker may spool output that is too long for a result record. */
  spool?(item: string, token: number): string;
  /** The digests of the spooled streams, for the result record. */
  spooled?(item: string, token: number): Promise<SpooledStreams>;
  /**
   * Stores the staged files durably in `files/`, before the commit. Also writes and syncs the
   * result record, unless `isInline` is true, meaning that the ledger will hold it inline. `value`
   * is the parsed form of `record`, if the caller already has it.
   */
  seal(
    item: string,
    token: number,
    files: readonly OutputFile[],
    record: Uint8Array,
    isInline?: boolean,
    value?: Result,
  ): Promise<void>;
  /** Like `seal`, for a record whose files are stored already. False if one of them is damaged. */
  sealStored?(record: Uint8Array, value: Result, isInline: boolean): Promise<boolean>;
  /**
   * Moves a stage created by an earlier release to its current path, so that its result can be
   * published.
   */
  upgradeStage?(item: string, token: number): Promise<void>;
  /**
   * Publishes the record of a sealed result. Pass the record as `inlineRecord` if it is stored
   * inline in the ledger; otherwise it is read from the stage. If another master sealed the result,
   * its files are checked first, and any that are still only in the stage are stored. An existing
   * result from an earlier token or another job moves to `history/`. A caller that built the record
   * passes it as `value`, to avoid parsing it again.
   *
   * Any master may repeat this call. It returns 'published' on success or if exactly this result is
   * already visible, 'duplicate' if a later attempt's result is visible, and 'missing' if neither
   * the sealed record nor a result can be found.
   */
  publish(
    item: string,
    token: number,
    recordSha256: string,
    inlineRecord?: Uint8Array,
    value?: Result,
  ): Promise<'published' | 'duplicate' | 'missing'>;
  /** Resolves when everything that this master has published so far is durable. */
  settle(): Promise<void>;
  /**
   * Syncs the output and files of a failed item's last attempt, and durably publishes its record.
   */
  publishFailure?(item: string, token: number, record: Uint8Array): Promise<void>;
  /**
   * Durably withdraws any result or failure that the item has from an earlier token or another job.
   */
  supersede?(item: string, token: number): Promise<void>;
  /**
   * Whether an earlier result of an item may exist as a line in a result table (`--results table`).
   * `supersede` can withdraw an individual record, but not such a line. Only a newer record
   * overrides it, so the new attempt must then get a record even if it would not otherwise need
   * one.
   *
   * Pass `wasGrantedBefore` if the item was leased before in this job, and so may already have
   * finished once.
   */
  mayHaveTableLine?(wasGrantedBefore: boolean): Promise<boolean>;
  /**
   * The files listed in a sealed or published result. With `--feedback`, output files become new
   * items, so a master that completes an interrupted commit needs this list.
   */
  resultFiles(item: string, token: number, recordSha256: string): Promise<OutputFile[] | null>;
  /** Durably links each file into its directory. Skips files that have been removed. */
  expose?(files: readonly ExposedFile[]): Promise<void>;
  /**
   * Removes the stages of this attempt and of the item's earlier attempts. Their unpublished
   * spooled output is retained for `flockstep logs`, unless `needsRoom` is set.
   */
  discard(item: string, token: number, options?: { readonly needsRoom?: boolean }): Promise<void>;
}
