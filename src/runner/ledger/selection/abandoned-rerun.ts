/**
 * Warns when a `--rerun all` was left unfinished. A later run with different options reuses the
 * results that the rerun did not replace. Those results are not necessarily flagged as outdated, so
 * the run reports how many there are. The warning is repeated only if a run reuses more of them,
 * such as a full run after a trial on a few inputs.
 *
 * A revision is one version of the job's command, including its `--rerun` mode.
 */
import { layout } from '../../../base/records/layout.ts';
import type { Revision } from '../../../base/records/record-kinds.ts';
import { plural } from '../../../base/strings/words.ts';
import type { Ledger } from '../ledger.ts';
import type { ShardState } from '../rules/ledger.ts';
import { hasRetained } from '../rules/retained.ts';
import type { JobRevision, RevisionRequest } from '../rules/revisions.ts';
import { isSelected } from '../rules/selection.ts';
import { endRevision, openRevision, scopeOfRevision } from './revisions.ts';
import { listWithRetry, type ReadPorts } from '../../../base/async/record-reader.ts';
import { createMark } from '../../../base/async/marks.ts';

interface AbandonedRevision {
  readonly revision: number;
  /** The highest number of unreplaced results reported so far. */
  readonly reported: number;
}

/**
 * Finds the last revision with `--rerun all` and no `--only`, if it was superseded before it
 * finished.
 */
export const findAbandonedRevision = async (
  { directory }: ReadPorts,
  epoch: string,
  revisions: readonly RevisionRequest[],
): Promise<AbandonedRevision | null> => {
  if (!revisions.slice(0, -1).some(({ rerun }) => rerun === 'all')) return null;
  const names = await listWithRetry(directory, layout.revisions(epoch));
  const revision =
    revisions.findLastIndex(
      ({ rerun }, at) => rerun === 'all' && scopeOfRevision(names, at + 1) === undefined,
    ) + 1;
  if (revision === 0 || revision === revisions.length) return null;
  if (names.includes(`${revision}.ended`)) return null;
  const markerPattern = new RegExp(`^${revision}\\.kept\\.([0-9]+)$`);
  return {
    revision,
    reported: Math.max(0, ...names.map((name) => Number(markerPattern.exec(name)?.[1] ?? 0))),
  };
};

interface UnreplacedResults {
  /** The number of selected items whose result predates the abandoned revision. */
  readonly count: number;
  /** Whether the job has such results outside the selection. */
  readonly hasUnselected: boolean;
  /** The warning, or null if there is nothing new to report. */
  readonly text: string | null;
}

export const countUnreplacedResults = (
  states: readonly ShardState[],
  { revision, reported }: AbandonedRevision,
): UnreplacedResults => {
  let count = 0;
  let hasUnselected = false;
  for (const { items, selection } of states)
    for (const [, state] of items.doneWhere()) {
      if ((state.round ?? 0) >= revision) continue;
      if (isSelected(state, selection)) count += 1;
      else hasUnselected = true;
    }
  const text =
    `the last --rerun all did not finish, so this run keeps ` +
    `${plural(count, 'result')} from before that rerun`;
  return { count, hasUnselected, text: count > reported ? text : null };
};

/**
 * Records that the warning was given, so that it is not repeated. If there are no unreplaced
 * results outside the selection, no later run can reuse more of them, so the revision is marked as
 * ended. Otherwise the reported count is stored in the name of a mark.
 */
export const markReported = async (
  ports: ReadPorts,
  epoch: string,
  { revision }: AbandonedRevision,
  { count, hasUnselected, text }: UnreplacedResults,
): Promise<void> => {
  if (!hasUnselected) await endRevision(ports, epoch, revision);
  else if (text !== null)
    await createMark(ports.directory, layout.revisionKept(epoch, revision, count));
};

/**
 * Marks a rerun's revision as ended. Call this once all its items have finished.
 *
 * There is one exception. An item keeps its old result if its rerun fails before the command
 * starts, as when it is cancelled while waiting (rules/retained.ts). A `--rerun all` with such
 * items has not replaced every result, so its revision is not marked as ended. Instead, this starts
 * a new revision without `--rerun`, so that the rerun counts as abandoned and is not resumed.
 */
export const endRerun = async (
  ports: ReadPorts,
  writer: Pick<Revision, 'epoch' | 'incarnation'>,
  { revision, revisions }: JobRevision,
  ledger: Ledger,
): Promise<void> => {
  const last = revisions.at(-1);
  const mayRetain = last?.rerun === 'all' && ledger.counts().failed > 0;
  if (mayRetain) await ledger.catchUp();
  if (!mayRetain || !ledger.states().some(hasRetained))
    return endRevision(ports, writer.epoch, revision);
  const { command, sha256, programs = [], declared } = last;
  await openRevision(ports, writer, {
    command,
    sha256,
    programs,
    rerun: null,
    ...(declared && { declared }),
  });
};
