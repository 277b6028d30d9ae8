/** Validates new items, and splits them into transactions. */
import { isHex256 } from '../../../base/records/ids.ts';
import { REQUEST_BYTES_MAX, REQUEST_OPERATIONS_MAX, addedBytes, type NewItem } from './requests.ts';

/** Whether the item is valid in an add operation. */
export const isValidNewItem = ({ item, name, bytes, parent }: NewItem): boolean =>
  isHex256(item) &&
  (parent === null || isHex256(parent)) &&
  Number.isSafeInteger(bytes) &&
  bytes >= 0 &&
  (name === null || (name.length >= 1 && name.length <= 4096 && !name.includes('\0')));

/** Splits new items into chunks that each fit into one transaction. */
export const chunksOf = (items: readonly NewItem[]): NewItem[][] => {
  const chunks: NewItem[][] = [];
  let operationsLeft = 0;
  let bytesLeft = 0;
  for (const item of items) {
    operationsLeft--;
    bytesLeft -= addedBytes(item);
    if (operationsLeft < 0 || bytesLeft < 0) {
      chunks.push([]);
      operationsLeft = REQUEST_OPERATIONS_MAX - 1;
      bytesLeft = REQUEST_BYTES_MAX - addedBytes(item);
    }
    chunks.at(-1)?.push(item);
  }
  return chunks;
};
