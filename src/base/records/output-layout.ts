/** The names inside the output directory, which base/ports/results.ts describes. */
export const STAGE_DIRECTORY = '.flockstep-stage';
/** Holds output that waits for `--print`. */
export const PRINT_DIRECTORY = `${STAGE_DIRECTORY}/print`;
/** Holds the results that `--with` gives to commands, once for each master. */
export const SHARED_DIRECTORY = `${STAGE_DIRECTORY}/with`;

/**
 * Whether a name in the directory of stages is a folder that groups stages under one common mark. Only
 * some builds of version 0.1.0 created such folders, and `gc` still removes them.
 */
export const isOutFolder = (name: string): boolean => /^[0-9a-f]{12}-[0-9a-f]{16}$/.test(name);

/** An empty file that only a master makes, so a directory that someone has made again lacks it. */
export const markIn = (directory: string): string => `${directory}/made`;

/** Ends the name of a stored file that has lost its content. */
export const DAMAGED_ENDING = '.damaged';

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
  /** A replaced result, of an earlier token or of another job. */
  replaced: (item: string, { epoch, token }: { epoch: string; token: number }): string =>
    `history/${item.slice(0, 2)}/${item}-${epoch.slice(0, 12)}-${token}.json`,
  files: 'files',
  file: (sha256: string): string => `files/${sha256.slice(0, 2)}/${sha256}`,
  /** Lists the attempts whose files `gc --files` has freed. */
  freed: '.flockstep-freed',
  /** Lists the results that were not current when their job was retired. */
  retired: '.flockstep-retired',
  /** The directory through which one `gc` removes results (jobs/gc/removal.ts). */
  bin: (removal: string): string => `.flockstep-bin-${removal}`,
  /** The default of `--afl-sync`. */
  afl: 'afl',
} as const;

/** How a job appears in the name of a stage. */
export const stageOwnerOf = (epoch: string): string => epoch.slice(0, 12);

/**
 * The stages of one job. Tokens restart with each job, and several jobs may share an output
 * directory, so only the epoch makes a name unique to one attempt. Stages of formats 1 to 4 lack it,
 * which the epoch '' stands for.
 *
 * The first `digits` of the item's key spread the stages over directories, because a client changes each
 * directory one request at a time.
 */
export class StageLayout {
  readonly owner: string;
  private readonly digits: number;

  constructor(epoch: string, digits = 1) {
    this.digits = digits;
    this.owner = stageOwnerOf(epoch);
  }

  name(item: string, token: number): string {
    return this.owner === '' ? `${item}-${token}` : `${item}-${token}.${this.owner}`;
  }

  attempt(item: string, token: number): string {
    return `${STAGE_DIRECTORY}/${item.slice(0, this.digits)}/${this.name(item, token)}`;
  }

  shared(random: string): string {
    return `${SHARED_DIRECTORY}/${this.owner}-${random}`;
  }

  out(item: string, token: number): string {
    return `${this.attempt(item, token)}/out`;
  }

  /** The directory `{}` of a step. */
  input(item: string, token: number): string {
    return `${this.attempt(item, token)}/in`;
  }

  /** Holds the target of each symbolic link in {out} as a regular file, named by its digest. */
  links(item: string, token: number): string {
    return `${this.attempt(item, token)}/links`;
  }

  /** A stream that is too long for its result record. */
  stream(item: string, token: number, stream: 'stdout' | 'stderr'): string {
    return `${this.attempt(item, token)}/${stream}`;
  }

  sealed(item: string, token: number): string {
    return `${this.attempt(item, token)}/result.json`;
  }
}

/** The layouts of formats 1 to 4, and of format 5 up to version 0.3.0. */
export const earlierStageLayouts = (epoch: string): StageLayout[] =>
  ['', epoch].map((owner) => new StageLayout(owner, 2));

/** Every layout that a stage may have, in the order in which an upgrade moves it. */
export const stageLayouts = (epoch: string): StageLayout[] => [
  ...earlierStageLayouts(epoch),
  new StageLayout(epoch),
];

/**
 * The long stream of an attempt without a record, which moves beside the logs when its stage is removed.
 */
export const failedStreamName = (
  item: string,
  token: number,
  stream: 'stdout' | 'stderr',
): string => `${item}-${token}.${stream}`;

export interface StageName {
  readonly item: string;
  readonly token: number;
  /** '' if the name has no epoch. */
  readonly owner: string;
}

export const parseStageName = (name: string): StageName | null => {
  const [, item, token, owner = ''] =
    /^([0-9a-f]{64})-([0-9]{1,15})(?:\.([0-9a-f]{12}))?$/.exec(name) ?? [];
  return item === undefined ? null : { item, token: Number(token), owner };
};

/** A file of `--results table`, in `results/` or `failures/`. `random` is 16 hex digits. */
export const tableName = (epoch: string, random: string): string =>
  `${epoch.slice(0, 12)}-${random}.jsonl`;

/** With `epoch`, accepts only the tables of that job. */
export const isTableName = (name: string, epoch: string | null = null): boolean =>
  /^[0-9a-f]{12}-[0-9a-f]{16}\.jsonl$/.test(name) && name.startsWith(epoch?.slice(0, 12) ?? '');
