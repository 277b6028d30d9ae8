/** The parts into which the scanner divides a script. */
import type { Limit, ShellContext } from './quoting.ts';

/** Stands for a placeholder in a script. No argument can contain this character. */
export const SLOT = '\0';
/** Stands for the result of an expansion in the value of a word. */
export const EXPANDED = '\u0001';

/** A variable that holds every word of the script. It stands for a value of unknown origin. */
export const ANYTHING = '?';

/** The place of a slot while it is being determined. */
export interface Site extends ShellContext {
  quoting: ShellContext['quoting'];
  readonly limits: Limit[];
  inner?: ShellContext;
  /** Set when the use of its word is known. Other sites take only plain text. */
  isRecognised: boolean;
}

export interface Word {
  /** As it stands in the script. */
  text: string;
  /** After the removal of quotes, with SLOT and EXPANDED. */
  value: string;
  /** Whether it has unquoted wildcards or braces, so that it may become other words. */
  isPattern: boolean;
  /** One for each SLOT of `value`. */
  readonly sites: Site[];
  /** The sites inside its `${…}` and `$'…'`. */
  readonly enclosedSites: Site[];
  /** The variables that it expands. */
  readonly variables: string[];
  /** The commands of its substitutions. */
  readonly commands: Command[];
  /** The words in the parentheses of `name=(…)`. */
  readonly elements: Word[];
}

export interface Redirection {
  readonly operator: string;
  /** For `<<`, the text of the here-document. */
  readonly target: Word;
}

export interface Command {
  /**
   * 'conditional' has the words and operators between `[[` and `]]`, 'case' the subject or patterns
   * of a case command, and 'arithmetic' one expression.
   */
  readonly kind: 'simple' | 'conditional' | 'case' | 'arithmetic';
  readonly words: Word[];
  readonly redirections: Redirection[];
  /** Whether its output may go into a pipe. */
  isPiped: boolean;
}

export const newWord = (text = ''): Word => ({
  text,
  value: text,
  isPattern: false,
  sites: [],
  enclosedSites: [],
  variables: [],
  commands: [],
  elements: [],
});

export const newCommand = (kind: Command['kind'], words: Word[] = []): Command => ({
  kind,
  words,
  redirections: [],
  isPiped: false,
});

export const sitesOf = (word: Word): Site[] => [...word.sites, ...word.enclosedSites];

/** Whether the word is the same text for every item and in every environment. */
export const isLiteral = ({ value, isPattern }: Word): boolean =>
  !isPattern && !value.includes(SLOT) && !value.includes(EXPANDED);

/** The variables that arithmetic would read in `text`, where they need no dollar sign. */
export const variablesIn = (text: string): string[] => text.match(/[A-Za-z_]\w*/g) ?? [];
