import { packedReport, type JobFacts } from '../../src/report/columns.ts';
import type { ReportData } from '../../src/report/data.ts';
import { jsonParts } from '../../src/report/packed-list.ts';

/** The data of a report as its page receives it. */
export const reportData = (facts: JobFacts): ReportData =>
  JSON.parse([...jsonParts(packedReport(facts))].join('')) as ReportData;
