import type { FaultPoint } from '../../src/base/errors/fault-points.ts';

/** The option of Node that switches these fault points on. In NODE_OPTIONS it reaches children too. */
export const injecting = (points: readonly FaultPoint[]): string =>
  `--import=${new URL(`inject-faults.js?${points.join(',')}`, import.meta.url).href}`;
