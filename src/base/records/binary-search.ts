/**
 * Returns the first index in [0, `length`) for which `isBefore` is false, or `length` if there is
 * none. All indexes for which it is true must precede those for which it is false.
 */
export const partitionPoint = (length: number, isBefore: (index: number) => boolean): number => {
  let [low, high] = [0, length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
};
