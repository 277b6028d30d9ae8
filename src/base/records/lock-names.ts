/** The names that programs give their locks. */
import { printable } from '../strings/words.ts';

/** Counted in code points. `lockName` in schemas/shared.json has the same limit. */
export const LOCK_NAME_CHARACTERS_MAX = 1024;

const SHOWN_CHARACTERS_MAX = 60;

/**
 * Returns, for example, `lock "model"`. A long name is shortened in the middle, because paths and
 * URLs usually differ at their ends.
 */
export const describeLock = (name: string): string => {
  const characters = Array.from(name);
  const half = SHOWN_CHARACTERS_MAX / 2;
  if (characters.length > SHOWN_CHARACTERS_MAX)
    characters.splice(half, characters.length - 2 * half, '…');
  return `lock ${printable(JSON.stringify(characters.join('')))}`;
};
