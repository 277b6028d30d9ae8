/**
 * The states of a job's finished items, for a reader outside the job. It looks for files from the
 * directory in which the job ran. Programs in PATH count as unchanged, because this host or shell
 * may have other ones than the job.
 */
import { hashFile } from '../../../host/fs/content.ts';
import { declaredByAttempts } from '../../../base/template/declared-paths.ts';
import { PathComparison } from '../../../host/inputs/path-states.ts';
import type { Doubts } from '../../../base/records/items/doubts.ts';
import { finishedState, type FinishedState } from '../../../protocol/ledger/rules/finished.ts';
import { shardOf, type ShardState } from '../../../protocol/ledger/rules/ledger.ts';
import { jobRoundOf, type RoundRequest } from '../../../protocol/ledger/rules/rounds.ts';
import {
  changesIn,
  countsOf,
  doubtsIn,
  type Change,
} from '../../../protocol/ledger/rules/counts.ts';
import { finishedItems, lostText } from '../../../protocol/ledger/selection/lost-items.ts';
import { readAllRounds } from '../../../protocol/ledger/selection/rounds.ts';
import { isMarked, readVerdicts } from '../../../protocol/ledger/selection/verdicts.ts';
import type { LostAttempts } from '../../../base/ports/store.ts';
import { ABSENT_PROGRAM } from '../../../base/records/items/item.ts';
import { isWorkerCommand } from '../../../base/records/items/python-call.ts';
import type { Program } from '../../../base/records/record-kinds.ts';
import type { JobReader } from '../open.ts';
import { realStore } from './store-port.ts';
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { REPLACED } from './lost-results.ts';
import { isSelected } from '../../../protocol/ledger/rules/selection.ts';
import type { ItemResult } from '../results/item-result.ts';
import type { Listing } from '../results/listing.ts';
import { hasCalls, readCallVerdicts } from './python-files.ts';
import { ContentIndex, isMarkedWhole } from './content-index.ts';
import { listStore } from './store-names.ts';
import { workingDirectoryOfJob } from '../stored-line.ts';
import { forgetRenewedNames } from '../../../host/fs/name-cache.ts';
import { faultOfMade } from '../../../host/inputs/made-paths.ts';
import { withDeclaredLosses } from '../../../protocol/master/declared-losses.ts';

export interface ItemStates {
  /** Null unless the item is done. */
  readonly of: (item: string) => FinishedState | null;
  /** False if every done item is up to date. */
  readonly mayDiffer: boolean;
  readonly losses: LostAttempts;
  /** The outdated items of the selection, by kind of change. */
  readonly changes: () => Change[];
  readonly doubts: () => Doubts;
  /** Names the lost items of the selection, if it has any. */
  readonly lostText: () => string | null;
}

const programNow = async (program: Program, path: string): Promise<Program> => {
  if (program.sha256 === ABSENT_PROGRAM) return program;
  const found = await hashFile(path, { maxBytes: Number.MAX_SAFE_INTEGER, follow: true });
  return found.kind === 'content' ? { ...program, sha256: found.sha256 } : program;
};

type PathOf = (name: string) => string;

interface LossSearch {
  readonly output: string | null;
  readonly extendsIndex: boolean;
  readonly rounds: readonly RoundRequest[];
  readonly pathOf: PathOf;
}

const findLosses = async (
  job: JobReader,
  states: readonly ShardState[],
  { output, extendsIndex, rounds, pathOf }: LossSearch,
): Promise<LostAttempts> => {
  const { ports, view } = job;
  const store = output === null ? null : realStore(ports, output, { extendsIndex });
  const stored = (await store?.findLosses(view.epoch, finishedItems(states))) ?? new Map();
  // If the job's working directory is only a guess, every path of `--makes` might seem to be missing.
  if (rounds.at(-1)?.declared === undefined || workingDirectoryOfJob(job) === null) return stored;
  return withDeclaredLosses(stored, ports, states, {
    rounds,
    faultOf: (made) => faultOfMade({ ...made, name: pathOf(made.name) }),
  });
};

/** The `lostText` of `readItemStates`, without its look at each file that the items have read. */
export const readLostText = async (
  job: JobReader,
  output: string | null,
): Promise<string | null> => {
  const { states } = await job.ledger();
  const rounds = await readAllRounds(job.ports, job.view.epoch);
  const search = { output, extendsIndex: false, rounds, pathOf: pathsOf(job) };
  return lostText(job.ports, states, await findLosses(job, states, search));
};

