/** Builds small .xlsx files. */
import { zipSync } from 'fflate';

/** A text, an empty cell, or the attributes and content of a cell as XML. */
export type Cell = string | null | readonly [attributes: string, content: string];
type Rows = readonly (readonly Cell[])[];

/** Cell attributes that select a number format. Every workbook built here defines these formats. */
export const STYLE = { date: 's="1"', time: 's="2"', duration: 's="3"', percent: 's="4"' } as const;
const FORMATS = [0, 14, 21, 46, 9].map((id) => `<xf numFmtId="${id}"/>`).join('');
const RELATIONS = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships';

export const zipOf = (files: Readonly<Record<string, string>>): Buffer =>
  Buffer.from(
    zipSync(
      Object.fromEntries(Object.entries(files).map(([name, text]) => [name, Buffer.from(text)])),
    ),
  );

/** `strings` collects the texts, which the cells name by their index. */
const sheetOf = (rows: Rows, strings: string[]): string => {
  const cellOf = (cell: Cell, name: string): string => {
    if (cell === null) return `<c r="${name}" s="0"/>`;
    if (typeof cell !== 'string') return `<c r="${name}" ${cell[0]}>${cell[1]}</c>`;
    return `<c r="${name}" t="s"><v>${strings.push(cell) - 1}</v></c>`;
  };
  const xml = rows.map((cells, row) => {
    const own = cells.map((cell, at) => cellOf(cell, `${String.fromCharCode(65 + at)}${row + 1}`));
    return own.length === 0 ? '' : `<row r="${row + 1}">${own.join('')}</row>`;
  });
  return `<worksheet><sheetData>${xml.join('')}</sheetData></worksheet>`;
};

export interface Extras {
  /** The XML inside each shared string. */
  readonly strings?: readonly string[];
  readonly styles?: string;
  /** XML that precedes the list of sheets. */
  readonly settings?: string;
}

/** The files of a workbook whose sheets are given as XML. */
export const partsOf = (
  sheets: Readonly<Record<string, string>>,
  { strings = [], styles = `<cellXfs>${FORMATS}</cellXfs>`, settings = '' }: Extras = {},
): Record<string, string> => {
  const names = Object.keys(sheets);
  const parts = Object.values(sheets).map(
    (xml, at) => [`xl/worksheets/sheet${at}.xml`, xml] as const,
  );
  const listed = names.map((name, at) => `<sheet name="${name}" r:id="r${at}"/>`);
  const relations = names.map(
    (_, at) =>
      `<Relationship Id="r${at}" Type="${RELATIONS}/worksheet" Target="worksheets/sheet${at}.xml"/>`,
  );
  return {
    'xl/workbook.xml': `<workbook xmlns:r="${RELATIONS}">${settings}<sheets>${listed.join('')}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${relations.join('')}</Relationships>`,
    'xl/styles.xml': `<styleSheet>${styles}</styleSheet>`,
    'xl/sharedStrings.xml': `<sst>${strings.map((xml) => `<si>${xml}</si>`).join('')}</sst>`,
    ...Object.fromEntries(parts),
  };
};

export const workbookOf = (sheets: Readonly<Record<string, Rows>>): Buffer => {
  const texts: string[] = [];
  const xml = Object.entries(sheets).map(([name, rows]) => [name, sheetOf(rows, texts)] as const);
  const strings = texts.map((text) => `<t xml:space="preserve">${text}</t>`);
  return zipOf(partsOf(Object.fromEntries(xml), { strings }));
};
