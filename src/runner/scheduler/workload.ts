/**
 * What a job does with the files that its commands write. The master chooses one workload when it
 * opens the job: the plain one, feedback, or an exploration (exploration.ts).
 */
import type { Lease } from '../ledger/ledger.ts';
import type { NewItem } from '../ledger/rules/requests.ts';
import type { CopiedInput } from '../../base/ports/children.ts';
import type { FindMade, InputPort } from '../../base/ports/inputs.ts';
import type { OutputFile } from '../../base/ports/results.ts';
import type { Assignment, CommandResult } from '../../base/ports/workers.ts';
import type { DependenciesAtEnd } from '../changes/attempt-dependencies.ts';
import type { Gate } from './rules/gate.ts';

export interface Running {
  readonly worker: number;
  readonly lease: Lease;
  readonly assignment: Assignment;
  readonly dependenciesAtEnd?: DependenciesAtEnd | undefined;
  /** See `LaidOut`. */
  readonly findDamage?: (() => Promise<string | null>) | undefined;
  /** See `PreparedPaths`. */
  readonly findMade?: FindMade | undefined;
  readonly recordEnd?: (() => Promise<void>) | undefined;
}

/** What a workload may ask of the work loop. */
export interface WorkLoop {
  readonly gate: () => Gate;
  /** Counts `task` as work in progress. Its failure is fatal. */
  readonly track: (task: Promise<void>) => void;
  /** Frees the worker and stores the result, or `judged` in its place once that has resolved. */
  readonly endAttempt: (
    running: Running,
    result: CommandResult,
    judged?: Promise<CommandResult>,
  ) => void;
}

export interface Workload {
  /** Each attempt has its {out} in a stage. */
  readonly stagesOut: boolean;
  /** Each result may bring a better item than the pending ones, so nothing is taken ahead. */
  readonly claimsPerResult: boolean;
  /** False while items may still come from here, so that the job must not end. */
  readonly isIdle: boolean;
  /** True while the order of the pending items is not known yet. */
  readonly holdsClaims: boolean;
  /** The {out} of an attempt. `stage` is null unless `stagesOut`. */
  outOf(lease: Lease, stage: string | null): string | null;
  /** Present if the command gets a copy of the item's file. */
  copyInput?(lease: Lease, path: string): Promise<CopiedInput>;
  /** The assignment as the worker gets it. */
  configure(worker: number, assignment: Assignment): Assignment;
  /** Takes the result of a command, and calls `loop.endAttempt` once, now or later. */
  judge(loop: WorkLoop, running: Running, result: CommandResult): void;
  /** Runs `store`, which submits the result to the ledger or ends without one. */
  submit(lease: Lease, result: CommandResult, store: () => Promise<void>): Promise<void>;
  /** What the next claim must wait for, or null. */
  beforeClaim(): Promise<void> | null;
  /** The items that the published files of `parent` become. */
  itemsOf(parent: string, files: readonly OutputFile[]): NewItem[];
  /** Called in each turn of the work loop. */
  tick(loop: WorkLoop): void;
  /** Starts nothing more. */
  drain(loop: WorkLoop): void;
  /** The commands are being killed. What they have left may be judged for a bounded time. */
  stopSoon(): void;
  /** Ends what is running at once. */
  abort(): void;
}

/** The files are only results. */
export const plainWorkload = (usesOut: boolean): Workload => ({
  stagesOut: usesOut,
  claimsPerResult: false,
  isIdle: true,
  holdsClaims: false,
  outOf: (_lease, stage) => stage,
  configure: (_worker, assignment) => assignment,
  judge: (loop, running, result) => loop.endAttempt(running, result),
  submit: (_lease, _result, store) => store(),
  beforeClaim: () => null,
  itemsOf: () => [],
  tick: () => undefined,
  drain: () => undefined,
  stopSoon: () => undefined,
  abort: () => undefined,
});

/** Each regular file of a result also becomes an item, once per content. */
export const FEEDBACK: Workload = {
  ...plainWorkload(true),
  itemsOf: (parent, files) =>
    files
      .filter(({ link }) => link !== true)
      .map(({ sha256, name, bytes }) => ({ item: sha256, name, bytes, parent, adopted: true })),
};

/** An adopted item is the stored result of another one, which its command must not change. */
export const feedbackWorkload = (corpus: Pick<InputPort, 'copyToStage'>): Workload => ({
  ...FEEDBACK,
  ...(corpus.copyToStage && {
    copyInput: async (lease, path) => {
      const copy = lease.adopted ? await corpus.copyToStage?.(lease, path) : undefined;
      return copy === undefined ? {} : { copy };
    },
  }),
});
