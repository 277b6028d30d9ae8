/**
 * Implements `--export DIR`: runs the export (jobs/export), and reports what was written, skipped
 * or left over.
 */
import { join, resolve } from 'node:path';
import { plural, printable } from '../../base/strings/words.ts';
import type { ItemResult } from '../../jobs/reader/results/item-result.ts';
import { printNotice, printWarning } from '../terminal/output.ts';
import { hasJustDroppedItems, leftoverText } from '../../jobs/export/leftovers.ts';
import { Export, type ExportSource } from '../../jobs/export/export.ts';

const NAMES_SHOWN = 10;

/** Prints a warning that lists the first few `paths`, which are relative to the destination. */
const warnAboutPaths = (
  message: string,
  destinationAsTyped: string,
  paths: readonly string[],
): void => {
  if (paths.length === 0) return;
  const shown = paths.toSorted().slice(0, NAMES_SHOWN);
  const more = paths.length > shown.length ? ` and ${paths.length - shown.length} more` : '';
  printWarning(
    `${message}: ${shown.map((path) => printable(join(destinationAsTyped, path))).join(', ')}${more}`,
  );
};

/**
 * `destinationAsTyped` is the destination directory as the user typed it. Resolves to the exit
 * status.
 */
export const exportResults = async (
  destinationAsTyped: string,
  chosen: Iterable<ItemResult>,
  source: ExportSource,
): Promise<number> => {
  const exporter = new Export(resolve(destinationAsTyped), chosen, source);
  const { guard } = exporter;
  try {
    await exporter.write(chosen);
  } finally {
    warnAboutPaths(
      'files that you wrote or changed were in the way of the export and were moved aside',
      destinationAsTyped,
      guard.moved,
    );
  }
  const { repaired: repairedCount } = guard;
  const { newEntries, refused } = exporter;
  const { cut, missing, removed } = exporter.counts;
  const omitted = missing + refused.length + exporter.losses.found.length;
  const alreadyExported = exporter.counts.chosen - newEntries.size - omitted;
  const unchanged = alreadyExported === 0 ? '' : `, ${alreadyExported} already exported`;
  const parts = [
    `${plural(newEntries.size, 'result')} written to ${printable(destinationAsTyped)}${unchanged}`,
    removed > 0 && `${plural(removed, 'result')} removed (no longer current)`,
    repairedCount > 0 && `${plural(repairedCount, 'truncated file')} rewritten`,
    missing > 0 &&
      `the export is incomplete because ${plural(missing, 'result')} could not be read` +
        (await exporter.losses.adviceForUnread()),
    cut > 0 &&
      `${plural(cut, 'output')} truncated (to keep more, run with --rerun changed and a higher --max-output)`,
  ];
  if (source.isQuiet !== true || repairedCount + missing + cut > 0)
    await printNotice(parts.filter(Boolean).join('; '));
  warnAboutPaths(
    "the export differs from the job's results because files that you changed were kept",
    destinationAsTyped,
    [...guard.kept],
  );
  for (const [kind, directories] of exporter.leftovers()) {
    const job = await exporter.losses.job();
    // A quiet run mentions a removed input only once.
    if (kind === 'earlier' && source.isQuiet === true && !(await hasJustDroppedItems(job)))
      continue;
    const { text, remedy } = await leftoverText(kind, job, {
      output: source.output,
      typed: destinationAsTyped,
    });
    warnAboutPaths(text, destinationAsTyped, [...directories]);
    if (remedy !== undefined) await printNotice(printable(remedy));
  }
  const overwritten = await exporter.countOverwritten();
  if (overwritten > 0)
    printWarning(
      `this export replaced ${plural(overwritten, 'result')} that another job had exported to ` +
        `${printable(destinationAsTyped)}; give each job its own directory`,
    );
  for (const text of [...refused.toSorted(), ...(await exporter.losses.conclude())])
    await printNotice(text);
  return omitted === 0 ? 0 : 1;
};
