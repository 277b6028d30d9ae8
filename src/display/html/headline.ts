/**
 * Formats the text that both the `report` command and its HTML page show: the title, counts and
 * lists of hosts.
 */
import { plural, printable } from '../../base/strings/words.ts';
import type { ReportData } from './data.ts';
import type { StatusCounts } from './figures.ts';

const STATES: Readonly<Record<ReportData['state'], string>> = {
  finished: 'Finished',
  outdated: 'Not up to date',
  queued: 'Queued',
  running: 'Running',
  stopped: 'Stopped',
  unknown: 'Results',
};

export const countText = (count: number): string => count.toLocaleString('en');

const itemsText = (counts: StatusCounts, isOutdated: boolean): string => {
  const { done, stale, failed, running, waiting } = counts;
  const left = running + waiting;
  if (done + failed + left === 0) return 'no items';
  if (!isOutdated && stale + failed + left === 0)
    return `${done === 1 ? '1 item' : `all ${countText(done)} items`} done`;
  const parts = [
    `${countText(done - stale)} done`,
    ...(stale === 0 ? [] : [`${countText(stale)} outdated or lost`]),
    ...(failed === 0 ? [] : [`${countText(failed)} failed`]),
    ...(left === 0 ? [] : [`${countText(left)} left`]),
  ];
  return parts.join(', ');
};

export const headlineOf = (
  { state, bugs }: Pick<ReportData, 'state' | 'bugs'>,
  totals: StatusCounts,
): string =>
  `${STATES[state]}: ${bugs === undefined ? '' : `${plural(bugs, 'bug')}; `}${itemsText(totals, state === 'outdated')}`;

const HOSTS_NAMED = 4;

export const hostsText = (hosts: readonly string[]): string => {
  const unique = [...new Set(hosts)].map(printable);
  const more = unique.length - HOSTS_NAMED;
  return more > 1
    ? `${unique.slice(0, HOSTS_NAMED).join(', ')} and ${more} more hosts`
    : unique.join(', ');
};
