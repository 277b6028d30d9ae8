/**
 * Implements `--export DIR`: runs the export (jobs/export), and reports what was written, skipped
 * or left over.
 */
import { join, resolve } from 'node:path';
import { FlockstepError } from '../../base/errors/errors.ts';
import { plural, printable, shellWords } from '../../base/strings/words.ts';
import { Export, type ExportSource } from '../../jobs/export/export.ts';
import { whyItemsAreMissing, type LeftoverKind } from '../../jobs/export/leftovers.ts';
import type { JobReader } from '../../jobs/reader/open.ts';
import type { ItemResult } from '../../jobs/reader/results/item-result.ts';
import { printNotice, printWarning } from '../terminal/output.ts';
import { exists } from '../../host/fs/file-stamp.ts';

const NAMES_SHOWN = 10;

export interface ExportRequest extends Omit<ExportSource, 'epoch' | 'prunes'> {
  readonly destinationAsTyped: string;
  readonly job: JobReader | null;
  /** Omits the summary, unless it reports a problem. */
  readonly isQuiet: boolean;
  /** Also omits the summary if the export changes nothing. */
  readonly isQuietIfUnchanged?: boolean;
  /** Whether it is an error if the directory holds older results of current items. */
  readonly rejectsOlder: boolean;
  /** Returns the user's command line with additional options. */
  readonly commandWith: (...options: string[]) => string;
}

/** Lists the first few `paths`, which are relative to the destination. */
const pathsText = (destinationAsTyped: string, paths: Iterable<string>): string => {
  const all = [...paths].sort();
  const shown = all.slice(0, NAMES_SHOWN).map((path) => printable(join(destinationAsTyped, path)));
  const more = all.length > shown.length ? ` and ${all.length - shown.length} more` : '';
  return shown.join(', ') + more;
};

const exportError = (message: string, remedies: readonly string[] = []): FlockstepError =>
  new FlockstepError('E_EXPORT', message, { details: { remedies } });

const LEFTOVER_TEXTS: Readonly<Record<LeftoverKind, string>> = {
  older: 'older results of items that are unfinished or were not exported',
  unselected: 'results of items that are no longer selected',
  'only-copy': 'the only copy of results that are no longer selected, and were freed or lost',
  foreign: 'results of another job, possibly a retired or deleted one',
};

/** Advice for files that an export will not remove, because there may be no other copy. */
const startAfresh = ({ destinationAsTyped, commandWith }: ExportRequest): string[] => {
  const directory = destinationAsTyped.replace(/(?<=.)\/+$/, '');
  let aside = `${directory}.old`;
  for (let count = 2; exists(aside); count += 1) aside = `${directory}.old${count}`;
  return [
    `to set the old export aside: ${shellWords(['mv', '--', directory, aside])}`,
    `then, to export again: ${commandWith()}`,
  ];
};

export const REPEATED_EXPORTS_ADVICE = 'If a script runs this export, add the option there.';

/** `whyKept` is why the selection may lack items that the user still wants, or null. */
const leftoverRemedies = (
  kind: LeftoverKind,
  request: ExportRequest,
  whyKept: string | null,
): string[] => {
  const { otherItems, commandWith } = request;
  const mayKeep = otherItems === 'undecided' && kind !== 'older';
  const keep = mayKeep ? [`to keep them: ${commandWith('--all')}`] : [];
  if (kind !== 'unselected') return [...startAfresh(request), ...keep];
  // No other export can succeed before a run has selected all of its inputs.
  if (whyKept !== null) return ['to update them: run the job again once it can use all its inputs'];
  return [`to remove them: ${commandWith('--current')}`, ...keep, REPEATED_EXPORTS_ADVICE];
};

