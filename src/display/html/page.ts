/**
 * Inserts the data of a report into the prebuilt HTML page. Item names and command output are
 * embedded as compressed base64, which a browser cannot mistake for markup, and are displayed only
 * as text. The sections on bugs and outdated results are inserted as HTML, already escaped by
 * markup.ts.
 */
import { createGzip } from 'node:zlib';
import type { ReportData } from './data.ts';
import { statusCounts } from './figures.ts';
import { headlineOf } from './headline.ts';
import { jsonParts, type Packed } from './packed-list.ts';

const GENERATOR = '<meta name="generator" content="flockstep report" />';

/** Whether a file that starts with this text was written by `flockstep report`. */
export const isReportPage = (beginning: string): boolean => beginning.includes(GENERATOR);

const gzipParts = async (parts: Iterable<string>): Promise<Buffer> => {
  const gzip = createGzip();
  const chunks = gzip.toArray() as Promise<Buffer[]>;
  for (const part of parts) await new Promise((resolve) => void gzip.write(part, resolve));
  gzip.end();
  return Buffer.concat(await chunks);
};

/** Fills in the template `page`. `sections` is the HTML for the bugs and the outdated results. */
export const renderReportPage = async (
  page: string,
  data: Packed<ReportData>,
  sections = '',
): Promise<string> => {
  const headline = headlineOf(data, statusCounts(data.items.status));
  const packed = (await gzipParts(jsonParts(data))).toString('base64');
  // The headline needs no escaping: it has only fixed words and numbers.
  return page
    .replaceAll('<!-- headline -->', () => headline)
    .replaceAll('<!-- data -->', () => packed)
    .replaceAll('<!-- bugs -->', () => sections);
};
