/**
 * Defines how a `Cluster.map` call is stored as an item. The item has no content, because every
 * program that could run the call already has its argument. Such items are recognized by their
 * key's suffix.
 */
import { hash } from 'node:crypto';

/** "flockmap" in ASCII. */
const KEY_SUFFIX = '666c6f636b6d6170';

/**
 * The parameter that displays the call's argument to users. The hyphen prevents it from being
 * exported as an environment variable.
 */
export const SHOWN_VALUE = 'map-value';

export const mapCallKeyOf = (identity: string): string =>
  hash('sha256', identity).slice(0, -KEY_SUFFIX.length) + KEY_SUFFIX;

export const isMapCall = (item: string): boolean => item.endsWith(KEY_SUFFIX);
