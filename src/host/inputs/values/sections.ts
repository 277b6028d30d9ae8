/**
 * Finds the table in a file that has sections such as `[Header]` and `[Data]`, as the sample sheets
 * of DNA sequencers do.
 */
import { columnWords, isComment } from './header.ts';
import { countValues, refuseLine, type RawRow } from './rows.ts';

/** The section that was chosen as the table. */
export interface Section {
  /**
   * The section runs from `firstLine`, just after its title, up to but excluding `endLine`, the
   * next title.
   */
  readonly firstLine: number;
  readonly endLine: number;
  /** Messages that tell the user which section is read. */
  readonly remarks: readonly string[];
}

const TITLE = /^\[[\w -]+\]$/;

export const isTitle = (row: RawRow): boolean =>
  TITLE.test(row.cells[0]?.trim() ?? '') && countValues(row) === 1;

/**
 * Splits text into rows approximately, only to find section titles and column names. An exact parse
 * could fail in an irrelevant section.
 */
export const splitRoughly = (text: string): RawRow[] =>
  /^[ "]*\[[\w -]+\]/m.test(text)
    ? text
        .split(/\r\n?|\n/)
        .map((line, at) => ({ line: at + 1, cells: line.replaceAll('"', '').split(/[,;\t]/) }))
        .filter((row) => countValues(row) > 0 && !/^sep=/i.test(row.cells[0] ?? ''))
    : [];

/** One of the file's sections, any of which may hold the table. */
interface Candidate {
  readonly title: string;
  /** The line of the title. */
  readonly line: number;
  /** The line of the next title, or Infinity for the last section. */
  readonly endLine: number;
  /** The first row below the title. Undefined if the section is empty. */
  readonly head: RawRow | undefined;
}

const findCandidates = (all: readonly RawRow[]): Candidate[] => {
  const rows = all.filter((row) => !isComment(row));
  const titles = rows.flatMap((row, at) => (isTitle(row) ? [{ row, next: rows[at + 1] }] : []));
  // In an ordinary table, a bracketed row is just a value. The file has sections only if it starts
  // with a title or, since some sheets omit the first title, has a [Data] title.
  const hasSections = titles.some(
    ({ row }) => row === rows[0] || /^\[(?:\w+_)?Data\]/.test(row.cells[0] ?? ''),
  );
  return (hasSections ? titles : []).map(({ row, next }, at) => ({
    title: row.cells[0]?.trim() ?? '',
    line: row.line,
    endLine: titles[at + 1]?.row.line ?? Infinity,
    head: next === undefined || isTitle(next) ? undefined : next,
  }));
};

const countUsedNames = (row: RawRow | undefined, words: ReadonlySet<string>): number =>
  row?.cells.filter((cell) => words.has(cell.trim())).length ?? 0;

/**
 * Returns the sections whose header has the most columns that the command uses. A title such as
 * [Data] breaks a tie.
 */
const findLikeliest = (
  candidates: readonly Candidate[],
  words: ReadonlySet<string>,
): Candidate[] => {
  const scoreOf = ({ title, head }: Candidate): number =>
    head === undefined
      ? 0
      : 2 * countUsedNames(head, words) + Number(/(?:data|samples)\]$/i.test(title));
  const best = candidates.reduce((most, candidate) => Math.max(most, scoreOf(candidate)), 1);
  return candidates.filter((candidate) => scoreOf(candidate) === best);
};

/**
 * Returns the section to read, or null if the file should be read as an ordinary table, as when it
 * has fewer than two sections. `headerLine` is the value of `--header-line`. Throws E_USAGE if no
 * section is suitable.
 */
export const findSection = (
  rows: readonly RawRow[],
  headerLine: number | undefined,
  command: readonly string[],
): Section | null => {
  const candidates = findCandidates(rows);
  const [first, second] = candidates;
  if (first === undefined || second === undefined) return null;
  const words = new Set(columnWords(command));
  // Bracketed rows are treated as values in a one-column list, and in a table whose first row is
  // its header.
  const isList = candidates.every(
    ({ head }) =>
      head === undefined || (countValues(head) === 1 && countUsedNames(head, words) === 0),
  );
  const top = rows.find((row) => !isComment(row));
  if (isList || (headerLine === undefined && countUsedNames(top, words) > 0)) return null;
  const [candidate, other] =
    headerLine === undefined
      ? findLikeliest(candidates, words)
      : candidates.filter(({ line, endLine }) => line < headerLine && headerLine < endLine);
  if (candidate === undefined && headerLine !== undefined) return null;
  if (candidate === undefined)
    return refuseLine(
      first.line,
      `the file has several sections, such as ${first.title} and ${second.title}; to choose one, ` +
        'pass --header-line N, where N is the line with its column names',
    );
  const choice =
    other === undefined ? '' : `; for ${other.title}, pass --header-line ${other.head?.line}`;
  return {
    firstLine: headerLine ?? candidate.line + 1,
    endLine: candidate.endLine,
    remarks: [`only the section ${candidate.title} is read${choice}`],
  };
};
