/** Writes a text into one place of a shell script, so that the shell reads it as that text. */

/** A construct in which quoting cannot protect every text. */
export interface Limit {
  /** Completes the sentence "the placeholder appears …". */
  readonly where: string;
  readonly refuses: (text: string) => boolean;
  /** The safe spelling, if it is not enough to pass the placeholder as an argument. */
  readonly remedy?: ((placeholder: string) => string) | undefined;
}

export interface ShellContext {
  /**
   * `QUOTED_IF` says how the kinds outside quotes differ. 'operand' and
   * 'pattern' are inside `${…}`. With 'none' the limits alone protect the script.
   */
  readonly quoting: Unquoted | 'single' | 'double' | 'operand' | 'pattern' | 'comment' | 'none';
  readonly limits: readonly Limit[];
  /** Directly after `$name`, which the text must not lengthen. */
  readonly followsVariable?: boolean;
  /** The place in the script that `eval`, `trap` or another shell makes of this word. */
  readonly inner?: ShellContext;
}

/** Texts that need quotes outside quotes, although they have no special character. */
const QUOTED_IF = {
  bare: /^$/,
  /** Directly before < or >, digits would name a file descriptor. */
  descriptor: /^\d*$/,
  braces: /^$|,|\.\./,
  regex: /^$|[.+]/,
} as const;

type Unquoted = keyof typeof QUOTED_IF;

