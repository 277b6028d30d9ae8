/** Notices the first command of a master that has ended by itself, with whatever result. */
import type { AttemptListener, Settlement } from '../../base/ports/workers.ts';

const FAILURES: ReadonlySet<Settlement> = new Set(['failed', 'retried']);

/** Returns a listener that passes everything on to `given`, and calls `action` once. */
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
      // An item that fails because it fits no allocation shows that the next would be wasted too.
      const isProgress =
        settlement === 'published' || (FAILURES.has(settlement) && !hasInterrupted);
      if (!isFirst || !isProgress) return;
      isFirst = false;
      action();
    },
  };
};
