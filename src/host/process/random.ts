/** Implements base/ports/random.ts with the system's generator. */
import { randomBytes } from 'node:crypto';
import type { Random } from '../../base/ports/random.ts';

export const realRandom: Random = { hex: (count) => randomBytes(count).toString('hex') };
