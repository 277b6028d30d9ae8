/**
 * The names of the files and directories that make up a ledger shard: its transactions, the
 * segments that group them, and its snapshots.
 */

/**
 * A segment is a directory of transactions, named by the number of its first transaction and a
 * nonce. A master creates the directory before any transaction refers to it. Once deleted, a
 * segment is never recreated.
 */
export const segmentName = (first: number, nonce: string): string => `${first}-${nonce}`;

/** The number of a segment's first transaction; 0 if `name` is not a segment. */
export const segmentStart = (name: string): number => {
  const found = /^([1-9][0-9]{0,15})-[0-9a-f]{32}$/.exec(name);
  return found === null ? 0 : Number(found[1]);
};

/** The number of the last transaction that a snapshot covers; 0 if `name` is not a snapshot. */
export const snapshotNumber = (name: string): number => {
  const found = /^snapshot-([1-9][0-9]{0,15})\.jsonl$/.exec(name);
  return found === null ? 0 : Number(found[1]);
};

export const TRANSACTION_NAME = /^[1-9][0-9]{0,15}\.json$/;

/** The highest leading number among the names that match `pattern`, or 0 if none matches. */
export const highestNumber = (names: readonly string[], pattern: RegExp): number =>
  names
    .filter((name) => pattern.test(name))
    .reduce((highest, name) => Math.max(highest, Number.parseInt(name, 10)), 0);
