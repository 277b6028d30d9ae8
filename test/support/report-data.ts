import { packReport, type ReportFacts } from '../../src/display/html/columns.ts';
import type { ReportData } from '../../src/display/html/data.ts';
import { jsonParts } from '../../src/display/html/packed-list.ts';

/** The data of a report as its page receives it. */
export const reportData = (facts: ReportFacts): ReportData =>
  JSON.parse([...jsonParts(packReport(facts))].join('')) as ReportData;
