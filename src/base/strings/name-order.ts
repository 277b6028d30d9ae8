/** Natural order of names: node2 before node10. */

/** Created on first use, because that takes 8 ms and every command loads this file. */
let collator: Intl.Collator | undefined;

export const compareNames = (left: string, right: string): number =>
  (collator ??= new Intl.Collator('en', { numeric: true })).compare(left, right);
