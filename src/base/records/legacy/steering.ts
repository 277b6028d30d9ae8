/**
 * Reads pauses and additions from jobs in format 4. That format had no request log, and used empty
 * directories to mark a pause and each accepted `add`.
 */

const ACCEPTED = /^([0-9a-f]{64})\.([0-9]{1,10})$/;

/** `names` is the listing of the epoch's directory. */
export const hasPauseMark = (names: readonly string[]): boolean => names.includes('paused');

/** `names` is the listing of additions/. */
export const acceptedAdditions = (
  names: readonly string[],
): { readonly addition: string; readonly selections: readonly number[] }[] => {
  const known = new Set(names);
  return names.flatMap((name) => {
    const [, addition = '', selection] = ACCEPTED.exec(name) ?? [];
    return known.has(`${addition}.json`) ? [{ addition, selections: [Number(selection)] }] : [];
  });
};
