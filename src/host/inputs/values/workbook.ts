/** Opens an .xlsx file, finds the selected sheet, and returns its rows as text. */
import { refuseUsage } from '../../../base/errors/errors.ts';
import { abbreviateName } from '../files/entry.ts';
import { quoteCell, refuseLine, type RawRow } from './rows.ts';
import { Archive, SAVE_AGAIN, isTrue, refuseDamaged } from './workbook-archive.ts';
import {
  NO_RESULT,
  createCellReader,
  unescapeCellText,
  type CellReader,
} from './workbook-cells.ts';
import { hasValue, readRows } from './workbook-sheet.ts';

const ZIP = Buffer.from('PK\u0003\u0004');
/** The signature of the container format used by .xls files and password-protected .xlsx files. */
const COMPOUND_FILE = Buffer.from([0xd0, 0xcf, 0x11, 0xe0]);

interface Sheet {
  readonly name: string;
  /** The kind of sheet, such as 'worksheet' or 'chartsheet'. */
  readonly type: string;
  /** The path of the sheet's XML file in the archive. */
  readonly part: string;
}

interface Workbook {
  readonly archive: Archive;
  readonly sheets: readonly Sheet[];
  readonly textOf: CellReader;
}

const beginsWith = (bytes: Buffer, signature: Buffer): boolean =>
  bytes.subarray(0, signature.length).equals(signature);

/**
 * Whether the file looks like a workbook. This includes unsupported formats such as .xls and .ods,
 * so that `readSheet` can reject them with a specific message.
 */
export const isWorkbook = (head: Buffer): boolean =>
  beginsWith(head, ZIP) || beginsWith(head, COMPOUND_FILE);

/** Returns the archive path of the XML file that lists the sheets. */
const mainPartOf = (archive: Archive): string => {
  if (archive.has('xl/workbook.xml')) return 'xl/workbook.xml';
  if (archive.has('content.xml')) refuseUsage(`.ods files cannot be read; ${SAVE_AGAIN}`);
  if (archive.has('xl/workbook.bin')) refuseUsage(`.xlsb files cannot be read; ${SAVE_AGAIN}`);
  const main = archive.relationsOf('').find(({ type }) => type === 'officeDocument');
  return main?.part ?? refuseUsage(`this ZIP archive is not an .xlsx file; ${SAVE_AGAIN}`);
};

const openWorkbook = async (bytes: Buffer): Promise<Workbook> => {
  if (!beginsWith(bytes, ZIP))
    refuseUsage(`.xls files and password-protected workbooks cannot be read; ${SAVE_AGAIN}`);
  const archive = await Archive.open(bytes);
  const main = mainPartOf(archive);
  const relations = archive.relationsOf(main);
  const byId = new Map(relations.map((relation) => [relation.id, relation]));
  const sheets: Sheet[] = [];
  let isFrom1904 = false;
  archive.read(main, {
    open: (element, attribute) => {
      if (element === 'workbookPr') isFrom1904 ||= isTrue(attribute('date1904'));
      if (element !== 'sheet') return;
      const { type = '', part = '' } = byId.get(attribute('id') ?? '') ?? {};
      sheets.push({ name: unescapeCellText(attribute('name') ?? ''), type, part });
    },
  });
  if (sheets.length === 0)
    refuseUsage(
      `the workbook contains no sheets; open it in a spreadsheet program and ${SAVE_AGAIN}`,
    );
  const partOf = (type: string): string | undefined =>
    [relations.find((each) => each.type === type)?.part, `xl/${type}.xml`].find(
      (part) => part !== undefined && archive.has(part),
    );
  const shared = { strings: partOf('sharedStrings'), styles: partOf('styles'), isFrom1904 };
  return { archive, sheets, textOf: createCellReader(archive, shared) };
};

const namesOf = (sheets: readonly Sheet[]): string =>
  abbreviateName(sheets.map(({ name }) => quoteCell(name)).join(', '));

const findSheet = (sheets: readonly Sheet[], wanted: string): Sheet =>
  sheets.find(({ name }) => name === wanted) ??
  sheets.find((_, at) => String(at + 1) === wanted) ??
  refuseUsage(`no sheet is called ${quoteCell(wanted)}; the workbook has ${namesOf(sheets)}`);

/** Returns the sheet to read when `--sheet` is not given. Throws E_USAGE if several have values. */
const findDefaultSheet = ({ archive, sheets, textOf }: Workbook): Sheet | undefined => {
  const worksheets = sheets.filter(({ type }) => type === 'worksheet');
  if (worksheets.length <= 1) return worksheets[0] ?? sheets[0];
  const used = worksheets.filter(({ part }) => hasValue(archive, part, textOf));
  if (used.length > 1)
    refuseUsage(`the workbook has several sheets (${namesOf(used)}); choose one with --sheet`);
  return used[0];
};

interface SheetOptions {
  /** The sheet's name or number. It is optional if only one sheet has values. */
  readonly sheet: string | undefined;
  /** Rows above this line are omitted. */
  readonly firstLine: number;
  /** True if the caller drops hidden rows, in which case their formulas need no stored result. */
  readonly skipsHiddenRows: boolean;
}

/** Returns the non-empty rows of the selected sheet. */
export const readSheet = async (bytes: Buffer, options: SheetOptions): Promise<RawRow[]> => {
  const workbook = await openWorkbook(bytes);
  const { archive, sheets, textOf } = workbook;
  const sheet =
    options.sheet === undefined ? findDefaultSheet(workbook) : findSheet(sheets, options.sheet);
  if (sheet === undefined) return [];
  if (sheet.type === '') refuseDamaged(`the data of sheet ${quoteCell(sheet.name)} is missing`);
  if (sheet.type !== 'worksheet')
    refuseUsage(`the sheet ${quoteCell(sheet.name)} is a chart, a dialog or a macro, not a table`);
  const rows = readRows(archive, sheet.part, textOf).filter(
    ({ line }) => line >= options.firstLine,
  );
  for (const { line, cells, isHidden = false } of rows)
    if (cells.includes(NO_RESULT) && !(isHidden && options.skipsHiddenRows))
      refuseLine(
        line,
        `the formula in column ${cells.indexOf(NO_RESULT) + 1} has no stored result; ` +
          'open the file in a spreadsheet program and save it again',
      );
  return rows;
};
