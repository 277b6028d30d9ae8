/**
 * Reads one sheet of an .xlsx file as rows of text.
 *
 * Values are spelled as in a CSV file of the sheet, but without its number formats: numbers have at
 * most 15 digits, and dates follow ISO 8601. The libraries are loaded only when a workbook is read.
 */
import { randomUUID } from 'node:crypto';
import { FlockstepError, messageOf, refuseUsage } from '../../records/errors.ts';
import { shortened } from '../files/entry.ts';
import { countOf, quoted, refuseLine, type Row } from './rows.ts';
import { wellFormed } from './text.ts';

const UNPACKED_BYTES_MAX = 256 * 1024 * 1024;
/** The library allocates every cell up to the last row and column that have a value. */
const CELLS_MAX = 50_000_000;
const DIGITS_SHOWN = 15;
const [SECOND_MS, HOUR_MS] = [1000, 3_600_000];
/** A time or duration without a date counts from DAY_ZERO. No date before FIRST_DATE is exact. */
const [DAY_ZERO, FIRST_DATE] = [Date.UTC(1899, 11, 30), Date.UTC(1900, 2, 1)];

const ZIP = Buffer.from('PK\u0003\u0004');
/** The container of .xls files, and of .xlsx files that have a password. */
const COMPOUND_FILE = Buffer.from([0xd0, 0xcf, 0x11, 0xe0]);
const SAVE_AGAIN = 'save the table as .xlsx or CSV';

/** A cell that has content: its namespace prefix, attributes and content. */
const CELL = /<((?:\w+:)?)c( [^<>]*[^<>/])>(.*?)<\/\1c>/gs;
/** Stands for a formula that has no stored result. No cell can contain this text. */
const NO_RESULT = randomUUID();

interface Sheet {
  readonly name: string;
  readonly rows: Row[];
}

const beginsWith = (bytes: Buffer, mark: Buffer): boolean =>
  bytes.subarray(0, mark.length).equals(mark);

/** Also true for the older and other formats that `readSheet` refuses by name. */
export const isWorkbook = (head: Buffer): boolean =>
  beginsWith(head, ZIP) || beginsWith(head, COMPOUND_FILE);

/** Rewrites the cells that the library would read as empty, or in the time zone of this host. */
const repairCell = (prefix: string, attributes: string, content: string): string => {
  const type = / t="(\w+)"/.exec(attributes)?.[1];
  const cell = (own: string, inside: string): string => `<${prefix}c${own}>${inside}</${prefix}c>`;
  const asText = `${attributes.replace(/ t="\w+"/, '')} t="str"`;
  if (type === 'e') return cell(asText, content);
  if (type === 'd') return cell(attributes, content.replace(/T[\d:.]+(?=<)/, '$&Z'));
  const hasResult = type === 'str' ? /<(?:\w+:)?v\b/ : /<(?:\w+:)?(?:v\b[^<>/]*>[^<]|is>)/;
  const isLacking = /<(?:\w+:)?f\b/.test(content) && !hasResult.test(content);
  return isLacking
    ? cell(asText, `<${prefix}v>${NO_RESULT}</${prefix}v>`)
    : cell(attributes, content);
};

const repairSheet = (xml: string): string => {
  let [height, width] = [0, 0];
  return xml.replaceAll(CELL, (_, prefix: string, attributes: string, content: string) => {
    const [, letters = '', row = '0'] = / r="([A-Z]+)(\d+)"/.exec(attributes) ?? [];
    const column = Buffer.from(letters).reduce((sum, code) => 26 * sum + code - 64, 0);
    [height, width] = [Math.max(height, Number(row)), Math.max(width, column)];
    if (height * width > CELLS_MAX)
      refuseUsage(`a sheet spans more than ${CELLS_MAX} cells, as far as cell ${letters}${row}`);
    return repairCell(prefix, attributes, content);
  });
};

