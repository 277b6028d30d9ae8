/** Entry point of the report page: decompresses the embedded data and builds the sections. */
import { durationText, plural } from '../../../base/strings/words.ts';
import type { ReportData } from '../data.ts';
import { hostsOf, spansOf, computeDurationStatistics, totalsOf, type Totals } from '../figures.ts';
import { countText, headlineOf, hostsText } from '../headline.ts';
import { coverageSection, progressSection } from './progress.ts';
import {
  stackedBar,
  button,
  el,
  longTable,
  section,
  table,
  type ElementChild,
  type TableColumn,
} from './dom.ts';
import { ItemTableView } from './items.ts';
import { TimeCharts } from './time-charts.ts';
import { momentText, zoneText } from '../../text/time.ts';
import { timelineSection } from './timeline.ts';

const unpackReport = async (packed: string): Promise<ReportData> => {
  const text = atob(packed);
  const bytes = new Uint8Array(text.length);
  for (let index = 0; index < text.length; index++) bytes[index] = text.charCodeAt(index);
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return (await new Response(stream).json()) as ReportData;
};

/** One statistic in the page's header. `kind` is an optional CSS class. */
const figure = (value: string, name: string, kind = ''): HTMLElement =>
  el('div', kind === '' ? {} : { class: kind }, el('dt', {}, name), el('dd', {}, value));

const header = (data: ReportData, totals: Totals): HTMLElement[] => {
  const { done, stale, failed, running, waiting, earlier } = totals;
  const { wallMs, pausedMs, commandMs, atOnce } = totals;
  const left = running + waiting;
  const { from, madeAt, state, place } = data;
  const began = wallMs === 0 ? '' : `From ${momentText(from)} to ${momentText(from + wallMs)}. `;
  const notes: Readonly<Record<ReportData['state'], string>> = {
    finished: '',
    outdated: '',
    queued: 'The job is waiting for its nodes. ',
    running: 'The job is still running: the charts omit commands that have not finished. ',
    stopped: 'No master was running when this report was written. ',
    unknown:
      "Masters are not shown, because the job's coordination records are no longer " +
      'available. ',
  };
  return [
    el('h1', {}, headlineOf(data, totals)),
    el('p', { class: 'place' }, place),
    el(
      'p',
      { class: 'quiet' },
      `${began}${notes[state]}Report generated ${momentText(madeAt)} (${zoneText(madeAt)}).`,
    ),
    ...(data.resume === undefined
      ? []
      : [el('p', {}, 'To resume the job: ', el('code', {}, data.resume))]),
    el(
      'dl',
      { class: 'figures' },
      figure(countText(done - stale), 'done'),
      ...(stale === 0 ? [] : [figure(countText(stale), 'outdated or lost', 'bad')]),
      figure(countText(failed), 'failed', failed > 0 ? 'bad' : ''),
      figure(
        countText(left),
        running > 0 ? `left, including ${countText(running)} in progress` : 'left',
      ),
      ...(earlier === 0
        ? []
        : [figure(countText(earlier), 'results outside the current selection')]),
      ...(wallMs === 0
        ? []
        : [
            figure(
              durationText(wallMs),
              pausedMs > 0
                ? `wall time, including ${durationText(pausedMs)} with no command running`
                : 'wall time',
            ),
            figure(durationText(commandMs), 'command time'),
            figure(atOnce.toFixed(1), 'mean concurrency'),
          ]),
    ),
  ];
};

const causesSection = (data: ReportData, items: ItemTableView): HTMLElement | null => {
  const { causes } = data;
  if (causes.length === 0) return null;
  const counts = causes.map(() => 0);
  for (const cause of data.items.cause) if (cause >= 0) counts[cause] = (counts[cause] ?? 0) + 1;
  const rows = causes.map(({ text, item, said }, cause): ElementChild[] => [
    button(countText(counts[cause] ?? 0), () => items.only({ cause }), {
      'aria-label': `Show ${plural(counts[cause] ?? 0, 'item')}`,
    }),
    el('span', { class: 'cause' }, text),
    el(
      'span',
      { class: 'example' },
      el('b', {}, data.items.names[item] ?? ''),
      said === '' ? '' : `: ${said}`,
    ),
  ]);
  const columns = [
    { title: 'items', isNumber: true },
    { title: 'cause' },
    { title: 'for example' },
  ];
  return section(
    'causes',
    'Why items failed',
    ...longTable('Failed items by cause', columns, rows),
  );
};

