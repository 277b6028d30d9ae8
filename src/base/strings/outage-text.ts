/** The messages about a file server that does not respond. */
import { timeText } from './error-text.ts';
import { printable } from './words.ts';

const inWholeSeconds = (ms: number): string => timeText(1000 * Math.max(0, Math.round(ms / 1000)));

export const outageText = ({ call, path }: Readonly<Record<'call' | 'path', string>>): string =>
  `file server not responding (${call} on ${printable(path)})`;

export const waitingText = (remainingMs: number): string =>
  `waiting up to ${inWholeSeconds(remainingMs)} more (--outage-timeout)`;

export const recoveryText = (durationMs: number): string =>
  `file server responding again after an outage of ${inWholeSeconds(durationMs)}`;
