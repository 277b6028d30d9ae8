/** Lays out the screen of `top` from a status record and the size of the terminal. */
import type { Status } from '../../base/records/generated/status.ts';
import { fit, displayWidthOf } from '../../base/strings/columns.ts';
import { campaignLines } from './campaign.ts';
import {
  hostRows,
  idleLine,
  isIdle,
  sortHostRows,
  failureTable,
  hostTable,
  type HostRow,
  type Sort,
  type StatusFailure,
} from './job-tables.ts';
import { groupHeadline, iterationText, memberLines } from './group.ts';
import { absentLines, headline, isGroupWithoutItems, rateText } from './status-text.ts';
import { progressBar } from './progress.ts';
import { withinSelection } from './selection-text.ts';

export interface Size {
  readonly columns: number;
  readonly rows: number;
}

export interface ScreenLine {
  readonly text: string;
  readonly how?: 'red' | 'green' | 'yellow' | 'bold' | 'inverse';
}

/**
 * A row that the user can select: a host or a failure. Pressing Enter on a host shows the output of
 * its slowest item.
 */
export interface SelectableRow {
  /** Identifies the row across refreshes, so that it stays selected when the rows move. */
  readonly key: string;
  /** The item whose output is shown when the row is opened; null if the host is not running any. */
  readonly item: string | null;
  readonly name: string;
  /** Set for a host, whose item is still running, and absent for a failure. */
  readonly isRunning?: true;
}

export interface JobScreen {
  readonly status: Status;
  readonly sort: Sort;
  /** The key of the selected row; '' if none. */
  readonly chosen: string;
  /** The command that lists the results, shown once the job has ended. */
  readonly results: string;
  /** If not empty, this message replaces the key help. */
  readonly remark: string;
}

const hostKey = ({ host }: HostRow): string => `host ${host}`;
const failureKey = ({ item, host }: StatusFailure): string => `item ${item} ${host}`;

const hostsOf = (status: Status): HostRow[] =>
  status.state === 'running' && !isGroupWithoutItems(status) ? hostRows(status.masters) : [];

const busyHosts = ({ status, sort }: Pick<JobScreen, 'status' | 'sort'>): HostRow[] =>
  sortHostRows(hostsOf(status), sort).filter((row) => !isIdle(row));

const newestFailures = ({ failures = [] }: Status): StatusFailure[] => failures.toReversed();

/** The selectable rows, from top to bottom. */
export const selectableRowsOf = (screen: Pick<JobScreen, 'status' | 'sort'>): SelectableRow[] => [
  ...busyHosts(screen).map((row) => ({
    key: hostKey(row),
    item: row.slowest?.item ?? null,
    name: row.slowest?.name || (row.slowest?.item ?? row.host),
    isRunning: true as const,
  })),
  ...newestFailures(screen.status).map((failure) => ({
    key: failureKey(failure),
    item: failure.item,
    name: failure.name || failure.item,
  })),
];

const KEY_HELP = 'q quit   up/down choose   enter output   s sort   p pause   c cancel   ? keys';
const ABSENT_LINES_MAX = 3;
/**
 * The number of screen lines unavailable for member rows: two headlines, the table header, a blank
 * line and the key help.
 */
const GROUP_SCREEN_LINES = 5;
const SELECTION_MARK = '> ';
const INDENT = '  ';

/** Returns at most `room` rows, centred on the selected row where possible. */
const windowOf = <T>(rows: readonly T[], room: number, chosen: number): readonly T[] => {
  const from = Math.max(0, Math.min(chosen - Math.floor(room / 2), rows.length - room));
  return rows.slice(from, from + room);
};

/**
 * Divides `room` lines between hosts and failures. Hosts take priority, but up to a third of the
 * lines are reserved for failures.
 */
export const divideRows = (room: number, hosts: number, failures: number): [number, number] => {
  const reservedForFailures = Math.min(failures, Math.max(1, Math.floor(room / 3)));
  const linesForHosts = Math.max(0, Math.min(hosts, room - reservedForFailures));
  return [linesForHosts, Math.max(0, Math.min(failures, room - linesForHosts))];
};

