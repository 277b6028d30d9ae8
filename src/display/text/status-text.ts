/** Renders a status record as the text of `status`. `top` uses the headline and the rate. */
import type { Status } from '../../base/records/generated/status.ts';
import { formatTimeLeft } from '../../runner/master/rules/time-left.ts';
import { campaignLines } from './campaign.ts';
import { groupHeadline, iterationText, memberLines } from './group.ts';
import {
  hostRows,
  idleLine,
  isIdle,
  sortHostRows,
  failureTable,
  hostTable,
  type HostRow,
  type Master,
  type StatusFailure,
} from './job-tables.ts';
import { allocationsText, earlyRefusals } from './allocations.ts';
import { outsideSelectionLines, withinSelection } from './selection-text.ts';
import { durationText, formatRemainingCount, plural, printable } from '../../base/strings/words.ts';
import { withKind } from '../../base/records/lock-kinds.ts';
import { stepLines } from './steps.ts';
import { abridgeList } from './format.ts';
import { compact } from '../../base/records/collections.ts';

const STATE_TEXTS: Readonly<Record<Status['state'], string>> = {
  running: 'running',
  queued: 'waiting for allocations',
  done: 'done, nothing is left',
  outdated: 'not up to date',
  failed: 'ended with an error; `flockstep why` shows the cause and how to resume',
  resumable: 'no master is working on it; repeat the original command to resume',
};

/** The headline omits "last heartbeat … ago" if that heartbeat is more recent than this. */
const RECENT_HEARTBEAT_SECONDS = 1;

const isStopping = ({ state, masters }: Status): boolean =>
  state === 'running' && masters.some(({ alive, lifecycle }) => alive && lifecycle === 'draining');

const hasUnfinishedItems = ({ items }: Status): boolean => items.pending + items.leased > 0;

/**
 * Whether the job is a parallel program that has no items. If so, the lines about items and workers
 * are omitted.
 */
export const isGroupWithoutItems = ({ group, iteration, items }: Status): boolean =>
  (group ?? iteration) !== undefined && items.items === 0;

const stateText = (status: Status): string => {
  const { state, paused } = status;
  if (isStopping(status)) return 'stopping once the running commands have finished';
  if (state === 'resumable' && status.allocations?.trouble !== undefined)
    return 'no master is running; could not check the scheduler for queued batch jobs';
  if (status.group?.interrupted === true && !hasUnfinishedItems(status))
    return 'interrupted before all group members had finished; see `flockstep why`';
  if (state === 'failed' && status.items.items === 0)
    return 'ended with an error; `flockstep why` shows the cause';
  const isIncomplete = state === 'done' && (status.from?.problems.length ?? 0) > 0;
  const text = isIncomplete
    ? 'incomplete because of an earlier step; `flockstep why` names it and the problem'
    : STATE_TEXTS[state];
  if (paused !== true) return text;
  if (state === 'resumable')
    return (
      'paused, and no master is running; ' +
      'run `flockstep resume`, then repeat the original command'
    );
  return state === 'running'
    ? 'paused; no command starts until `flockstep resume`'
    : `${text}; paused until \`flockstep resume\``;
};

/** Names a silent master for which the others are waiting, or returns null if there is none. */
const awaitedText = ({ masters }: Status): string | null => {
  const [first, ...others] = masters.filter(({ awaitedSeconds }) => awaitedSeconds !== undefined);
  if (first === undefined) return null;
  const more = others.length === 0 ? '' : ` and ${plural(others.length, 'other')}`;
  const left = durationText(1000 * (first.awaitedSeconds ?? 0));
  return `waiting for the silent master ${first.rank} on ${first.host}${more}; up to ${left} more`;
};

export const headline = (status: Status): string => {
  const { run, state, masters } = status;
  const heartbeatAgeSeconds = Math.min(...masters.map(({ silentSeconds = 0 }) => silentSeconds));
  if (state === 'resumable' && masters.some(({ stopped }) => stopped === true))
    return `flockstep: run ${run}: suspended by a signal; send SIGCONT to resume it`;
  if (status.joining !== undefined) return `flockstep: ${status.joining}`;
  const omitsHeartbeatAge = state !== 'running' || heartbeatAgeSeconds < RECENT_HEARTBEAT_SECONDS;
  const runPrefix = run === null ? '' : `run ${run}: `;
  const awaited = awaitedText(status);
  if (awaited !== null) return `flockstep: ${runPrefix}${awaited}`;
  const age = omitsHeartbeatAge
    ? ''
    : `, last heartbeat ${durationText(1000 * heartbeatAgeSeconds)} ago`;
  return `flockstep: ${runPrefix}${stateText(status)}${age}`;
};

