/**
 * The reasons for which an attempt fails, and their decoder. The ledger stores a reason only as
 * text, so these texts are part of the stored format and must not change.
 */
import { formatCompactDuration } from '../../strings/error-text.ts';
import { sizeText } from '../../strings/words.ts';

/** The prefix of the failure reason when a file from an upstream step was unavailable. */
export const NOT_RUN = 'not run: ';
/** The prefix of the failure reason when no host could open the item's input. */
export const NO_INPUT = 'input ';
/** The prefix of the failure reason when the program could not be executed. */
export const NOT_STARTED = 'could not be started: ';
/**
 * The prefix of the failure reason when the command read a file that was truncated or changed while
 * it ran.
 */
export const NOT_COUNTED = 'not counted: ';
/**
 * The prefix of the failure reason when the item is a function call that threw an exception. The
 * exception's details are in the item's failure record.
 */
export const THREW_PREFIX = 'threw ';

/**
 * The reason of an attempt that this master killed while stopping. It is not a failure of the item.
 */
export const STOPPED = 'ended because the job was stopped';
/**
 * The reason recorded when a master finds that an item's input file has changed since it was
 * listed. The master adds the new content as a separate item, and gives up its lease on the old
 * one.
 */
export const INPUT_REPLACED_REASON = 'its input has another content';
export const CANCELLED = 'cancelled on request';

/**
 * Separates the cause in a failure reason from advice on how to regenerate the item's input.
 * Reports that shorten a reason must not truncate the advice.
 */
export const TO_REMAKE = '; to remake it, ';

const PREFIXES = {
  timeout: 'exceeded its time',
  memory: 'exceeded its memory',
  exit: 'exit status',
  'not-run': NOT_RUN,
  'no-input': NO_INPUT,
  'not-started': NOT_STARTED,
  'not-counted': NOT_COUNTED,
  threw: THREW_PREFIX,
} as const;

type PrefixedFailure = keyof typeof PREFIXES;
const PREFIXED_FAILURES = Object.keys(PREFIXES) as PrefixedFailure[];

export type StoredFailure = PrefixedFailure | 'stopped' | 'input-replaced' | 'cancelled' | 'other';

export const timeLimitText = (ms: number): string =>
  `${PREFIXES.timeout} of ${formatCompactDuration(ms)} (--timeout)`;

export const memoryLimitText = (bytes: number): string =>
  `${PREFIXES.memory} of ${sizeText(bytes)} (--memory-per-item)`;

export const exitStatusText = (status: number): string => `${PREFIXES.exit} ${status}`;

export const decodeAttemptFailure = (reason: string): StoredFailure => {
  if (reason === STOPPED) return 'stopped';
  if (reason === INPUT_REPLACED_REASON) return 'input-replaced';
  if (reason === CANCELLED) return 'cancelled';
  return PREFIXED_FAILURES.find((kind) => reason.startsWith(PREFIXES[kind])) ?? 'other';
};

/** Separates the cause of a failure from any advice on how to remake the item's inputs. */
export const splitRemakeAdvice = (reason: string): { cause: string; advice: string[] } => {
  const [cause = '', ...advice] = reason.split(TO_REMAKE);
  return { cause, advice };
};

/** Removes the `NOT_RUN` prefix, so that the reason can be quoted inside another failure reason. */
export const withoutNotRun = (reason: string): string => reason.replace(NOT_RUN, '');
