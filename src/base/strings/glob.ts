/**
 * Matches shell patterns. No regular expression here contains a star, because with k stars a near
 * miss would take time proportional to the k-th power of the name's length.
 */
export type Matcher = (name: string) => boolean;

/**
 * A run of stars, a bracket expression, or one character, which may be escaped. The first member of
 * a bracket expression may be a closing bracket.
 */
const TOKEN = /\*+|\[[!^]?(?:\\.|[^\\])(?:\\.|[^\\\]])*\]|\\?./gsu;

/** `token` is one character, which may be escaped. */
const literalOf = (token: string): string =>
  String.raw`\u{${token
    .replace(/^\\(?=.)/s, '')
    .codePointAt(0)
    ?.toString(16)}}`;

const sourceOf = (token: string): string => {
  if (token === '?') return '.';
  const [, negation, members] = /^\[([!^]?)(.+)\]$/su.exec(token) ?? [];
  if (members === undefined) return literalOf(token);
  return `[${negation === '' ? '' : '^'}${members.replaceAll(/\\.|[^-]/gsu, literalOf)}]`;
};

/** Splits a pattern at each separator that is neither escaped nor in brackets. */
export const splitGlob = (glob: string, separator: string): string[] => {
  const parts: string[] = [];
  let start = 0;
  for (const { 0: token, index } of glob.matchAll(TOKEN))
    if (token === separator) {
      parts.push(glob.slice(start, index));
      start = index + 1;
    }
  return [...parts, glob.slice(start)];
};

/** The expressions for the text between the stars. The outer ones are anchored. */
const piecesOf = (glob: string): RegExp[] => {
  const sources: string[] = [];
  let source = '^';
  for (const [token] of glob.matchAll(TOKEN))
    if (token.startsWith('*')) {
      sources.push(source);
      source = '';
    } else source += sourceOf(token);
  return [...sources, `${source}$`].map((each) => new RegExp(each, 'gsu'));
};

/**
 * Returns null if the pattern is invalid or too long to compile. As in a shell's `case`, `*` also
 * matches slashes and leading dots.
 */
export const globMatcher = (glob: string): Matcher | null => {
  let pieces: RegExp[];
  try {
    pieces = piecesOf(glob);
    // V8 reports an oversized expression only at its first use.
    for (const piece of pieces) piece.test('\u0100');
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
  // A piece has a fixed length, so its leftmost match leaves the most room for the others.
  return (name) => {
    let at = 0;
    return pieces.every((piece) => {
      piece.lastIndex = at;
      const isFound = piece.test(name);
      at = piece.lastIndex;
      return isFound;
    });
  };
};