const hostsSection = (data: ReportData, items: ItemTableView): HTMLElement | null => {
  const hosts = hostsOf(data);
  if (hosts.length === 0) return null;
  const most = Math.max(...hosts.map(({ done, failed }) => done + failed), 1);
  const hasRetried = data.retried.item.length > 0;
  const rows = hosts.map(({ host, done, failed, retried, commandMs }): ElementChild[] => [
    button(host, () => items.only({ host: data.hosts.indexOf(host) })),
    stackedBar([
      { part: done / most, kind: 'done' },
      { part: failed / most, kind: 'failed' },
    ]),
    countText(done),
    countText(failed),
    ...(hasRetried ? [countText(retried)] : []),
    durationText(commandMs),
  ]);
  const columns: TableColumn[] = [
    { title: 'host' },
    { title: '' },
    { title: 'done', isNumber: true },
    { title: 'failed', isNumber: true },
    ...(hasRetried ? [{ title: 'tried again', isNumber: true, isMinor: true }] : []),
    { title: 'command time', isNumber: true, isMinor: true },
  ];
  return section('hosts', 'Hosts', ...longTable('Items by host', columns, rows));
};

/** A duration that does not wrap before its unit. */
const unbroken = (ms: number): HTMLElement => el('span', { class: 'number' }, durationText(ms));

const durationsSection = (data: ReportData, items: ItemTableView): HTMLElement | null => {
  const times = computeDurationStatistics(data);
  if (times.count === 0) return null;
  const most = Math.max(...times.bins.map(({ count }) => count));
  const bins = times.bins.map(({ fromMs, toMs, count }): ElementChild[] => [
    `${durationText(fromMs)} to ${durationText(toMs)}`,
    stackedBar([{ part: count / most, kind: 'busy' }]),
    countText(count),
  ]);
  const slowest = times.slowest.map((item): ElementChild[] => [
    button(data.items.names[item] ?? '', () => items.show(item)),
    durationText(data.items.took[item] ?? 0),
    data.hosts[data.items.host[item] ?? -1] ?? '',
  ]);
  return section(
    'times',
    'How long items took',
    el(
      'p',
      {},
      ...['Half of them took at most ', unbroken(times.medianMs)],
      ...[', 90% at most ', unbroken(times.p90Ms), ', 99% at most ', unbroken(times.p99Ms)],
      ...['; the mean is ', unbroken(times.meanMs), '.'],
    ),
    el(
      'div',
      { class: 'pair' },
      table(
        'Items by duration',
        [{ title: 'time', isNarrow: true }, { title: '' }, { title: 'items', isNumber: true }],
        bins,
      ),
      table(
        'The slowest items',
        [{ title: 'slowest' }, { title: 'took', isNumber: true }, { title: 'host' }],
        slowest,
      ),
    ),
  );
};

const runSection = (data: ReportData): HTMLElement | null => {
  const { commands, machines, proof } = data;
  if (commands.length + machines.length === 0) return null;
  const rows = machines.map(({ hosts, masters, kernel, mount }): ElementChild[] => [
    hostsText(hosts),
    countText(masters),
    mount,
    kernel,
  ]);
  const columns = [
    { title: 'hosts' },
    { title: 'masters', isNumber: true },
    { title: 'file system' },
    { title: 'kernel', isMinor: true },
  ];
  return section(
    'run',
    'How it was run',
    el(
      'dl',
      {},
      ...commands
        .toReversed()
        .flatMap((command, at) => [
          el('dt', {}, at === 0 ? 'command' : 'before'),
          el('dd', {}, el('code', {}, command)),
        ]),
      ...(proof === '' ? [] : [el('dt', {}, 'lock'), el('dd', {}, proof)]),
    ),
    ...(rows.length === 0 ? [] : [table('Hosts and mounts', columns, rows)]),
  );
};

const renderReport = (container: HTMLElement, data: ReportData): void => {
  const spans = spansOf(data);
  const totals = totalsOf(data, spans);
  const items = new ItemTableView(data);
  const hasStarted = totals.wallMs > 0;
  const progress = hasStarted ? progressSection(data, spans, totals) : null;
  const timeline = timelineSection(data, spans, totals.wallMs, (item) => items.show(item));
  const coverage = hasStarted ? coverageSection(data, totals) : null;
  const sections = [
    document.getElementById('outdated'),
    document.getElementById('bugs'),
    coverage?.element ?? null,
    causesSection(data, items),
    progress?.element ?? null,
    hostsSection(data, items),
    durationsSection(data, items),
    timeline?.element ?? null,
    items.element,
    runSection(data),
  ];
  container.replaceChildren(...header(data, totals), ...sections.filter((part) => part !== null));
  items.fit();
  const charts = new TimeCharts(data.from / 1000, (data.from + totals.wallMs) / 1000);
  coverage?.draw(charts);
  progress?.draw(charts);
  timeline?.draw(charts);
};

const packed = document.getElementById('data');
const container = document.getElementById('report');
if (packed !== null && container !== null) {
  const text = packed.textContent ?? '';
  packed.remove();
  unpackReport(text).then(
    (data) => {
      renderReport(container, data);
      document.documentElement.dataset['shown'] = '';
    },
    (error: unknown) => {
      container.append(
        el('p', {}, `This browser cannot show the rest of the report: ${String(error)}`),
      );
    },
  );
}
