/**
 * Implements `--export DIR`: runs the export (jobs/export), and reports what was written, skipped
 * or left over.
 */
import { join, resolve } from 'node:path';
import { plural, printable } from '../../base/strings/words.ts';
import type { ItemResult } from '../../jobs/reader/results/item-result.ts';
import { printNotice, printWarning } from '../terminal/output.ts';
import { leftoverText } from '../../jobs/export/leftovers.ts';
import { Export, type ExportSource } from '../../jobs/export/export.ts';

const NAMES_SHOWN = 10;

/** Prints a warning that lists the first few `paths`, which are relative to the destination. */
const warnOf = (what: string, typed: string, paths: readonly string[]): void => {
  if (paths.length === 0) return;
  const shown = paths.toSorted().slice(0, NAMES_SHOWN);
  const more = paths.length > shown.length ? ` and ${paths.length - shown.length} more` : '';
  printWarning(`${what}: ${shown.map((path) => printable(join(typed, path))).join(', ')}${more}`);
};

/** `typed` is the destination directory as the user typed it. Resolves to the exit status. */
export const exportResults = async (
  typed: string,
  chosen: Iterable<ItemResult>,
  source: ExportSource,
): Promise<number> => {
  const run = new Export(resolve(typed), chosen, source);
  const { guard } = run;
  try {
    await run.write(chosen);
  } finally {
    warnOf(
      'files that you wrote or changed were in the way of the export and were moved aside',
      typed,
      guard.moved,
    );
  }
  const { repaired: mended } = guard;
  const { fresh, refused } = run;
  const { cut, missing, removed } = run.counts;
  const omitted = missing + refused.length + run.losses.found.length;
  const known = run.counts.chosen - fresh.size - omitted;
  const unchanged = known === 0 ? '' : `, ${known} already exported`;
  const parts = [
    `${plural(fresh.size, 'result')} written to ${printable(typed)}${unchanged}`,
    removed > 0 && `${plural(removed, 'result')} removed (no longer current)`,
    mended > 0 && `${plural(mended, 'truncated file')} rewritten`,
    missing > 0 &&
      `${plural(missing, 'result')} could not be read${await run.losses.adviceForUnread()}`,
    cut > 0 &&
      `${plural(cut, 'output')} truncated (to keep more, run with --rerun changed and a higher --max-output)`,
  ];
  if (source.isQuiet !== true || mended + missing + cut > 0)
    await printNotice(parts.filter(Boolean).join('; '));
  warnOf('files that you changed were kept', typed, [...guard.kept]);
  for (const [kind, directories] of run.leftovers()) {
    const text = await leftoverText(kind, await run.losses.job(), { output: source.output, typed });
    warnOf(text, typed, [...directories]);
  }
  const overwritten = await run.countOverwritten();
  if (overwritten > 0)
    printWarning(
      `this export replaced ${plural(overwritten, 'result')} that another job had exported to ` +
        `${printable(typed)}; give each job its own directory`,
    );
  for (const text of [...refused.toSorted(), ...(await run.losses.conclude())])
    await printNotice(text);
  return omitted === 0 ? 0 : 1;
};
