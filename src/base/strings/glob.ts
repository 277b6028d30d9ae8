/** As in a shell's `case`, `*` also matches slashes and leading dots. */
export const globExpression = (glob: string): RegExp | null => {
  const source = glob.replaceAll(/\*+|\?|\[[!^]?[^\]]+\]|\\?./gsu, (part) => {
    if (part.startsWith('*')) return '.*';
    if (part === '?') return '.';
    if (part.length > 2 && part.startsWith('[')) return part.replace(/^\[!/, '[^');
    return part.replace(/^\\(?=.)/s, '').replace(/[\\^$.*+?()[\]{}|]/, String.raw`\$&`);
  });
  try {
    return new RegExp(`^${source}$`, 'su');
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
};
