/**
 * Collects the facts needed to decide which of a job's results are outdated or lost (its plan,
 * runner/plan), without joining the job. A "retained" result is the previous result of an item
 * whose rerun has not started.
 */
import type { CheckDeclaredPath } from '../../../base/ports/inputs.ts';
import { checkDeclaredPath } from '../../../host/inputs/paths/made-paths.ts';
import { PathComparison } from '../../../host/inputs/paths/path-comparison.ts';
import { readAllRevisions } from '../../../runner/ledger/selection/revisions.ts';
import {
  findLostResults,
  evaluateResults,
  type LossSearch,
} from '../../../runner/changes/evaluation.ts';
import { DeniedResults } from '../../../runner/changes/rules/denied-results.ts';
import type { InputChange, PlanFacts } from '../../../runner/plan/plan.ts';
import { findPredecessors } from '../../../runner/plan/versions.ts';
import type { JobReader } from '../open.ts';
import { workingDirectoryOfJob } from '../stored-line.ts';
import { EditedInputs } from './edited-inputs.ts';
import { editedLists, editedRows } from './edited-lists.ts';
import type { Environment } from '../../../base/records/environment.ts';
import { addChange } from './input-matching.ts';
import {
  jobPathResolver,
  attemptProgramReader,
  revisionsNow,
  type PathOf,
} from './current-command.ts';
import { findOutdatedCalls } from './python-files.ts';
import { realStore } from '../../store/store-port.ts';
import { restoreRetained, hasRetained } from '../../../runner/ledger/rules/retained.ts';
import { hasSetup } from '../../../runner/ledger/rules/programs.ts';
import type { LostAttempts } from '../../../base/ports/store.ts';

export interface ComparedJob {
  /**
   * A reader whose in-memory copy of the ledger shows the items with retained results as done
   * again, so that those results can be checked like any others.
   */
  readonly job: JobReader;
  readonly facts: PlanFacts & { readonly inputs: Map<string, InputChange> };
  /**
   * The items whose pending rerun may no longer be needed, for example because the change that
   * triggered it was reverted. Their retained results count as up to date unless the plan finds a
   * change.
   */
  readonly undone: ReadonlySet<string>;
  /** The lists and tables that were edited since the last run. */
  readonly lists: readonly string[];
  /**
   * The edited lists that need a warning of their own, for example because rows were added. Either
   * equal to `lists`, or empty if the per-item changes in `facts` fully describe the edits.
   */
  readonly otherLists: readonly string[];
  /** The number of inputs that the next run is known to add. */
  readonly unlisted: number;
  /** False if an input file was skipped because of `inputBytesMax`. */
  readonly isComplete: boolean;
  /** The inputs, compared paths and declared paths that this user may not read. */
  readonly deniedPaths: readonly string[];
}

interface SearchOptions {
  readonly pathOf: PathOf;
  readonly extendsIndex?: boolean;
}

/** Builds the options for finding the job's lost results. */
const lossSearchOf = (
  job: JobReader,
  output: string | null,
  revisions: LossSearch['revisions'],
  { pathOf, extendsIndex = false }: SearchOptions,
): LossSearch => {
  // Check `--makes` paths only if the job's working directory is known. With a wrong guess, they
  // would all appear to be missing.
  const checksDeclaredOutputs =
    revisions.at(-1)?.declared !== undefined && workingDirectoryOfJob(job) !== null;
  const places = output === null ? undefined : { output, input: null };
  const checkMade: CheckDeclaredPath = (made, since, onDenied) =>
    checkDeclaredPath({ ...made, name: pathOf(made.name) }, since, onDenied);
  return {
    epoch: job.view.epoch,
    revisions,
    files: new PathComparison(pathOf, places).port,
    denied: new DeniedResults(),
    store: output === null ? undefined : realStore(job.ports, output, { extendsIndex }),
    faultOfMade: checksDeclaredOutputs ? checkMade : undefined,
  };
};

/**
 * Finds only the lost results. Cheaper than `readJobFacts`, because it does not check the files
 * that the items have read.
 */
export const readLosses = async (job: JobReader, output: string | null): Promise<LostAttempts> => {
  const { states } = await job.ledger();
  const revisions = await readAllRevisions(job.ports, job.view.epoch);
  const search = lossSearchOf(job, output, revisions, { pathOf: jobPathResolver(job) });
  return findLostResults(job.ports, states, search);
};

export interface FactOptions {
  /** Used only if the job has not recorded its own working directory. */
  readonly workingDirectory?: string;
  /** Whether to add the records that are read to the output directory's content index. */
  readonly extendsIndex?: boolean;
  /**
   * The maximum number of bytes to read from input files whose metadata has changed. With 0, no
   * input file is compared.
   */
  readonly inputBytesMax?: number | undefined;
  /** Where exported functions and variables are looked up. Default: this process. */
  readonly shell?: Environment;
}

export const isAnyMasterAlive = async (job: JobReader): Promise<boolean> =>
  (await job.members()).members.some(({ alive }) => alive);

/**
 * Whether retained results may count as up to date if no change is found. They may not in these
 * cases:
 *
 * - After `--rerun all`, which reruns items regardless of changes.
 * - With --setup, because only a run can detect changes to it.
 * - While a master is alive, because it will replace the results anyway.
 */
const mayRerunsBeUnneeded = async (job: JobReader): Promise<boolean> => {
  const revisions = await readAllRevisions(job.ports, job.view.epoch);
  const last = revisions.findLast(({ rerun }) => rerun !== null);
  if (last?.rerun !== 'changed' || hasSetup(last.programs ?? [])) return false;
  return !(await isAnyMasterAlive(job));
};

/** The job must have a ledger. If `output` is null, only `--makes` paths are checked for losses. */
export const readJobFacts = async (
  reader: JobReader,
  output: string | null,
  { workingDirectory = '.', extendsIndex = false, inputBytesMax, shell }: FactOptions = {},
): Promise<ComparedJob> => {
  const job = (await reader.ledger()).states.some(hasRetained) ? reader.withoutCache() : reader;
  const { states } = await job.ledger();
  const restored = restoreRetained(states);
  const pathOf = jobPathResolver(job, workingDirectory);
  const revisions = await revisionsNow(job, pathOf, shell);
  const search = lossSearchOf(job, output, revisions, { pathOf, extendsIndex });
  const compared = await evaluateResults(job.ports, states, {
    ...search,
    programNow: attemptProgramReader(revisions, pathOf),
  });
  for (const call of await findOutdatedCalls(output, states)) compared.verdicts.set(...call);
  const predecessors = await findPredecessors(job.ports, states);
  const files = new EditedInputs(job, inputBytesMax);
  const inputs =
    inputBytesMax === 0 ? new Map<string, InputChange>() : await files.find(predecessors);
  const lists = await editedLists(job);
  const rows = await editedRows(job, lists);
  for (const [item, change] of rows.changes) addChange(inputs, item, change);
  return {
    job,
    facts: { ...compared, states, predecessors, inputs },
    undone: restored.size > 0 && (await mayRerunsBeUnneeded(reader)) ? restored : new Set(),
    lists: lists.names,
    otherLists: rows.hasOtherEdits ? lists.names : [],
    unlisted: rows.added,
    isComplete: files.isComplete,
    deniedPaths: [...files.denied, ...search.denied.currentPaths(states)],
  };
};
