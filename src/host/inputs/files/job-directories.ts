/**
 * Recognizes the coordination and output directories of jobs, whose files must not become inputs.
 *
 * Such a directory may have any name. It is recognized by containing one of these:
 * - the marker file that identifies a coordination directory
 * - the staging directory, where running commands write their output
 * - a coordination directory, or the file that points to one elsewhere
 * - a stored result
 */
import { readdirSync } from 'node:fs';
import { layout } from '../../../base/records/layout.ts';
import { STAGE_DIRECTORY, outputLayout } from '../../../base/records/output-layout.ts';
import { pathBelow } from '../../fs/file-names.ts';
import { COORDINATION_DIRECTORY, JOB_LINKS } from '../../fs/job-links.ts';
import type { ListedEntry } from '../../fs/listing.ts';
import { READ_FLAGS } from '../../fs/read.ts';
import { readHead } from '../../fs/tail.ts';
import { unlessUnreachableSync } from '../../fs/presence.ts';

const MARKS: ReadonlySet<string> = new Set([
  layout.marker,
  COORDINATION_DIRECTORY,
  STAGE_DIRECTORY,
  outputLayout.results,
  JOB_LINKS.output,
]);
const MARK_BYTES_MAX = Math.max(...[...MARKS].map((mark) => mark.length));
/**
 * A JSON record begins with the name of its schema, so reading this much is enough to recognize it.
 */
const HEAD_BYTES = 4096;
/** Results are spread over subdirectories named after the first two digits of their keys. */
const FANOUT_NAME = /^[0-9a-f]{2}$/;
const RESULT = /^[0-9a-f]{64}\.json$/;

const headOf = (path: string | Buffer): string =>
  unlessUnreachableSync(path, () => readHead(path, HEAD_BYTES, READ_FLAGS).toString('latin1')) ??
  '';

const namesIn = (path: string | Buffer): string[] =>
  unlessUnreachableSync(path, () => readdirSync(path)) ?? [];

const isCoordinationDirectory = (path: string | Buffer): boolean =>
  headOf(pathBelow(path, layout.marker)).includes('"flockstep-directory-');

/** Whether the directory has published results. Only the first result found is checked. */
const hasResults = (path: string | Buffer): boolean => {
  const results = pathBelow(path, outputLayout.results);
  for (const digestPrefix of namesIn(results)) {
    if (!FANOUT_NAME.test(digestPrefix)) continue;
    const subdirectory = pathBelow(results, digestPrefix);
    const name = namesIn(subdirectory).find(
      (each) => RESULT.test(each) && each.startsWith(digestPrefix),
    );
    if (name !== undefined)
      return headOf(pathBelow(subdirectory, name)).includes('"flockstep-result-');
  }
  return false;
};

/**
 * Whether a directory with the entries `listed` is the coordination or output directory of a job.
 */
export const isJobDirectory = (path: string | Buffer, listed: readonly ListedEntry[]): boolean => {
  const marks = new Set<string>();
  for (const { bytes } of listed)
    if (bytes.length <= MARK_BYTES_MAX && MARKS.has(bytes.toString('latin1')))
      marks.add(bytes.toString('latin1'));
  if (marks.size === 0) return false;
  return (
    marks.has(STAGE_DIRECTORY) ||
    marks.has(JOB_LINKS.output) ||
    (marks.has(layout.marker) && isCoordinationDirectory(path)) ||
    (marks.has(COORDINATION_DIRECTORY) &&
      isCoordinationDirectory(pathBelow(path, COORDINATION_DIRECTORY))) ||
    (marks.has(outputLayout.results) && hasResults(path))
  );
};
