/** Finds GNU parallel placeholders that flockstep does not expand, in order to warn the user. */
import { possiblePlaceholders } from './other-languages.ts';

/** Matches the text inside a positional placeholder such as `{2}` or `{2/.}`. */
const POSITION = /^([1-9]\d?)(?:\/\/|\/\.|\/|\.)?$/;

const SHELL_EDIT = `edit the value in a shell, as in sh -c 'echo "\${1%.fq.gz}"' sh {}`;

const FOREIGN: readonly (readonly [pattern: RegExp, remedy: string])[] = [
  [
    /(?<!\$)\{0?%\}/,
    'read the slot number from $FLOCKSTEP_WORKER in a script, or assign GPUs with --gpus-per-item',
  ],
  [/(?<!\$)\{(?:-?\d+)?=.*?=\}/s, SHELL_EDIT],
  [/(?<!\$)\{-[1-9]\d?[/.]{0,2}\}/, 'use a positive position instead, counting from {1}'],
  // The remaining placeholders belong to `parallel --plus`. Its `{...}` is left out, because that
  // text often appears in commands for other reasons.
  [/(?<!\$)\{\d*(?:\+\/|\+\.{1,3}|\.\.|\/\.{2,3}|%%?[._][\w.]+)\}/, SHELL_EDIT],
  [/(?<!\$)\{[0#]#\}/, 'use {#} for the position of the input'],
];

/** The first positional placeholder that is out of range for an item with `count` values. */
export const positionBeyond = (command: readonly string[], count: number): string | undefined => {
  const word = possiblePlaceholders(command).find(
    (each) => Number(POSITION.exec(each)?.[1]) > count,
  );
  return word === undefined ? undefined : `{${word}}`;
};

const positionRemedy = (count: number, hasFile: boolean): string => {
  if (count === 0) return 'use {} for the path of the input file';
  if (hasFile) return 'use {} for the input file, and {1} for the first value after :::';
  return count === 1
    ? 'each item has only one value; to split lines at tabs or commas, use --table FILE --no-header'
    : `each item has only ${count} values`;
};

/**
 * Returns a warning for each kind of unsupported placeholder in the command. `count` is the number
 * of values per item, or Infinity if that is unknown until the inputs are read. `hasFile` means
 * that each item has an input file.
 */
export const foreignPlaceholders = (
  command: readonly string[],
  count: number,
  hasFile: boolean,
): string[] => {
  // The shell splits an unquoted {= … =} into several arguments.
  const line = command.join(' ');
  const notices = FOREIGN.flatMap(([pattern, remedy]) => {
    const found = pattern.exec(line);
    return found === null
      ? []
      : [`GNU parallel’s ${found[0]} is not replaced by flockstep; ${remedy}`];
  });
  const position = positionBeyond(command, count);
  if (position !== undefined)
    notices.push(`${position} is not replaced: ${positionRemedy(count, hasFile)}`);
  return notices;
};
