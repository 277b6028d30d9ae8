/**
 * Recognizes braces that belong to another language, such as awk or Perl, so that they are not
 * reported as mistyped placeholders. This affects only warnings: a column name in braces is always
 * expanded.
 */

/**
 * Describes one use of braces in another language. All the patterns that are present must match.
 * They are applied to the command's arguments, joined by newlines.
 */
interface Syntax {
  /** Matches the program's name, which may occur anywhere before the braces. */
  readonly program?: RegExp;
  /** `before`, `word` and `after` match the text before, inside and after the braces. */
  readonly before?: RegExp;
  readonly word?: RegExp;
  readonly after?: RegExp;
}

/** Bounds the time that the patterns take on a long script. */
const CONTEXT_CHARACTERS = 400;

const COUNT = /^\d+$/;

const SYNTAXES: readonly Syntax[] = [
  // Perl: $h{x}, $h{a}{b}, $r->{x}, $+{x}, q{x} and s{a}{b}.
  {
    program: /\bperl/,
    before: /(?:[$@%](?:\w+|\+)|->|[\s;(=~](?:q[qwr]?|[msy]|tr))(?:\{[^{}]*\}|\[[^\]]*\])*$/,
  },
  // LaTeX: \emph{x} and \frac{a}{b}. Most names that start with n or t are excluded, because a
  // backslash before those letters is usually a printf escape.
  { before: /\\(?:[a-mo-su-zA-Z]|new|text|title)[a-zA-Z]*\*?(?:\{[^{}]*\}|\[[^\]]*\])*$/ },
  // curl and rpm: %{size}. Ruby: #{x}. Git: @{u} and ^{tree}.
  { before: /(?:%|\bruby\b.*#|\bgit\b.*[@^])$/s },
  // Templates: {{x}}.
  { before: /(?:^|[^\w$])\{$/, after: /^\}/ },
  // A statement of awk or Perl.
  {
    program: /awk\b|\bperl/,
    word: /^(?:printf?|say|next|nextfile|last|exit|getline|delete|break|continue|return|chomp)\b/,
  },
  // A sed command that follows an address.
  { program: /\bsed\b/, before: /[\s'";,](?:\/[^/]*\/|\d+) ?!?$/, word: /^[dDgGhHnNpPqQx]$/ },
  // An object constructor at the start of a jq filter.
  { program: /\b[jy]q\b/, before: /(?:q(?:\s-[\w-]+)*\s'?|[|([]\s*)$/, word: /^\D/ },
  // A field in a Python f-string or R's glue(), and (next entry) in str.format.
  { before: /(?:[(=,+[ ]r?fr?|\bglue\()(?:\\?"[^"\n]*|'[^'\n]*)$/, word: /^\D/ },
  { after: /^[^"'\n]*["']\.format\(/ },
  // A block in R or JavaScript.
  { before: /\b(?:function|if|for|while) ?\([^{}\n]*\) ?$|\} ?else ?$/ },
  // A repetition in a regular expression: [0-9]{2}, \d{2}, and grep -E 'A{2}'.
  { before: /(?:[\])\\]|\\[a-zA-Z])$/, word: COUNT },
  { before: /\b(?:z?grep|sed)\s(?:-\w+\s)*-\w*[EPr]\w*\s(?:-\w+\s)*[^\s]*[\w.]$/, word: COUNT },
  {
    program: /awk\b|\bperl/,
    before: /[\s'~!(][ms]?\/[^/\s]*[\w.]$/,
    word: COUNT,
    after: /^[^\s]*\//,
  },
];

/**
 * Returns the words in braces that may be meant as placeholders. Braces after `$` are shell syntax,
 * and are skipped.
 */
export const possiblePlaceholders = (command: readonly string[]): string[] => {
  const line = command.join('\n');
  return [...line.matchAll(/(?<!\$)\{([^{}\n]+)\}/g)].flatMap(
    ({ 0: text, 1: word = '', index }) => {
      const before = line.slice(Math.max(0, index - CONTEXT_CHARACTERS), index);
      const after = line.slice(index + text.length, index + text.length + CONTEXT_CHARACTERS);
      const fits = (syntax: Syntax): boolean =>
        (syntax.word?.test(word) ?? true) &&
        (syntax.after?.test(after) ?? true) &&
        (syntax.before?.test(before) ?? true) &&
        (syntax.program?.test(line.slice(0, index)) ?? true);
      return SYNTAXES.some(fits) ? [] : [word];
    },
  );
};
