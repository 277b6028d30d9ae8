/**
 * The searchable, sortable table of items. Only the visible rows are in the DOM, because a job may
 * have far more items than a browser renders quickly.
 */
import { shortNumber } from '../../../base/strings/numbers.ts';
import { durationText, printable, shellWords, sizeText } from '../../../base/strings/words.ts';
import type { ITEM_HEADINGS, ReportData } from '../data.ts';
import { countText } from '../headline.ts';
import {
  NO_FILTER,
  ItemRowFinder,
  type Filter,
  type SortOrder,
  type SortKey,
} from '../selection.ts';
import { NameShortener } from '../short-names.ts';
import { button, el, section, type ElementChild } from './dom.ts';
import { momentText } from '../../text/time.ts';

const ROW_PX = 28;
/** Extra height, so that a horizontal scroll bar does not hide the last row. */
const SCROLLBAR_PX = 20;
/** Extra rows rendered above and below the visible ones. */
const OVERSCAN_ROWS = 10;
/** The number of characters that fit in the narrowest value column. */
const NUMBER_CHARACTERS = 11;
/** A number's whole part is shown in full if it has at most 20 digits, as a 64-bit count does. */
const WHOLE_PART = /^[-+]?\d{1,20}(?!\d)/;
/** Maximum column widths. The details pane shows the full text. */
const NAME_CHARACTERS_MAX = 60;
const LINE_CHARACTERS_MAX = 80;
const REASON_CHARACTERS_MAX = 40;
const VALUE_CHARACTERS_MAX = 30;
const ROWS_PRINTED = 200;
/** Delay between showing the page and building the search index. */
const SEARCH_INDEX_DELAY_MS = 200;
/**
 * The maximum height of the table in pixels, because browsers limit the height of an element. If
 * the rows need more, each pixel of scrolling moves through them proportionally faster.
 */
const HEIGHT_PX_MAX = 12_000_000;

const STATUS: Readonly<Record<string, string>> = {
  d: 'done',
  s: 'stale',
  f: 'failed',
  r: 'running',
  w: 'waiting',
  e: 'earlier',
};

/** The status filter's names, where they differ from `STATUS`. */
const FILTER_NAMES: Readonly<Record<string, string>> = { s: 'outdated or lost' };

interface Column {
  readonly title: string;
  /** Null if the table cannot be sorted by this column. */
  readonly key: SortKey | null;
  readonly text: (item: number) => string;
  readonly className: string;
  /** The width of a free-text column. The widths of other columns are set in the style sheet. */
  readonly characters?: number;
}

/**
 * Computes a column's width in characters from its longest text, up to `most`. The browser cannot
 * size the column itself, because only the visible rows are in the DOM.
 */
const widthFor = (texts: readonly string[], most: number): number =>
  Math.min(
    most,
    texts.reduce((width, { length }) => Math.max(width, length), NUMBER_CHARACTERS),
  );

/** Returns a cell formatter for a numeric column. Unknown (negative) values become empty cells. */
const numberCells =
  (numbers: readonly number[], text: (value: number) => string) =>
  (item: number): string => {
    const value = numbers[item] ?? -1;
    return value < 0 ? '' : text(value);
  };

/** Returns a cell formatter for a column that stores indexes into `texts`. */
const indexedCells = (indexes: readonly number[], texts: readonly string[]): Column['text'] =>
  numberCells(indexes, (at) => texts[at] ?? '');

const column = (
  title: (typeof ITEM_HEADINGS)[number],
  key: SortKey | null,
  className: string,
  text: Column['text'],
): Column => ({
  title,
  key,
  className,
  text,
});

/** The status of each item and, if any item has one, the reason for it. */
const statusColumns = ({ items, stateTexts }: ReportData): Column[] => {
  const stateOf = indexedCells(items.state, stateTexts);
  const statusOf = (item: number): string =>
    stateOf(item) || (STATUS[items.status[item] ?? ''] ?? '');
  const status = column('status', 'status', 'status', statusOf);
  if (stateTexts.length === 0) return [status];
  const reason = column('reason', 'reason', 'reason', indexedCells(items.reason, stateTexts));
  return [status, { ...reason, characters: widthFor(stateTexts, REASON_CHARACTERS_MAX) }];
};

