/**
 * The layout of the output directory, which base/ports/results.ts describes. A stage is the private
 * staging directory of one attempt, and holds files such as {out} until the item finishes.
 */
export const STAGE_DIRECTORY = '.flockstep-stage';
/** Holds command output until `--print` has printed it. */
export const PRINT_DIRECTORY = `${STAGE_DIRECTORY}/print`;
/** Holds the results that `--with` passes to commands, with a separate copy for each master. */
export const SHARED_DIRECTORY = `${STAGE_DIRECTORY}/with`;

/**
 * The path of an empty marker file in `directory`. Only masters create it, so its absence reveals
 * that something else deleted and recreated the directory.
 */
export const markerFileIn = (directory: string): string => `${directory}/made`;

/** The suffix given to a stored file whose content is damaged. */
export const DAMAGED_SUFFIX = '.damaged';

export const outputLayout = {
  results: 'results',
  result: (item: string): string => `results/${item.slice(0, 2)}/${item}.json`,
  /** The last attempts of failed items. */
  failures: 'failures',
  failure: (item: string): string => `failures/${item.slice(0, 2)}/${item}.json`,
  /** The whole {out} directory of a failed attempt, if it has too many files to list them. */
  unlisted: (item: string, { epoch, token }: { epoch: string; token: number }): string =>
    `failures/${item.slice(0, 2)}/${item}-${epoch.slice(0, 12)}-${token}.out`,
  history: 'history',
  /** A superseded result, from an earlier lease or from another job. */
  replaced: (item: string, { epoch, token }: { epoch: string; token: number }): string =>
    `history/${item.slice(0, 2)}/${item}-${epoch.slice(0, 12)}-${token}.json`,
  files: 'files',
  file: (sha256: string): string => `files/${sha256.slice(0, 2)}/${sha256}`,
  /** Lists the attempts whose files `gc --files` has freed. */
  freed: '.flockstep-freed',
  /**
   * Written by `gc --retire`, which removes the ledger. Lists the results that were not current at
   * that time, so that readers can still identify them.
   */
  retired: '.flockstep-retired',
  /**
   * The trash directory into which one `gc` run, identified by `removal`, moves results before
   * deleting them (jobs/gc/removal.ts).
   */
  bin: (removal: string): string => `.flockstep-bin-${removal}`,
  /** The default of `--afl-sync`. */
  afl: 'afl',
} as const;

const OWN_ENTRY =
  /^(?:results|failures|history|files|corpus|crashes|hangs|bugs|afl|allocations|python|join\.sh)$/;
/** NFS and FUSE clients rename files that are removed while they are open. */
const OWN_HIDDEN_ENTRY = /^\.(?:flockstep|[0-9a-f]{16}|nfs[0-9a-f]|fuse_hidden)/;

/** Whether flockstep uses this name at the top of an output directory. */
export const isOutputEntry = (name: string): boolean =>
  OWN_ENTRY.test(name) || OWN_HIDDEN_ENTRY.test(name);

/** The epoch prefix that identifies a job in stage names. */
export const stageOwnerOf = (epoch: string): string => epoch.slice(0, 12);

/**
 * The paths of one job's stages. Names include the epoch, because lease tokens restart with each
 * job and several jobs may share an output directory. Job formats 1 to 4 omit the epoch; pass '' to
 * get their layout.
 *
 * Stages are spread over subdirectories by the first `digits` characters of the item's key. This
 * lets them be created in parallel, because a file system client changes each directory one
 * operation at a time.
 */
export class StageLayout {
  /** The epoch prefix in stage names, or '' if they have none. */
  readonly owner: string;
  private readonly digits: number;

  constructor(epoch: string, digits = 1) {
    this.digits = digits;
    this.owner = stageOwnerOf(epoch);
  }

  name(item: string, token: number): string {
    return this.owner === '' ? `${item}-${token}` : `${item}-${token}.${this.owner}`;
  }

  /** The stage of the attempt that runs under the lease with this token. */
  attempt(item: string, token: number): string {
    return `${STAGE_DIRECTORY}/${item.slice(0, this.digits)}/${this.name(item, token)}`;
  }

  /**
   * One master's copy of the `--with` results. `random` distinguishes it from other masters'
   * copies.
   */
  shared(random: string): string {
    return `${SHARED_DIRECTORY}/${this.owner}-${random}`;
  }

  out(item: string, token: number): string {
    return `${this.attempt(item, token)}/out`;
  }

  /** The input directory that a pipeline step's command receives as `{}`. */
  input(item: string, token: number): string {
    return `${this.attempt(item, token)}/in`;
  }

  /** Holds the target of each symbolic link in {out} as a regular file, named by its digest. */
  links(item: string, token: number): string {
    return `${this.attempt(item, token)}/links`;
  }

  /** The file for standard output or error that is too long to fit in the result record. */
  stream(item: string, token: number, stream: 'stdout' | 'stderr'): string {
    return `${this.attempt(item, token)}/${stream}`;
  }

  /** The attempt's result record, which stays here until it is published. */
  sealed(item: string, token: number): string {
    return `${this.attempt(item, token)}/result.json`;
  }
}

/**
 * The file name for a long output stream of an attempt that has no result record. The file is moved
 * next to the logs when the stage is removed.
 */
export const failedStreamName = (
  item: string,
  token: number,
  stream: 'stdout' | 'stderr',
): string => `${item}-${token}.${stream}`;

export interface StageName {
  readonly item: string;
  readonly token: number;
  /** The prefix of the job's epoch, or '' if the name has none. */
  readonly owner: string;
}

export const parseStageName = (name: string): StageName | null => {
  const [, item, token, owner = ''] =
    /^([0-9a-f]{64})-([0-9]{1,15})(?:\.([0-9a-f]{12}))?$/.exec(name) ?? [];
  return item === undefined ? null : { item, token: Number(token), owner };
};

/**
 * The name of a file in `results/` or `failures/` that holds many records, as written with
 * `--results table`. `random` is 16 hex digits.
 */
export const tableName = (epoch: string, random: string): string =>
  `${epoch.slice(0, 12)}-${random}.jsonl`;

/** Whether `name` has the form of a `tableName`. With `epoch`, it must belong to that job. */
export const isTableName = (name: string, epoch: string | null = null): boolean =>
  /^[0-9a-f]{12}-[0-9a-f]{16}\.jsonl$/.test(name) && name.startsWith(epoch?.slice(0, 12) ?? '');
