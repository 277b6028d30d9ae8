/**
 * A workload defines what a job does with the files that its commands write. The master chooses one
 * when it opens the job: plain (the files are only stored), feedback (they become new items), or
 * exploration (see exploration.ts).
 */
import type { Lease } from '../ledger/ledger.ts';
import type { NewItem } from '../ledger/rules/requests.ts';
import type { CopiedInput } from '../../base/ports/children.ts';
import type { FindMade, InputPort } from '../../base/ports/inputs.ts';
import type { OutputFile } from '../../base/ports/results.ts';
import type { Assignment, CommandResult } from '../../base/ports/workers.ts';
import type { DependenciesAtEnd } from '../changes/attempt-dependencies.ts';
import type { Gate } from './rules/gate.ts';

export interface RunningAttempt {
  readonly worker: number;
  readonly lease: Lease;
  readonly assignment: Assignment;
  /** Returns the versions of what the result depends on. Call it once the command has ended. */
  readonly dependenciesAtEnd?: DependenciesAtEnd | undefined;
  /**
   * Checks whether the command damaged the upstream results that it was given as input. Resolves to
   * a description of the damage, or null if there is none.
   */
  readonly findDamage?: (() => Promise<string | null>) | undefined;
  readonly declaredPaths?: readonly string[] | undefined;
  /** Inspects the `--makes` paths after the command has ended. */
  readonly findMade?: FindMade | undefined;
  /**
   * Records the state in which the command left the `--makes` paths. Call it as soon as the command
   * has ended, whatever its outcome.
   */
  readonly recordEnd?: ((mayHaveSurvivors?: boolean) => Promise<void>) | undefined;
}

/** The scheduler operations that are available to a workload. */
export interface WorkLoop {
  /**
   * Returns the state that decides whether the master may claim items, start commands and write.
   */
  readonly gate: () => Gate;
  /** Counts `task` as work in progress. Its failure is fatal. */
  readonly track: (task: Promise<void>) => void;
  /**
   * Frees the worker and stores the result. If `evaluated` is given, its value is stored instead of
   * `result`.
   */
  readonly endAttempt: (
    running: RunningAttempt,
    result: CommandResult,
    evaluated?: Promise<CommandResult>,
  ) => void;
}

export interface Workload {
  /** True if each attempt's {out} is in a private staging directory. */
  readonly stagesOut: boolean;
  /**
   * True if one item is claimed after each result, without prefetching, because any result may add
   * an item of higher priority than the pending ones.
   */
  readonly claimsPerResult: boolean;
  /** False while the workload may still add items, in which case the job must not end. */
  readonly isIdle: boolean;
  /** True while claims must wait because the order of the pending items is not known yet. */
  readonly holdsClaims: boolean;
  /**
   * Returns the {out} path of an attempt. `stage` is its staging directory, or null unless
   * `stagesOut` is set.
   */
  outOf(lease: Lease, stage: string | null): string | null;
  /** Present if the command gets a copy of the item's file. */
  copyInput?(lease: Lease, path: string): Promise<CopiedInput>;
  /** Adjusts an assignment before it is sent to the worker. */
  configure(worker: number, assignment: Assignment): Assignment;
  /**
   * Evaluates the result of a command. Must call `loop.endAttempt` exactly once, immediately or
   * later.
   */
  evaluate(loop: WorkLoop, running: RunningAttempt, result: CommandResult): void;
  /**
   * Calls `store`, the function that submits the attempt's result (if any) to the ledger. This hook
   * lets a workload track which results have not been submitted yet.
   */
  submit(lease: Lease, result: CommandResult, store: () => Promise<void>): Promise<void>;
  /** Returns a promise that the next claim must wait for, or null. */
  beforeClaim(): Promise<void> | null;
  /** Returns the new items to create from the output files of `parent`. */
  itemsOf(parent: string, files: readonly OutputFile[]): NewItem[];
  /** Called on each tick of the scheduler. */
  tick(loop: WorkLoop): void;
  /** Stops starting new work. */
  drain(loop: WorkLoop): void;
  /**
   * Called when the commands are being killed. Their output may still be evaluated for a limited
   * time.
   */
  stopSoon(): void;
  /** Terminates the workload's running tasks immediately. */
  abort(): void;
}

/**
 * The workload in which output files are only stored. `usesOut` is true if the command is given an
 * {out} path.
 */
export const plainWorkload = (usesOut: boolean): Workload => ({
  stagesOut: usesOut,
  claimsPerResult: false,
  isIdle: true,
  holdsClaims: false,
  outOf: (_lease, stage) => stage,
  configure: (_worker, assignment) => assignment,
  evaluate: (loop, running, result) => loop.endAttempt(running, result),
  submit: (_lease, _result, store) => store(),
  beforeClaim: () => null,
  itemsOf: () => [],
  tick: () => undefined,
  drain: () => undefined,
  stopSoon: () => undefined,
  abort: () => undefined,
});

/**
 * The workload in which each regular output file also becomes an item. Files with equal content
 * become one item. Such an item is marked `adopted`, which means that its input is read from the
 * stored results.
 */
export const FEEDBACK: Workload = {
  ...plainWorkload(true),
  itemsOf: (parent, files) =>
    files
      .filter(({ link }) => link !== true)
      .map(({ sha256, name, bytes }) => ({ item: sha256, name, bytes, parent, adopted: true })),
};

/**
 * Like `FEEDBACK`, but gives the command a copy of any input that is another item's stored output
 * (`adopted`), so that it cannot modify that result.
 */
export const feedbackWorkload = (corpus: Pick<InputPort, 'copyToStage'>): Workload => ({
  ...FEEDBACK,
  ...(corpus.copyToStage && {
    copyInput: async (lease, path) => {
      const copy = lease.adopted ? await corpus.copyToStage?.(lease, path) : undefined;
      return copy === undefined ? {} : { copy };
    },
  }),
});