/** The parameters and fields, except one that only repeats the items' names. */
const valueColumns = ({ items, parameters }: ReportData): Column[] =>
  parameters
    .map(({ name, values, value }, parameter) => ({
      title: name,
      key: { parameter },
      className: 'value',
      characters: widthFor([name, ...values.map(cellOf)], VALUE_CHARACTERS_MAX),
      text: indexedCells(value, values),
    }))
    .filter(({ text }) => items.names.some((name, item) => text(item) !== name));

const columnsOf = (data: ReportData): Column[] => {
  const { items, hosts, outcomes, lines, causes } = data;
  const lastLine = (item: number): string =>
    lines[items.line[item] ?? -1] || (causes[items.cause[item] ?? -1]?.text ?? '');
  const began = numberCells(items.start, (since) => momentText(data.from + since));
  const usage = [
    { title: 'cpu time', key: 'cpu', text: durationText },
    {
      title: 'peak memory',
      key: 'memory',
      text: (mebibytes: number) => sizeText(mebibytes * 2 ** 20),
    },
  ] as const;
  // Ignore JSON output when sizing the "last line" column, because its fields are shown in columns
  // of their own.
  const plainLines = lines.filter((line) => !line.startsWith('{'));
  const causesWithoutMessage = causes.filter(({ said }) => said === '').map(({ text }) => text);
  return [
    {
      ...column('item', 'names', 'name', (item) => items.names[item] ?? ''),
      characters: widthFor(items.names, NAME_CHARACTERS_MAX),
    },
    ...statusColumns(data),
    {
      ...column('last line', null, 'line', lastLine),
      characters: widthFor([...plainLines, ...causesWithoutMessage], LINE_CHARACTERS_MAX),
    },
    ...valueColumns(data),
    column('exit', 'outcome', 'exit', indexedCells(items.outcome, outcomes)),
    column('took', 'took', 'number', numberCells(items.took, durationText)),
    ...usage
      .filter(({ key }) => items[key].some((value) => value >= 0))
      .map(({ title, key, text }) =>
        column(title, key, 'number usage', numberCells(items[key], text)),
      ),
    column('tries', 'attempts', 'number tries', numberCells(items.attempts, String)),
    column('host', 'host', 'host', indexedCells(items.host, hosts)),
    column('began', 'start', 'began', began),
  ];
};

/**
 * Returns the text of a cell. A long number is rounded to fit, because the browser would otherwise
 * cut off its end, hiding an exponent such as `e-12`. The details pane shows all digits.
 */
const cellOf = (text: string): string => {
  const wholeLength = WHOLE_PART.exec(text)?.[0].length ?? 0;
  return shortNumber(text, Math.max(NUMBER_CHARACTERS, wholeLength + '.00…'.length)) ?? text;
};

const omissionNote = ({ omitted, place }: ReportData): HTMLElement[] => {
  if (omitted.length === 0) return [];
  const command = shellWords(['flockstep', 'results', place, '--csv', '--fields']);
  const text = `The table has no room for some columns, such as ${omitted.join(', ')}. To list all: `;
  return [el('p', { class: 'quiet omitted' }, text, el('code', {}, command))];
};

export class ItemTableView {
  readonly element: HTMLElement;
  private readonly data: ReportData;
  private readonly columns: readonly Column[];
  private readonly selection: ItemRowFinder;
  private readonly shortener: NameShortener;
  private readonly ruler = el('canvas').getContext('2d');
  private filter = NO_FILTER;
  private order: SortOrder = { key: 'input', isDescending: false };
  /** The indexes of the items that match the filter, in display order. */
  private rows: Uint32Array;
  /** The selected row, as an index into `rows`. */
  private selectedRow: number | null = null;
  private isPrinting = false;

