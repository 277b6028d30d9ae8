/**
 * Stages the output of commands and publishes it as results. The returned paths are valid only on
 * this host and never enter a record. The output directory holds:
 *
 *   results/<2 hex>/<item>.json    the record of an item that produced something
 *   failures/<2 hex>/<item>.json   the last attempt of a failed item
 *   history/<2 hex>/…              earlier results of items that were run again
 *   files/<2 hex>/<sha256>         output files, named by content
 *   .flockstep-stage/<1 hex>/<item>-<token>.<12 hex of the epoch>/   the stage of one attempt:
 *     out/                         its {out} directory
 *     in/                          the directory `{}` of a step
 *     made                         an empty file that shows that the master made the stage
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

/** `directories` is left out if there are none. */
export type Inventory =
  | { files: OutputFile[]; directories?: OutputDirectory[] }
  | {
      /** Why the attempt cannot count as a success. */
      refused: string;
      /** The files that can be stored with the failure. */
      kept?: OutputFile[];
      directories?: OutputDirectory[];
      /** A limit is exceeded, which another attempt would exceed too. */
      isOverLimit?: boolean;
    };

export interface SpooledStreams {
  readonly stdout: { readonly sha256: string; readonly bytes: number } | null;
  readonly stderr: { readonly sha256: string; readonly bytes: number } | null;
}

/** A content in `files/`, and the flat directory in which it gets a second name. */
export interface ExposedFile {
  readonly folder: string;
  /** The default is the digest. */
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
  /** Null if the results go into tables. */
  stored?(): StoredResults | null;
  /** Creates the private {out} directory of one attempt. */
  stage(item: string, token: number): Promise<string>;
  /**
   * Hashes the files in {out} and sorts them by name. Follows no symbolic link. Refuses special
   * files and outputs over the budget.
   */
  inventory(item: string, token: number): Promise<Inventory>;
  /**
   * Whether the stage is still the one that `stage` made. It is not if someone has removed it, even
   * if the command has made {out} again.
   */
  isStageIntact?(item: string, token: number): Promise<boolean>;
  /** The directory in which a worker may spool output that is too long for a result record. */
  spool?(item: string, token: number): string;
  /** The digests of the spooled streams, for the result record. */
  spooled?(item: string, token: number): Promise<SpooledStreams>;
  /**
   * Stores the staged files durably in `files/`, before the commit decision. Also writes and syncs the
   * sealed record, unless `isHeld` says that the ledger will hold it inline. `value` is as in `publish`.
   */
  seal(
    item: string,
    token: number,
    files: readonly OutputFile[],
    record: Uint8Array,
    isHeld?: boolean,
    value?: Result,
  ): Promise<void>;
  /** Like `seal`, for a record whose files are stored already. False if one of them is damaged. */
  sealStored?(record: Uint8Array, value: Result, isHeld: boolean): Promise<boolean>;
  /** Gives a stage of an earlier release its present path, so that its result can be published. */
  upgradeStage?(item: string, token: number): Promise<void>;
  /**
   * Makes the record of a sealed result visible, which is `held` or read from the stage. If another
   * master has sealed it, first checks its files, and stores those that are only staged. A result of
   * an earlier token or of another job moves to `history/`. A caller that has built the record passes
   * its `value`, which saves parsing it.
   *
   * Any master may replay this call. It returns 'published' also if exactly this result is already
   * visible, 'duplicate' if the result of a later attempt is, and 'missing' if neither the sealed
   * record nor a result can be found.
   */
  publish(
    item: string,
    token: number,
    recordSha256: string,
    held?: Uint8Array,
    value?: Result,
  ): Promise<'published' | 'duplicate' | 'missing'>;
  /** Resolves when everything that this master has published so far is durable. */
  settle(): Promise<void>;
  /** Syncs the output and files of a failed item's last attempt, and durably publishes its record. */
  publishFailure?(item: string, token: number, record: Uint8Array): Promise<void>;
  /** Durably withdraws the item's result or failure of an earlier token or of another job. */
  supersede?(item: string, token: number): Promise<void>;
  /**
   * Whether an item may have a line in a result table, which `supersede` cannot withdraw.
   * `wasGrantedBefore` says that an earlier lease of this job may have ended the item.
   */
  mayHaveTableLine?(wasGrantedBefore: boolean): Promise<boolean>;
  /**
   * The files that a sealed or published result names, so that they can be adopted after a replay.
   */
  resultFiles(item: string, token: number, recordSha256: string): Promise<OutputFile[] | null>;
  /** Durably links each content into its folder. Skips one that has been removed. */
  expose?(files: readonly ExposedFile[]): Promise<void>;
  /**
   * Removes the stages of this attempt and of the item's earlier attempts. Their unpublished long
   * output is kept for `logs`, unless the disk `needsRoom`.
   */
  discard(item: string, token: number, options?: { readonly needsRoom?: boolean }): Promise<void>;
}
