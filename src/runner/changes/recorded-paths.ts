/** Turns the paths that an attempt recorded into those that are compared for it today. */
import type { ReadPorts } from '../../base/async/record-reader.ts';
import type { PathComparisonPort } from '../../base/ports/inputs.ts';
import type { ComparedPath } from '../../base/records/items/item.ts';
import { inputFileOf } from '../../base/records/items/values.ts';
import type { FoundCompletion } from '../ledger/finished-items.ts';
import type { RevisionRequest } from '../ledger/rules/revisions.ts';
import { readRootHistory, readSources } from '../ledger/selection/source-catalog.ts';
import { readFirstMatches } from './first-matches.ts';

type PathsToCompare = (
  found: FoundCompletion,
  recorded: readonly ComparedPath[],
) => readonly ComparedPath[];

/**
 * Returns a function that adds the matches that an earlier release did not record, and moves the
 * item's own paths along with its input directory. `revision` has the current command.
 */
export const readPathsToCompare = async (
  ports: ReadPorts,
  epoch: string,
  revision: RevisionRequest,
  files: Pick<PathComparisonPort, 'followMoves'>,
): Promise<PathsToCompare> => {
  const firstMatchesOf = await readFirstMatches(ports, epoch, revision);
  const { number, roots } = await readSources(ports, epoch);
  const relocate = await files.followMoves?.(roots, () => readRootHistory(ports, epoch, number));
  return (found, recorded) => {
    const paths = [...recorded, ...firstMatchesOf(found)];
    if (!relocate) return paths;
    const { result } = found.ending;
    const origin = inputFileOf(result.parameters)?.origin ?? result.origin;
    if (origin === undefined) return paths;
    return paths.map((path) =>
      path.place === undefined ? path : { ...path, name: relocate(origin, path.name) },
    );
  };
};
