/**
 * Finds the inputs of a job and opens their contents. The returned paths are valid only on this host
 * and never enter a record.
 */
import type { SizeAndTime, ItemInput } from '../records/items/item-input.ts';
import type { ComparedPath, Lease, MadePath, Parameters } from '../records/items/item.ts';
import type { Program } from '../records/record-kinds.ts';
import type { Share } from '../records/items/input-share.ts';

type EarlierResults = NonNullable<ItemInput['from']>;

export interface FoundInput {
  /**
   * The '/'-separated path relative to the input directory, or the path as a list gave it. Null for
   * an input without a name.
   */
  readonly name: string | null;
  /**
   * Identifies the file however its path is spelled (host/inputs/files/origins.ts). Default: the name.
   */
  readonly origin?: string;
  /** SHA-256 of the content, unless `unhashed` or `isFinished` is set. */
  readonly id: string;
  /** The item's key, if it covers more than the content. */
  readonly key?: string;
  readonly bytes: number;
  /** When the file last changed. Omitted if that time does not prove that it has this content. */
  readonly modifiedNs?: string;
  /** The file's inode number, beside `modifiedNs`. */
  readonly inode?: string;
  /** When a watched file last changed, by the clock of its file system. */
  readonly watchedNs?: string;
  /** This scan has found the watched file before, and it has changed since. */
  readonly isRewritten?: true;
  /** `id` is made from the file's identity, size and time. */
  readonly unhashed?: true;
  /** The file was not read, because it is unchanged since it was done. `id` is the item's key. */
  readonly isFinished?: true;
  /** The content was copied into the job's input store and is opened there. */
  readonly stored?: true;
  /** The input is from a fuzzer's queue, so it is run once per content, whatever its name. */
  readonly oncePerContent?: true;
  /** The values that make up the item. "#" is its position among the inputs, from 1. */
  readonly parameters?: Parameters;
  /** The position in this run's list, if it differs from "#". Items start in this order. */
  readonly position?: number;
  /** The results of other jobs that the item reads. */
  readonly from?: EarlierResults;
}

export type ScanEntry =
  /** Ends one pass over a watched directory, so that the inputs found so far can be added. */
  | { readonly kind: 'pause' }
  | { readonly kind: 'input'; readonly input: FoundInput }
  | {
      readonly kind: 'refused';
      readonly name: string;
      /** Only in a scan with `only`, for a file of a directory. It decides the file's share. */
      readonly origin?: string;
      readonly reason: 'unreadable' | 'too-large' | 'not-a-file';
      readonly text: string;
    };

/** The number of inputs whose paths a run examines, to report what it does not compare. */
export const SAMPLED_INPUTS = 1000;

/** The items that one list has brought into a selection. */
export interface SelectedList {
  readonly selection: number;
  readonly count: number;
  /** See runner/ledger/rules/key-checksum.ts. */
  readonly checksum: string;
}

export interface ScanShare extends Share {
  readonly signal?: AbortSignal;
  /** Filters the listed inputs by name. Only those that pass are read. */
  readonly only?: (name: string, origin?: string) => boolean;
  /**
   * Called for each listed name of all shares, in an order that depends only on the names. Called a
   * second time for a name of this share whose file has disappeared.
   */
  readonly listed?: (name: string) => void;
  /** The items that the job already has. New items get positions after them. Default: none. */
  readonly known?: {
    readonly count: number;
    readonly has: (name: string, origin?: string) => boolean;
  };
  /**
   * Adds the inputs that were yielded so far to the job. A slow scan calls it, so that work can begin.
   * Inputs that are finished already wait for the end of the scan, unless `all` is given. A scan gives
   * `all` before it waits for more inputs.
   */
  readonly flush?: (what?: 'all') => Promise<void>;
  /** Adds the rest of a fully scanned list. Null if a later run cannot or need not `reselect` it. */
  readonly finishList?: () => Promise<SelectedList | null>;
  /** Selects the items of an unchanged list again. False if they must be scanned one by one. */
  readonly reselect?: (list: SelectedList) => Promise<boolean>;
  /** The values are all checked, but only the first `SAMPLED_INPUTS` are yielded. */
  readonly isSample?: boolean;
  /** Other masters may be reading the same inputs now. */
  readonly overlaps?: boolean;
  /** Retries a step whose file operations fail transiently. Default: no retries. */
  readonly persist?: <T>(step: () => Promise<T>) => Promise<T>;
}

