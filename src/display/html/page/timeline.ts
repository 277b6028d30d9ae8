/**
 * The report's timeline: one lane per worker, showing its executions, with markers for events such
 * as membership changes.
 */
import type uPlot from 'uplot';
import { durationText, plural, printable } from '../../../base/strings/words.ts';
import type { JobEvent, ReportData } from '../data.ts';
import { countText } from '../headline.ts';
import type { Span } from '../figures.ts';
import { assignLanes, type HostLanes } from '../lanes.ts';
import { chartDataTable, el, longTable, section, type ElementChild } from './dom.ts';
import {
  axisOf,
  chartBox,
  colourOf,
  TIME_AXIS_PX,
  type TimeChart,
  type TimeCharts,
} from './time-charts.ts';
import { momentText } from '../../text/time.ts';

/** The height that the lanes share. The limits below can make the chart shorter or taller. */
const TARGET_HEIGHT_PX = 640;
const LANE_PX_MAX = 12;
const LANE_PX_MIN = 0.5;
/**
 * Minimum height in pixels of a band (all the lanes of one host), so that the host's name fits
 * beside it.
 */
const BAND_PX_MIN = 15;
const BAND_GAP_PX = 3;
const HOST_CHARACTERS_MAX = 20;
/** An event is described when the pointer is closer than this to its marker. */
const NEAR_PX = 4;
/** A click takes effect only after this, because it may begin a double click, which resets the zoom. */
const DOUBLE_CLICK_MS = 400;

/** All the lanes of one host. `top` is the band's distance in pixels from the top of the chart. */
interface Band {
  readonly host: HostLanes;
  readonly top: number;
  readonly laneHeightPx: number;
}

const bandsOf = (hosts: readonly HostLanes[]): { bands: Band[]; height: number } => {
  const lanes = hosts.reduce((sum, host) => sum + host.lanes.length, 0);
  const laneHeightPx = Math.min(LANE_PX_MAX, Math.max(LANE_PX_MIN, TARGET_HEIGHT_PX / lanes));
  let top = 0;
  const bands = hosts.map((host) => {
    const band = {
      host,
      top,
      laneHeightPx: Math.max(laneHeightPx, BAND_PX_MIN / host.lanes.length),
    };
    top += band.laneHeightPx * host.lanes.length + BAND_GAP_PX;
    return band;
  });
  return { bands, height: Math.max(BAND_PX_MIN, top - BAND_GAP_PX) };
};

/** In drawing order: later kinds cover earlier ones. */
const KINDS = ['done', 'retried', 'failed'] as const satisfies readonly Span['kind'][];

/** The horizontal scale of the timeline. */
interface TimeScale {
  /** The width of the plot area, in canvas pixels. */
  readonly width: number;
  /** Maps a time, in milliseconds since the job began, to its offset from the left edge. */
  readonly at: (time: number) => number;
}

/**
 * For each pixel of a lane, the fraction that is covered by executions of this kind. Fractions
 * matter because many executions are narrower than a pixel.
 */
const coveredFractions = (spans: readonly Span[], kind: Span['kind'], { width, at }: TimeScale) => {
  const covered = new Float32Array(width);
  for (const span of spans) {
    if (span.kind !== kind) continue;
    const from = Math.max(0, at(span.start));
    let to = Math.min(width, at(span.end));
    if (to <= 0 || from >= width) continue;
    // Leave a gap before the next execution, and widen a short failure so that it is visible.
    if (to - from > 4) to -= 1;
    else if (kind !== 'done') to = Math.max(to, from + 1.5);
    for (let pixel = Math.floor(from); pixel < to && pixel < width; pixel++)
      covered[pixel] = (covered[pixel] ?? 0) + Math.min(to, pixel + 1) - Math.max(from, pixel);
  }
  return covered;
};

/**
 * Renders an image with one row of pixels per lane, which the caller stretches vertically. Drawing
 * a rectangle for each execution would be too slow.
 */
const renderLanes = (
  lanes: readonly (readonly Span[])[],
  timeScale: TimeScale,
): HTMLCanvasElement => {
  const canvas = el('canvas', { width: timeScale.width, height: lanes.length });
  const context = canvas.getContext('2d');
  if (context === null) return canvas;
  const image = context.createImageData(canvas.width, canvas.height);
  const pixels = new Uint32Array(image.data.buffer);
  for (const kind of KINDS) {
    const colour = colourOf(kind);
    const [red = 0, green = 0, blue = 0] = [1, 3, 5].map((offset) =>
      Number.parseInt(colour.slice(offset, offset + 2), 16),
    );
    const rgb = (blue << 16) | (green << 8) | red;
    for (const [row, spans] of lanes.entries()) {
      const covered = coveredFractions(spans, kind, timeScale);
      for (let column = 0; column < covered.length; column++) {
        const alpha = Math.min(255, Math.ceil((covered[column] ?? 0) * 255));
        if (alpha > 0) pixels[row * covered.length + column] = (alpha << 24) | rgb;
      }
    }
  }
  context.putImageData(image, 0, 0);
  return canvas;
};

