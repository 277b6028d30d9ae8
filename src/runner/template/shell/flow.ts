/**
 * Taint analysis for shell scripts: tracks placeholder text through variables, functions and pipes
 * to the places that evaluate it. The analysis is conservative. It ignores command order, assumes
 * that programs print their arguments, and assumes that a value of unknown origin may contain any
 * word of the script.
 */
import { PRINT_STATE, SET_BY_SHELL } from './builtins.ts';
import { LIMITS, type ShellRestriction } from './quoting.ts';
import { ANYTHING, newWord, sitesOf, variablesIn } from './syntax.ts';
import type { Command, Redirection, Word } from './syntax.ts';

/** A pseudo-variable for all positional parameters. */
export const POSITIONAL_PARAMETERS = '@';
/** A pseudo-variable for the standard input of every command in the script. */
export const INPUT = '<';
/**
 * A pseudo-variable for values assigned to a computed variable name. Any variable may hold these
 * values.
 */
export const COMPUTED_VARIABLE = '=';

const keyOf = (variable: string): string =>
  /^[\d*]/.test(variable) ? POSITIONAL_PARAMETERS : variable;

/** Returns a synthetic word that stands for the values of these variables, like `$a$b`. */
export const wordReading = (variables: string[]): Word => ({ ...newWord(), variables });

/** Returns a synthetic word that stands for the command's output, like `$(command)`. */
export const outputOf = (command: Command): Word => ({ ...newWord(), commands: [command] });

/**
 * Whether a redirection supplies input from the script itself (a here-document, here-string or
 * `<(…)`) rather than from a file.
 */
export const givesText = ({ operator, target }: Redirection): boolean =>
  operator.startsWith('<<') || target.text.startsWith('<(');

/** The words whose text a command may print. The name of a redirected file is not among them. */
const printedBy = ({ words, redirections }: Command): Word[] => {
  // `printf %q` shell-quotes its arguments, so its output is safe.
  if (words[0]?.value === 'printf' && /^(?:[^%\0]*%q)+[^%\0]*$/.test(words[1]?.value ?? ''))
    return [];
  return [...words, ...redirections.filter(givesText).map(({ target }) => target)];
};

/** Omits commands whose output is piped into `wc`, which prints only counts. */
const withoutWcInputs = (commands: readonly Command[]): Command[] =>
  commands.filter(({ isPiped }, at) => !isPiped || commands[at + 1]?.words[0]?.value !== 'wc');

/**
 * The variables that a command may print even though its arguments do not mention them. For
 * example, `pwd` prints PWD, and `set` prints every variable.
 */
const stateShownBy = ({ words }: Command, functions: ReadonlySet<string>): string[] => {
  const [name = '', ...rest] = words.map(({ value }) => value);
  if (functions.has(name) || PRINT_STATE.has(name)) return [ANYTHING];
  if (name === 'pwd' || name === 'dirs') return ['PWD'];
  return name === 'env' && rest.every((value) => value.startsWith('-')) ? [ANYTHING] : [];
};

/** Whether the first command is a filter without a file operand, and so reads standard input. */
const readsInput = ([first]: readonly Command[]): boolean => {
  if (first === undefined || first.redirections.some(({ operator }) => operator.startsWith('<')))
    return false;
  const line = first.words.map(({ value }) => value).join(' ');
  return /^(?:tr .*|(?:cat|head|tail|cut|sort|sed \S+)(?: (?:-\S*|\d+|\/dev\/stdin))*)$/.test(line);
};

/**
 * The variables that would be read if the word's value were evaluated again. For example, the
 * single-quoted word `'$x'` reads x when passed to `eval`. In arithmetic, bare names count too.
 */
const namedIn = ({ value }: Word, limit: ShellRestriction): string[] => [
  ...(value.match(/(?<=\$\{?)(?:\w+|[@*])/g) ?? []),
  ...(/\$\{[!(]/.test(value) ? [ANYTHING] : []),
  ...(limit === LIMITS.subscript ? variablesIn(value) : []),
];

export class Flow {
  /** The functions that the script defines. */
  readonly functions = new Set<string>();
  private readonly assigned = new Map<string, Word[]>();
  private readonly evaluated: { word: Word; limit: ShellRestriction }[] = [];

  /** Records that `variable` may hold the text of `words`, in addition to its earlier values. */
  assign(variable: string, words: readonly Word[]): void {
    this.assigned.set(keyOf(variable), [...this.wordsIn(variable), ...words]);
  }

  wordsIn(variable: string): readonly Word[] {
    return this.assigned.get(keyOf(variable)) ?? [];
  }

  /**
   * Records that the shell evaluates `word` again after expanding it, as in `eval "$x"`.
   * `applyLimits` later imposes `limit` on the placeholders whose text can end up there.
   */
  evaluate(word: Word, limit: ShellRestriction): void {
    this.evaluated.push({ word, limit });
  }

  /** Restricts every placeholder whose text can reach an evaluated expansion. */
  applyLimits(): void {
    for (const { word, limit } of this.evaluated)
      for (const source of this.originsOf(word, limit))
        for (const site of sitesOf(source)) site.limits.push(limit);
  }

  /**
   * Returns all words whose text can end up in `word` through variables or command substitutions.
   * For example, after `a=1; b=$a`, both assignments are origins of `$b`. Pass `limit` if the
   * resulting text is evaluated again: variables mentioned in that text are then traced too.
   */
  originsOf(word: Word, limit?: ShellRestriction): Word[] {
    const sources = new Set(this.sourcesOf(word));
    for (const source of sources) {
      const named = limit === undefined ? [] : namedIn(source, limit);
      for (const earlier of [...this.sourcesOf(source), ...this.heldBy(named)])
        sources.add(earlier);
    }
    return [...sources];
  }

  /** The words whose text any of these variables may hold. */
  private heldBy(variables: readonly string[]): Word[] {
    return variables.flatMap((variable) => [
      ...this.wordsIn(SET_BY_SHELL.test(variable) ? ANYTHING : variable),
      ...this.wordsIn(COMPUTED_VARIABLE),
    ]);
  }

  /** The words whose text flows directly into this word. This is one step of `originsOf`. */
  private sourcesOf({ variables, commands, elements }: Word): Word[] {
    const shown = withoutWcInputs(commands).flatMap((command) =>
      stateShownBy(command, this.functions),
    );
    const held = this.heldBy([...variables, ...shown, ...(readsInput(commands) ? [INPUT] : [])]);
    return [...held, ...withoutWcInputs(commands).flatMap(printedBy), ...elements];
  }
}