export interface OpenedItem {
  /** SHA-256 of the content. */
  readonly id: string;
  readonly name: string | null;
  readonly adopted: boolean;
  /** See FoundInput.stored. Omitted if the item was added in format 1. */
  readonly stored?: boolean;
  /** See FoundInput.origin. */
  readonly origin?: string;
  /** See FoundInput. With these, an unchanged file is not read again. */
  readonly bytes?: number;
  readonly modifiedNs?: string | undefined;
  readonly inode?: string | undefined;
  readonly unhashed?: true | undefined;
  /** The item's parameters. If the item is a file with values, one of them holds the file's name. */
  readonly parameters?: Parameters | undefined;
}

/** The input was removed, or this host does not see it. */
export interface MissingContent {
  readonly missing: string;
  /** The input is in a directory that another master named and this master did not. */
  readonly isOfOthers?: boolean;
}

/** An item that the job has for one content of a file. */
export interface KnownVersion {
  /** The item's key if it is done, and otherwise the digest of its content. */
  readonly id: string;
  /** The item is done, and this run does not repeat it. */
  readonly isFinished: boolean;
  /** The file still has the size and time that the item recorded, so `id` is used without reading it. */
  readonly isUnchanged: boolean;
  /** The last selection that named the item. */
  readonly selection: number;
}

export interface KnownFiles {
  /** `identity` is the file's origin or, if the job identifies files by name, its name. */
  versionsOf(identity: string, now: SizeAndTime): KnownVersion[];
  /** Reads what other masters have added. */
  refresh?(): Promise<void>;
}

/** What the input port must know about the job. */
export interface EnteredJob {
  readonly selection: number;
  /** The job has format 2, which identifies a file by its name. */
  readonly byName: boolean;
  /** False if files with equal content are one item. Default: true. */
  readonly isNamed?: boolean;
  readonly files?: KnownFiles;
  /** The number of items in the selection, with those that other masters have added. */
  readonly countSelected?: () => Promise<number>;
}

export type OpenedContent =
  | { readonly path: string }
  | MissingContent
  | { readonly unseen: string }
  /** The input's file has a different content now. */
  | { readonly changed: FoundInput };

export type LaidOut =
  | {
      /** The directory `{}` of an item with `from`. */
      readonly path?: string;
      /** The files in that directory, relative to its parent. They save a listing when it is removed. */
      readonly files?: readonly string[];
      /**
       * The edited `--makes` paths of the earlier items. This item's identity covers only their recorded
       * state, so they are compared like paths on its command line.
       */
      readonly edited?: readonly string[];
      /** The path for each name of `--with`. */
      readonly shared?: Readonly<Record<string, string>>;
      /** Call this after the command. Resolves to the cause of a failure: a changed or cut input. */
      readonly findDamage: () => Promise<string | null>;
    }
  | { readonly refusal: string };

/** The results of other jobs, and what all items share, as inputs (src/jobs/pipelines). */
export interface StepSource {
  /** True if the items have `from`. */
  readonly hasResults: boolean;
  /** With the epoch null, it neither waits nor writes. */
  enter(job: EnteredJob | null, epoch: string | null): EnteredStep;
  /** Call this after the scan of a dry run. */
  previewed(): Promise<StepPreview>;
  /** Removes what was prepared for the commands. */
  close(): Promise<unknown>;
}

export interface StepPreview {
  /** Why the earlier steps are incomplete. */
  readonly problems: readonly string[];
  /** The paths of `--with` whose content differs from that of the last run. */
  readonly changed: readonly string[];
}

export interface ResultsToLayOut {
  readonly from: EarlierResults;
  readonly path: string;
}

export interface EnteredStep {
  /** The job, as the inputs that are files must see it. */
  readonly job: EnteredJob | null;
  /** `own` scans the job's files or values. */
  scan(
    share: ScanShare,
    own: (share: ScanShare) => AsyncIterable<ScanEntry>,
  ): AsyncIterable<ScanEntry>;
  /** Makes what all items share a part of the input's key. */
  withKey(input: FoundInput): Promise<FoundInput>;
  layOut(
    item: string,
    results: ResultsToLayOut | undefined,
    isOver: () => boolean,
  ): Promise<LaidOut>;
}

/** An attempt that is about to start, with what its placeholders stand for on this host. */
export interface StartingAttempt extends Lease {
  readonly path: string;
  readonly shared?: Readonly<Record<string, string>> | undefined;
  readonly id: string;
  readonly out: string | null;
}

/** The paths that a command has made, or why its attempt has failed. */
export type Made =
  /** `notice` names what may be left in them from before the command. */
  { readonly made: MadePath[]; readonly notice?: string } | { readonly failure: string };

/** Call this after a command that has succeeded. One that was ended at a limit need not make its paths. */
export type FindMade = (isAtLimit: boolean) => Promise<Made>;