/**
 * Draws the executions in the visible time range. `from` is the job's start, in Unix milliseconds.
 */
const drawBands = (plot: uPlot, bands: readonly Band[], from: number): void => {
  const { ctx: context, bbox } = plot;
  const ratio = devicePixelRatio;
  const { min = 0, max = 1 } = plot.scales['x'] ?? {};
  const scale = bbox.width / (((max ?? 1) - (min ?? 0)) * 1000);
  const begin = (min ?? 0) * 1000 - from;
  const all = bands.flatMap(({ host }) => host.lanes);
  const timeScale = { width: Math.round(bbox.width), at: (time: number) => (time - begin) * scale };
  const image = renderLanes(all, timeScale);
  context.imageSmoothingEnabled = false;
  let row = 0;
  for (const { host, top, laneHeightPx } of bands)
    for (const index of host.lanes.keys()) {
      const height = laneHeightPx * ratio;
      // Leave a gap between lanes if they are tall enough.
      const drawnHeight = height > 4 * ratio ? height - ratio : height;
      const [x, y] = [bbox.left, bbox.top + top * ratio + index * height];
      context.drawImage(image, 0, row, image.width, 1, x, y, image.width, drawnHeight);
      row += 1;
    }
};

/** How each kind of event is marked, and what the legend calls it. */
const MARKERS: Readonly<
  Record<JobEvent['kind'], { readonly colour: string; readonly label: string }>
> = {
  view: { colour: 'quiet', label: 'masters changed' },
  proof: { colour: 'quiet', label: 'lock proof' },
  loss: { colour: 'loss', label: 'master lost' },
  outage: { colour: 'outage', label: 'outage' },
  end: { colour: 'text', label: 'run aborted' },
};

/**
 * Marks each event with a vertical line. Lock proofs get only a short tick, because they are
 * frequent.
 */
const drawEvents = (plot: uPlot, events: readonly JobEvent[], from: number): void => {
  const { ctx: context, bbox } = plot;
  for (const { at, kind } of events) {
    if (at === null) continue;
    const left = Math.round(plot.valToPos((from + at) / 1000, 'x', true));
    if (left < bbox.left || left > bbox.left + bbox.width) continue;
    const isShort = kind === 'proof';
    context.fillStyle = colourOf(MARKERS[kind].colour);
    const height = isShort ? 5 * devicePixelRatio : bbox.height;
    context.fillRect(left, bbox.top, 2 * devicePixelRatio, height);
  }
};

/** The execution under the pointer. */
const spanAt = (
  bands: readonly Band[],
  y: number,
  time: number,
): { band: Band; span: Span } | null => {
  const band = bands.find(
    ({ host, top, laneHeightPx }) => y >= top && y < top + laneHeightPx * host.lanes.length,
  );
  if (band === undefined) return null;
  const spans = band.host.lanes[Math.floor((y - band.top) / band.laneHeightPx)] ?? [];
  const span = spans.findLast(({ start }) => start <= time);
  return span === undefined || span.end < time ? null : { band, span };
};

const hostActivityRows = (hosts: readonly HostLanes[], wallMs: number): ElementChild[][] =>
  hosts.map(({ host, lanes }) => {
    const spans = lanes.flat();
    const busy = spans.reduce((sum, { start, end }) => sum + end - start, 0);
    const first = spans.reduce((least, { start }) => Math.min(least, start), Infinity);
    const last = spans.reduce((most, { end }) => Math.max(most, end), 0);
    const busyFraction = wallMs === 0 ? 0 : busy / (wallMs * lanes.length);
    return [
      host,
      countText(lanes.length),
      countText(spans.length),
      durationText(first),
      durationText(last),
      `${Math.round(busyFraction * 100)} %`,
    ];
  });

const eventList = ({ events, from }: ReportData): HTMLElement[] => {
  // The lock proof is repeated periodically, so list only the latest.
  const proofs = events.filter(({ kind }) => kind === 'proof');
  const shown = events.filter((event) => event.kind !== 'proof' || event === proofs.at(-1));
  if (shown.length === 0) return [];
  return longTable(
    'Master events',
    [{ title: 'when', isNarrow: true }, { title: 'event' }],
    shown.map(({ at, text }) => [at === null ? '' : momentText(from + at), text]),
  );
};

const markerKey = (kind: JobEvent['kind']): ElementChild[] => {
  const key = el('span', { class: `key marker ${kind}`, 'aria-hidden': 'true' });
  key.style.background = `var(--${MARKERS[kind].colour})`;
  return [key, `${MARKERS[kind].label} `];
};

