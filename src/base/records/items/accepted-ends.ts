/** Implements `--accept-exit`, which lists the command outcomes that count as success. */
import { formatCompactDuration } from '../../strings/error-text.ts';
import { sizeText } from '../../strings/words.ts';

export const ACCEPTED_WORDS = ['any', 'timeout', 'memory'] as const;

export type LimitName = 'timeout' | 'memory';

export type AcceptedEnds = 'any' | readonly (number | (typeof ACCEPTED_WORDS)[number])[];

/** `end` is an exit status, or the name of the limit that the command was killed for exceeding. */
export const accepts = (accepted: AcceptedEnds, end: number | LimitName): boolean => {
  const ends: Exclude<AcceptedEnds, 'any'> = accepted === 'any' ? ['any'] : accepted;
  return end === 0 || ends.includes(end) || (typeof end === 'number' && ends.includes('any'));
};

/** The ledger stores only the text of a failure, so these prefixes are part of the stored format. */
const FAILURE_PREFIXES = {
  timeout: 'exceeded its time',
  memory: 'exceeded its memory',
  exit: 'exit status',
} as const;

export type StoredFailure = keyof typeof FAILURE_PREFIXES | 'other';

export const decodeAttemptFailure = (reason: string): StoredFailure =>
  (['timeout', 'memory', 'exit'] as const).find((kind) =>
    reason.startsWith(FAILURE_PREFIXES[kind]),
  ) ?? 'other';

export const timeLimitText = (ms: number): string =>
  `${FAILURE_PREFIXES.timeout} of ${formatCompactDuration(ms)} (--timeout)`;

export const memoryLimitText = (bytes: number): string =>
  `${FAILURE_PREFIXES.memory} of ${sizeText(bytes)} (--memory-per-item)`;

export const exitStatusText = (status: number): string => `${FAILURE_PREFIXES.exit} ${status}`;
