/** Builds the warnings about paths whose changes may have gone unnoticed in the results of a job. */
import { DIRECTORY_NAMES_MAX } from '../../../base/records/limits.ts';
import { fewNames } from '../../../base/strings/words.ts';
import type { Doubts } from '../../ledger/rules/rerun-verdict.ts';

/** `line` names the command line of the job. */
export const doubtsTexts = ({ doubted, unlisted, gone }: Doubts, line = 'the run'): string[] =>
  [
    doubted.length > 0 &&
      `in doubt: ${fewNames(doubted)} changed while a command ran; if that is output, declare it ` +
        `with --makes, and if it was edited, repeat ${line} with --rerun all`,
    unlisted.length > 0 &&
      `not compared: flockstep does not look inside ${fewNames(unlisted)}, which has more than ` +
        `${DIRECTORY_NAMES_MAX} names or too many changes; pass input to --with, and output to --makes`,
    gone.length > 0 &&
      `missing or a dangling link: ${fewNames(gone)}; the results computed from it are kept`,
  ].filter((text) => text !== false);
