/**
 * Implements `run --export`: when the job finishes, exports the items that
 * `results --done` would list.
 */
import { accessSync, constants } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { findJob } from '../../jobs/reader/open.ts';
import type { Report } from '../../jobs/reader/report-record.ts';
import { readManifest } from '../../jobs/export/manifest.ts';
import type { ItemResult } from '../../jobs/reader/results/item-result.ts';
import { ResultRecords } from '../../jobs/store/records.ts';
import { readListing } from '../../jobs/reader/results/results.ts';
import type { Settings } from '../../library/options/settings.ts';
import {
  FlockstepError,
  refuseUsage,
  wrapFileError,
  withStoreError,
} from '../../base/errors/errors.ts';
import { isExpectedFailure } from '../../base/errors/expected-failures.ts';
import { outputLayout, STAGE_DIRECTORY } from '../../base/records/output-layout.ts';
import { unfinishedItemsOfExport } from '../../jobs/export/rivals.ts';
import { exportResults } from './export.ts';
import { errorText, printMessage } from '../terminal/output.ts';
import type { NoticeFormatter } from './notices.ts';
import { repeatText } from '../../jobs/reader/states/suggested-commands.ts';
import { realPathOf } from '../../host/fs/paths.ts';
import { exists } from '../../host/fs/file-stamp.ts';

const nearestExisting = (path: string): string =>
  exists(path) ? path : nearestExisting(dirname(path));

const isWithin = (path: string, directory: string): boolean =>
  join(realPathOf(path), '/').startsWith(join(realPathOf(directory), '/'));

/**
 * Validates the destination up front, so that a mistake is not discovered only after the job has
 * run. Writes nothing.
 */
export const checkExport = (destinationAsTyped: string, { output, dir, input }: Settings): void => {
  const root = resolve(destinationAsTyped);
  const { results, failures, files, history } = outputLayout;
  const jobDirectories = [results, failures, files, history, STAGE_DIRECTORY].map((name) =>
    join(output, name),
  );
  if (
    [dir, ...jobDirectories].some(
      (directory) => isWithin(root, directory) || isWithin(directory, root),
    )
  )
    refuseUsage(
      `--export: ${root} overlaps a directory where the job keeps its own files; ` +
        'choose another directory',
    );
  for (const directory of [input ?? []].flat())
    if (isWithin(root, resolve(directory)))
      refuseUsage(
        `--export: ${root} is inside --input, ` +
          'so the next run would treat the exported files as inputs',
      );
  readManifest(root);
  withStoreError('export to', root, () =>
    accessSync(nearestExisting(root), constants.W_OK | constants.X_OK),
  );
};

/** Whether the masters agreed that every item has finished, and no upstream step will add more. */
export const hasJobEnded = ({ quiescence, error }: Report): boolean =>
  quiescence !== null &&
  (error === null || error.code === 'E_EARLIER_FAILED' || error.code === 'E_OUTDATED');

const exportDoneItems = async (
  destinationAsTyped: string,
  { output, dir, quiet, otherItems, commandName }: Settings,
  notices: NoticeFormatter,
): Promise<FlockstepError | null> => {
  const job = await findJob(dir);
  const listing = await readListing({
    output,
    dir,
    lastLines: false,
    alsoOpen: unfinishedItemsOfExport,
    retained: false,
  });
  function* rows(): Generator<ItemResult> {
    for (const row of listing.latest(['done']))
      if (row.status === 'done' && (row.current || otherItems === 'included')) yield row;
  }
  return exportResults(
    { [Symbol.iterator]: rows },
    {
      destinationAsTyped,
      output,
      dir,
      job,
      records: new ResultRecords(output),
      listing,
      otherItems,
      isQuiet: quiet,
      isQuietIfUnchanged: true,
      // The run's own exit status covers its failed and unfinished items.
      rejectsOlder: false,
      // A whole command line might not fit in a batch job's record of its error.
      commandWith: (...options) =>
        commandName === 'submit'
          ? repeatText({ purpose: 'rerun', options })
          : notices.commandWith(options),
    },
  );
};

export interface ExportFailure {
  readonly exitCode: number;
  readonly error: { readonly code: 'E_EXPORT'; readonly message: string; remedies?: string[] };
}

const asExportError = (thrown: unknown): FlockstepError => {
  const error = wrapFileError(thrown);
  if (!isExpectedFailure(error)) throw error;
  return new FlockstepError('E_EXPORT', error.message);
};

/**
 * Resolves to the error that the run should exit with, or to null if its outcome stands. If the run
 * already has an error, that of the export is only printed.
 */
export const exportAtEnd = async (
  destinationAsTyped: string,
  settings: Settings,
  { report, notices }: { readonly report: Report; readonly notices: NoticeFormatter },
): Promise<ExportFailure | null> => {
  const error = await exportDoneItems(destinationAsTyped, settings, notices).catch(asExportError);
  if (error === null) return null;
  if (report.error !== null) return printMessage(errorText(error)).then(() => null);
  const { exitCode, message } = error;
  const remedies = [...(error.details.remedies ?? [])];
  // A batch job's record, from which `wait` reports the error, holds only the message.
  if (settings.commandName === 'submit' || remedies.length === 0)
    return { exitCode, error: { code: 'E_EXPORT', message: [message, ...remedies].join('; ') } };
  return { exitCode, error: { code: 'E_EXPORT', message, remedies } };
};