const progressLine = (status: Status): string => {
  const { done, committing, failed, items } = withinSelection(status.items);
  const ended = done + committing + failed;
  const failures = failed === 0 ? '' : `, ${failed} failed`;
  const rate = rateText(status);
  const total = status.incomplete === true && items > 0 ? `at least ${items}` : items;
  return `${progressBar(ended, items)} ${ended} of ${total} items${failures}${rate === '' ? '' : `, ${rate}`}`;
};

/**
 * While the job runs, shows only a failed lock proof. Otherwise, shows the error that ended the
 * job, if any, and the command that lists its results.
 */
const endLines = ({ status, results }: JobScreen): ScreenLine[] => {
  const { state, abort, proof } = status;
  if (state === 'running')
    return proof === null || proof.error === ''
      ? []
      : [
          {
            text:
              'the lock proof failed; check the mount with `flockstep doctor`. ' +
              `Details: ${proof.error}`,
            how: 'red',
          },
        ];
  const resultsLine = { text: `results:  ${results}` };
  if (abort === null) return [resultsLine];
  return [
    { text: `ended by master ${abort.rank} with error ${abort.code}: ${abort.text}`, how: 'red' },
    resultsLine,
  ];
};

const selectableLine = (text: string, isChosen: boolean, how?: ScreenLine['how']): ScreenLine => ({
  text: `${isChosen ? SELECTION_MARK : INDENT}${text}`,
  ...(isChosen ? { how: 'inverse' as const } : how === undefined ? {} : { how }),
});

/** The table of busy hosts, which may use `room` lines below its header. */
const hostLines = (screen: JobScreen, columns: number, room: number): ScreenLine[] => {
  const rows = busyHosts(screen);
  const { head, line } = hostTable(rows, screen.sort, columns);
  const at = rows.findIndex((row) => hostKey(row) === screen.chosen);
  const isTruncated = rows.length > room;
  const shown = windowOf(rows, isTruncated ? room - 1 : room, at);
  return [
    { text: `${INDENT}${head}`, how: 'bold' },
    ...shown.map((row) =>
      selectableLine(line(row), hostKey(row) === screen.chosen, row.silent > 0 ? 'red' : undefined),
    ),
    ...(isTruncated ? [{ text: `${INDENT}and ${rows.length - shown.length} more hosts` }] : []),
  ];
};

const failureLines = (screen: JobScreen, columns: number, room: number): ScreenLine[] => {
  const failures = newestFailures(screen.status);
  const { head, line } = failureTable(failures, columns);
  const at = failures.findIndex((each) => failureKey(each) === screen.chosen);
  return [
    { text: `${INDENT}${head}`, how: 'bold' },
    ...windowOf(failures, room, at).map((each) =>
      selectableLine(line(each), failureKey(each) === screen.chosen, 'red'),
    ),
  ];
};

const clipToScreen = (lines: readonly ScreenLine[], { columns, rows }: Size): ScreenLine[] =>
  lines.slice(0, rows).map((line) => ({ ...line, text: fit(line.text, columns).trimEnd() }));

/** Pads `body` so that `footer` is on the bottom line. */
const fillScreen = (body: readonly ScreenLine[], footer: string, size: Size): ScreenLine[] => {
  const visible = Array.from({ length: size.rows - 1 }, (_, row) => body[row] ?? { text: '' });
  return clipToScreen([...visible, { text: footer, how: 'yellow' }], size);
};

/**
 * If the headline is too wide, it is split at each semicolon, so that advice such as "repeat the
 * original command to resume" gets its own line.
 */
const headLines = (status: Status, columns: number): ScreenLine[] => {
  const head = headline(status);
  const parts = displayWidthOf(head) <= columns ? [head] : head.split('; ');
  return parts.map((text) => ({ text, how: 'bold' }));
};

/**
 * The lines that describe a parallel program (a group). Its table of members may fill the screen,
 * or half of it if the job also has items.
 */
