/** Validates new items, and splits them into transactions. */
import { isHex256 } from '../../../base/records/ids.ts';
import { REQUEST_BYTES_MAX, REQUEST_OPERATIONS_MAX, addedBytes, type NewItem } from './requests.ts';

/** Whether the item is valid in an add operation. */
export const isNewItem = ({ item, name, bytes, parent }: NewItem): boolean =>
  isHex256(item) &&
  (parent === null || isHex256(parent)) &&
  Number.isSafeInteger(bytes) &&
  bytes >= 0 &&
  (name === null || (name.length >= 1 && name.length <= 4096 && !name.includes('\0')));

/** Splits new items into chunks that each fit into one transaction. */
export const chunksOf = (items: readonly NewItem[]): NewItem[][] => {
  const chunks: NewItem[][] = [];
  let room = 0;
  let roomBytes = 0;
  for (const item of items) {
    room--;
    roomBytes -= addedBytes(item);
    if (room < 0 || roomBytes < 0) {
      chunks.push([]);
      room = REQUEST_OPERATIONS_MAX - 1;
      roomBytes = REQUEST_BYTES_MAX - addedBytes(item);
    }
    chunks.at(-1)?.push(item);
  }
  return chunks;
};
