import { packReport, type ReportFacts } from '../../src/display/html/columns.ts';
import type { ReportData } from '../../src/display/html/data.ts';
import { jsonParts } from '../../src/display/html/packed-list.ts';

/**
 * Packs and serializes `facts`, and returns the data that the HTML report's script would receive.
 */
export const reportData = (facts: ReportFacts): ReportData =>
  JSON.parse([...jsonParts(packReport(facts))].join('')) as ReportData;
