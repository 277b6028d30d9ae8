/** The states of a job's finished items, for a reader outside the job. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Doubts } from '../../../runner/ledger/rules/rerun-verdict.ts';
import { faultOfMade } from '../../../host/inputs/paths/made-paths.ts';
import { PathComparison } from '../../../host/inputs/paths/path-states.ts';
import { countsOf } from '../../../runner/ledger/rules/counts.ts';
import { changesIn, doubtsIn, type Change } from '../../../runner/changes/rules/totals.ts';
import { finishedState, type FinishedState } from '../../../runner/changes/rules/finished.ts';
import { shardOf } from '../../../runner/ledger/rules/ledger.ts';
import { hasResult, isSelected } from '../../../runner/ledger/rules/selection.ts';
import { lossNotices, type LossNotice } from '../../../runner/changes/lost-items.ts';
import { readAllRevisions } from '../../../runner/ledger/selection/revisions.ts';
import { findLosses, judgeResults, type LossSearch } from '../../../runner/changes/judgement.ts';
import type { JobReader } from '../open.ts';
import type { ItemResult } from '../results/item-result.ts';
import type { Listing } from '../results/listing.ts';
import type { JudgedRow } from '../results/samples.ts';
import { workingDirectoryOfJob } from '../stored-line.ts';
import { ContentIndex, isMarkedWhole } from '../../store/content-index.ts';
import { REPLACED } from '../../store/lost-results.ts';
import { EditedInputs } from './edited-inputs.ts';
import { editedLists, editedRows } from './edited-lists.ts';
import type { Environment } from '../../../base/records/environment.ts';
import { mayBeOutdated, pathsOf, revisionsNow, type PathOf } from './present-line.ts';
import { hasCalls, readCallVerdicts } from './python-files.ts';
import { listStore } from '../../store/store-names.ts';
import { realStore } from '../../store/store-port.ts';
import { restoreRetained } from '../../../runner/ledger/rules/retained.ts';
import { printable } from '../../../base/strings/words.ts';
import { hasSetup } from '../../../runner/ledger/rules/programs.ts';
import type { LostAttempts } from '../../../base/ports/store.ts';

export interface ItemStates {
  /** Null unless the item has a result. */
  readonly of: (item: string) => FinishedState | null;
  /** False if every done item is up to date. */
  readonly mayDiffer: boolean;
  readonly losses: LostAttempts;
  /** The outdated items of the selection, by kind of change. */
  readonly changes: () => Change[];
  readonly doubts: () => Doubts;
  /** The lists and tables that were edited since the last run. */
  readonly lists: readonly string[];
  /** Those of `lists` that make no finished item outdated, as after adding or deleting a line. */
  readonly otherLists: readonly string[];
  /** False if `inputBytesMax` has kept an input file from being compared. */
  readonly isComplete: boolean;
  /** Names the lost and edited results of the selection. */
  readonly lossNotices: () => LossNotice[];
}

export const editedListText = (name: string): string =>
  `${printable(name)} has changed since the last run, so items may be missing or no longer wanted`;

const lossSearchOf = (
  job: JobReader,
  output: string | null,
  revisions: LossSearch['revisions'],
  { pathOf, extendsIndex = false }: { pathOf: PathOf; extendsIndex?: boolean },
): LossSearch => {
  // If the job's working directory is only a guess, every path of `--makes` might seem to be missing.
  const seesDeclared =
    revisions.at(-1)?.declared !== undefined && workingDirectoryOfJob(job) !== null;
  return {
    epoch: job.view.epoch,
    revisions,
    store: output === null ? undefined : realStore(job.ports, output, { extendsIndex }),
    faultOfMade: seesDeclared
      ? (made, since) => faultOfMade({ ...made, name: pathOf(made.name) }, since)
      : undefined,
  };
};

/** The `lossNotices` of `readItemStates`, without its look at each file that the items have read. */
export const readLossNotices = async (
  job: JobReader,
  output: string | null,
): Promise<LossNotice[]> => {
  const { states } = await job.ledger();
  const revisions = await readAllRevisions(job.ports, job.view.epoch);
  const search = lossSearchOf(job, output, revisions, { pathOf: pathsOf(job) });
  return lossNotices(job.ports, states, await findLosses(job.ports, states, search));
};

export interface StateOptions {
  /** Counts if the job has not stored its own. */
  readonly workingDirectory?: string;
  readonly extendsIndex?: boolean;
  /** The most that is read of input files that were touched. With 0, no input file is compared. */
  readonly inputBytesMax?: number | undefined;
  /** Where exported functions are looked up. Default: this process. */
  readonly shell?: Environment;
}

