/**
 * Marks how far `gc` has thinned out a log of numbered files: the views or the requests [P-351].
 * The mark is in the log's own directory, so that one listing shows both.
 *
 * A number up to the mark may be free again. A writer that stalled for long enough can therefore
 * create such a file, which decides nothing. It finds that out by listing the log afterwards.
 */

const MARK_PREFIX = 'collected.';

export const collectedMark = (log: string, number: number): string =>
  `${log}/${MARK_PREFIX}${number}`;

/** The numbers of the marks in a listing of a log. */
export const collectedMarksIn = (names: readonly string[]): number[] =>
  names
    .filter((name) => name.startsWith(MARK_PREFIX))
    .map((name) => Number(name.slice(MARK_PREFIX.length)))
    .filter(Number.isSafeInteger);

/** The highest number whose file may have been removed, or 0. */
export const collectedThrough = (names: readonly string[]): number =>
  Math.max(0, ...collectedMarksIn(names));