export type PreparedPaths =
  | {
      readonly findMade: FindMade;
      /** Call this as soon as the command has ended in any way, or is not going to start. */
      readonly recordEnd?: () => Promise<void>;
      readonly notice?: string;
    }
  | { readonly refusal: string };

/** What the preparation of declared paths needs of its attempt. */
export interface AttemptControl {
  /** The item's key in the ledger. */
  readonly item?: string;
  /** Waits until the lease is known to hold. False if the command is not going to start. */
  readonly isWanted: () => Promise<boolean>;
  /** Tells the user what has become of a file of theirs. */
  readonly warn: (text: string) => void;
}

/** Refuses a path that holds the result of another item. With a notice, the item may replace that result. */
export type ConflictOf = (declared: {
  readonly template: string;
  readonly path: string;
}) => Promise<
  | { readonly refusal: string }
  | { readonly notice?: string; readonly wasAttempted?: boolean }
  | null
>;

/**
 * Null if the path is as an attempt has left it. Without a stamp, it need only exist, and must not have
 * been written after both the time `since.ms` and the last change of the file `since.path`.
 */
export type FaultOfMade = (
  made: Omit<MadePath, 'template'>,
  since?: { readonly ms: number; readonly path: string },
) => Promise<'missing' | 'changed' | null>;

/** What the line alone says about a path, or else what is at the path. */
export type PathKind =
  | 'input'
  | 'program'
  | 'shared'
  | 'declared'
  | 'common'
  | 'written'
  | 'working-directory'
  | 'expanded'
  | 'searched'
  | 'wildcard'
  | 'file'
  | 'directory'
  | 'job-directory'
  | 'public-directory'
  | 'large-directory'
  | 'special-file'
  | 'absent';

/** A word of the line that may be a path. */
export interface FoundPath {
  readonly name: string;
  /** The column or the position in the command. Absent if every item has this word. */
  readonly place?: string;
  /** Null for a word that names no file, and does not look as if it did. */
  readonly kind: PathKind | null;
  /**
   * Files that the line does not name. For a directory, they are those in it that are named like output.
   * For an absent path, they are those whose names begin with it.
   */
  readonly similar?: readonly string[];
}

/** A file that the script of one item writes by a redirection or by `tee`. */
export interface Target {
  readonly name: string;
  /** The script does not append to it. */
  readonly isReplaced: boolean;
  /** It is at or below one of the item's own paths of `--makes`. */
  readonly isDeclared: boolean;
  /** Another word of the command names it too, or all items do. */
  readonly isNamedAgain: boolean;
}

/** Paths of this host whose times say when the job began, when its commands ended, and when this run began. */
export interface TimeMarks {
  readonly job: string;
  readonly logs: string;
  /** Null for a dry run. */
  readonly run: string | null;
}

export interface OutputChanges {
  /**
   * What has happened to the path between the last attempt of the job and this run. It counts as removed
   * if it is missing and its directory has changed in that time.
   */
  changeOf(name: string, looksInside?: boolean): Promise<'changed' | 'removed' | 'missing' | null>;
  isYoungerThanJob(name: string): Promise<boolean>;
}

/** What is known of an item whose input is not open. */
export type ListedItem = Pick<FoundInput, 'id' | 'name' | 'origin' | 'parameters' | 'from'>;

/** The same, with what `{}` most likely stands for. */
export type ListedValues = ListedItem & { readonly path: string };

/** The files that have appeared in the input directories during a run. */
export interface AppearedFiles {
  /** The name that one of them would have as an item. */
  readonly first: string;
  readonly count: number;
  /** The value of `--makes` for that file, if it is named after an input. */
  readonly declaration: string | null;
}

