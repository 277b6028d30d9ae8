/**
 * Charts with the job's time on the x axis. They share one cursor and one range, which the user
 * zooms by dragging or with the keys in `KEY_HELP`.
 */
import uPlot from 'uplot';
import { el } from './dom.ts';
import { clockText, dayText, momentText } from '../../text/time.ts';

const DAY_S = 86_400;
export const TIME_AXIS_PX = 38;
const PRINTED_WIDTH_PX = 680;
const CURSOR_SYNC_KEY = 'time';

/** A colour of the current theme: light, dark or print. */
export const colourOf = (name: string): string =>
  getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);

/**
 * Formats the labels of the time axis. `splits` are the ticks in Unix seconds, and `step` is the
 * distance between them. The date is shown only at the first tick of each day.
 */
const formatTimeTicks = (
  _: uPlot,
  splits: number[],
  _axis: number,
  _space: number,
  step: number,
) => {
  let previousDay = '';
  return splits.map((split) => {
    const at = new Date(split * 1000);
    const day = dayText(at).slice(5);
    const isNewDay = day !== previousDay;
    previousDay = day;
    if (step >= DAY_S) return day;
    const fractionText = step < 1 ? (split % 1).toFixed(step < 0.1 ? 2 : 1).slice(1) : '';
    const clock = `${clockText(at, step < 60)}${fractionText}`;
    return isNewDay ? `${clock}\n${day}` : clock;
  });
};

/** An axis in the page's style, with `overrides` overriding the defaults. */
export const axisOf = (overrides: uPlot.Axis): uPlot.Axis => ({
  stroke: () => colourOf('quiet'),
  grid: { stroke: () => colourOf('line'), width: 1 },
  ticks: { show: false },
  font: '12px system-ui, sans-serif',
  ...overrides,
});

export interface TimeChart {
  /** A description for screen readers. */
  readonly label: string;
  readonly height: number;
  readonly data: uPlot.AlignedData;
  readonly options: Omit<uPlot.Options, 'width' | 'height' | 'series'> & {
    readonly series: uPlot.Series[];
  };
}

const KEY_HELP =
  'To zoom, drag or press + or −. To pan, press ← or →. To reset, double-click or press 0.';

export class TimeCharts {
  private readonly plots: { readonly plot: uPlot; readonly place: HTMLElement }[] = [];
  /** The start and end of the job, in Unix seconds. */
  private readonly from: number;
  private readonly to: number;
  /** True while `setRange` is applying a new range to the charts. */
  private isSettingRange = false;
  private isPrinting = false;

  constructor(from: number, to: number) {
    this.from = from;
    this.to = Math.max(to, from + 0.001);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () =>
      this.redrawCharts(),
    );
    addEventListener('beforeprint', () => this.setPrinting(true));
    addEventListener('afterprint', () => this.setPrinting(false));
  }

  /**
   * Adds a chart to the element `place`, which must already be displayed, because its width is
   * measured.
   */
  add(place: HTMLElement, { label, height, data, options }: TimeChart): uPlot {
    const { axes = [], hooks = {}, scales = {}, cursor = {} } = options;
    const onSetScale = (plot: uPlot, scale: string): void => {
      const { min, max } = plot.scales['x'] ?? {};
      if (scale === 'x' && typeof min === 'number' && typeof max === 'number')
        this.setRange(min, max);
    };
    const plot = new uPlot(
      {
        ...options,
        width: place.clientWidth,
        height,
        scales: { x: { time: true, range: (_, min, max) => this.clampRange(min, max) }, ...scales },
        axes: [axisOf({ values: formatTimeTicks, space: 80, size: TIME_AXIS_PX }), ...axes],
        cursor: {
          sync: { key: CURSOR_SYNC_KEY, scales: ['x', null] },
          drag: { x: true, y: false },
          ...cursor,
        },
        hooks: { ...hooks, setScale: [onSetScale] },
      },
      data,
      place,
    );
    place.tabIndex = 0;
    place.setAttribute('role', 'group');
    place.setAttribute('aria-label', `${label} ${KEY_HELP}`);
    place.title = KEY_HELP;
    place.addEventListener('keydown', (event) => this.handleKey(event));
    this.plots.push({ plot, place });
    new ResizeObserver(() => this.resizeCharts()).observe(place);
    return plot;
  }

  /** Clamps a range to the job's. Returns the job's whole range if the result would be empty. */
  private clampRange(min: number | null, max: number | null): [number, number] {
    const [from, to] = [Math.max(this.from, min ?? this.from), Math.min(this.to, max ?? this.to)];
    return from < to ? [from, to] : [this.from, this.to];
  }

  /** Zooms every chart to this range. */
  setRange(min: number, max: number): void {
    if (this.isSettingRange) return;
    this.isSettingRange = true;
    for (const { plot } of this.plots) {
      const { min: from, max: to } = plot.scales['x'] ?? {};
      if (from !== min || to !== max) plot.setScale('x', { min, max });
    }
    // uPlot calls each chart's `setScale` hook in a microtask, which re-enters this method. Keep
    // ignoring those calls until they have all run.
    queueMicrotask(() => queueMicrotask(() => (this.isSettingRange = false)));
  }

  private handleKey(event: KeyboardEvent): void {
    const { min, max } = this.plots[0]?.plot.scales['x'] ?? {};
    if (typeof min !== 'number' || typeof max !== 'number' || event.ctrlKey || event.metaKey)
      return;
    const width = max - min;
    const middle = (min + max) / 2;
    const move = (by: number): [number, number] => {
      const from = Math.min(Math.max(this.from, min + by), this.to - width);
      return [from, from + width];
    };
    const rangeByKey: Readonly<Record<string, [number, number]>> = {
      '+': [middle - width / 4, middle + width / 4],
      '-': this.clampRange(middle - width, middle + width),
      '0': [this.from, this.to],
      ArrowLeft: move(-width / 4),
      ArrowRight: move(width / 4),
    };
    const next = rangeByKey[event.key];
    if (next === undefined) return;
    event.preventDefault();
    this.setRange(...next);
  }

  private resizeCharts(): void {
    for (const { plot, place } of this.plots) {
      const width = this.isPrinting ? PRINTED_WIDTH_PX : place.clientWidth;
      if (width !== plot.width) plot.setSize({ width, height: plot.height });
    }
  }

  private redrawCharts(): void {
    for (const { plot } of this.plots) plot.redraw(false);
  }

  private setPrinting(isPrinting: boolean): void {
    this.isPrinting = isPrinting;
    document.documentElement.classList.toggle('printed', isPrinting);
    this.resizeCharts();
    this.redrawCharts();
  }
}

/** A container for a chart. */
export const chartBox = (): HTMLElement => el('div', { class: 'chart' });

/** The x series. The legend shows its value while the pointer is over a chart. */
export const timeSeries: uPlot.Series = {
  label: 'at',
  value: (_, seconds) => (seconds === null ? 'the end' : momentText(seconds * 1000)),
};

/** The x series of a chart whose legend otherwise shows a mean, rather than the last value. */
export const meanTimeSeries: uPlot.Series = {
  label: 'time',
  value: (_, seconds) => (seconds === null ? 'mean of the whole job' : momentText(seconds * 1000)),
};
