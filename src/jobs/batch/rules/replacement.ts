/**
 * Decides which allocations are replaced.
 *
 * Each node that `submit` asks for is a slot, named after its first ticket. A slot's starts are
 * numbered from 1, and each leaves marks. The limits apply to each slot alone, so a bad node does not
 * use up the replacements of the others. They are checked at the end of a start and again at the
 * beginning of the next, because the batch system restarts a lost allocation without asking.
 */
import { endsJob } from '../../../coordinator/members/rules/view-change.ts';
import { plural } from '../../../base/strings/words.ts';

export interface Start {
  readonly slot: string;
  readonly number: number;
}

/**
 *   began     the script has started a master
 *   worked    a command has ended there by itself
 *   idle      the master left because it had nothing to do, or because the job was paused
 *   recalled  after that, another batch job has taken its place (only without tickets)
 */
export type Mark = 'began' | 'worked' | 'idle' | 'recalled';

export const markName = ({ slot, number }: Start, mark: Mark | 'json'): string =>
  `${slot}.${number}.${mark}`;

const startsWith = (names: readonly string[], mark: Mark): Start[] =>
  names.flatMap((name) => {
    const [slot = '', number = '', kind] = name.split('.');
    return kind === mark ? [{ slot, number: Number(number) }] : [];
  });

/** The starts that have given their node back and have no successor. */
export const givenBack = (names: readonly string[]): Start[] => {
  const known = new Set(names);
  const isOpen = (start: Start): boolean =>
    !known.has(markName(start, 'recalled')) &&
    !known.has(markName({ ...start, number: start.number + 1 }, 'began'));
  return startsWith(names, 'idle').filter(isOpen);
};

export interface History {
  readonly starts: number;
  /** The starts that ended with work left. One more start would be this replacement. */
  readonly interrupted: number;
  /** The latest starts in a row in which no command ended. */
  readonly fruitless: number;
}

export const historyOf = (names: readonly string[], slot: string): History => {
  const numbers = (mark: Mark): number[] =>
    startsWith(names, mark).flatMap((start) => (start.slot === slot ? [start.number] : []));
  const starts = Math.max(0, ...numbers('began'));
  const idle = numbers('idle');
  return {
    starts,
    interrupted: starts - idle.length,
    fruitless: starts - Math.max(0, ...numbers('worked'), ...idle),
  };
};

const FRUITLESS_MIN = 3;

/**
 * Why a slot with this history gets no further start, or ''. An item with checkpoints may need
 * `maxInterruptions` allocations, and more if it started late in the first. With 0 it may need any number.
 */
export const whyNoStart = (
  { interrupted, fruitless }: History,
  {
    replacementsMax,
    maxInterruptions,
  }: { readonly replacementsMax: number; readonly maxInterruptions: number },
): string => {
  if (maxInterruptions > 0 && fruitless > Math.max(FRUITLESS_MIN, maxInterruptions))
    return `no command finished in its last ${fruitless} allocations`;
  if (interrupted <= replacementsMax) return '';
  return `it has had ${plural(replacementsMax, 'replacement')} (--max-replacements)`;
};

/**
 *   job-ended    the work is done, or has failed in a way that concerns every node
 *   idle         the node is given back
 *   interrupted  another allocation would go on
 *   unfit        another allocation would fail in the same way; the other nodes go on
 */
export type Ending = 'job-ended' | 'idle' | 'interrupted' | 'unfit';

interface Outcome {
  readonly exitCode: number;
  readonly error: { readonly code: string; readonly message: string } | null;
  /** Null if the master never joined a view. */
  readonly rank: number | null;
}

/** Besides those with status 75, the errors that another allocation may not meet. */
const PASSING: ReadonlySet<string> = new Set([
  'E_WORKERS',
  'E_STORE',
  'E_SHUTDOWN',
  'E_RENDEZVOUS',
]);

/**
 * `wasToLeave` says that a signal or the end of the allocation asked this master to leave. Otherwise an
 * interruption comes from a stop of the whole job, such as `--plateau`, which a replacement would undo.
 */
export const endingOf = ({ exitCode, error, rank }: Outcome, wasToLeave: boolean): Ending => {
  if (error === null || ['E_FAILURES', 'E_FINDING', 'E_EXPORT'].includes(error.code))
    return 'job-ended';
  if (error.code.startsWith('E_EARLIER_')) return 'job-ended';
  if (exitCode === 0) return 'idle';
  if (error.code === 'E_INTERRUPTED' && !wasToLeave) return 'job-ended';
  if (error.code === 'E_NO_SPACE') return 'unfit';
  if (exitCode === 75 || PASSING.has(error.code)) return 'interrupted';
  return rank !== null && endsJob(error.code) ? 'job-ended' : 'unfit';
};
