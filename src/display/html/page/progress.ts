/** Charts of finished items, concurrent commands and coverage over time. */
import uPlot from 'uplot';
import { plural } from '../../../base/strings/words.ts';
import type { ReportData } from '../data.ts';
import { progressOf, type Span, type Totals } from '../figures.ts';
import { countText } from '../headline.ts';
import { chartDataTable, section, el } from './dom.ts';
import {
  axisOf,
  chartBox,
  colourOf,
  meanTimeSeries,
  timeSeries,
  type TimeCharts,
  type TimeChart,
} from './time-charts.ts';
import { momentText } from '../../text/time.ts';

/** The number of time intervals in the progress charts. */
const STEPS = 400;
/** The number of rows in the table that accompanies a chart. */
const ROWS = 10;

/** The allowed distances between ticks (1, 2, 5, 10, 20, ...), so that no count is fractional. */
const TICK_INCREMENTS = Array.from({ length: 30 }, (_, index) => {
  const first = [1, 2, 5][index % 3] ?? 1;
  return first * 10 ** Math.floor(index / 3);
});

const oneDecimal = (value: number): string => value.toFixed(1);

/**
 * Defines one line of a chart. Its legend shows the value `defaultValue` while the pointer is
 * outside the chart.
 */
export const series = (
  name: string,
  colour: string,
  formatValue: (value: number) => string,
  defaultValue: number,
) => ({
  label: name,
  width: 1.5,
  points: { show: false },
  stroke: () => colourOf(colour),
  fill: () => colourOf(`${colour}-pale`),
  value: (_: unknown, value: number | null) => formatValue(value ?? defaultValue),
});

/** The uPlot options for a chart of counts, with a y axis that starts at 0. */
export const countOptions = (...lines: readonly uPlot.Series[]): TimeChart['options'] => ({
  series: [timeSeries, ...lines],
  scales: { y: { range: (_, _min, max) => [0, Math.max(1, max)] } },
  axes: [axisOf({ size: 64, incrs: TICK_INCREMENTS, values: (_, all) => all.map(countText) })],
});

export const progressSection = (
  { from }: ReportData,
  spans: readonly Span[],
  totals: Totals,
): { element: HTMLElement; draw: (charts: TimeCharts) => void } => {
  const progress = progressOf(spans, totals.wallMs, STEPS);
  const at = progress.at.map((since) => (from + since) / 1000);
  const finishedChart = chartBox();
  const concurrencyChart = chartBox();
  const rows = Array.from({ length: ROWS }, (_, row) => {
    const index = ((row + 1) * STEPS) / ROWS;
    const [done = 0, failed = 0] = [progress.done[index], progress.failed[index]];
    const part = progress.running.slice(index - STEPS / ROWS + 1, index + 1);
    const mean = part.reduce((sum, count) => sum + count, 0) / part.length;
    return [
      momentText((at[index] ?? 0) * 1000),
      countText(done),
      countText(failed),
      oneDecimal(mean),
    ];
  });
  const columns = ['until', 'done', 'failed', 'concurrent commands'];
  const element = section(
    'progress',
    'Progress',
    finishedChart,
    concurrencyChart,
    chartDataTable(
      'Finished items over time, with the average number of running commands per interval',
      columns,
      rows,
    ),
  );
  const draw = (charts: TimeCharts): void => {
    charts.add(finishedChart, {
      label: `Finished items: ${plural(totals.done, 'item')} done and ${totals.failed} failed in total.`,
      height: 220,
      data: [at, [...progress.done], [...progress.failed]],
      options: countOptions(
        series('done', 'done', countText, totals.done),
        series('failed', 'failed', countText, totals.failed),
      ),
    });
    charts.add(concurrencyChart, {
      label: `Concurrent commands: ${oneDecimal(totals.atOnce)} on average.`,
      height: 130,
      data: [at, [...progress.running]],
      options: {
        ...countOptions(),
        series: [meanTimeSeries, series('concurrent commands', 'busy', oneDecimal, totals.atOnce)],
      },
    });
  };
  return { element, draw };
};

/** The chart of an exploration's edges and findings over time. */
export const coverageSection = (
  { from, coverage }: ReportData,
  { wallMs }: Totals,
): { element: HTMLElement; draw: (charts: TimeCharts) => void } | null => {
  if (coverage === undefined) return null;
  const { kept, discarded, imported } = coverage;
  const to = from + wallMs;
  // Clamp times to the time axis, which ends when the last command exits. Coverage can be recorded
  // later than that, because the inputs that a command generates are evaluated after it exits.
  const at = [from, ...coverage.at.map((moment) => Math.min(to, Math.max(from, moment))), to];
  const extendToAxisEnds = (values: readonly number[]): number[] => [
    0,
    ...values,
    values.at(-1) ?? 0,
  ];
  const [edges, findings] = [extendToAxisEnds(coverage.edges), extendToAxisEnds(coverage.findings)];
  const [allEdges = 0, allFindings = 0] = [edges.at(-1), findings.at(-1)];
  const rows = Array.from({ length: ROWS }, (_, row) => {
    const until = from + ((row + 1) * wallMs) / ROWS;
    const index = at.filter((moment) => moment <= until).length - 1;
    return [momentText(until), countText(edges[index] ?? 0), countText(findings[index] ?? 0)];
  });
  const columns = ['until', 'edges', 'findings'];
  const summary = `${plural(allEdges, 'edge')} and ${plural(allFindings, 'finding')}`;
  const imports = imported === 0 ? '' : ` Imports from fuzzers: ${countText(imported)}.`;
  const children = `Children: ${countText(kept)} kept, ${countText(discarded)} discarded.`;
  const chart = chartBox();
  const element = section(
    'coverage',
    'Coverage',
    el('p', {}, `${summary}. ${children}${imports}`),
    chart,
    chartDataTable('Edges and findings over time', columns, rows),
  );
  const steps = { paths: uPlot.paths.stepped?.({ align: 1 }) as uPlot.Series.PathBuilder };
  const draw = (charts: TimeCharts): void => {
    charts.add(chart, {
      label: `Coverage over time: ${summary} in total.`,
      height: 220,
      data: [at.map((moment) => moment / 1000), edges, findings],
      options: countOptions(
        { ...series('edges', 'done', countText, allEdges), ...steps },
        { ...series('findings', 'failed', countText, allFindings), ...steps },
      ),
    });
  };
  return { element, draw };
};