/** Checks the size of the workbook while unpacking it, and packs it again with repaired sheets. */
const prepare = async (bytes: Buffer): Promise<Uint8Array> => {
  const { unzipSync, zipSync } = await import('fflate');
  let unpackedBytes = 0;
  const files = unzipSync(bytes, {
    filter: ({ name, originalSize }) => {
      if (name === 'content.xml') refuseUsage(`.ods files cannot be read: ${SAVE_AGAIN}`);
      if (!/^xl\/.*\.xml(?:\.rels)?$/.test(name)) return false;
      unpackedBytes += originalSize;
      if (unpackedBytes > UNPACKED_BYTES_MAX)
        refuseUsage(`it unpacks to more than ${UNPACKED_BYTES_MAX} bytes: save the table as CSV`);
      return true;
    },
  });
  if (files['xl/workbook.xml'] === undefined)
    refuseUsage(`it is a ZIP archive, but no .xlsx file: ${SAVE_AGAIN}`);
  for (const [name, content] of Object.entries(files))
    if (name.startsWith('xl/worksheets/'))
      files[name] = Buffer.from(repairSheet(Buffer.from(content).toString()));
  return zipSync(files, { level: 0 });
};

/** A file stores 1.1 as 1.1000000000000001. Whole numbers keep all their digits. */
const numberText = (stored: string): string =>
  /^-?\d+$/.test(stored) ? stored : String(Number(Number(stored).toPrecision(DIGITS_SHOWN)));

const dateText = (date: Date): string => {
  // The library rounds down, so that a whole second may arrive a millisecond early.
  const ms = date.getTime() + (date.getUTCMilliseconds() === SECOND_MS - 1 ? 1 : 0);
  const [day = '', time = ''] = new Date(ms)
    .toISOString()
    .replace(/(?:\.000)?Z/, '')
    .split('T');
  if (ms < DAY_ZERO || ms >= FIRST_DATE) return time === '00:00:00' ? day : `${day} ${time}`;
  const hours = Math.floor((ms - DAY_ZERO) / HOUR_MS);
  return `${String(hours).padStart(2, '0')}${time.slice(2)}`;
};

const cellText = (value: unknown): string => {
  if (typeof value === 'string') return wellFormed(value);
  if (typeof value === 'boolean') return value ? 'TRUE' : 'FALSE';
  return value instanceof Date ? dateText(value) : '';
};

const readSheets = async (bytes: Buffer): Promise<Sheet[]> => {
  if (!beginsWith(bytes, ZIP))
    refuseUsage(`.xls files and workbooks with a password cannot be read: ${SAVE_AGAIN}`);
  const { default: readWorkbook } = await import('read-excel-file/universal');
  try {
    const options = { trim: false, parseNumber: numberText };
    return (await readWorkbook(await prepare(bytes), options)).map(({ sheet, data }) => ({
      name: sheet,
      // A sheet that is a chart has no data.
      rows: (Array.isArray(data) ? data : [])
        .map((cells, at) => ({ line: at + 1, cells: cells.map(cellText) }))
        .filter((row) => countOf(row) > 0),
    }));
  } catch (error) {
    if (error instanceof FlockstepError) throw error;
    const cause = shortened(messageOf(error)).replaceAll(/\s+/g, ' ');
    return refuseUsage(`it cannot be read as a workbook (${cause}): ${SAVE_AGAIN}`);
  }
};

const chooseSheet = (sheets: readonly Sheet[], wanted: string | undefined): Sheet | undefined => {
  const namesOf = (some: readonly Sheet[]): string =>
    shortened(some.map(({ name }) => quoted(name)).join(', '));
  if (wanted !== undefined)
    return (
      sheets.find(({ name }) => name === wanted) ??
      sheets.find((_, at) => String(at + 1) === wanted) ??
      refuseUsage(`no sheet is called ${quoted(wanted)}; its sheets are ${namesOf(sheets)}`)
    );
  const used = sheets.filter(({ rows }) => rows.length > 0);
  if (used.length > 1) refuseUsage(`choose one of its sheets with --sheet: ${namesOf(used)}`);
  return used[0];
};

/** The rows that have a value. `sheet` is a name or a number, and optional if one sheet is used. */
export const readSheet = async (
  bytes: Buffer,
  sheet: string | undefined,
  firstLine: number,
): Promise<Row[]> => {
  const all = chooseSheet(await readSheets(bytes), sheet)?.rows ?? [];
  const rows = all.filter(({ line }) => line >= firstLine);
  for (const { line, cells } of rows)
    if (cells.includes(NO_RESULT))
      refuseLine(
        line,
        `the formula in column ${cells.indexOf(NO_RESULT) + 1} has no stored result: ` +
          'open the file in a spreadsheet and save it',
      );
  return rows;
};