  private readonly search = el('input', {
    type: 'search',
    id: 'search',
    placeholder: 'Search',
    'aria-label': 'Search items',
    autocomplete: 'off',
    spellcheck: 'false',
  });
  private readonly status = el('select', { 'aria-label': 'Status' });
  /** Buttons that show the active cause and host filters, and remove them when clicked. */
  private readonly chips = el('span', { class: 'chips' });
  private readonly count = el('output', { for: 'search' });
  private readonly head = el('tr', { 'aria-rowindex': 1 });
  /**
   * `topSpacer` and `bottomSpacer` are empty spacers that take the place of the rows that are not
   * in the DOM.
   */
  private readonly topSpacer = el('tbody', { 'aria-hidden': 'true' });
  private readonly body = el('tbody');
  private readonly bottomSpacer = el('tbody', { 'aria-hidden': 'true' });
  private readonly table = el('table', {
    class: 'items',
    role: 'grid',
    tabindex: 0,
    'aria-label': 'Items: select with the arrow keys',
  });
  private readonly pane = el('div', { class: 'pane', tabindex: -1 });
  private readonly details = el('div', { class: 'details', 'aria-live': 'polite' });

  constructor(data: ReportData) {
    this.data = data;
    this.columns = columnsOf(data);
    this.selection = new ItemRowFinder(data);
    this.shortener = new NameShortener(data.items.names);
    this.rows = this.selection.rows(this.filter, this.order);
    this.table.append(el('thead', {}, this.head), this.topSpacer, this.body, this.bottomSpacer);
    this.pane.append(this.table);
    this.addStatusOptions();
    this.element = section(
      'items',
      'Items',
      ...omissionNote(data),
      el(
        'div',
        { class: 'tools', role: 'search' },
        this.search,
        this.status,
        this.chips,
        this.count,
      ),
      this.pane,
      this.details,
    );
    this.search.addEventListener('input', () => this.updateFilter({ text: this.search.value }));
    this.status.addEventListener('change', () => this.updateFilter({ status: this.status.value }));
    this.pane.addEventListener('scroll', () => this.draw(), { passive: true });
    this.table.addEventListener('keydown', (event) => this.handleKey(event));
    this.body.addEventListener('click', (event) => this.handleClick(event));
    addEventListener('beforeprint', () => this.setPrinting(true));
    addEventListener('afterprint', () => this.setPrinting(false));
    this.drawHead();
  }

  /** Sizes the table and draws its first rows. Call this once the element is in the document. */
  fit(): void {
    // Size the pane for the total number of items rather than the number of matches, so that the
    // page layout does not shift while the user searches.
    this.pane.style.maxHeight = `${(this.data.items.names.length + 1) * ROW_PX + SCROLLBAR_PX}px`;
    this.draw();
    addEventListener('resize', () => this.draw());
    setTimeout(() => this.selection.searchIndex(), SEARCH_INDEX_DELAY_MS);
  }

  private addStatusOptions(): void {
    const found = new Set(this.data.items.status);
    const options = [
      ['', 'all'],
      ...Object.entries(STATUS).filter(([letter]) => found.has(letter)),
    ];
    this.status.append(
      ...options.map(([value = '', text = '']) =>
        el('option', { value }, FILTER_NAMES[value] ?? text),
      ),
    );
  }

  /** Filters by a cause or a host, and scrolls to the table. */
  only(part: Partial<Filter>): void {
    this.search.value = '';
    this.status.value = '';
    this.updateFilter({ ...NO_FILTER, ...part });
    this.reveal();
  }

  /** Scrolls to an item, clearing the filter first if it hides the item. */
  show(item: number): void {
    if (!this.rows.includes(item)) this.only({});
    this.selectRow(this.rows.indexOf(item));
    this.reveal();
  }

  private reveal(): void {
    this.element.scrollIntoView();
    this.table.focus({ preventScroll: true });
  }

  private updateFilter(part: Partial<Filter>): void {
    this.filter = { ...this.filter, ...part };
    const { cause, host } = this.filter;
    const chip = (text: string, without: Partial<Filter>): HTMLElement =>
      button(`${text} ×`, () => this.removeFilter(without), {
        'aria-label': `Remove filter ${text}`,
      });
    this.chips.replaceChildren(
      ...(cause === null ? [] : [chip(this.data.causes[cause]?.text ?? '', { cause: null })]),
      ...(host === null ? [] : [chip(this.data.hosts[host] ?? '', { host: null })]),
    );
    this.refreshRows();
  }

  /** The filter's button disappears, so the focus must move on. */
  private removeFilter(without: Partial<Filter>): void {
    this.updateFilter(without);
    this.table.focus({ preventScroll: true });
  }

