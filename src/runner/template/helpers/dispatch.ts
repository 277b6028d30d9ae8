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
  const decided = new Set(branches.filter(isSelected).map(({ subject }) => subject));
  return branches.filter((branch) => decided.has(branch.subject) && !isSelected(branch));
};
