/** The values of `lock`'s flags. They are apart from flags.ts, which `lock` does not load. */
import { LOCK_TTL_MS } from '../../base/records/timing.ts';
import { seconds, YEAR_SECONDS } from './values.ts';

export const LOCK_VALUES = {
  deadline: seconds(0, YEAR_SECONDS),
  ttl: seconds(LOCK_TTL_MS.least / 1000, LOCK_TTL_MS.most / 1000),
};
