/**
 * Defines how one function call of a `Cluster.map` is stored as an item. The argument is not stored
 * as the item's content, because every program that could run the call already has it. Such items
 * are recognized by a fixed suffix in their key.
 */
import { hash } from 'node:crypto';

/** "flockmap" in ASCII. */
const KEY_SUFFIX = '666c6f636b6d6170';

/**
 * The name of the item parameter that shows the call's argument to users. Parameters normally
 * become environment variables, but this one does not, because its name contains a hyphen.
 */
export const SHOWN_VALUE = 'map-value';

export const mapCallKeyOf = (identity: string): string =>
  hash('sha256', identity).slice(0, -KEY_SUFFIX.length) + KEY_SUFFIX;

export const isMapCall = (item: string): boolean => item.endsWith(KEY_SUFFIX);
