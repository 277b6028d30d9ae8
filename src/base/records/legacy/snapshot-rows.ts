/**
 * Upgrades the rows of done items in ledger snapshots before version 5. A snapshot stores the state
 * of all items in a shard; runner/ledger/rules/snapshot.ts has the current format.
 *
 * A line of done items is a one-letter tag followed by fixed-size rows in base64, one row per item.
 * The tag identifies the version, and whether each row ends with the digest of the item's result
 * record. Sizes are in bytes.
 *
 *   version   tag   tag with digests   fields of a row
 *   1         d     r                  key (32) ‖ token (4)
 *   2 to 4    e     s                  key (32) ‖ token (4) ‖ revision (4) ‖ identity digest (16)
 *
 * Later versions only append fields, in which zeros mean "not recorded", so the upgrade pads each
 * row with zeros.
 */
const RECORD_DIGEST_BYTES = 32;

const OLD_LINES: Readonly<Record<string, { fieldBytes: number; hasRecords: boolean }>> = {
  d: { fieldBytes: 36, hasRecords: false },
  r: { fieldBytes: 36, hasRecords: true },
  e: { fieldBytes: 56, hasRecords: false },
  s: { fieldBytes: 56, hasRecords: true },
};

export interface DoneRows {
  /** Null if the line does not hold a whole number of rows. */
  readonly rows: Buffer | null;
  /** Whether a record digest follows the fields of each row. */
  readonly hasRecords: boolean;
}

/**
 * Pads the rows of an old line to `newFieldBytes`. Returns null if `line` is not an old line of
 * done items.
 */
export const upgradeDoneRows = (line: Buffer, newFieldBytes: number): DoneRows | null => {
  const old = OLD_LINES[line.toString('latin1', 0, 1)];
  if (old === undefined) return null;
  const { fieldBytes, hasRecords } = old;
  const stored = Buffer.from(line.toString('latin1', 1), 'base64');
  const digestBytes = hasRecords ? RECORD_DIGEST_BYTES : 0;
  const count = stored.length / (fieldBytes + digestBytes);
  if (!Number.isInteger(count)) return { rows: null, hasRecords };
  const rows = Buffer.alloc(count * (newFieldBytes + digestBytes));
  for (let row = 0; row < count; row++) {
    const from = row * (fieldBytes + digestBytes);
    const to = row * (newFieldBytes + digestBytes);
    stored.copy(rows, to, from, from + fieldBytes);
    stored.copy(rows, to + newFieldBytes, from + fieldBytes, from + fieldBytes + digestBytes);
  }
  return { rows, hasRecords };
};