/** The job must have a ledger. Without `output`, only a declared path can be lost. */
export const readItemStates = async (
  job: JobReader,
  output: string | null,
  { workingDirectory = '.', extendsIndex = false, inputBytesMax, shell }: StateOptions = {},
): Promise<ItemStates> => {
  const { ports } = job;
  const pathOf = pathsOf(job, workingDirectory);
  const revisions = await revisionsNow(job, pathOf, shell);
  const { states, shards } = await job.ledger();
  const facts = await judgeResults(ports, states, {
    ...lossSearchOf(job, output, revisions, { pathOf, extendsIndex }),
    // This host may not see all that the masters see.
    files: { ...new PathComparison(pathOf).port, isGone: undefined },
  });
  const { changes, verdicts, losses, misfits } = facts;
  for (const call of await readCallVerdicts(output, states)) verdicts.set(...call);
  const inputs = new EditedInputs(job, inputBytesMax);
  const lists = await editedLists(job);
  const rows = await editedRows(job, lists);
  const files = inputBytesMax === 0 ? [] : await inputs.find();
  for (const { item, token, name } of [...files, ...rows]) {
    const known = verdicts.get(item);
    const verdict = known?.token === token ? known : { token, edited: [] };
    verdicts.set(item, {
      ...verdict,
      edited: [...new Set([...verdict.edited, name])],
      hasNewInput: true,
    });
  }
  return {
    of: (item) => {
      const { items, selection = 0 } = states[shardOf(item, shards)] ?? {};
      const state = items?.get(item);
      if (state === undefined || !hasResult(state)) return null;
      const found = finishedState(item, state, facts);
      return found === REPLACED && !isSelected(state, selection)
        ? { ...REPLACED, state: 'freed' }
        : found;
    },
    mayDiffer: changes.size + verdicts.size + losses.size + misfits.size > 0,
    losses,
    changes: () => changesIn(states, facts),
    doubts: () => doubtsIn(states, verdicts),
    lists: lists.names,
    otherLists: rows.length === 0 ? lists.names : [],
    isComplete: inputs.isComplete,
    lossNotices: () => lossNotices(ports, states, losses),
  };
};

/**
 * Like a stored listing, the index is worth its files only for a large job, and only its owner writes
 * it.
 */
const INDEXED_ITEMS_MIN = 20_000;

/**
 * Whether the done items with this digest are known to be up to date without the ledger, which takes
 * more memory than all else. The files of single items and calls can only be compared one by one.
 */
const isKnownUpToDate = async (
  job: JobReader,
  output: string,
  attempts: string,
): Promise<boolean> => {
  const files = new ContentIndex(job.directory, job.view.epoch).list();
  if (files.marks.length === 0 || hasCalls(output) || (await mayBeOutdated(job))) return false;
  const store = await listStore(resolve(output));
  return store !== null && isMarkedWhole(files, { attempts, store });
};

/**
 * Whether a retained result in which a reader finds no change is up to date. `--rerun all` needs no
 * change, only a run sees that of a setup, and a live master replaces the result anyway.
 */
const mayBeUndone = async (job: JobReader): Promise<boolean> => {
  const revisions = await readAllRevisions(job.ports, job.view.epoch);
  const last = revisions.findLast(({ rerun }) => rerun !== null);
  if (last?.rerun !== 'changed' || hasSetup(last.programs ?? [])) return false;
  return !(await job.members()).members.some(({ alive }) => alive);
};

/** Resolves to a function that gives a row its state, or to null if every row has it already. */
export const stateMarker = async (
  job: JobReader | null,
  { output, listing }: { readonly output: string; readonly listing: Listing },
  /** Why the steps before the job make a current result outdated. */
  earlier?: (row: ItemResult) => string | undefined,
  onStates?: (states: ItemStates) => void,
): Promise<((row: ItemResult) => JudgedRow) | null> => {
  if (job === null) return null;
  const { digests, retained } = listing.parts;
  const attempts = (earlier ?? retained) === undefined ? digests?.attempts : undefined;
  if (attempts !== undefined && (await isKnownUpToDate(job, output, attempts))) return null;
  // Retained results are judged as the next run will judge them, in a copy of the ledger.
  const judged = retained === undefined ? job : job.afresh();
  const { states: shards } = await judged.ledger();
  const restored = restoreRetained(retained === undefined ? [] : shards);
  const acceptsUndo = restored.size > 0 && (await mayBeUndone(job));
  const isLarge = countsOf(shards).done >= INDEXED_ITEMS_MIN;
  const extendsIndex = isLarge && statSync(job.directory.root).uid === process.geteuid?.();
  const states = await readItemStates(judged, output, { extendsIndex });
  onStates?.(states);
  if (!states.mayDiffer && earlier === undefined && !acceptsUndo) return null;
  return (row) => {
    const found = row.status === 'done' ? states.of(row.item) : null;
    const stateReason = found?.state === 'up-to-date' && row.current ? earlier?.(row) : undefined;
    if (stateReason !== undefined) return { ...row, state: 'outdated', stateReason };
    if (found?.state === 'up-to-date' && acceptsUndo && restored.has(row.item)) {
      const { state: _state, stateReason: _reason, ...upToDate } = row;
      return upToDate;
    }
    if (found === null || found.state === 'up-to-date') return row;
    const isBehind = found.state === 'outdated' && earlier?.(row) !== undefined;
    const verdict = isBehind ? { ...found, mayTouch: false } : found;
    return { ...row, state: found.state, stateReason: found.reason, judged: verdict };
  };
};