const groupLines = (status: Status, rows: number): ScreenLine[] => {
  const { group, state, iteration } = status;
  const round = iteration === undefined ? [] : [{ text: iterationText(iteration) }];
  if (group === undefined || state !== 'running') return round;
  const room = isGroupWithoutItems(status) ? rows : Math.floor(rows / 2);
  const [head = '', ...members] = memberLines(group, room - GROUP_SCREEN_LINES - round.length);
  return [
    { text: groupHeadline(group), how: group.deadlock === undefined ? 'green' : 'red' },
    ...round,
    { text: `${INDENT}${head}`, how: 'bold' },
    ...members.map((text) => ({ text: `${INDENT}${text}` })),
  ];
};

export const jobLines = (screen: JobScreen, size: Size): ScreenLine[] => {
  const { status, remark } = screen;
  const { columns, rows } = size;
  const hosts = busyHosts(screen);
  const hasItems = !isGroupWithoutItems(status);
  const idle = hostsOf(status).filter(isIdle);
  const failures = newestFailures(status);
  const top: ScreenLine[] = [
    ...headLines(status, columns),
    ...(hasItems ? [{ text: progressLine(status), how: 'green' as const }] : []),
    ...groupLines(status, rows),
    ...campaignLines(status.campaign, status.fuzzers).map((text) => ({ text })),
    ...endLines(screen),
    ...absentLines(status)
      .slice(0, ABSENT_LINES_MAX)
      .map((text) => ({ text, how: 'red' as const })),
    { text: '' },
  ];
  // Count the lines that are not available for table rows: the summary built above, the header of
  // the host table, the list of idle hosts, and the blank line and header above the failures.
  const fixedLines =
    top.length +
    (hosts.length > 0 ? 1 : 0) +
    (idle.length > 0 ? 1 : 0) +
    (failures.length > 0 ? 2 : 0);
  const [linesForHosts, linesForFailures] = divideRows(
    rows - 1 - fixedLines,
    hosts.length,
    failures.length,
  );
  const body = [
    ...top,
    ...(hosts.length > 0 ? hostLines(screen, columns, linesForHosts) : []),
    ...(idle.length > 0 ? [{ text: `${INDENT}${idleLine(idle, columns)}` }] : []),
    ...(linesForFailures > 0
      ? [{ text: '' }, ...failureLines(screen, columns, linesForFailures)]
      : []),
  ];
  return fillScreen(body, remark === '' ? KEY_HELP : remark, size);
};

const HELP: readonly string[] = [
  'up, down, j, k    choose a host or a failure',
  'enter             show the output of a failure, or of a host’s slowest item',
  's                 sort the hosts by the next column, which is marked by *',
  'p                 pause the job, or resume it',
  'c                 cancel the slowest item of the chosen host; y confirms',
  'q, ctrl-c         quit; the job continues',
  'ctrl-z            suspend',
  '',
  'busy      running commands / total workers',
  'seen      time since the last heartbeat',
  'slowest   the item that has been running for the longest time',
];

export const helpLines = (size: Size): ScreenLine[] =>
  fillScreen(
    [{ text: 'flockstep top', how: 'bold' }, { text: '' }, ...HELP.map((text) => ({ text }))],
    'any key: back',
    size,
  );

/** The screen that shows one item's output. */
export interface OutputScreen {
  readonly title: string;
  readonly lines: readonly string[];
  /** Scroll position: the number of lines below the last visible one. */
  readonly below: number;
}

export const outputLines = ({ title, lines, below }: OutputScreen, size: Size): ScreenLine[] => {
  const room = Math.max(1, size.rows - 2);
  const end = Math.max(Math.min(room, lines.length), lines.length - below);
  const shown = lines.slice(Math.max(0, end - room), end);
  return fillScreen(
    [{ text: title, how: 'bold' }, ...shown.map((text) => ({ text }))],
    `line ${end} of ${lines.length}   up/down, page up/down   r reload   q back`,
    size,
  );
};