export interface InputPort {
  /**
   * False if this master has no input option and continues the job's last selection. Default: true.
   */
  namesInputs?(): boolean;
  /** A digest that is equal for runs with the same input options, wherever they are mounted. */
  inputOptions?(): string | undefined;
  /** Called before the first `scan` and `open`. */
  enterJob?(job: EnteredJob): void;
  /**
   * Yields the inputs of this master's share. The files of a directory are divided among the ranks
   * by the digests of their origins (base/records/items/input-share.ts). Rank 0 reads a list file or
   * standard input, and copies into the state root the files that other masters may not see. Only
   * the large files of a list file are divided. Hidden names and flockstep's own files are skipped.
   *
   * A watched directory is scanned repeatedly until `signal` is aborted. Each pass reads `rank` and
   * `size` anew and ends with a 'pause'.
   */
  scan(share: ScanShare): AsyncIterable<ScanEntry>;
  /**
   * A fingerprint that is equal for two masters that read the same directories and files. Null for
   * watched inputs, and if there is no way to compare, as with a pipe.
   */
  sources?(): string | null;
  /** Lists the input directories again. Null if they have no further input, or are watched. */
  findAppeared?(): Promise<AppearedFiles | null>;
  /**
   * Finds an item's content on this host and checks that it is still the one with this `id`. `unseen`
   * means that a content stored by a master is not visible here yet.
   */
  open(item: OpenedItem): Promise<OpenedContent>;
  /** Makes the directory of an item with `from`, in the attempt's stage, and prepares `--with`. */
  layOut?(
    attempt: { readonly item: string; readonly token: number; readonly from?: EarlierResults },
    isOver: () => boolean,
  ): Promise<LaidOut>;
  /** Copies a stored file into the attempt's stage, and returns the path of the copy. */
  copyToStage?(
    attempt: { readonly item: string; readonly token: number },
    path: string,
  ): Promise<string>;
  /**
   * Handles what is at an attempt's paths of `--makes`, and makes their parents. Null if `control` has said
   * that the command is not going to start.
   */
  prepareDeclared?(
    attempt: StartingAttempt,
    conflictOf?: ConflictOf,
    control?: AttemptControl,
  ): Promise<PreparedPaths | null>;
  /** Keeps or drops the saved files that killed attempts have left. No command may be running. */
  settleSaved?(warn: AttemptControl['warn']): Promise<void>;
  /** What the placeholders most likely stand for. It looks at no file. */
  valuesOf?(item: ListedItem): ListedValues;
  /** True if the items have `from`, so that each attempt needs a stage. */
  isStep?(): boolean;
  /**
   * Whether the file has been written or replaced since `open` returned this. False for one that is
   * gone, and without a look for one that was opened only a moment ago.
   */
  hasChanged?(opened: OpenedContent): Promise<boolean>;
  /**
   * Durably stores a submitted input among the adopted contents. Refuses one that is unreadable or
   * too large.
   */
  keep(
    content: { readonly path: string } | { readonly bytes: Uint8Array },
  ): Promise<{ id: string; bytes: number } | { refused: string }>;
}

/** The files that one command and its values name. */
export interface FilesOfCommand {
  /** Call this as soon as the command has ended. */
  end(): void;
  /** Call this after the next look. */
  paths(hasFailed: boolean): Promise<ComparedPath[]>;
}

export interface Neighbour {
  readonly name: string;
  readonly script: string;
  readonly modifiedMs: number;
  /** It has the extension of a script. */
  readonly isSource: boolean;
}

export interface PathsNow {
  /**
   * Returns the recorded paths that differ now. For each file that was added to a compared directory, it
   * also returns an entry like that of a path which was absent.
   */
  readonly differing: (paths: readonly ComparedPath[]) => Promise<ComparedPath[]>;
  /** Whether a command has read this path, and `differing` has found that it no longer exists. */
  readonly isGone?: ((path: ComparedPath) => boolean) | undefined;
  /** Normalises a recorded or declared path, so that two spellings of it compare equal. */
  readonly absolute: (name: string) => string;
}

/** The programs of the command and the files that values name, on this host. */
export interface DependenciesPort {
  /** Looks for changes. The other calls answer as of the last look, or later. */
  look(): Promise<void>;
  /**
   * Call this before a command starts. The function that it resolves to tells afterwards which programs
   * that command has run.
   */
  beginCommand(): Promise<() => Promise<Program[]>>;
  /** Await this before the command starts, also for a recall. Null if the worker observes its files. */
  beginFiles(
    item: Lease & { readonly id: string; readonly path: string },
    editedOutput?: readonly string[],
  ): Promise<FilesOfCommand | null>;
  /** Only with `--setup`: resolves once it has succeeded here and its programs are followed. */
  readonly setUp?: Promise<void>;
  /** The files that a script of the command may read without the line naming them. */
  besideScripts?(): Promise<Neighbour[]>;
  /** Begins a comparison with the files that are there now. */
  compare(): PathsNow;
  /** Looks at the paths that the line names for these items. */
  findPaths?(items: readonly ListedValues[]): Promise<FoundPath[]>;
  /** The targets in the scripts of these items. It looks at none of them. */
  findTargets?(items: readonly ListedValues[]): Target[];
  outputChanges?(marks: TimeMarks): OutputChanges;
  readonly faultOfMade: FaultOfMade;
  /** Whether a value is the path of an existing file of any kind. */
  readonly namesFile: (value: string) => boolean;
}
