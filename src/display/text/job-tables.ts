/** The tables of hosts and of recent failures that `status` and `top` share. */
import type { Status } from '../../base/records/generated/status.ts';
import { compareNames } from '../../base/strings/name-order.ts';
import { fit, displayWidthOf } from '../../base/strings/columns.ts';
import { durationText, plural } from '../../base/strings/words.ts';
import { groupBy, total } from '../../base/records/collections.ts';

export type Master = Status['masters'][number];
export type StatusFailure = NonNullable<Status['failures']>[number];

/** Totals over all masters on one host. */
export interface HostRow {
  readonly host: string;
  readonly masters: number;
  /** The number of masters on the host that have stopped sending heartbeats. */
  readonly silent: number;
  readonly workers: number;
  /** The number of commands that are running. */
  readonly busy: number;
  readonly done: number;
  readonly failed: number;
  /** The longest time since the last heartbeat of any master on the host. */
  readonly seenSeconds: number;
  /** The item that has been running on the host for the longest time; null if none is running. */
  readonly slowest: NonNullable<Master['slowest']> | null;
}

export const hostRows = (masters: readonly Master[]): HostRow[] =>
  [...groupBy(masters, ({ host }) => host)].map(([host, all]) => {
    const live = all.filter(({ alive }) => alive);
    const running = live.flatMap(({ slowest }) => slowest ?? []);
    return {
      host,
      masters: all.length,
      silent: all.filter(({ alive, lifecycle }) => !alive && lifecycle !== 'left').length,
      workers: total(all, 'workers'),
      busy: total(live, 'busy'),
      done: total(all, 'done'),
      failed: total(all, 'failed'),
      seenSeconds: Math.max(...all.map(({ silentSeconds = 0 }) => silentSeconds)),
      slowest: running.toSorted((a, b) => b.seconds - a.seconds)[0] ?? null,
    };
  });

export const isIdle = ({ busy, silent }: HostRow): boolean => busy === 0 && silent === 0;

export const SORTS = ['host', 'busy', 'done', 'failed', 'seen', 'slowest'] as const;
export type Sort = (typeof SORTS)[number];

const SORT_VALUES: Readonly<Record<Exclude<Sort, 'host'>, (row: HostRow) => number>> = {
  busy: ({ busy }) => busy,
  done: ({ done }) => done,
  failed: ({ failed }) => failed,
  seen: ({ seenSeconds }) => seenSeconds,
  slowest: ({ slowest }) => slowest?.seconds ?? -1,
};

/** Sorts by host name, or by a numeric column in descending order. */
export const sortHostRows = (rows: readonly HostRow[], sort: Sort): HostRow[] =>
  rows.toSorted((a, b) => {
    const difference = sort === 'host' ? 0 : SORT_VALUES[sort](b) - SORT_VALUES[sort](a);
    return difference === 0 ? compareNames(a.host, b.host) : difference;
  });

const HOST_COLUMNS_MIN = 8;
const NUMBER_COLUMNS = { busy: 7, done: 8, failed: 6, seen: 11 } as const;

/** Width of a column of names on a terminal with `columns` columns. */
const nameColumns = (names: readonly string[], columns: number): number =>
  Math.min(
    Math.max(HOST_COLUMNS_MIN, ...names.map(displayWidthOf)),
    Math.max(HOST_COLUMNS_MIN, Math.floor(columns / 4)),
  );

type HostTexts = Readonly<Record<Sort, string>>;

/** Formats a table's header and rows. The caller adds two spaces of indentation. */
export interface TableFormatter<Row> {
  readonly head: string;
  readonly line: (row: Row) => string;
}

const INDENT_COLUMNS = 2;

const joinCells = (cells: readonly string[], columns: number): string =>
  fit(cells.join('  '), columns - INDENT_COLUMNS).trimEnd();

/**
 * Creates the formatter for a table of these hosts, on a terminal that is `columns` wide. The
 * header marks the `sort` column with an asterisk.
 */
export const hostTable = (
  rows: readonly HostRow[],
  sort: Sort | null,
  columns: number,
): TableFormatter<HostRow> => {
  const hosts = rows.map(({ host }) => host);
  const width = nameColumns(hosts, columns);
  const lineOf = (texts: HostTexts): string => {
    const numbers = (['busy', 'done', 'failed', 'seen'] as const).map((name) =>
      texts[name].padStart(NUMBER_COLUMNS[name]),
    );
    return joinCells([fit(texts.host, width), ...numbers, texts.slowest], columns);
  };
  const titles = Object.fromEntries(
    SORTS.map((name) => [name, name === sort ? `${name}*` : name]),
  ) as HostTexts;
  return {
    head: lineOf({ ...titles, slowest: `${titles.slowest} item` }),
    line: (row) => lineOf(textsOf(row)),
  };
};

const textsOf = (row: HostRow): HostTexts => {
  const { host, masters, silent, slowest } = row;
  const lost =
    masters === 1
      ? 'no heartbeat'
      : `no heartbeat from ${silent} of this host's ${masters} masters`;
  const item =
    slowest === null
      ? ''
      : `${durationText(1000 * Math.round(slowest.seconds))}  ${slowest.name || slowest.item}`;
  return {
    host: host === '' ? '(no name)' : host,
    busy: `${row.busy}/${row.workers}`,
    done: `${row.done}`,
    failed: `${row.failed}`,
    seen: durationText(1000 * Math.round(row.seenSeconds)),
    slowest: silent > 0 ? lost : item,
  };
};

/** Lists all idle hosts on one line. */
export const idleLine = (rows: readonly HostRow[], columns: number): string => {
  const workers = total(rows, 'workers');
  // A master that has just joined has not reported its workers yet.
  const workersText = workers === 0 ? '' : ` with ${plural(workers, 'worker')}`;
  const head = `idle: ${plural(rows.length, 'host')}${workersText}: `;
  return joinCells([`${head}${rows.map(({ host }) => host).join(', ')}`], columns);
};

const AGO_COLUMNS = 11;
const FAILURE_TITLE = 'failed item';

export const failureTable = (
  failures: readonly StatusFailure[],
  columns: number,
): TableFormatter<StatusFailure> => {
  const items = failures.map(({ name, item }) => name || item);
  const hosts = failures.map(({ host }) => host);
  const itemWidth = Math.max(FAILURE_TITLE.length, nameColumns(items, columns));
  const hostWidth = nameColumns(hosts, columns / 2);
  const lineOf = (item: string, ago: string, host: string, why: string): string =>
    joinCells(
      [fit(item, itemWidth), ago.padStart(AGO_COLUMNS), fit(host, hostWidth), why],
      columns,
    );
  const line = ({ host, item, name, reason, lastLine, secondsAgo }: StatusFailure): string => {
    const why = lastLine === '' ? reason : `${reason}: ${lastLine}`;
    return lineOf(name || item, durationText(1000 * Math.round(secondsAgo)), host, why);
  };
  return { head: lineOf(FAILURE_TITLE, 'ago', 'host', 'why'), line };
};
