/**
 * Formats advice about outdated results as changes to the command line that the user just typed.
 */
import { shellLine } from '../../base/template/expansion.ts';
import type { Advice, PlanNotice } from './notices.ts';
import { hasReason } from './reasons.ts';

/** Formats the purpose of the advice, such as "to keep them" or "to rerun the first 20". */
export const purposeText = ({ purpose, first }: Advice, count: number): string => {
  if (first !== undefined)
    return purpose === 'rerun'
      ? `to rerun the first ${first} (as many as fit in one command; omit --only to rerun ` +
          'everything that has changed)'
      : `to ${purpose} the first ${first} (as many as fit in one command; the rest are ` +
          'listed afterwards)';
  return `to ${purpose} ${count === 1 ? 'it' : 'them'}`;
};

/** What the advice needs to know about the command line that the user typed. */
export interface TypedCommandLine {
  /** The command was `submit`, which lacks `--touch`, so the advice must suggest `run`. */
  readonly isSubmitted: boolean;
  /**
   * The command line had `--rerun`. The advice must tell the user to remove it, because it cannot
   * be combined with `--touch`.
   */
  readonly hasRerun: boolean;
  /** The command line had `--only`, which the advice must tell the user to remove. */
  readonly hasOnly?: boolean;
}

/**
 * Builds the "repeat the command with ..." text. The options come last, so that they are easy to
 * copy.
 */
export const repeatText = ({ purpose, options }: Advice, commandLine: TypedCommandLine): string => {
  if (options.length === 0) return 'repeat the command';
  const mustUseRun = purpose === 'keep' && commandLine.isSubmitted;
  const omitted = [
    ...(mustUseRun ? ['the batch options (such as --nodes)'] : []),
    ...(commandLine.hasRerun ? ['--rerun'] : []),
    ...(commandLine.hasOnly === true ? ['your current --only'] : []),
  ];
  return (
    `repeat the command${mustUseRun ? ' as `flockstep run`' : ''}` +
    (omitted.length === 0 ? ' with ' : ` without ${omitted.join(' or ')}, adding `) +
    shellLine(options)
  );
};

/**
 * Formats one warning per notice. The state `waiting` means that this run will recompute the items
 * anyway. Such items get a warning only if the cause is an edited table row.
 */
export const warningsOfRun = (
  notices: readonly PlanNotice[],
  commandLine: TypedCommandLine & { readonly isRunning: boolean },
): string[] =>
  notices.flatMap(({ state, count, reasons, text, advice }) => {
    // If the job is already rerunning the items, the user must stop it to keep their old results.
    // The output of any failed rerun must be deleted too, or `--touch --only` would accept it as a
    // result.
    const stopFirstText =
      state === 'waiting' && commandLine.isRunning
        ? 'stop the job now, delete any output files that a failed rerun wrote, and then '
        : '';
    const remedies = advice
      .filter(({ purpose }) => state !== 'waiting' || purpose === 'keep')
      .map(
        (each) => `${purposeText(each, count)}, ${stopFirstText}${repeatText(each, commandLine)}`,
      );
    const isEditedRow = hasReason(reasons, 'columns') && !hasReason(reasons, 'input');
    if (state === 'waiting' && !isEditedRow) return [];
    return [text, ...remedies].join('; ');
  });
