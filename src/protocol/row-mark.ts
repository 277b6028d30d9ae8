/**
 * The part of a done item's row that later runs change:
 *
 *   twice its selection, plus 1 when it is superseded (4 bytes, big-endian)
 *   the beginning of the SHA-256 of "<size> <modification time>" of its file, or zeros (8 bytes)
 */
import { hash } from 'node:crypto';
import type { ItemState } from './lease.ts';

const SELECTION_BYTES = 4;
export const MARK_BYTES = SELECTION_BYTES + 8;

export const readMark = (mark: Buffer): Pick<ItemState, 'selection' | 'superseded'> => {
  const word = mark.readUInt32BE(0);
  const selection = word >>> 1;
  return {
    ...(selection === 0 ? {} : { selection }),
    ...(word % 2 === 0 ? {} : { superseded: true }),
  };
};

/** A state without a modification time leaves the digest as it is. */
export const writeMark = (mark: Buffer, state: ItemState): void => {
  const { selection = 0, superseded, bytes, modifiedNs } = state;
  mark.writeUInt32BE(2 * selection + (superseded === true ? 1 : 0), 0);
  if (modifiedNs !== undefined)
    hash('sha256', `${bytes} ${modifiedNs}`, 'buffer').copy(mark, SELECTION_BYTES);
};
