/**
 * The list of items that still had to run when `submit` checked the inputs. Commands such as
 * `results` show this list until a master has listed the inputs itself.
 */
import type { PendingItem } from '../../host/inputs/preview.ts';
import { parseJsonLines } from '../../base/strings/json.ts';
import { checkedInput, readStoredInput, type CheckedInput } from './stored-inputs.ts';
import type { StoredSubmission } from './submission.ts';

/**
 * Items beyond this size limit are counted but not listed, because `submit` holds the list in
 * memory on a login node.
 */
const CHARACTERS_MAX = 64 * 2 ** 20;
const NAME = 'the submitted item list';

/** Accumulates the list, as one line of JSON per item. */
export class CheckedItems {
  private readonly lines: string[] = [];
  private characters = 0;

  add(item: PendingItem): void {
    if (this.characters >= CHARACTERS_MAX) return;
    const line = `${JSON.stringify(item)}\n`;
    this.lines.push(line);
    this.characters += line.length;
  }

  get file(): CheckedInput {
    return checkedInput(NAME, Buffer.from(this.lines.join('')));
  }
}

/**
 * Reads the stored list. The items are decoded lazily, each time the result is iterated. Throws
 * E_RECORD if the file is missing or damaged.
 */
export const readCheckedItems = ({
  directory,
  record,
}: StoredSubmission): Iterable<PendingItem> => {
  if (record.checked === undefined) return [];
  const file = { name: NAME, sha256: record.checked.sha256 };
  const bytes = readStoredInput(directory.root, record.continues ?? record.number, file);
  return { [Symbol.iterator]: () => parseJsonLines(bytes) as Generator<PendingItem> };
};
