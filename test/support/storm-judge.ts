/**
 * Checks the safety of a storm (a run with many random faults), using a log of command executions
 * and the job's views.
 *
 * A token is valid until its item is leased again. A master may run an item under an older token
 * only if it has been dropped and has not noticed yet. Two executions of one item may therefore
 * overlap only if the earlier one's master was absent from the newest view when the later one
 * started.
 *
 * Not checked here: whether each item is published, and under which token. `verify` checks that.
 */
export interface Execution {
  readonly item: string;
  readonly token: number;
  /** The ID (incarnation) of the master that ran the command. */
  readonly owner: string;
  readonly fromMs: number;
  /** Null if no end was recorded, in which case the command counts as running forever. */
  readonly toMs: number | null;
  /** The number of the newest view when the command started. */
  readonly view: number;
}

/** The member IDs of each view, starting with view 1. */
export type Views = readonly (readonly string[])[];

const pairFault = (earlier: Execution, later: Execution, views: Views): string | null => {
  const about = `item ${later.item.slice(0, 8)}`;
  if (later.token <= earlier.token)
    return `${about} began under token ${later.token} after token ${earlier.token}`;
  const isOver = earlier.toMs !== null && earlier.toMs <= later.fromMs;
  if (isOver) return null;
  const members = views[later.view - 1];
  if (members === undefined) return `${about} began in view ${later.view}, which is not there`;
  return members.includes(earlier.owner)
    ? `${about} began under token ${later.token} while ${earlier.owner.slice(0, 8)} of view ${later.view} ran it under token ${earlier.token}`
    : null;
};

/** Describes the first safety violation, or returns null if there is none. */
export const stormFault = (executions: readonly Execution[], views: Views): string | null => {
  const ofItem = new Map<string, Execution[]>();
  for (const execution of executions.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const earlier = ofItem.get(execution.item) ?? [];
    for (const one of earlier) {
      const fault = pairFault(one, execution, views);
      if (fault !== null) return fault;
    }
    ofItem.set(execution.item, [...earlier, execution]);
  }
  return null;
};
