/** Compares the digests of a program's code and values, and words the errors for a difference. */
import { FlockstepError } from '../../base/errors/errors.ts';
import type { MemberProgram } from '../../base/records/generated/member-program.ts';
import { printable } from '../../base/strings/words.ts';

export type UsedValues = MemberProgram['used'];

export const COMPARE_CODE_OFF = 'compareCode: false (in Python, compare_code=False)';
/** An error's text has a maximum length, and the advice after the names must fit. */
const NAMES_SHOWN_MAX = 2;

/**
 * The names of the values in `own` that `others` has only with other digests. A name that `others`
 * lacks is skipped: it comes from an edit to the code that mentions it, which has its own entry.
 */
export const changedNames = (own: UsedValues, others: UsedValues): string[] => {
  const names = new Set(others.map(({ name }) => name));
  const pairs = new Set(others.map(({ name, digest }) => `${digest} ${name}`));
  return own
    .filter(({ name, digest }) => names.has(name) && !pairs.has(`${digest} ${name}`))
    .map(({ name }) => name);
};

export const listNames = (names: readonly string[]): string => {
  const shown = names.slice(0, NAMES_SHOWN_MAX).map((name) => printable(name));
  const more = names.length - shown.length;
  return more > 0 ? `${shown.join(', ')} and ${more} more` : shown.join(' and ');
};

/** `event` is when the stored results were made, and `restart` says how to compute them again. */
export const changeError = (
  names: readonly string[],
  event: string,
  restart: string,
): FlockstepError =>
  new FlockstepError(
    'E_OUTDATED',
    `${listNames(names)} ${names.length === 1 ? 'has' : 'have'} changed since ${event}. ` +
      `To start from scratch, ${restart}; to keep what is stored, run once with ` +
      `FLOCKSTEP_COMPARE_CODE=0, or pass ${COMPARE_CODE_OFF}`,
  );
