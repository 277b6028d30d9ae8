/**
 * Recognizes a dispatcher: a script that serves several steps, and picks one by comparing a value
 * with the words that it was given.
 */

/** A part of a script that runs only if `subject` equals one of `labels`. */
export interface Branch {
  readonly subject: string;
  /** Empty for a default branch, such as `else`. */
  readonly labels: readonly string[];
  /** The start and end of the branch, in any unit. */
  readonly from: number;
  readonly to: number;
}

/**
 * Returns the branches that `words` rule out, because they select another branch with the same
 * subject. If they select none, any branch may run.
 */
export const otherBranches = (
  branches: readonly Branch[],
  words: ReadonlySet<string>,
): Branch[] => {
  const isSelected = ({ labels }: Branch): boolean => labels.some((label) => words.has(label));
  // A lone comparison with a number, such as `$DEBUG = 1`, tests a switch rather than a step.
  const namesStep = (branch: Branch): boolean =>
    branch.labels.some((label) => !/^\d+$/.test(label)) ||
    branches.some(
      (other) => other !== branch && other.subject === branch.subject && other.labels.length > 0,
    );
  const selected = branches.filter((branch) => isSelected(branch) && namesStep(branch));
  const decided = new Set(selected.map(({ subject }) => subject));
  return branches.filter((branch) => decided.has(branch.subject) && !isSelected(branch));
};
