/**
 * Reads pauses and additions from jobs in format 4. That format had no request log, and used empty
 * directories to mark a pause and each accepted `add`.
 */

const ACCEPTED_MARKER = /^([0-9a-f]{64})\.([0-9]{1,10})$/;

/**
 * Whether the job is paused. `names` lists the entries of the job's directory, which is named after
 * its epoch.
 */
export const hasPauseMark = (names: readonly string[]): boolean => names.includes('paused');

/**
 * Returns the accepted `add` requests, given the entries of the additions/ directory. The items of
 * a request are in `<id>.json`, and the marker `<id>.<N>` means that they were accepted into
 * selection N.
 */
export const acceptedAdditions = (
  names: readonly string[],
): { readonly addition: string; readonly selections: readonly number[] }[] => {
  const known = new Set(names);
  return names.flatMap((name) => {
    const [, addition = '', selection] = ACCEPTED_MARKER.exec(name) ?? [];
    return known.has(`${addition}.json`) ? [{ addition, selections: [Number(selection)] }] : [];
  });
};
