/** The values of `lock`'s flags. They are apart from flags.ts, which `lock` does not load. */
import { TTL_MS } from '../../host/lock/rules/names.ts';
import { seconds, YEAR_SECONDS } from './values.ts';

export const LOCK_VALUES = {
  deadline: seconds(0, YEAR_SECONDS),
  ttl: seconds(TTL_MS.least / 1000, TTL_MS.most / 1000),
};
