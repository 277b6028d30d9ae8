/**
 * Builds the list of events in the HTML report: membership changes, lock proofs, lost masters, file
 * system outages and aborts. Performs no I/O.
 */
import { lockText } from '../text/status-text.ts';
import { plural, printable } from '../../base/strings/words.ts';
import type { Evidence, View } from '../../base/records/record-kinds.ts';
import type { JobEvent, Machines } from './data.ts';
import { hostsText } from './headline.ts';
import type { Dated, JobRecords } from '../../jobs/reader/records.ts';
import { compact } from '../../base/records/collections.ts';
import { describeOutage } from '../text/outages.ts';

/**
 * Returns up to two events for each view: one for the masters that started, joined or left, and one
 * for the masters and leases that were lost. `hostOf` maps a master's ID (incarnation) to its host.
 */
const viewEvents = (
  { views, losses }: JobRecords,
  hostOf: (incarnation: string) => string,
): JobEvent[] =>
  views.flatMap(({ record: { view, members, cause }, at }, index) => {
    const mastersText = (incarnations: readonly string[]): string => {
      const who = plural(incarnations.length, 'master');
      return `${who} on ${hostsText(incarnations.map(hostOf))}`;
    };
    const lost = [...(losses.get(view) ?? [])].filter(([, count]) => count > 0);
    const items = lost.reduce((sum, [, count]) => sum + count, 0);
    const all = mastersText(members.map(({ incarnation }) => incarnation));
    const changeTexts =
      cause.kind === 'founded'
        ? [`${all} ${index === 0 ? 'started' : 'resumed'}`]
        : [
            ...(cause.joined.length === 0 ? [] : [`${mastersText(cause.joined)} joined`]),
            ...(cause.left.length === 0 ? [] : [`${mastersText(cause.left)} left`]),
          ];
    const lossTexts = compact([
      cause.evicted.length !== 0 && `${mastersText(cause.evicted)} stopped responding`,
      items !== 0 &&
        `${plural(items, 'item')} claimed on ` +
          `${hostsText(lost.map(([who]) => hostOf(who)))} had to run again`,
    ]);
    return [
      ...(changeTexts.length === 0
        ? []
        : [{ at, kind: 'view', text: changeTexts.join(', ') } as const]),
      ...(lossTexts.length === 0
        ? []
        : [{ at, kind: 'loss', text: lossTexts.join('; ') } as const]),
    ];
  });

/**
 * Event times come from file timestamps, which may be reset when a job's directory is copied. If
 * every event is dated more than this long after the last command ended, the directory is assumed
 * to be a copy, and the events are shown without times.
 */
const COPY_THRESHOLD_MS = 60_000;

/**
 * Returns the events oldest first, followed by those whose time is unknown. `endedAt` is when the
 * last command ended, or 0 if none has.
 */
export const collectJobEvents = (records: JobRecords, endedAt: number): JobEvent[] => {
  const hosts = new Map(
    records.views.flatMap(({ record }) =>
      record.members.map(({ incarnation, host }) => [incarnation, host] as const),
    ),
  );
  const events: JobEvent[] = [
    ...viewEvents(records, (incarnation) => hosts.get(incarnation) ?? 'an unknown host'),
    ...records.evidence
      .filter(({ record }) => record.verified || record.error !== '')
      .map(({ record, at }) => ({ at, kind: 'proof', text: `lock: ${lockText(record)}` }) as const),
    ...records.aborts.map(({ record: { rank, code, text }, at }) => {
      const words = `master ${rank} ended the run with error ${code}: ${printable(text)}`;
      return { at, kind: 'end', text: words } as const;
    }),
  ];
  const isCopied =
    endedAt > 0 && events.every(({ at }) => at === null || at > endedAt + COPY_THRESHOLD_MS);
  const dated = isCopied ? events.map((event) => ({ ...event, at: null })) : events;
  // Outage records contain their own timestamps, so copying the directory does not affect them.
  const outages = (records.outages ?? []).map((outage): JobEvent => ({
    at: outage.beganAt,
    kind: 'outage',
    text: describeOutage(outage),
  }));
  return [...dated, ...outages].toSorted((a, b) => (a.at ?? Infinity) - (b.at ?? Infinity));
};

/**
 * Groups the masters' hosts by kernel and mount. Each host's details come from the newest lock
 * proof that includes it.
 */
export const groupMachines = (
  views: readonly Dated<View>[],
  evidence: readonly Dated<Evidence>[],
): Machines[] => {
  const masters = new Map<string, Set<string>>();
  for (const { record } of views)
    for (const { host, incarnation } of record.members)
      masters.set(host, (masters.get(host) ?? new Set()).add(incarnation));
  const facts = new Map(
    evidence.flatMap(({ record }) =>
      record.members.map((member) => [member.host, member] as const),
    ),
  );
  const groups = new Map<string, Machines>();
  for (const [host, incarnations] of masters) {
    const { kernel = '', mount: found } = facts.get(host) ?? {};
    const { type = '', source = '', options = '' } = found ?? {};
    const words = [source, type, options === '' ? '' : `(${options})`];
    const mount = words.filter((word) => word !== '').join(' ');
    const key = JSON.stringify([kernel, mount]);
    const known = groups.get(key) ?? { hosts: [], masters: 0, kernel, mount };
    groups.set(key, {
      ...known,
      hosts: [...known.hosts, host],
      masters: known.masters + incarnations.size,
    });
  }
  return [...groups.values()];
};
