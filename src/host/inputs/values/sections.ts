/**
 * Finds the table in a file that has sections such as `[Header]` and `[Data]`, as the sample sheets
 * of sequencers do.
 */
import { columnWords, isComment } from './header.ts';
import { countOf, refuseLine, type Row } from './rows.ts';

export interface Section {
  /** The line after the title, and the line of the next title. */
  readonly firstLine: number;
  readonly endLine: number;
  readonly remarks: readonly string[];
}

const TITLE = /^\[[\w -]+\]$/;

export const isTitle = (row: Row): boolean =>
  TITLE.test(row.cells[0]?.trim() ?? '') && countOf(row) === 1;

/** Splits roughly, only to find titles and names. An exact split could fail in a section of no use. */
export const roughRows = (text: string): Row[] =>
  /^[ "]*\[[\w -]+\]/m.test(text)
    ? text
        .split(/\r\n?|\n/)
        .map((line, at) => ({ line: at + 1, cells: line.replaceAll('"', '').split(/[,;\t]/) }))
        .filter((row) => countOf(row) > 0 && !/^sep=/i.test(row.cells[0] ?? ''))
    : [];

interface Part {
  readonly title: string;
  readonly line: number;
  readonly endLine: number;
  readonly head: Row | undefined;
}

const partsOf = (all: readonly Row[]): Part[] => {
  const rows = all.filter((row) => !isComment(row));
  const titles = rows.flatMap((row, at) => (isTitle(row) ? [{ row, next: rows[at + 1] }] : []));
  // In an ordinary table, such a row is a value. Some sheets lack their first title.
  const isSheet = titles.some(
    ({ row }) => row === rows[0] || /^\[(?:\w+_)?Data\]/.test(row.cells[0] ?? ''),
  );
  return (isSheet ? titles : []).map(({ row, next }, at) => ({
    title: row.cells[0]?.trim() ?? '',
    line: row.line,
    endLine: titles[at + 1]?.row.line ?? Infinity,
    head: next === undefined || isTitle(next) ? undefined : next,
  }));
};

const namedIn = (row: Row | undefined, words: ReadonlySet<string>): number =>
  row?.cells.filter((cell) => words.has(cell.trim())).length ?? 0;

/** The sections with the most of the command's columns. A title such as [Data] decides a tie. */
const likeliest = (parts: readonly Part[], words: ReadonlySet<string>): Part[] => {
  const scoreOf = ({ title, head }: Part): number =>
    head === undefined ? 0 : 2 * namedIn(head, words) + Number(/(?:data|samples)\]$/i.test(title));
  const best = parts.reduce((most, part) => Math.max(most, scoreOf(part)), 1);
  return parts.filter((part) => scoreOf(part) === best);
};

/** Null if the file has no sections, or only a title. Throws E_USAGE. */
export const findSection = (
  rows: readonly Row[],
  headerLine: number | undefined,
  command: readonly string[],
): Section | null => {
  const parts = partsOf(rows);
  const [first, second] = parts;
  if (first === undefined || second === undefined) return null;
  const words = new Set(columnWords(command));
  // A list of one column may have values in brackets, and so may a table whose header comes first.
  const isList = parts.every(
    ({ head }) => head === undefined || (countOf(head) === 1 && namedIn(head, words) === 0),
  );
  const top = rows.find((row) => !isComment(row));
  if (isList || (headerLine === undefined && namedIn(top, words) > 0)) return null;
  const [part, other] =
    headerLine === undefined
      ? likeliest(parts, words)
      : parts.filter(({ line, endLine }) => line < headerLine && headerLine < endLine);
  if (part === undefined && headerLine !== undefined) return null;
  if (part === undefined)
    return refuseLine(
      first.line,
      'which section has the rows? Pass --header-line N with the line of its column names',
    );
  const choice =
    other === undefined ? '' : `; for ${other.title}, pass --header-line ${other.head?.line}`;
  return {
    firstLine: headerLine ?? part.line + 1,
    endLine: part.endLine,
    remarks: [`only the section ${part.title} is read${choice}`],
  };
};