  /** Applies the filter and the sort order, clears the selection and scrolls to the top. */
  private refreshRows(): void {
    this.rows = this.selection.rows(this.filter, this.order);
    this.selectedRow = null;
    this.details.replaceChildren();
    this.pane.scrollTop = 0;
    this.draw();
  }

  private sort(key: SortKey): void {
    const isSame = this.order.key === key;
    // Repeated clicks on a heading cycle through ascending order, descending order and input order.
    if (isSame && this.order.isDescending) this.order = { key: 'input', isDescending: false };
    else this.order = { key, isDescending: isSame };
    this.drawHead();
    this.refreshRows();
  }

  private drawHead(): void {
    const { key: sorted, isDescending } = this.order;
    const focused = this.head.contains(document.activeElement)
      ? document.activeElement?.textContent
      : null;
    this.head.replaceChildren(
      ...this.columns.map(({ title, key, className, characters }) => {
        const isSorted = key !== null && key === sorted;
        const order = isSorted ? (isDescending ? 'descending' : 'ascending') : 'none';
        const content = key === null ? title : button(title, () => this.sort(key));
        const cell = el('th', { scope: 'col', class: className, 'aria-sort': order }, content);
        if (characters !== undefined) cell.style.setProperty('--characters', String(characters));
        return cell;
      }),
    );
    if (focused !== null)
      for (const each of this.head.querySelectorAll('button'))
        if (each.textContent === focused) each.focus();
  }

  private get height(): number {
    return Math.min(HEIGHT_PX_MAX, this.rows.length * ROW_PX);
  }

  /** Index of the first visible row; may be fractional. */
  private get firstVisibleRow(): number {
    const viewportPx = this.pane.clientHeight - ROW_PX;
    const scrollRangePx = this.height - viewportPx;
    if (scrollRangePx <= 0) return 0;
    const unscaledRangePx = this.rows.length * ROW_PX - viewportPx;
    return Math.min(1, this.pane.scrollTop / scrollRangePx) * (unscaledRangePx / ROW_PX);
  }

  /**
   * Switches print mode, which renders a fixed number of rows. A printed table does not scroll, so
   * every row would otherwise count as visible.
   */
  private setPrinting(isPrinting: boolean): void {
    this.isPrinting = isPrinting;
    this.draw();
  }

  private draw(): void {
    const printedRowsMax = this.isPrinting ? ROWS_PRINTED : undefined;
    const { length } = this.rows;
    const total = this.data.items.names.length;
    this.count.textContent =
      length === total
        ? `${countText(total)} items`
        : `${countText(length)} of ${countText(total)} items`;
    this.table.setAttribute('aria-rowcount', String(length + 1));
    const visibleRows = Math.ceil(this.pane.clientHeight / ROW_PX);
    const from =
      printedRowsMax === undefined
        ? Math.max(0, Math.floor(this.firstVisibleRow) - OVERSCAN_ROWS)
        : 0;
    const to = Math.min(
      length,
      printedRowsMax ?? Math.floor(this.firstVisibleRow) + visibleRows + OVERSCAN_ROWS,
    );
    const fits = this.nameFitter();
    const rows = Array.from(this.rows.subarray(from, to), (item, index) =>
      this.rowOf(item, from + index, fits),
    );
    this.body.replaceChildren(...rows);
    const isScaled = this.rows.length * ROW_PX > HEIGHT_PX_MAX;
    const before = isScaled
      ? Math.max(0, this.pane.scrollTop - (this.firstVisibleRow - from) * ROW_PX)
      : from * ROW_PX;
    const after = Math.max(0, this.height - before - (to - from) * ROW_PX);
    for (const [spacer, height] of [
      [this.topSpacer, before],
      [this.bottomSpacer, after],
    ] as const) {
      const row = el('tr');
      row.style.height = `${printedRowsMax === undefined ? height : 0}px`;
      spacer.replaceChildren(...(height > 0 ? [row] : []));
    }
    if (printedRowsMax !== undefined && length > printedRowsMax)
      this.count.textContent += ` (only the first ${printedRowsMax} are printed)`;
    this.highlightSelectedRow();
  }

