/**
 * Implements `run --export`: when the job finishes, exports the items that
 * `results --done --current` would list.
 */
import { accessSync, constants, existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { findJob } from '../../jobs/reader/open.ts';
import type { Report } from '../../jobs/reader/report-record.ts';
import { readManifest } from '../../jobs/export/manifest.ts';
import type { ItemResult } from '../../jobs/reader/results/item-result.ts';
import { ResultRecords } from '../../jobs/store/records.ts';
import { readListing } from '../../jobs/reader/results/results.ts';
import type { Settings } from '../../library/options/settings.ts';
import { ERRORS, refuseUsage, wrapFileError, withStoreError } from '../../base/errors/errors.ts';
import { isExpectedFailure } from '../../base/errors/expected-failures.ts';
import { outputLayout, STAGE_DIRECTORY } from '../../base/records/output-layout.ts';
import { unfinishedItemsOfExport } from '../../jobs/export/rivals.ts';
import { exportResults } from './export.ts';
import { realPathOf } from '../../host/fs/paths.ts';

const nearestExisting = (path: string): string =>
  existsSync(path) ? path : nearestExisting(dirname(path));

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
  quiescence !== null && (error === null || error.code === 'E_EARLIER_FAILED');

/**
 * Resolves to false if some results could not be exported. The details have already been printed.
 */
const exportCurrent = async (
  destinationAsTyped: string,
  { output, dir, quiet }: Settings,
): Promise<boolean> => {
  const epoch = (await findJob(dir))?.view.epoch ?? null;
  const listing = await readListing({
    output,
    dir,
    lastLines: false,
    alsoOpen: unfinishedItemsOfExport,
    retained: false,
  });
  function* rows(): Generator<ItemResult> {
    for (const row of listing.latest(['done'])) if (row.status === 'done' && row.current) yield row;
  }
  const records = new ResultRecords(output);
  const source = {
    output,
    dir,
    epoch,
    records,
    listing,
    isCurrentOnly: true,
    prunes: false,
    isQuiet: quiet,
  };
  return (await exportResults(destinationAsTyped, { [Symbol.iterator]: rows }, source)) === 0;
};

export interface ExportFailure {
  readonly exitCode: number;
  readonly error: { readonly code: 'E_EXPORT'; readonly message: string };
}

const failure = (message: string): ExportFailure => ({
  exitCode: ERRORS.E_EXPORT.exitCode,
  error: { code: 'E_EXPORT', message },
});

/** Resolves to null on success, and otherwise to the error that the run should exit with. */
export const exportAtEnd = async (
  destinationAsTyped: string,
  settings: Settings,
): Promise<ExportFailure | null> => {
  try {
    if (await exportCurrent(destinationAsTyped, settings)) return null;
    return failure(`${destinationAsTyped} is incomplete: some results could not be exported`);
  } catch (thrown) {
    const error = wrapFileError(thrown);
    if (!isExpectedFailure(error)) throw error;
    return failure(error.message);
  }
};