const legend = ({ events }: ReportData): HTMLElement =>
  el(
    'p',
    { class: 'legend' },
    ...['done', 'failed', 'retried'].flatMap((kind) => [
      el('span', { class: `key ${kind}`, 'aria-hidden': 'true' }),
      `${kind === 'retried' ? 'failed attempt (retried)' : kind} `,
    ]),
    ...[...new Set(events.flatMap(({ at, kind }) => (at === null ? [] : kind)))].flatMap(markerKey),
  );

interface PointerTarget {
  readonly span: Span | null;
  readonly text: string;
}

/** Returns the execution under the pointer, with text that describes it and any nearby event. */
const pointedAt = (plot: uPlot, data: ReportData, bands: readonly Band[]): PointerTarget => {
  const { left = -1, top = -1 } = plot.cursor;
  if (left < 0) return { span: null, text: '' };
  const found = spanAt(bands, top, plot.posToVal(left, 'x') * 1000 - data.from);
  const near = data.events.find(
    ({ at }) =>
      at !== null && Math.abs(plot.valToPos((data.from + at) / 1000, 'x') - left) < NEAR_PX,
  );
  const texts = near === undefined ? [] : [near.text];
  if (found !== null) {
    const { band, span } = found;
    const took = durationText(span.end - span.start);
    texts.push(`${data.items.names[span.item]} on ${band.host.host}: ${span.kind}, ${took}`);
  }
  return { span: found?.span ?? null, text: texts.join(' · ') };
};

const chartOf = (
  data: ReportData,
  wallMs: number,
  { bands, height }: ReturnType<typeof bandsOf>,
  onPointerMove: (plot: uPlot) => void,
): TimeChart => {
  const workers = bands.reduce((sum, { host }) => sum + host.lanes.length, 0);
  const names = bands.map(({ host }) => {
    const name = printable(host.host);
    return name.length > HOST_CHARACTERS_MAX ? `${name.slice(0, HOST_CHARACTERS_MAX - 1)}…` : name;
  });
  const hostAxis = axisOf({
    size: 14 + Math.max(...names.map((name) => name.length)) * 7,
    gap: 6,
    grid: { show: false },
    splits: () =>
      bands.map(({ host, top, laneHeightPx }) => top + (laneHeightPx * host.lanes.length) / 2),
    values: () => names,
  });
  const draw = (plot: uPlot): void => {
    // Save and restore the canvas state, because uPlot assumes that settings such as `fillStyle`
    // are still as it left them.
    plot.ctx.save();
    drawBands(plot, bands, data.from);
    drawEvents(plot, data.events, data.from);
    plot.ctx.restore();
  };
  const ends = [data.from / 1000, (data.from + Math.max(1, wallMs)) / 1000];
  return {
    label: `Timeline of ${plural(workers, 'worker')} on ${plural(bands.length, 'host')}.`,
    height: height + TIME_AXIS_PX,
    data: [ends, [0, 0]],
    options: {
      legend: { show: false },
      padding: [0, null, 0, null],
      series: [{}, { paths: () => null, points: { show: false } }],
      scales: { y: { range: () => [0, height], dir: -1 } },
      axes: [hostAxis],
      cursor: { y: false, points: { show: false } },
      hooks: { draw: [draw], setCursor: [onPointerMove] },
    },
  };
};

/**
 * Returns null if nothing has run. `onItemClick` is called with the index of an item that is
 * clicked.
 */
export const timelineSection = (
  data: ReportData,
  spans: readonly Span[],
  wallMs: number,
  onItemClick: (item: number) => void,
): { element: HTMLElement; draw: (charts: TimeCharts) => void } | null => {
  const hosts = assignLanes(data.hosts, spans);
  if (hosts.length === 0) return null;
  const bands = bandsOf(hosts);
  const container = chartBox();
  const readout = el('p', { class: 'readout' });
  const columns = [
    'host',
    'workers',
    'commands',
    'first start (elapsed time)',
    'last finish (elapsed time)',
    'busy',
  ];
  const element = section(
    'timeline',
    'Workers',
    legend(data),
    container,
    readout,
    chartDataTable('Worker activity by host', columns, hostActivityRows(hosts, wallMs)),
    ...eventList(data),
  );
  const draw = (charts: TimeCharts): void => {
    const onPointerMove = (plot: uPlot): void => {
      readout.textContent = printable(pointedAt(plot, data, bands.bands).text);
    };
    const plot = charts.add(container, chartOf(data, wallMs, bands, onPointerMove));
    let pendingClick: ReturnType<typeof setTimeout> | undefined;
    plot.over.addEventListener('mousedown', () => clearTimeout(pendingClick));
    plot.over.addEventListener('click', ({ detail: clicks }) => {
      const { span } = pointedAt(plot, data, bands.bands);
      if (span !== null && clicks === 1)
        pendingClick = setTimeout(() => onItemClick(span.item), DOUBLE_CLICK_MS);
    });
  };
  return { element, draw };
};
