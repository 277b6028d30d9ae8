/**
 * Splits the arguments of a command into text and placeholders. This happens once, so that
 * expanding the command for an item parses nothing.
 */
import { codeAfterOption, scriptsIn } from './shell/invocation.ts';
import { contextsIn } from './shell/contexts.ts';
import { LIMITS, type ShellContext } from './shell/quoting.ts';
import { PLACEHOLDER_MARK } from './shell/syntax.ts';

/** A command as the user typed it, with the options that affect its expansion. */
export interface CommandSource {
  readonly command: readonly string[];
  /** The string given to -I, which replaces `{}`. If it is set, braces are not special. */
  readonly placeholder?: string | undefined;
  /** The absolute path for each name of `--with`. */
  readonly shared?: Readonly<Record<string, string>> | undefined;
  /** The directory in which the command starts, with placeholders. */
  readonly workdir?: string | undefined;
  /** The user's working directory, as an absolute path. Set together with `workdir`. */
  readonly here?: string | undefined;
  /** The paths that the command writes, with placeholders. */
  readonly makes?: readonly string[] | undefined;
  /** True if the job can only ever have one item. */
  readonly hasOneItem?: boolean | undefined;
  /**
   * If several inputs were given, each item's name starts with one of these prefixes. Absent if
   * unknown.
   */
  readonly inputPrefixes?: readonly string[] | undefined;
}

/** An expression in braces. It is substituted only if the item has a value for `word`. */
export interface Placeholder {
  /** The placeholder as written in the argument. */
  readonly text: string;
  /** The text between the braces. */
  readonly word: string;
  /** The quoting context, or null if the placeholder is not in a shell script. */
  readonly context: ShellContext | null;
}

export type Argument = readonly (string | Placeholder)[];

/** Braces after a dollar sign belong to the shell. */
const BRACES = /(?<!\$)(\{[^{}]*\})/;
/**
 * Matches brace contents that have no shell syntax, and so can be treated as a placeholder in a
 * script. Other braces, such as `{ cd x; make; }`, are parsed as shell code.
 */
const WITHOUT_SYNTAX = /^(?:#|[^\s'"`\\$;&|<>()#][^\n'"`\\$;&|<>()#]*)?[/.]*$/;

const split = (argument: string, placeholder: string | undefined): Argument => {
  if (placeholder === undefined)
    return argument
      .split(BRACES)
      .map((text, at) => (at % 2 === 0 ? text : { text, word: text.slice(1, -1), context: null }));
  const parts: (string | Placeholder)[] = [];
  for (const text of argument.split(placeholder)) {
    const before = parts.at(-1);
    const isShellSyntax =
      placeholder.startsWith('{') && typeof before === 'string' && before.endsWith('$');
    if (before !== undefined)
      parts.push(isShellSyntax ? placeholder : { text: placeholder, word: '', context: null });
    parts.push(text);
  }
  return parts;
};

const withShellContexts = (
  parts: Argument,
  shell: string,
  { placeholder }: CommandSource,
): Argument => {
  const masked = parts.map((part) => {
    if (typeof part === 'string') return part;
    // Braces that contain a comma are a shell brace expansion.
    return WITHOUT_SYNTAX.test(part.word) && !part.word.includes(',')
      ? PLACEHOLDER_MARK
      : part.text;
  });
  const contexts = contextsIn(masked.join(''), shell);
  return parts.map((part, at) => {
    if (typeof part === 'string') return part;
    const context = (masked[at] === PLACEHOLDER_MARK ? contexts.shift() : null) ?? null;
    // A -I placeholder such as % or @ is also an operator inside ${…}, so leave it alone there.
    const isShellSyntax =
      placeholder !== undefined && context?.limits.includes(LIMITS.parameter) === true;
    return isShellSyntax ? part.text : { ...part, context };
  });
};

/** The context in a script for tcsh or fish, or for the login shell that `su -c` starts. */
const FOREIGN: ShellContext = { quoting: 'none', limits: [LIMITS.foreignShell] };

export const parseCommand = (source: CommandSource): Argument[] => {
  const { command, placeholder } = source;
  const shells = new Map(scriptsIn(command).map(({ index, shell }) => [index, shell]));
  const foreignScripts = codeAfterOption(command);
  return command.map((argument, index) => {
    const parts = split(argument, placeholder).filter((part) => part !== '');
    const shell = shells.get(index);
    if (shell !== undefined) return withShellContexts(parts, shell, source);
    if (!foreignScripts.includes(index) || parts.length === 1) return parts;
    return parts.map((part) => (typeof part === 'string' ? part : { ...part, context: FOREIGN }));
  });
};

/**
 * Returns the parsed `--workdir` as a list of one argument, or an empty list without that option.
 */
export const parseWorkdir = ({ workdir, placeholder }: CommandSource): Argument[] =>
  workdir === undefined ? [] : [split(workdir, placeholder)];

export const parseMakes = ({
  makes = [],
  placeholder,
}: Omit<CommandSource, 'command'>): Argument[] => makes.map((path) => split(path, placeholder));

/**
 * The strings that may contain column placeholders: the command's arguments, `--workdir` and
 * `--makes`. Empty with -I, which disables these placeholders.
 */
export const textsWithColumns = (source: CommandSource): string[] => {
  const { command, placeholder, workdir = [], makes = [] } = source;
  return placeholder === undefined ? command.concat(workdir, makes) : [];
};

export const placeholdersIn = (parsed: readonly Argument[]): Placeholder[] =>
  parsed.flat().filter((part) => typeof part !== 'string');

/**
 * The words used to compare commands between runs and between masters. Without -I or --workdir,
 * they are just the command, which matches what existing jobs have stored.
 */
export const commandIdentity = (source: CommandSource): readonly string[] => {
  const { command, placeholder, workdir } = source;
  const options = [
    ...(placeholder === undefined ? [] : ['-I', placeholder]),
    ...(workdir === undefined ? [] : ['--workdir', workdir]),
  ];
  return options.length === 0 ? command : [...options, '--', ...command];
};
