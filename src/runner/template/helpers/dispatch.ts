/**
 * Recognizes a dispatcher: a script that serves several steps, and picks one by an argument.
 *
 * Skipping a branch that does run would hide an edit, whereas keeping one that does not costs only
 * a rerun. A branch is therefore skipped only if its condition tests nothing but an argument.
 */

export interface Range {
  /** The start and end, in any unit. */
  readonly from: number;
  readonly to: number;
}

/** Holds if `subject`, which is an argument with this `value`, equals one of `labels`. */
export interface Condition {
  readonly subject: string;
  readonly value: string;
  readonly labels: readonly string[];
}

export interface Branch extends Range {
  /** Identifies the `if` or `case` statement, of whose branches at most one runs. */
  readonly statement: number;
  /** Null for a default branch, and for any other kind of condition. */
  readonly condition: Condition | null;
}

const holds = ({ value, labels }: Condition): boolean => labels.includes(value);

/**
 * Returns the branches that cannot run. Those of each statement must be given in order. A value that
 * equals no label may be a placeholder, and so rules nothing out.
 */
export const otherBranches = (branches: readonly Branch[]): Branch[] => {
  const decided = new Set(
    branches.flatMap(({ condition }) => (condition && holds(condition) ? condition.subject : [])),
  );
  const finished = new Set<number>();
  return branches.filter(({ statement, condition }) => {
    if (finished.has(statement)) return true;
    if (condition === null) return false;
    if (!holds(condition)) return decided.has(condition.subject);
    finished.add(statement);
    return false;
  });
};

/** Returns a flag for each position below `length`, which is 1 inside any of the ranges. */
export const maskOf = (length: number, ranges: readonly Range[]): Uint8Array => {
  const mask = new Uint8Array(length);
  for (const { from, to } of ranges) mask.fill(1, from, to);
  return mask;
};
