/** The chart of an exploration's edges and findings over time. */
import uPlot from 'uplot';
import { plural } from '../../../base/strings/words.ts';
import type { ReportData } from '../data.ts';
import type { Totals } from '../figures.ts';
import { countText } from '../headline.ts';
import { asTable, el, section } from './dom.ts';
import { series, countOptions } from './progress.ts';
import { chartBox, type TimeCharts } from './time-charts.ts';
import { momentText } from '../../text/time.ts';

const ROWS = 10;

export const coverageSection = (
  { from, coverage }: ReportData,
  { wallMs }: Totals,
): { element: HTMLElement; draw: (charts: TimeCharts) => void } | null => {
  if (coverage === undefined) return null;
  const { kept, discarded, imported } = coverage;
  const to = from + wallMs;
  // Children are judged after their command has ended, and so after the end of the time axis.
  const at = [from, ...coverage.at.map((moment) => Math.min(to, Math.max(from, moment))), to];
  const spanned = (values: readonly number[]): number[] => [0, ...values, values.at(-1) ?? 0];
  const [edges, findings] = [spanned(coverage.edges), spanned(coverage.findings)];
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
    asTable('Edges and findings over time', columns, rows),
  );
  const steps = { paths: uPlot.paths.stepped?.({ align: 1 }) as uPlot.Series.PathBuilder };
  const draw = (charts: TimeCharts): void => {
    charts.add(chart, {
      label: `Coverage over time: ${summary} in the end.`,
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