const pathsOf = (job: JobReader, workingDirectory = '.'): PathOf => {
  forgetRenewedNames();
  const base = workingDirectoryOfJob(job) ?? workingDirectory;
  return (name) => (name.startsWith('/') ? name : `${base}/${name}`);
};

/** The rounds of the job, and a last one with the programs as they are now. */
const roundsNow = async (job: JobReader, pathOf: PathOf): Promise<RoundRequest[]> => {
  const recorded = await readAllRounds(job.ports, job.view.epoch);
  // A call does not depend on its worker's command, which changes with a move or an upgrade.
  const stored = isWorkerCommand(recorded.at(-1)?.command ?? '') ? [] : recorded;
  const last = stored.at(-1);
  const programs = await Promise.all(
    (last?.programs ?? []).map((each) => programNow(each, pathOf(each.name))),
  );
  return last === undefined ? [] : [...stored, { ...last, programs, rerun: null }];
};

/**
 * The job must have a ledger. Without `output`, only a declared path can be lost. `workingDirectory`
 * counts if the job has not stored its own.
 */
export const readItemStates = async (
  job: JobReader,
  output: string | null,
  { workingDirectory = '.', extendsIndex = false } = {},
): Promise<ItemStates> => {
  const { ports } = job;
  const pathOf = pathsOf(job, workingDirectory);
  const rounds = await roundsNow(job, pathOf);
  const round = jobRoundOf(rounds);
  const { states, shards } = await job.ledger();
  const verdicts = await readVerdicts(ports, states, {
    rounds,
    declared: declaredByAttempts(rounds),
    ...new PathComparison(pathOf).port,
    // This host may not see all that the masters see.
    isGone: undefined,
  });
  for (const call of await readCallVerdicts(output, states)) verdicts.set(...call);
  const losses = await findLosses(job, states, { output, extendsIndex, rounds, pathOf });
  const facts = { changes: round.changes, verdicts, losses };
  return {
    of: (item) => {
      const { items, selection = 0 } = states[shardOf(item, shards)] ?? {};
      const state = items?.get(item);
      if (state?.phase !== 'done') return null;
      const found = finishedState(item, state, facts);
      return found === REPLACED && !isSelected(state, selection)
        ? { ...REPLACED, state: 'freed' }
        : found;
    },
    mayDiffer: round.changes.size + verdicts.size + losses.size > 0,
    losses,
    changes: () => changesIn(states, round, verdicts),
    doubts: () => doubtsIn(states, verdicts),
    lostText: () => lostText(ports, states, losses),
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
  const { ports, view } = job;
  const files = new ContentIndex(job.directory, view.epoch).list();
  if (files.marks.length === 0 || hasCalls(output) || (await isMarked(ports, view.epoch)))
    return false;
  const rounds = await roundsNow(job, pathsOf(job));
  if (jobRoundOf(rounds).changes.size > 0 || rounds.at(-1)?.declared !== undefined) return false;
  const store = await listStore(resolve(output));
  return store !== null && isMarkedWhole(files, { attempts, store });
};

/** Resolves to a function that gives a row its state, or to null if every row is up to date. */
export const stateMarker = async (
  job: JobReader | null,
  { output, listing }: { readonly output: string; readonly listing: Listing },
  /** Why the steps before the job make its current results outdated. */
  earlier?: string,
  onDoubts?: (doubts: Doubts) => void,
): Promise<((row: ItemResult) => ItemResult) | null> => {
  if (job === null) return null;
  const attempts = earlier === undefined ? listing.parts.digests?.attempts : undefined;
  if (attempts !== undefined && (await isKnownUpToDate(job, output, attempts))) return null;
  const isLarge = countsOf((await job.ledger()).states).done >= INDEXED_ITEMS_MIN;
  const extendsIndex = isLarge && statSync(job.directory.root).uid === process.geteuid?.();
  const states = await readItemStates(job, output, { extendsIndex });
  onDoubts?.(states.doubts());
  if (!states.mayDiffer && earlier === undefined) return null;
  return (row) => {
    const found = row.status === 'done' ? states.of(row.item) : null;
    if (found?.state === 'up-to-date' && row.current && earlier !== undefined)
      return { ...row, state: 'outdated', stateReason: earlier };
    return found === null || found.state === 'up-to-date'
      ? row
      : { ...row, state: found.state, stateReason: found.reason };
  };
};
