/**
 * The data types for a parsed shell script: commands, words, redirections and placeholder
 * occurrences. scanner.ts produces them.
 */
import type { ShellRestriction, ShellContext } from './quoting.ts';

/** Stands for a placeholder in a script. No argument can contain this character. */
export const PLACEHOLDER_MARK = '\0';
/** Stands for the result of an expansion in the value of a word. */
export const EXPANDED = '\u0001';

/**
 * A pseudo-variable used when tracing where a placeholder's text can end up (flow.ts). It holds
 * every word of the script. An expansion that cannot be analyzed is conservatively treated as
 * reading this variable.
 */
export const ANYTHING = '?';

/** One occurrence of a placeholder. Its context is filled in as the script is analyzed. */
export interface Site extends ShellContext {
  quoting: ShellContext['quoting'];
  readonly limits: ShellRestriction[];
  inner?: ShellContext;
  /**
   * Set once the analysis recognizes how the enclosing word is used. Unrecognized sites accept only
   * plain text.
   */
  isRecognised: boolean;
  forbidsEscapedQuote?: boolean;
}

export interface Word {
  /** The word as written in the script. */
  text: string;
  /**
   * The word after quote removal, with PLACEHOLDER_MARK for each placeholder and EXPANDED for each
   * expansion.
   */
  value: string;
  /** Whether it has unquoted wildcards or braces, so that it may become other words. */
  isPattern: boolean;
  /** One entry per placeholder in `value`. */
  readonly sites: Site[];
  /**
   * The placeholders inside the word's `${…}` and `$'…'` parts. They do not appear in `value`,
   * where each such part is a single EXPANDED.
   */
  readonly enclosedSites: Site[];
  /** The variables that it expands. */
  readonly variables: string[];
  /** The commands inside the word's `$(…)`, backquotes and process substitutions. */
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
   * Determines the meaning of `words`. For 'conditional', they are the words and operators between
   * `[[` and `]]`; for 'case', the subject and patterns; for 'arithmetic', one expression.
   */
  readonly kind: 'simple' | 'conditional' | 'case' | 'arithmetic';
  readonly words: Word[];
  readonly redirections: Redirection[];
  /** Whether its output may go into a pipe. */
  isPiped: boolean;
}

/** A place at which a branch, a block or a function begins or ends. */
export interface Landmark {
  /** A reserved word, `function` for either form of a definition, or `pattern` or `;;` in `case`. */
  readonly kind: string;
  /** Its offsets in the script. */
  readonly start: number;
  readonly end: number;
  /** The name of a function, or the subject of `case` followed by the branch's patterns. */
  readonly names: readonly string[];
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
  !isPattern && !value.includes(PLACEHOLDER_MARK) && !value.includes(EXPANDED);

/**
 * The variables that the shell would read if it evaluated `text` as arithmetic, in which a bare
 * name such as `n` refers to a variable.
 */
export const variablesIn = (text: string): string[] => text.match(/[A-Za-z_]\w*/g) ?? [];
