/** Warns about files that appeared among the inputs while a run's commands were executing. */
import type { AppearedFiles, InputPort } from '../../base/ports/inputs.ts';
import { type Log, DESPITE_QUIET } from '../../base/ports/log.ts';
import { onFailure } from '../../base/errors/expected-failures.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
import { plural, printable, shellWords } from '../../base/strings/words.ts';
import type { CommandSource } from '../template/template.ts';

export const describeAppearedFiles = (
  { first, count, declaration }: AppearedFiles,
  { placeholder }: Pick<CommandSource, 'placeholder'>,
): string => {
  const [files, them] =
    count === 1 ? [first, 'it'] : [`${first} and ${plural(count - 1, 'other file')}`, 'them'];
  // The suggested `--makes` value contains placeholders in braces. Omit it if the user has set
  // `--placeholder` (-I), because braces are then not expanded.
  const value = declaration === null || placeholder !== undefined ? [] : [declaration];
  return printable(
    escapeRawBytes(
      `${files} appeared among the inputs during this run, and the next run will treat ` +
        `${them} as input; if your command writes ${them}, prevent that by declaring ${them} ` +
        `with ${shellWords(['--makes', ...value])}${value.length === 0 ? ' PATH' : ''}`,
    ),
  );
};

export const warnAboutAppearedFiles = async (
  inputs: InputPort,
  options: Pick<CommandSource, 'placeholder'>,
  log: Log,
): Promise<void> => {
  // The items are already done, so it is not an error if an input directory has since been removed.
  const appeared = await inputs.findAppeared?.().catch(onFailure(null));
  if (appeared) log.warn(DESPITE_QUIET, describeAppearedFiles(appeared, options));
};
