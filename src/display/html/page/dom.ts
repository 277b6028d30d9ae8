/** Builds the elements of the page. Strings always become text nodes, never markup. */
import { printable } from '../../../base/strings/words.ts';

export type ElementChild = Node | string | number;
export type ElementAttributes = Readonly<Record<string, string | number | boolean>>;

/** Creates an element. A false attribute is omitted; a true one is set without a value. */
export const el = <K extends keyof HTMLElementTagNameMap>(
  tag: K,
  attributes: ElementAttributes = {},
  ...children: readonly ElementChild[]
): HTMLElementTagNameMap[K] => {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes))
    if (value !== false) element.setAttribute(name, value === true ? '' : String(value));
  element.append(
    ...children.map((child) => (child instanceof Node ? child : printable(String(child)))),
  );
  return element;
};

export const button = (text: string, onClick: () => void, attributes: ElementAttributes = {}) => {
  const element = el('button', { type: 'button', ...attributes }, text);
  element.addEventListener('click', onClick);
  return element;
};

export interface TableColumn {
  readonly title: string;
  readonly isNumber?: boolean;
  /** The column is only as wide as its content. */
  readonly isNarrow?: boolean;
  /**
   * The column is hidden on narrow screens, but remains available to screen readers and in print.
   */
  readonly isMinor?: boolean;
}

const classOf = ({ isNumber, isNarrow, isMinor }: Partial<TableColumn> = {}): ElementAttributes => {
  const words = [isNumber && 'number', isNarrow && 'narrow', isMinor && 'minor'].filter(Boolean);
  return { class: words.length > 0 && words.join(' ') };
};

export const table = (
  caption: string,
  columns: readonly TableColumn[],
  rows: readonly (readonly ElementChild[])[],
): HTMLElement => {
  const titles = columns.map((column) =>
    el('th', { scope: 'col', ...classOf(column) }, column.title),
  );
  const rowOf = (cells: readonly ElementChild[]): HTMLElement =>
    el('tr', {}, ...cells.map((cell, index) => el('td', classOf(columns[index]), cell)));
  const parts = [
    el('caption', { class: 'unseen' }, caption),
    el('thead', {}, el('tr', {}, ...titles)),
    el('tbody', {}, ...rows.map(rowOf)),
  ];
  return el('div', { class: 'wide' }, el('table', {}, ...parts));
};

const ROWS_SHOWN = 12;

/** Shows the first rows, with a button that reveals the rest. */
export const longTable = (
  caption: string,
  columns: readonly TableColumn[],
  rows: readonly (readonly ElementChild[])[],
): HTMLElement[] => {
  const first = table(caption, columns, rows.slice(0, ROWS_SHOWN));
  if (rows.length <= ROWS_SHOWN) return [first];
  const more = button(`Show all ${rows.length}`, () => {
    const whole = table(caption, columns, rows);
    first.replaceWith(whole);
    const added = whole.querySelectorAll('tbody tr')[ROWS_SHOWN] as HTMLElement;
    added.tabIndex = -1;
    added.focus();
    more.remove();
  });
  return [first, more];
};

/**
 * Returns a chart's data as a table in a collapsed `<details>` element, for users who cannot see
 * the chart.
 */
export const chartDataTable = (
  caption: string,
  titles: readonly string[],
  rows: readonly (readonly ElementChild[])[],
): HTMLElement => {
  const columns = titles.map((title, index) => ({ title, isNumber: index > 0 }));
  return el('details', {}, el('summary', {}, 'As a table'), table(caption, columns, rows));
};

/**
 * A stacked bar, in which each `part` is a fraction of the full width and each `kind` is the CSS
 * class that colours it. The bar is hidden from screen readers, because the same numbers appear
 * next to it as text.
 */
export const stackedBar = (parts: readonly { readonly part: number; readonly kind: string }[]) => {
  const element = el('span', { class: 'bar', 'aria-hidden': 'true' });
  for (const { part, kind } of parts) {
    if (part <= 0) continue;
    const filled = el('span', { class: kind });
    filled.style.width = `${(part * 100).toFixed(2)}%`;
    element.append(filled);
  }
  return element;
};

export const section = (
  id: string,
  title: string,
  ...children: readonly ElementChild[]
): HTMLElement =>
  el(
    'section',
    { id, 'aria-labelledby': `${id}-title` },
    el('h2', { id: `${id}-title` }, title),
    ...children,
  );
