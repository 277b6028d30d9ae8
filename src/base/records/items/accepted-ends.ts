/** `--accept-exit`: the ends of a command that count as success. */
import { timeText } from '../../strings/error-text.ts';
import { sizeText } from '../../strings/words.ts';

export const ACCEPTED_WORDS = ['any', 'timeout', 'memory'] as const;

export type LimitName = 'timeout' | 'memory';

export type AcceptedEnds = 'any' | readonly (number | (typeof ACCEPTED_WORDS)[number])[];

/** `end` is an exit status, or the limit at which the command was ended. */
export const accepts = (accepted: AcceptedEnds, end: number | LimitName): boolean => {
  const ends: Exclude<AcceptedEnds, 'any'> = accepted === 'any' ? ['any'] : accepted;
  return end === 0 || ends.includes(end) || (typeof end === 'number' && ends.includes('any'));
};

export const timeLimitText = (ms: number): string =>
  `exceeded its time of ${timeText(ms)} (--timeout)`;

export const memoryLimitText = (bytes: number): string =>
  `exceeded its memory of ${sizeText(bytes)} (--memory-per-item)`;
