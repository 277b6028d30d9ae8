/** `results --findings`: the crashes and hangs of an exploration, as rows and columns. */
import { join, relative } from 'node:path';
import { QueuedJob } from '../../../jobs/batch/queued-job.ts';
import { openCoordinationForReading } from '../../../host/fs/open.ts';
import { findingsOf, type FindingInput } from '../../../jobs/reader/exploration/campaign.ts';
import type { ResultsDirs } from '../../../jobs/reader/locate.ts';
import { openJob, type JobReader } from '../../../jobs/reader/open.ts';
import { FlockstepError, refuseUsage } from '../../../base/errors/errors.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { type ResultColumn } from './results-columns.ts';
import { momentText } from '../../../display/text/time.ts';

const ITEM_ONLY_FLAGS = ['failed', 'done', 'current', 'all', 'fields', 'export'] as const;
const DEFAULT_COLUMNS = ['kind', 'signal', 'parent', 'found', 'fixed', 'path'];
/**
 * The number of characters of an item ID that the table shows. This prefix is enough to pass to
 * `flockstep logs`.
 */
const ID_CHARACTERS = 12;

const findingColumns = (output: string): ResultColumn<FindingInput>[] => [
  { name: 'kind', value: ({ kind }) => kind },
  { name: 'signal', value: ({ signal }) => signal },
  {
    name: 'parent',
    value: ({ parent }) => parent,
    shown: ({ parent, source }) => parent?.slice(0, ID_CHARACTERS) ?? source,
  },
  { name: 'found', value: ({ foundAt }) => momentText(foundAt) },
  { name: 'fixed', value: ({ fixedAt }) => (fixedAt === null ? null : momentText(fixedAt)) },
  {
    name: 'path',
    value: ({ path }) => join(output, path),
    shown: ({ path }) => relative('.', join(output, path)),
  },
  { name: 'input', value: ({ name }) => name },
  { name: 'source', value: ({ source }) => source },
  { name: 'bytes', value: ({ bytes }) => bytes },
  { name: 'signature', value: ({ signature }) => signature },
  { name: 'bug', value: ({ bug }) => bug },
  {
    name: 'report',
    value: ({ reportPath }) => (reportPath === null ? null : join(output, reportPath)),
    shown: ({ reportPath }) => (reportPath === null ? '' : relative('.', join(output, reportPath))),
  },
];

/**
 * Opens an exploration for reading, and throws if the job is not one. Returns null if the job is
 * queued and no master has started.
 */
export const openExplorationReader = async ({
  output,
  dir,
}: ResultsDirs): Promise<JobReader | null> => {
  if (dir === null)
    throw new FlockstepError(
      'E_DIRECTORY',
      `cannot list the findings, because the ledger of the job in ${output} is missing or ` +
        `inaccessible. Look for the saved inputs in ${join(output, 'crashes')} ` +
        `and ${join(output, 'hangs')}`,
    );
  if ((await QueuedJob.open(openCoordinationForReading(dir)))?.job === null) return null;
  const job = await openJob(dir, 'findings');
  if (!job.isExploration())
    refuseUsage(`the job in ${output} is not an exploration and has no findings`);
  return job;
};

export const findingsTable = async (
  dirs: ResultsDirs,
  { values, given }: Parsed,
): Promise<{ rows: FindingInput[]; columns: ResultColumn<FindingInput>[] }> => {
  const other = ITEM_ONLY_FLAGS.find((name) => given.has(name) && values[name] !== false);
  if (other !== undefined) refuseUsage(`--findings and --${other} are mutually exclusive`);
  const all = findingColumns(dirs.output);
  const names = all.map(({ name }) => name);
  const isData = values.csv === true || values.jsonl === true;
  const columns = (values.columns?.split(',') ?? (isData ? names : DEFAULT_COLUMNS)).map(
    (wanted) =>
      all.find(({ name }) => name === wanted) ??
      refuseUsage(
        `findings have no column ${JSON.stringify(wanted)}; available columns: ${names.join(', ')}`,
      ),
  );
  const job = await openExplorationReader(dirs);
  return { rows: job === null ? [] : await findingsOf(job), columns };
};
