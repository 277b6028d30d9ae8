/** Implements `--accept-exit`, which lists the command outcomes that count as success. */

export const ACCEPTED_WORDS = ['any', 'timeout', 'memory'] as const;

export type LimitName = 'timeout' | 'memory';

/**
 * The exit statuses and limits that count as success. 'any', alone or in the list, accepts every
 * exit status, but not a command that was killed at a limit.
 */
export type AcceptedEnds = 'any' | readonly (number | (typeof ACCEPTED_WORDS)[number])[];

/** `end` is an exit status, or the name of the limit that the command was killed for exceeding. */
export const accepts = (accepted: AcceptedEnds, end: number | LimitName): boolean => {
  const ends: Exclude<AcceptedEnds, 'any'> = accepted === 'any' ? ['any'] : accepted;
  return end === 0 || ends.includes(end) || (typeof end === 'number' && ends.includes('any'));
};