/** Returns the error for the first kind of leftover that the user has not accepted. */
const leftoverError = (
  exporter: Export,
  request: ExportRequest,
  whyKept: string | null,
): FlockstepError | null => {
  const { destinationAsTyped, otherItems, rejectsOlder } = request;
  const found = exporter.leftoverDirectories();
  let error: FlockstepError | null = null;
  for (const kind of ['only-copy', 'foreign', 'unselected', 'older'] as const) {
    const directories = found.get(kind);
    if (directories === undefined || (kind !== 'older' && otherItems === 'included')) continue;
    const text =
      `${destinationAsTyped} also holds ${LEFTOVER_TEXTS[kind]}: ` +
      pathsText(destinationAsTyped, directories) +
      (kind === 'unselected' && whyKept !== null ? ` (kept because the last run ${whyKept})` : '');
    if (error !== null || (kind === 'older' && !rejectsOlder)) printWarning(text);
    else error = exportError(text, leftoverRemedies(kind, request, whyKept));
  }
  return error;
};

const conflictError = ({ conflicts }: Export, request: ExportRequest): FlockstepError =>
  exportError(
    `${plural(conflicts.length, 'result')} could not be exported without overwriting those of ` +
      `another job, possibly a deleted one: ${pathsText(request.destinationAsTyped, conflicts)}`,
    startAfresh(request),
  );

const printSummary = async (
  exporter: Export,
  { destinationAsTyped, isQuiet, isQuietIfUnchanged }: ExportRequest,
): Promise<void> => {
  const { repaired: repairedCount } = exporter.guard;
  const { chosen, cut, missing, removed } = exporter.counts;
  const written = exporter.newEntries.size;
  const alreadyExported = chosen - written - exporter.omittedCount;
  const unchanged = alreadyExported === 0 ? '' : `, ${alreadyExported} already exported`;
  const parts = [
    `${plural(written, 'result')} written to ${printable(destinationAsTyped)}${unchanged}`,
    removed > 0 && `${plural(removed, 'result')} removed (no longer current)`,
    repairedCount > 0 && `${plural(repairedCount, 'truncated file')} rewritten`,
    missing > 0 &&
      `the export is incomplete because ${plural(missing, 'result')} could not be read` +
        (await exporter.losses.adviceForUnread()),
    cut > 0 &&
      `${plural(cut, 'output')} truncated (to keep more, run with --rerun changed and a higher --max-output)`,
  ];
  const isNews = isQuietIfUnchanged !== true || written + removed > 0;
  if ((isNews && !isQuiet) || repairedCount + missing + cut > 0)
    await printNotice(parts.filter(Boolean).join('; '));
};

/** Resolves to null if the directory holds what was asked for, and otherwise to an E_EXPORT. */
export const exportResults = async (
  chosen: Iterable<ItemResult>,
  request: ExportRequest,
): Promise<FlockstepError | null> => {
  const { destinationAsTyped, job, otherItems } = request;
  const warnAboutPaths = (message: string, paths: readonly string[]): void => {
    if (paths.length > 0) printWarning(`${message}: ${pathsText(destinationAsTyped, paths)}`);
  };
  const whyKept = job && (await whyItemsAreMissing(job));
  const exporter = new Export(resolve(destinationAsTyped), chosen, {
    ...request,
    epoch: job?.view.epoch ?? null,
    prunes: otherItems === 'excluded' && whyKept === null,
  });
  const { guard } = exporter;
  try {
    await exporter.write(chosen);
  } finally {
    warnAboutPaths(
      'files that you wrote or changed were in the way of the export and were moved aside',
      guard.moved,
    );
  }
  await printSummary(exporter, request);
  warnAboutPaths(
    "the export differs from the job's results because files that you changed were kept",
    [...guard.kept],
  );
  for (const text of [...exporter.refused.toSorted(), ...(await exporter.losses.conclude())])
    await printNotice(text);
  if (exporter.conflicts.length > 0) return conflictError(exporter, request);
  if (exporter.omittedCount > 0)
    return exportError(`${destinationAsTyped} is incomplete: some results could not be exported`);
  return leftoverError(exporter, request, whyKept);
};
