/**
 * Finds what the computations of `iterate` have stored. All share one folder:
 *
 *   <key>.<n>.json   a record, of which the highest number counts
 *   <key>.<file>     a state that does not fit a record
 *
 * A key is the position of the call among those of its program, and a digest of that program.
 */
import type { SharedDirectory } from '../../../base/ports/directory.ts';
import { readRecordOnce } from '../../../base/async/record-reader.ts';
import { contentDigest } from '../../../base/records/content.ts';
import { ITERATION, type Iteration } from '../../../base/records/generated/iteration.ts';
import { layout } from '../../../base/records/layout.ts';

export type { Iteration };
export type Program = Iteration['program'];
/** What the rounds up to `round` have made. Round 0 has no value, because each member has the first state. */
export type State = Iteration['state'];

export interface ListedFiles {
  /** The numbers of the stored records, the highest first. */
  readonly numbers: readonly number[];
  readonly values: readonly string[];
}

/** The newest one, and one to fall back to. */
export const STATES_KEPT = 2;

const NAME = /^([1-9][0-9]*-[0-9a-f]{32})\.(?:([1-9][0-9]*)\.json|(.*\.value))$/;

export const keyOf = ({ position, first, step, version, earlier }: Program): string => {
  const digest = contentDigest(Buffer.from([first, step, version, earlier].join()));
  return `${position}-${digest.slice(0, 32)}`;
};

/** By key. */
export const listIterations = (
  directory: SharedDirectory,
  epoch: string,
): ReadonlyMap<string, ListedFiles> => {
  const listed = new Map<string, { numbers: number[]; values: string[] }>();
  for (const name of directory.listFresh(layout.iterations(epoch)) ?? []) {
    const [, key, number, value] = NAME.exec(name) ?? [];
    if (key === undefined) continue;
    const files = listed.get(key) ?? { numbers: [], values: [] };
    listed.set(key, files);
    if (value === undefined) files.numbers.push(Number(number));
    else files.values.push(value);
  }
  for (const { numbers } of listed.values()) numbers.sort((a, b) => b - a);
  return listed;
};

/**
 * The newest record of each computation, or of those at one position. The one that has run last comes
 * first. It waits for nothing, and leaves out a computation whose newest record it cannot read,
 * unless `fallsBack` lets an older record stand in.
 */
export const newestRecords = (
  directory: SharedDirectory,
  epoch: string,
  position?: number,
  { fallsBack = false } = {},
): Iteration[] =>
  [...listIterations(directory, epoch)]
    .filter(([key]) => position === undefined || key.startsWith(`${position}-`))
    .flatMap(([key, { numbers }]) => {
      for (const number of fallsBack ? numbers : numbers.slice(0, 1)) {
        const opened = readRecordOnce(directory, layout.iteration(epoch, key, number), ITERATION);
        if (opened.ok && keyOf(opened.value.program) === key) return [opened.value];
      }
      return [];
    })
    .toSorted((a, b) => b.view - a.view || b.call - a.call);
