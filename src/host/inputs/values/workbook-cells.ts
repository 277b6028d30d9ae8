/** Converts .xlsx cells to text, using the workbook's shared strings and number formats. */
import { randomUUID } from 'node:crypto';
import { wellFormed } from './text.ts';
import type { Archive } from './workbook-archive.ts';
import {
  isoText,
  kindOfFormatCode,
  kindOfFormatId,
  numberText,
  type NumberFormatKind,
} from './workbook-values.ts';

/** A sentinel for a formula that has no stored result. No real cell can contain this text. */
export const NO_RESULT = randomUUID();

/** A cell as the worksheet's XML stores it, in a `<c>` element. */
export interface StoredCell {
  /**
   * The `t` attribute: 'n' for a number, 's' for an index into the shared strings, 'str' for a
   * formula's text result, 'inlineStr' for inline text, 'b' for a boolean or 'd' for an ISO date.
   */
  readonly type: string;
  /** The index of the cell's style, which determines its number format. */
  readonly style: number;
  hasFormula: boolean;
  /** The content of the `<v>` element, to be interpreted according to `type`. */
  value?: string;
  /** The text of the `<is>` element, for a string that is stored in the cell itself. */
  inline?: string;
}

/** Returns a cell's text, or null if it refers to a shared string that does not exist. */
export type CellReader = (cell: StoredCell) => string | null;

/**
 * Decodes escapes such as _x000D_, with which .xlsx files store characters that XML cannot
 * represent.
 */
export const unescapeCellText = (text: string): string =>
  wellFormed(
    text.replaceAll(/_x([\da-fA-F]{4})_/g, (_, digits: string) =>
      String.fromCharCode(Number.parseInt(digits, 16)),
    ),
  );

/**
 * Concatenates the text runs of a rich-text string, omitting the phonetic hints (rPh) of East Asian
 * text.
 */
export class RichText {
  private joined = '';
  private isInText = false;
  private isInPhoneticHint = false;

  /** Call this with true when an element opens, and with false when it closes. */
  enter(name: string, isInside: boolean): void {
    if (name === 't') this.isInText = isInside;
    else if (name === 'rPh') this.isInPhoneticHint = isInside;
  }

  add(text: string): void {
    if (this.isInText && !this.isInPhoneticHint) this.joined += text;
  }

  take(): string {
    const { joined } = this;
    this.joined = '';
    return unescapeCellText(joined);
  }
}

const readStrings = (archive: Archive, part: string): string[] => {
  const strings: string[] = [];
  const rich = new RichText();
  archive.read(part, {
    open: (name) => rich.enter(name, true),
    text: (text) => rich.add(text),
    close: (name) => (name === 'si' ? strings.push(rich.take()) : rich.enter(name, false)),
  });
  return strings;
};

/**
 * Returns, for each cell style, whether it displays a number as a plain number, a date, a time or a
 * duration.
 */
const readStyles = (archive: Archive, part: string): NumberFormatKind[] => {
  const customFormats = new Map<number, NumberFormatKind>();
  const [inherited, ids]: [number[], number[]] = [[], []];
  let currentList = '';
  archive.read(part, {
    open: (name, attribute) => {
      if (['numFmts', 'cellStyleXfs', 'cellXfs', 'dxfs'].includes(name)) currentList = name;
      if (name !== 'numFmt' && name !== 'xf') return;
      const id = Number(attribute('numFmtId') ?? inherited[Number(attribute('xfId'))] ?? 0);
      const code = unescapeCellText(attribute('formatCode') ?? '');
      if (currentList === 'numFmts' && code !== '') customFormats.set(id, kindOfFormatCode(code));
      else if (currentList === 'cellStyleXfs') inherited.push(id);
      else if (currentList === 'cellXfs') ids.push(id);
    },
  });
  return ids.map((id) => customFormats.get(id) ?? kindOfFormatId(id));
};

const BOOLEANS = new Map(Object.entries({ 0: 'FALSE', false: 'FALSE', 1: 'TRUE', true: 'TRUE' }));

interface WorkbookSettings {
  /** The archive paths of the shared strings and the styles, if the workbook has them. */
  readonly strings: string | undefined;
  readonly styles: string | undefined;
  /** True if the workbook counts dates from 1904 rather than from 1900. */
  readonly isFrom1904: boolean;
}

export const createCellReader = (archive: Archive, settings: WorkbookSettings): CellReader => {
  const strings = settings.strings === undefined ? [] : readStrings(archive, settings.strings);
  const formatKinds = settings.styles === undefined ? [] : readStyles(archive, settings.styles);
  return ({ type, style, hasFormula, value, inline }) => {
    if (inline !== undefined && (type === 'inlineStr' || value === undefined)) return inline;
    if (value !== undefined && (type === 'str' || type === 'inlineStr'))
      return unescapeCellText(value);
    if (value === undefined || value.trim() === '') return hasFormula ? NO_RESULT : '';
    if (type === 's') return strings[Number(value)] ?? null;
    if (type === 'b') return BOOLEANS.get(value.trim()) ?? wellFormed(value);
    if (type === 'd') return wellFormed(isoText(value));
    const formatKind = formatKinds[style] ?? 'number';
    return wellFormed(type === 'n' ? numberText(value, formatKind, settings.isFrom1904) : value);
  };
};
