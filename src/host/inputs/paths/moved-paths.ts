/**
 * Follows the paths beside an input, such as `{//}/data`, when its directory has moved.
 *
 * A move is only inferred (files/matching.ts), so the new directory may be another data set whose
 * input files happen to be equal. Comparing those paths at the new location tells the two apart.
 */
import { relative, resolve } from 'node:path';
import type { Relocation } from '../../../base/ports/inputs.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { isAtOrBelow, parentOf } from '../../../base/strings/paths.ts';
import { BoundedMap } from '../../../base/async/bounded-map.ts';
import { cachedStatus } from '../../fs/file-stamp.ts';
import { realPathOf } from '../../fs/paths.ts';
import { matchRoots, presentPathOf, type Root } from '../files/matching.ts';
import { NAMES_REMEMBERED } from './path-states.ts';

export interface InputPlaces {
  readonly output: string;
  /** The values of `--input`, which may show a move that no run has recorded yet. */
  readonly input: string | readonly string[] | null;
}

interface Move {
  readonly origin: string;
  readonly from: readonly string[];
  readonly to: string;
}

/** The roots as a run with these inputs would record them. */
const currentRoots = (roots: Root[], { output, input }: InputPlaces): Root[] => {
  const directories = [input ?? []]
    .flat()
    .filter((path) => cachedStatus(bytesOfText(path))?.isDirectory() === true)
    .map((path) => ({ kind: 'directory', path: realPathOf(path) }) as const);
  if (directories.length === 0) return roots;
  const selection = roots.reduce((last, root) => Math.max(last, root.selection), 0) + 1;
  return matchRoots(roots, directories, { output, selection }).roots;
};

const moveOf = (root: Root, history: readonly Root[], output: string): Move[] => {
  const { origin } = root;
  const to = presentPathOf(root, output);
  // The whole project may have moved too, so a former path is also taken relative to the output.
  const former = history
    .filter((earlier) => earlier.origin === origin)
    .flatMap((earlier) => [earlier.path, resolve(output, earlier.relative)]);
  return to === undefined ? [] : [{ origin, from: [...new Set(former)], to }];
};

/** Returns null if no root has moved. `pathOf` resolves a recorded path on this host. */
export const followMoves = async (
  roots: Root[],
  readHistory: () => Promise<Root[]>,
  places: InputPlaces,
  pathOf: (name: string) => string,
): Promise<Relocation | null> => {
  const output = realPathOf(places.output);
  const moved = currentRoots(roots, { ...places, output }).filter(({ moves }) => moves.length > 0);
  if (moved.length === 0) return null;
  const history = await readHistory();
  const moves = moved.flatMap((root) => moveOf(root, history, output));
  const here = realPathOf(pathOf('.'));
  const realDirectories = new BoundedMap<string>(NAMES_REMEMBERED);
  return (origin, name) => {
    const given = resolve(pathOf(name));
    const parent = parentOf(given);
    const path =
      realDirectories.getOrCompute(parent, () => realPathOf(parent || '/').replace(/\/$/, '')) +
      given.slice(parent.length);
    for (const { from, to } of moves.filter((move) => isAtOrBelow(origin, move.origin))) {
      const former = from.find((each) => isAtOrBelow(path, each));
      if (former === undefined || isAtOrBelow(path, to)) continue;
      const now = to + path.slice(former.length);
      return isAtOrBelow(now, here) ? relative(here, now) || '.' : now;
    }
    return name;
  };
};
