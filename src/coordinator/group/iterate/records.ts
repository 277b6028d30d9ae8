/**
 * Finds the files stored by `iterate`. All computations share one directory:
 *
 *   <key>.<n>.json   a record; the highest number is the current one
 *   <key>.<file>     a state that is too large for a record
 *
 * A key consists of the call's position among the program's `iterate` calls and a digest of the
 * program.
 */
import type { SharedDirectory } from '../../../base/ports/directory.ts';
import { readRecordOnce } from '../../../base/async/record-reader.ts';
import { contentDigest } from '../../../base/records/content.ts';
import { ITERATION, type Iteration } from '../../../base/records/generated/iteration.ts';
import { layout } from '../../../base/records/layout.ts';

export type { Iteration };
export type IterationProgram = Iteration['program'];
/**
 * The state after `round` rounds. Round 0 stores no value, because every member already has the
 * first state.
 */
export type State = Iteration['state'];

export interface ListedFiles {
  /** The numbers of the stored records, the highest first. */
  readonly numbers: readonly number[];
  /** The names of the files that hold large states, without the key prefix. */
  readonly values: readonly string[];
}

/** How many states are retained: the newest, and one to fall back to. */
export const RETAINED_STATES = 2;

const FILE_NAME_PATTERN = /^([1-9][0-9]*-[0-9a-f]{32})\.(?:([1-9][0-9]*)\.json|(.*\.value))$/;

export const computationKey = ({
  position,
  first,
  step,
  version,
  earlier,
}: IterationProgram): string => {
  const digest = contentDigest(Buffer.from([first, step, version, earlier].join()));
  return `${position}-${digest.slice(0, 32)}`;
};

/** Lists the stored files, grouped by key. */
export const listIterations = (
  directory: SharedDirectory,
  epoch: string,
): ReadonlyMap<string, ListedFiles> => {
  const listed = new Map<string, { numbers: number[]; values: string[] }>();
  for (const name of directory.listFresh(layout.iterations(epoch)) ?? []) {
    const [, key, number, value] = FILE_NAME_PATTERN.exec(name) ?? [];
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
 * Reads the newest record of each computation, most recently run first. `position` optionally
 * selects one `iterate` call of the program. Reads are not retried. A computation whose newest
 * record is unreadable is skipped, unless `fallsBack` allows an older record to be used.
 */
export const readNewestRecords = (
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
        if (opened.ok && computationKey(opened.value.program) === key) return [opened.value];
      }
      return [];
    })
    .toSorted((a, b) => b.view - a.view || b.call - a.call);