/** The rate and the remaining time; '' if neither is known. */
export const rateText = (status: Status): string => {
  if (isStopping(status)) return '';
  const { itemsPerSecond = 0, secondsLeft } = status;
  const [rate, unit] = itemsPerSecond >= 1 ? [itemsPerSecond, 's'] : [itemsPerSecond * 60, 'min'];
  return compact([
    rate >= 0.1 && `${rate.toFixed(1)}/${unit}`,
    secondsLeft !== undefined && formatTimeLeft(1000 * secondsLeft),
  ]).join(', ');
};

const itemsLine = (status: Status): string => {
  const { done, committing, failed, pending, leased, items } = withinSelection(status.items);
  // Items that are being committed count as done even if no master is alive, because the next run
  // publishes their results without rerunning them.
  const ended = done + committing;
  const left = pending + leased;
  const rateSummary = rateText(status);
  const rateSuffix = rateSummary === '' ? '' : `; ${rateSummary}`;
  const least = status.incomplete === true ? 'at least ' : '';
  const total = status.incomplete === true && left === 0 ? '' : ` of ${least}${items}`;
  const remaining = formatRemainingCount(left, status.incomplete);
  return `  items  ${ended} done, ${failed} failed, ${remaining}${total}${rateSuffix}`;
};

const delayedLine = (count: number): string =>
  `         ${count} ${count === 1 ? 'item is' : 'items are'} waiting to be retried (--retry-delay)`;

/**
 * Counts the items that `submit` found, for a job that has not started yet. Any failed item at this
 * point must have been cancelled.
 */
const waitingLines = ({ items: { items, pending, failed } }: Status): string[] =>
  items === 0 ? [] : [`  items  ${pending} waiting${failed === 0 ? '' : `, ${failed} cancelled`}`];

/** Describes the newest proof of the lock; `proof` is null if there is none. */
export const lockText = (
  proof: Pick<NonNullable<Status['proof']>, 'verified' | 'clients' | 'error' | 'lock'> | null,
): string => {
  if (proof === null) return 'not proved yet';
  if (proof.error !== '')
    return (
      'the proof failed; check the file system with `flockstep doctor`. ' +
      `Details: ${printable(proof.error)}`
    );
  return proof.verified
    ? `proved between ${plural(proof.clients, 'host')}${withKind(proof.lock)}`
    : 'no proof needed on a single host';
};

const livenessText = ({ lifecycle, alive, silentSeconds, stopped }: Master): string => {
  if (alive) return lifecycle ?? 'running';
  if (lifecycle === 'failed') return 'has failed';
  const since = silentSeconds === undefined ? '' : ` for ${durationText(1000 * silentSeconds)}`;
  return `${stopped === true ? 'suspended' : 'no heartbeat'}${since}`;
};

const masterLine = (master: Master): string => {
  const { rank, host, pid, held } = master;
  const items = held === 0 ? '' : `, has ${plural(held, 'item')}`;
  return `  master ${rank} on ${host} (pid ${pid}): ${livenessText(master)}${items}`;
};

const MASTERS_SHOWN = 64;

const masterLines = (masters: readonly Master[]): string[] => {
  const left = masters.filter(({ lifecycle }) => lifecycle === 'left').length;
  const others = masters.filter(({ lifecycle }) => lifecycle !== 'left');
  const more = others.length - MASTERS_SHOWN;
  return [
    ...others.slice(0, MASTERS_SHOWN).map(masterLine),
    ...(more > 0 ? [`  and ${more} more masters`] : []),
    ...(left > 0 ? [`  ${plural(left, 'master')} ${left === 1 ? 'has' : 'have'} left`] : []),
  ];
};

const ABSENT_SHOWN = 8;

/** A line for the lost masters, and one for each refused host. `top` shows them too. */
export const absentLines = (status: Status): string[] => {
  const { absent = [] } = status;
  const lost = absent.filter(({ cause }) => cause === 'lost');
  const refused = absent.filter(({ cause }) => cause === 'refused');
  const when = ({ secondsAgo }: { secondsAgo: number }): string =>
    `${durationText(1000 * secondsAgo)} ago`;
  const names = lost.map((it) => `${it.host} (pid ${it.pid}, ${when(it)})`);
  const causes = refused.map((it) => `${it.host} (${when(it)}): ${it.text}`);
  return [
    ...(lost.length === 0 ? [] : [`lost   ${abridgeList(names, ABSENT_SHOWN).join(', ')}`]),
    ...[...earlyRefusals(status), ...abridgeList(causes, ABSENT_SHOWN)].map(
      (line) => `refused ${line}`,
    ),
  ];
};