/** Finds a character that is special somewhere in a script. zsh expands a leading =. */
const SPECIAL = /[^\w@%+=:,./\u0080-\uffff-]|^=/;
/** Finds a character with which a text could run a command if a shell read it as code. */
const EXECUTES = /[$`\\;&|<>\p{Cc}]/u;
/** Arithmetic runs a command only by expanding a subscript, whose brackets the script may have. */
const EXECUTES_AS_NUMBER = /`|\$[({[]|[[\]].*\$|\$.*\]/s;
/** Finds what bash changes when it expands a word once more. */
const EXPANDS = /[$`\\"'*?[{<>\p{Cc}]|^~/u;

const refusing = (where: string, pattern: RegExp, remedy?: Limit['remedy']): Limit => ({
  where,
  refuses: (text) => pattern.test(text),
  remedy,
});

const plainWordsOnly = (where: string): Limit => ({
  where,
  refuses: (text) => SPECIAL.test(text.replaceAll(' ', '_')),
});

const quotedVariable: Limit['remedy'] = (placeholder) =>
  `let the evaluated text expand a variable: export f=${placeholder}; eval '… "$f" …'`;
const withoutDuplication: Limit['remedy'] = () => 'write >FILE 2>&1 instead of >&FILE';
const numberFromProgram: Limit['remedy'] = (placeholder) =>
  `let a program read it: expr ${placeholder} + 1, or $(wc -c <${placeholder})`;

export const LIMITS = {
  aliased: refusing('in a script with an alias', SPECIAL, () => 'define a function instead'),
  arithmetic: refusing('in arithmetic', SPECIAL, numberFromProgram),
  backquotes: refusing('in backquotes', /[`\\]/),
  dollarQuotes: plainWordsOnly("in $'…'"),
  duplicatedLater: refusing('in text that reaches >&', EXPANDS, withoutDuplication),
  // Without a text, the backslash would escape the character after it.
  escaped: refusing('after a backslash or a dollar sign', new RegExp(`^$|${SPECIAL.source}`)),
  evaluated: refusing('in text that is evaluated a second time', EXECUTES, quotedVariable),
  evaluatedLater: refusing('in text that is evaluated later', EXECUTES, quotedVariable),
  format: refusing('in the format of printf', /[%\\]/, (text) => `write printf '… %s …' ${text}`),
  group: refusing('in the parentheses of a pattern', EXECUTES),
  // bash 5.2 adds a byte before U+0001 there.
  keyedElement: refusing('in an array element with a subscript', /\p{Cc}/u),
  parameter: plainWordsOnly('in ${…}'),
  subscript: refusing('in text that may reach arithmetic', EXECUTES_AS_NUMBER, numberFromProgram),
  unknown: refusing('where the quoting is ambiguous', SPECIAL),
  unnamedCommand: refusing(
    'after a command whose name is computed',
    EXECUTES,
    (text) => `let env start the program: env "$program" ${text}`,
  ),
  unrecognised: refusing('in a word that is not known to be plain text', SPECIAL),
  variableName: refusing(
    'in the name of a variable',
    SPECIAL,
    (text) => `make it a value: f=${text}`,
  ),
} as const;

/** Refuses a text if it makes a bad value of the word whose text around the slots is `pieces`. */
export const refusingValue = (
  where: string,
  pieces: readonly string[],
  isBad: (value: string) => boolean,
): Limit => ({ where, refuses: (text) => isBad(pieces.join(text)) });

/**
 * bash expands the word after `>&` a second time. A number names a descriptor there, and a final
 * hyphen closes one.
 */
export const duplicationLimit = (pieces: readonly string[]): Limit => ({
  where: 'after >&',
  refuses: (text) => EXPANDS.test(text) || /^\d*$|-$/.test(pieces.join(text)),
  remedy: withoutDuplication,
});

/**
 * A here-document is often the input of another shell. No text may make the delimiter of one of the
 * `lines`, which are split at their slots. Inside $(…), bash also ends the document at a line that
 * begins with the delimiter and has a closing parenthesis. dash loses a byte that is not ASCII
 * after the beginning of the delimiter.
 */
export const hereDocumentLimit = (
  delimiter: string,
  lines: readonly string[][],
  mayBeDash: boolean,
): Limit => {
  const closes = (line: string): boolean => line.startsWith(delimiter) && line.includes(')');
  const ends = (pieces: readonly string[], text: string): boolean => {
    const line = pieces.join(text);
    if (line === delimiter || (closes(line) && !closes(pieces.join('')))) return true;
    const ascii = line.slice(0, Math.max(0, line.search(/\P{ASCII}/u)));
    if (mayBeDash && /\P{ASCII}/u.test(text) && ascii !== '' && delimiter.startsWith(ascii))
      return true;
    // The other slots of the line may have other texts.
    return pieces.length > 2 && [...pieces, text].every((part) => delimiter.includes(part));
  };
  return {
    where: 'in a here-document',
    refuses: (text) => EXECUTES.test(text) || lines.some((pieces) => ends(pieces, text)),
  };
};

/** The first limit of the place, or of a script inside it, that refuses `text`. */
export const limitAgainst = (text: string, { limits, inner }: ShellContext): Limit | undefined =>
  limits.find(({ refuses }) => refuses(text)) ?? (inner && limitAgainst(text, inner));

const insideSingleQuotes = (text: string): string => text.replaceAll("'", String.raw`'\''`);

const quotedOnce = (text: string, { quoting }: ShellContext): string | null => {
  switch (quoting) {
    case 'single':
      return insideSingleQuotes(text);
    case 'double':
      // Not backslashes: in locales such as GBK, one can become part of the character before it.
      // The brackets would be a subscript after a variable in zsh.
      return /[$`\\"[]/.test(text) ? `"'${insideSingleQuotes(text)}'"` : text;
    case 'operand':
      return text.includes(' ') ? `"${text}"` : text;
    case 'pattern':
      return /[ /]|^%/.test(text) ? `"${text}"` : text;
    case 'comment':
      return SPECIAL.test(text) ? null : text;
    case 'none':
      return text;
    default:
      return SPECIAL.test(text) || QUOTED_IF[quoting].test(text)
        ? `'${insideSingleQuotes(text)}'`
        : text;
  }
};

/** The caller has checked the limits of the place. Returns null where the text must be left out. */
export const quoted = (text: string, context: ShellContext): string | null => {
  const forInner = context.inner === undefined ? text : quoted(text, context.inner);
  const result = forInner === null ? null : quotedOnce(forInner, context);
  if (result === null || context.followsVariable !== true || result.startsWith('/')) return result;
  // Quotes are text in a here-document, so there an empty expansion ends the name.
  return `${context.quoting === 'none' ? '${0+}' : '""'}${result}`;
};

const SYNTAX_OUTSIDE_QUOTES = /[$`\\"';&|<>()*?[{\n]|(?:^|\s)[#~]/;

/** Whether the shell would interpret an unquoted `text` here, other than by splitting it. */
export const holdsSyntax = (text: string, { quoting }: ShellContext): boolean => {
  if (quoting === 'single') return text.includes("'");
  if (quoting === 'comment') return text.includes('\n');
  return (quoting === 'double' ? /[$`\\"]/ : SYNTAX_OUTSIDE_QUOTES).test(text);
};
