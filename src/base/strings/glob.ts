/**
 * Matches shell patterns. No regular expression here contains a star, because with k stars a near
 * miss would take time proportional to the k-th power of the name's length.
 */
export type Matcher = (name: string) => boolean;

/** A run of stars, a bracket expression, or one character, which may be escaped. */
const TOKEN = /\*+|\[[!^]?[^\]]+\]|\\?./gsu;

const sourceOf = (token: string): string => {
  if (token === '?') return '.';
  if (token.length > 2 && token.startsWith('[')) return token.replace(/^\[!/, '[^');
  return token.replace(/^\\(?=.)/s, '').replace(/[\\^$.*+?()[\]{}|]/, String.raw`\$&`);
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