  /** Returns a test of whether a text fits in the column of names. In print, names wrap. */
  private nameFitter(): (text: string) => boolean {
    const { ruler } = this;
    const [heading] = this.head.cells;
    if (ruler === null || heading === undefined || this.isPrinting) return () => true;
    const { fontSize, fontFamily } = getComputedStyle(this.table);
    const widthPx = heading.clientWidth - Number.parseFloat(getComputedStyle(heading).paddingRight);
    ruler.font = `${fontSize} ${fontFamily}`;
    // The table's digits are all as wide as a zero.
    return (text) => ruler.measureText(text.replaceAll(/\d/g, '0')).width <= widthPx;
  }

  private rowOf(item: number, rowIndex: number, fits: (text: string) => boolean): HTMLElement {
    const shown = (text: string, className: string): string =>
      className === 'name' ? this.shortener.shorten(text, fits) : cellOf(text);
    const row = el(
      'tr',
      {
        id: `row-${rowIndex}`,
        'aria-rowindex': rowIndex + 2,
        class: STATUS[this.data.items.status[item] ?? ''] ?? '',
      },
      ...this.columns.map(({ className, text }) =>
        el('td', { class: className }, shown(text(item), className)),
      ),
    );
    row.dataset['place'] = String(rowIndex);
    return row;
  }

  private highlightSelectedRow(): void {
    for (const row of this.body.rows)
      row.setAttribute('aria-selected', String(Number(row.dataset['place']) === this.selectedRow));
    if (this.selectedRow === null) this.table.removeAttribute('aria-activedescendant');
    else this.table.setAttribute('aria-activedescendant', `row-${this.selectedRow}`);
  }

  private handleClick(event: Event): void {
    const row = event.target instanceof Element ? event.target.closest('tr') : null;
    if (row?.dataset['place'] !== undefined) this.selectRow(Number(row.dataset['place']));
  }

  private handleKey(event: KeyboardEvent): void {
    if (event.target !== this.table) return;
    const page = Math.floor(this.pane.clientHeight / ROW_PX) - 2;
    const currentRow = this.selectedRow ?? -1;
    const rowByKey: Readonly<Record<string, number>> = {
      ArrowDown: currentRow + 1,
      ArrowUp: currentRow - 1,
      PageDown: currentRow + page,
      PageUp: currentRow - page,
      Home: 0,
      End: this.rows.length - 1,
    };
    const next = rowByKey[event.key];
    if (next === undefined) return;
    event.preventDefault();
    this.selectRow(Math.min(this.rows.length - 1, Math.max(0, next)));
  }

  private selectRow(rowIndex: number): void {
    const item = this.rows[rowIndex];
    if (item === undefined) return;
    this.selectedRow = rowIndex;
    const viewportPx = this.pane.clientHeight - ROW_PX;
    const firstVisibleRow = this.firstVisibleRow;
    if (rowIndex < firstVisibleRow || rowIndex + 1 > firstVisibleRow + viewportPx / ROW_PX) {
      const top = rowIndex < firstVisibleRow ? rowIndex : rowIndex + 1 - viewportPx / ROW_PX;
      const scrollRangeRows = this.rows.length - viewportPx / ROW_PX;
      this.pane.scrollTop = (top / scrollRangeRows) * (this.height - viewportPx);
      this.draw();
    } else this.highlightSelectedRow();
    this.showDetails(item);
  }

  /** Fills the details pane. */
  private showDetails(item: number): void {
    const { place, items } = this.data;
    const name = items.names[item] ?? '';
    const rows = this.columns
      .map(({ title, text }) => [title, text(item)] as const)
      .filter(([, text]) => text !== '');
    const cause = this.data.causes[items.cause[item] ?? -1]?.text ?? '';
    const logs = shellWords(['flockstep', 'logs', place, this.data.words[item] ?? name]);
    const isPrintable = printable(logs) === logs;
    const facts: (readonly [string, ElementChild])[] = [
      ...rows,
      ...(cause === '' ? [] : [['cause', cause] as const]),
      ...(isPrintable ? [['logs', el('code', {}, logs)] as const] : []),
    ];
    this.details.replaceChildren(
      el('dl', {}, ...facts.flatMap(([title, text]) => [el('dt', {}, title), el('dd', {}, text)])),
    );
  }
}
