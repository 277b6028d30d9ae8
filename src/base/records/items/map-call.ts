/**
 * How a call of `Cluster.map` is stored as an item. The item has no content, because every program
 * that may run it has the value. Its key alone tells it from other items.
 */
import { hash } from 'node:crypto';

/** "flockmap" in ASCII. */
const KEY_ENDING = '666c6f636b6d6170';

/** The parameter that shows the value to users. With a hyphen, it becomes no environment variable. */
export const SHOWN_VALUE = 'map-value';

/**
 * Begins the reason of a call whose error is in the record of its failure. It is stored, so it must not
 * change.
 */
export const THREW = 'threw ';

export const mapCallKeyOf = (identity: string): string =>
  hash('sha256', identity).slice(0, -KEY_ENDING.length) + KEY_ENDING;

export const isMapCall = (item: string): boolean => item.endsWith(KEY_ENDING);
