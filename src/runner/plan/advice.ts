/**
 * Turns notices about outdated results into warnings with advice. The advice consists of options.
 * Whoever prints a warning knows the command line, and completes them to commands.
 */
import { listFirstNames } from '../../base/strings/words.ts';
import type { Advice, Suggestion } from '../../base/ports/advice.ts';
import { adviceNaming, type PlanNotice } from './notices.ts';
import { hasReason } from './reasons.ts';

/** The log fields of a warning about results. */
export type NoticeFields = {
  readonly suggestions?: readonly Suggestion[];
  /** Lines of advice that are already complete. */
  readonly remedies?: readonly string[];
  /** Identifies the notice among those about one job, whichever step words it. */
  readonly subject?: string;
  /** The coordination directory of the earlier step that the notice concerns, if any. */
  readonly earlierStep?: string;
  /** The notice is the reason for the run's error, so the run's last lines will state it. */
  readonly isVerdict?: true;
};

export interface PlanWarning extends NoticeFields {
  readonly text: string;
}

/** Formats the purpose of the advice, such as "to keep them" or "to rerun the first 20". */
export const purposeText = (advice: Advice, count: number): string => {
  const { first, acceptsDeletion } = advice;
  const verb = acceptsDeletion === true ? 'do without' : advice.purpose;
  if (first !== undefined)
    return (
      `to ${verb} the first ${first} (as many as fit in one command; the rest are ` +
      'listed afterwards)'
    );
  return `to ${verb} ${count === 1 ? 'it' : 'them'}`;
};

export const suggestionsOf = ({ advice, count }: PlanNotice): Suggestion[] =>
  advice.map((each) => ({ ...each, label: purposeText(each, count) }));

/**
 * Returns one warning per notice. The state `waiting` means that the run recomputes the items
 * anyway. That is news only if a new column affects every row, whose results `--touch` could keep.
 */
export const warningsOfRun = (notices: readonly PlanNotice[], isDryRun: boolean): PlanWarning[] =>
  notices.flatMap((notice) => {
    const { state, reasons, text, subject } = notice;
    const isEditedRow = hasReason(reasons, 'columns') && !hasReason(reasons, 'input');
    const isNews = isDryRun || reasons.some(({ changesHeader }) => changesHeader);
    if (state === 'waiting' && !(isEditedRow && isNews)) return [];
    const stopFirst = state === 'waiting' && !isDryRun ? ', stop the job and run' : '';
    const suggestions = suggestionsOf(notice)
      .filter(({ purpose }) => state !== 'waiting' || purpose === 'keep')
      .map((each) => ({ ...each, label: each.label + stopFirst }));
    return { text, subject, suggestions };
  });

/**
 * Suggests running items again although they count as up to date: the named ones, or else all.
 * `others` are further options for that run.
 */
export const forcedRerun = (
  label: string,
  names: readonly string[] = [],
  others: readonly string[] = [],
): Suggestion => {
  const advice = adviceNaming(names, 'rerun', [...others, '--rerun', 'all']);
  const part = advice.first === undefined ? '' : ` (for the first ${advice.first})`;
  return { ...advice, label: label + part };
};

export const AFTER_ABANDONED_RERUN: NoticeFields = {
  suggestions: [forcedRerun('to run every item again')],
};

export const warningsOfDoubts = (doubted: readonly string[]): PlanWarning[] => {
  if (doubted.length === 0) return [];
  const text =
    `${listFirstNames(doubted)} changed while the command ran, so the results that depend on ` +
    `${doubted.length === 1 ? 'it' : 'them'} are in doubt and may be outdated. ` +
    `If the command made the change, declare its output with --makes`;
  return [{ text, subject: text, suggestions: [forcedRerun('if you made the change yourself')] }];
};
