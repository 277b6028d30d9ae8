/**
 * Detects when a batch job first makes progress, meaning that a command succeeds, or fails for a
 * reason other than an interruption. Batch jobs that repeatedly end without progress are not
 * replaced.
 */
import type { AttemptListener, Settlement } from '../../base/ports/workers.ts';

const FAILURES: ReadonlySet<Settlement> = new Set(['failed', 'retried']);

/**
 * Returns a listener that forwards all events to `given`, and calls `action` once, on the first
 * progress.
 */
export const onFirstProgress = (
  given: AttemptListener | undefined,
  isLeaving: () => boolean,
  action: () => void,
): AttemptListener => {
  let isFirst = true;
  let hasInterrupted = false;
  return {
    begin: async (master) => given?.begin(master),
    commandEnded: (assignment, result) => {
      hasInterrupted ||= result.interruptedBy !== undefined || isLeaving();
      given?.commandEnded(assignment, result);
    },
    settled: (lease, settlement) => {
      given?.settled(lease, settlement);
      // A failure after an interruption is not progress. The item may need more time than a batch
      // job is given, in which case a replacement batch job would not finish it either.
      const isProgress =
        settlement === 'published' || (FAILURES.has(settlement) && !hasInterrupted);
      if (!isFirst || !isProgress) return;
      isFirst = false;
      action();
    },
  };
};
