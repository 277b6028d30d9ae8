/**
 * Warns about files next to a script that are newer than the results kept by `--rerun changed`. The
 * script may read them, but they are not checked for changes.
 */
import type { ShardState } from '../ledger/rules/ledger.ts';
import { isSelected } from '../ledger/rules/selection.ts';
import { visitCompletions } from './rerun-decisions.ts';
import type { FileBesideScript } from '../../base/ports/inputs.ts';
import { listFirstNames } from '../../base/strings/words.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';

/**
 * The mtime of a command's last write may be this much later than the command's recorded end time.
 */
const MARGIN_MS = 100;

/**
 * Returns the warning, or null if no neighbouring file is newer. A source code file is reported if
 * it is newer than the oldest reused result. Any other file must be newer than all results, because
 * it might be the output of one of the commands. `until` holds, for each shard, the number of the
 * last transaction to read.
 */
export const checkNewerNeighbours = async (
  ports: Parameters<typeof visitCompletions>[0],
  states: readonly ShardState[],
  until: readonly number[],
  files: readonly FileBesideScript[],
): Promise<string | null> => {
  const untrackedFiles = new Map(files.map((file) => [file.name, file]));
  let [firstStartMs, lastEndMs] = [Infinity, -Infinity];
  for (const shard of states)
    await visitCompletions(ports, [shard], until, ({ ending: { result }, state }, paths) => {
      // Inputs and recorded paths are already checked for changes, so they need no warning.
      for (const { name = '' } of [result, ...paths]) untrackedFiles.delete(name);
      const { startedAt = Infinity, durationMs } = result;
      if (startedAt < Infinity) lastEndMs = Math.max(lastEndMs, startedAt + durationMs + MARGIN_MS);
      if (state?.phase === 'done' && isSelected(state, shard.selection))
        firstStartMs = Math.min(firstStartMs, startedAt);
    });
  const newer = [...untrackedFiles.values()]
    .filter(
      ({ modifiedMs, isSource }) =>
        modifiedMs > firstStartMs && (isSource || modifiedMs > lastEndMs),
    )
    .toSorted((a, b) => Number(b.isSource) - Number(a.isSource) || b.modifiedMs - a.modifiedMs);
  const [first] = newer;
  if (first === undefined) return null;
  return (
    `reused results may be outdated, because these files are newer than the results ` +
    `and flockstep does not track them: ` +
    `${listFirstNames(newer.map(({ name }) => escapeRawBytes(name)))}. ` +
    `If ${listFirstNames([escapeRawBytes(first.script)])} reads any of them, ` +
    'track that file with --with'
  );
};
