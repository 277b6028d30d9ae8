/** Builds the message for a run that `--plateau` has ended. */
import type { CoverageTotals } from '../../../base/ports/exploration.ts';
import { formatCompactDuration } from '../../../base/strings/error-text.ts';
import { plural } from '../../../base/strings/words.ts';

/**
 * `atStop` holds the totals when the stop was decided, and `last` the final ones. They may differ,
 * because executions that were still running can find more coverage.
 */
export const plateauText = (
  plateauMs: number | null,
  atStop: CoverageTotals,
  last: CoverageTotals,
): string => {
  const edges = last.edges - atStop.edges;
  const features = last.features - atStop.features;
  if (features <= 0) {
    const time = plateauMs === null ? '' : ` for ${formatCompactDuration(plateauMs)}`;
    return `stopped after finding no new coverage${time} (--plateau)`;
  }
  const added =
    edges > 0 ? plural(edges, 'new edge') : `${plural(features, 'new hit count')} for known edges`;
  return (
    'stopped by --plateau because coverage had stalled, but the last executions then added ' +
    `${added}; a longer --plateau may find more`
  );
};