const hostTableLines = (rows: readonly HostRow[], columns: number): string[] => {
  const { head, line } = hostTable(rows, null, columns);
  const idle = rows.filter(isIdle);
  const busy = sortHostRows(rows, 'host').filter((row) => !isIdle(row));
  return [
    ...(busy.length === 0 ? [] : [head, ...busy.map(line)]),
    ...(idle.length === 0 ? [] : [idleLine(idle, columns)]),
  ].map((text) => `  ${text}`);
};

const failureLines = (failures: readonly StatusFailure[], columns: number): string[] => {
  if (failures.length === 0) return [];
  const { head, line } = failureTable(failures, columns);
  return [head, ...failures.toReversed().map(line)].map((text) => `  ${text}`);
};

const LINE_CHARACTERS_SHOWN = 2_000;

/**
 * Truncates a long command line. The appended note is in parentheses, which are a syntax error in a
 * shell, so a user who copies the truncated line cannot run it by accident.
 */
const truncateCommandLine = (text: string): string =>
  text.length > LINE_CHARACTERS_SHOWN
    ? `${text.slice(0, LINE_CHARACTERS_SHOWN)} … (truncated; use --json for the full command)`
    : text;

/**
 * Shows the job's command line and working directory. These lines are not wrapped, so that the user
 * can copy them.
 */
const commandLines = ({ commandLine, command, moved }: Status): string[] => {
  if (commandLine === undefined)
    return command === undefined
      ? []
      : [`  runs   ${printable(command)} (shell quoting is not shown)`];
  const { text, directory, job, inputsFrom } = commandLine;
  return [
    `  in     ${directory}`,
    `  line   ${truncateCommandLine(text)}`,
    ...(inputsFrom === undefined
      ? []
      : [`  inputs taken from an earlier command: ${truncateCommandLine(inputsFrom)}`]),
    ...(moved === true
      ? [`         the job has moved from ${job}, so the paths above may be out of date`]
      : []),
  ].map(printable);
};

/**
 * Renders the full output of `status`, ending with a newline. `columns` is the terminal's width.
 */
export const formatStatus = (status: Status, columns: number): string => {
  const { state, masters, proof, abort, failures } = status;
  const allocationLines =
    status.allocations === undefined ? [] : [`  nodes  ${allocationsText(status.allocations)}`];
  const absent = absentLines(status).map((line) => `  ${line}`);
  if (status.epoch === null)
    return [
      headline(status),
      ...waitingLines(status),
      ...stepLines(status),
      ...allocationLines,
      ...absent,
      ...commandLines(status),
      '',
    ].join('\n');
  // The table of hosts needs each master's worker count. That is present only if the status was
  // read from the overview, a summary file that the root master writes while the job runs.
  const hasOverview = state === 'running' && masters.some(({ workers }) => workers !== undefined);
  const silent = masters.filter(({ alive, lifecycle }) => !alive && lifecycle !== 'left');
  const group = state === 'running' ? status.group : undefined;
  const hasItems = !isGroupWithoutItems(status) && abort?.code !== 'E_RANKS';
  return [
    headline(status),
    ...(group === undefined ? [] : [`  group  ${groupHeadline(group)}`]),
    ...(status.iteration === undefined ? [] : [`  state  ${iterationText(status.iteration)}`]),
    ...(hasItems ? [itemsLine(status)] : []),
    ...(status.items.delayed === undefined ? [] : [delayedLine(status.items.delayed)]),
    ...outsideSelectionLines(status.items, status.incomplete).map((line) => `         ${line}`),
    ...[status.outdated ?? [], status.notChecked ?? []]
      .flat()
      .flatMap((text) => text.split('\n'))
      .map((line) => `         ${line}`),
    ...campaignLines(status.campaign, status.fuzzers).map((line) => `  ${line}`),
    ...stepLines(status),
    ...allocationLines,
    `  lock   ${lockText(proof)}`,
    ...(abort === null
      ? []
      : [`  ended  by master ${abort.rank} with error ${abort.code}: ${abort.text}`]),
    ...(group === undefined ? [] : memberLines(group, MASTERS_SHOWN).map((line) => `  ${line}`)),
    ...(hasOverview && hasItems ? hostTableLines(hostRows(masters), columns) : []),
    ...(group !== undefined && !hasItems ? [] : masterLines(hasOverview ? silent : masters)),
    ...absent,
    ...failureLines(failures ?? [], columns),
    ...commandLines(status),
    '',
  ].join('\n');
};
