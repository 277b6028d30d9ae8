/** The charts of ended items and of concurrent commands over time. */
import type uPlot from 'uplot';
import { plural } from '../../../base/strings/words.ts';
import type { ReportData } from '../data.ts';
import { progressOf, type Span, type Totals } from '../figures.ts';
import { countText } from '../headline.ts';
import { asTable, section } from './dom.ts';
import {
  axisOf,
  chartBox,
  colourOf,
  timeSeries,
  type TimeCharts,
  type TimeChart,
} from './time-charts.ts';
import { momentText } from '../../text/time.ts';

const STEPS = 400;
const ROWS = 10;

const wholeNumbers = Array.from({ length: 30 }, (_, index) => {
  const first = [1, 2, 5][index % 3] ?? 1;
  return first * 10 ** Math.floor(index / 3);
});

const fixed = (value: number): string => value.toFixed(1);

/** The legend shows `last` while the pointer is outside the chart. */
export const series = (
  name: string,
  colour: string,
  text: (value: number) => string,
  last: number,
) => ({
  label: name,
  width: 1.5,
  points: { show: false },
  stroke: () => colourOf(colour),
  fill: () => colourOf(`${colour}-pale`),
  value: (_: unknown, value: number | null) => text(value ?? last),
});

/** The options of a chart of counts, whose axis begins at 0. */
export const countOptions = (...lines: readonly uPlot.Series[]): TimeChart['options'] => ({
  series: [timeSeries, ...lines],
  scales: { y: { range: (_, _min, max) => [0, Math.max(1, max)] } },
  axes: [axisOf({ size: 64, incrs: wholeNumbers, values: (_, all) => all.map(countText) })],
});

export const progressSection = (
  { from }: ReportData,
  spans: readonly Span[],
  totals: Totals,
): { element: HTMLElement; draw: (charts: TimeCharts) => void } => {
  const progress = progressOf(spans, totals.wallMs, STEPS);
  const at = progress.at.map((since) => (from + since) / 1000);
  const ended = chartBox();
  const busy = chartBox();
  const rows = Array.from({ length: ROWS }, (_, row) => {
    const index = ((row + 1) * STEPS) / ROWS;
    const [done = 0, failed = 0] = [progress.done[index], progress.failed[index]];
    const part = progress.running.slice(index - STEPS / ROWS + 1, index + 1);
    const mean = part.reduce((sum, count) => sum + count, 0) / part.length;
    return [momentText((at[index] ?? 0) * 1000), countText(done), countText(failed), fixed(mean)];
  });
  const columns = ['until', 'done', 'failed', 'commands at a time'];
  const element = section(
    'progress',
    'Progress',
    ended,
    busy,
    asTable(
      'Items that had finished, and commands that ran at a time since the line before',
      columns,
      rows,
    ),
  );
  const draw = (charts: TimeCharts): void => {
    charts.add(ended, {
      label: `Items that had finished: ${plural(totals.done, 'item')} done and ${totals.failed} failed in the end.`,
      height: 220,
      data: [at, [...progress.done], [...progress.failed]],
      options: countOptions(
        series('done', 'done', countText, totals.done),
        series('failed', 'failed', countText, totals.failed),
      ),
    });
    charts.add(busy, {
      label: `Commands that ran at a time: ${fixed(totals.atOnce)} on average.`,
      height: 130,
      data: [at, [...progress.running]],
      options: countOptions(series('commands at a time', 'busy', fixed, totals.atOnce)),
    });
  };
  return { element, draw };
};
