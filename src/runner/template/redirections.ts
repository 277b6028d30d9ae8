/** Finds the files to which an item's shell script redirects its output. */
import type { RedirectTarget } from '../../base/ports/inputs.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
import { printable } from '../../base/strings/words.ts';
import type { ItemValues } from './command-words.ts';
import type { FileWords } from './file-words.ts';
import { EXPANDED } from './shell/syntax.ts';

const targetsOf = (item: ItemValues, wordsOf: FileWords): RedirectTarget[] =>
  (wordsOf(item) ?? [])
    .filter(
      ({ name, isWritten }) =>
        isWritten === true && !name.includes(EXPANDED) && !/^\/(?:dev|proc|sys)\//.test(name),
    )
    .map(({ name, place, exemption, isReplaced = false }) => ({
      name,
      isReplaced,
      isDeclared: exemption === 'declared',
      isNamedAgain: place !== 'output',
    }));

/**
 * Lists the redirection targets of all items, including duplicates. If the first item has none, the
 * other commands are not parsed.
 */
export const targetsOfAll = (items: readonly ItemValues[], wordsOf: FileWords): RedirectTarget[] =>
  items.slice(0, 1).some((item) => targetsOf(item, wordsOf).length > 0)
    ? items.flatMap((item) => targetsOf(item, wordsOf))
    : [];

/**
 * Returns a warning if several items overwrite the same file, or null. Paths declared with
 * `--makes` are skipped, because there such a conflict is already an error.
 */
export const sharedTargetWarning = (targets: readonly RedirectTarget[]): string | null => {
  const seen = new Set<string>();
  for (const { name, isReplaced, isDeclared } of targets) {
    if (!isReplaced || isDeclared) continue;
    if (seen.has(name))
      return (
        `several items write ${printable(escapeRawBytes(name))}, and each overwrites the others; use a ` +
        'placeholder in the file name, or append with >>'
      );
    seen.add(name);
  }
  return null;
};
