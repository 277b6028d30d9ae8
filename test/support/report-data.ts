import { packedReport, type JobFacts } from '../../src/display/html/columns.ts';
import type { ReportData } from '../../src/display/html/data.ts';
import { jsonParts } from '../../src/display/html/packed-list.ts';

/** The data of a report as its page receives it. */
export const reportData = (facts: JobFacts): ReportData =>
  JSON.parse([...jsonParts(packedReport(facts))].join('')) as ReportData;
