import type { FaultPoint } from '../../src/base/errors/fault-points.ts';

/**
 * Returns the Node option that enables the given fault points, which are deliberate bugs for tests
 * to detect. Put it in NODE_OPTIONS to affect child processes too.
 */
export const injecting = (points: readonly FaultPoint[]): string =>
  `--import=${new URL(`inject-faults.js?${points.join(',')}`, import.meta.url).href}`;
