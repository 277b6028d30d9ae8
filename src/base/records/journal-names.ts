/**
 * Parses the file names of a journal (base/ports/journal.ts). Each time a journal is opened, it
 * starts a new numbered generation (`life` in records), whose lines are stored in numbered segment
 * files.
 */
const GENERATION_NAME = /^([1-9][0-9]{0,9})\.json$/;
const SEGMENT_NAME = /^([1-9][0-9]{0,9})\.([1-9][0-9]{0,9})\.ndjson$/;

/** Returns the generation numbers in ascending order. */
export const parseJournalGenerations = (names: readonly string[]): number[] =>
  names
    .flatMap((name) => {
      const found = GENERATION_NAME.exec(name);
      return found === null ? [] : [Number(found[1])];
    })
    .toSorted((a, b) => a - b);

/** Returns the segments, sorted by generation and index. */
export const segmentsIn = (names: readonly string[]): { life: number; index: number }[] =>
  names
    .flatMap((name) => {
      const found = SEGMENT_NAME.exec(name);
      return found === null ? [] : [{ life: Number(found[1]), index: Number(found[2]) }];
    })
    .toSorted((a, b) => a.life - b.life || a.index - b.index);
