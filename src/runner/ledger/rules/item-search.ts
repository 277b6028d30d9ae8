/**
 * Prefilters a shard's items that are not done. Most are stored compressed (pack.ts), and these
 * filters let a search decode only a few of them. Each function may yield false positives, which
 * the caller must filter out.
 */
import type { ItemState } from '../../../base/records/items/item.ts';
import type { ItemTable } from './item-table.ts';
import { ANY_BASENAME, ANY_PHASE, hashOfBasename, hashOfName, type Pack } from './pack.ts';
import type { RowTest } from './packed-table.ts';

type Entries = Generator<[string, ItemState]>;

/**
 * Yields every leased or committing item, because those are few and not compressed, and then the
 * compressed items whose rows pass `test`.
 */
function* heldAndMatching(items: ItemTable, test: RowTest): Entries {
  for (const item of [...items.leased, ...items.committing])
    yield [item, items.get(item) as ItemState];
  yield* items.packedWhere(ANY_PHASE, test);
}

/** The items with one of these names. */
export const maybeNamed = (items: ItemTable, names: Iterable<string>): Entries => {
  const hashes = new Set(Array.from(names, hashOfName));
  return heldAndMatching(items, (pack, row) => hashes.has(pack.nameHash(row)));
};

/** The items whose name or path (`origin`) has the same basename as one of `paths`. */
export const maybeWithBasename = (items: ItemTable, paths: Iterable<string>): Entries => {
  const hashes = new Set([ANY_BASENAME, ...Array.from(paths, hashOfBasename)]);
  return heldAndMatching(items, (pack, row) => hashes.has(pack.lastPartHash(row)));
};

/** The items whose key starts with one of `texts`, or whose name or values contain one. */
export const maybeMentioning = (items: ItemTable, texts: readonly string[]): Entries => {
  const escaped = texts.map((text) => JSON.stringify(text).slice(1, -1));
  const keyStarts = texts
    .filter((text) => /^[0-9a-f]+$/.test(text))
    .map((text) => text.slice(0, 8))
    .map((digits) => ({ bits: 32 - 4 * digits.length, value: Number.parseInt(digits, 16) }));
  let searchedPack: Pack | undefined;
  let isMentioned = false;
  return heldAndMatching(items, (pack, row) => {
    if (pack !== searchedPack) {
      const lines = (searchedPack = pack).inflated();
      isMentioned = escaped.some((text) => lines.includes(text));
    }
    return (
      isMentioned || keyStarts.some(({ bits, value }) => pack.keyStart(row) >>> bits === value)
    );
  });
};
