/**
 * Each done item is stored as a compact binary row (done-table.ts). The mark is the mutable part of
 * that row, which later runs update:
 *
 * - 4 bytes: the number of the last selection that included the item, big-endian
 * - 8 bytes: a prefix of the SHA-256 of the input file's "<size> <mtime> <inode>", or zeros if
 *   unknown
 */
import { hash } from 'node:crypto';
import type { SizeAndTime } from '../../../base/records/items/item-input.ts';
import type { ItemState } from '../../../base/records/items/item.ts';

const SELECTION_BYTES = 4;
export const MARK_BYTES = SELECTION_BYTES + 8;

const digestOf = ({ bytes, modifiedNs, inode }: SizeAndTime): Buffer =>
  hash('sha256', [bytes, modifiedNs, inode].join(' ').trimEnd(), 'buffer').subarray(
    0,
    MARK_BYTES - SELECTION_BYTES,
  );

/** Whether the mark was written for a file with this size, modification time and inode. */
export const isMarkedWith = (mark: Buffer, file: SizeAndTime): boolean =>
  digestOf(file).equals(mark.subarray(SELECTION_BYTES));

/**
 * Stores the item's selection number and the digest of its file's metadata in `mark`. Leaves the
 * digest unchanged if the state has no modification time.
 */
export const writeMark = (mark: Buffer, state: ItemState): void => {
  const { selection = 0, bytes, modifiedNs, inode } = state;
  mark.writeUInt32BE(selection, 0);
  if (modifiedNs !== undefined) digestOf({ bytes, modifiedNs, inode }).copy(mark, SELECTION_BYTES);
};
