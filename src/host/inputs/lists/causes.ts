/** Guesses from its text why a line of a list names no file, as a hint for the user. */

const CAUSES: readonly (readonly [RegExp, string])[] = [
  [/^(["'`]).*\1$/, 'quotes count as part of the name: leave them out'],
  [/^~/, 'only a shell knows "~": write the whole path'],
  [/^(?:#|\/\/|%|--)/, 'a list has no comments: leave the line out'],
  [/^[a-z]+:\/\//i, 'this is an address: write a path'],
  [/[\t,;|]/, 'for a table with several columns give --table instead of --input'],
  [/\$[{(\w]/, 'only a shell knows variables: write the whole path'],
  [/[*?]/, 'patterns are not expanded: give the directory and --include'],
  [/\\/, 'a backslash counts as part of the name'],
  [
    /^(?:(?:file|path|input|case|item)[ _-]?(?:name|path|file)?s?|names?|location)$/i,
    'if this is a header, leave it out or give --table instead of --input',
  ],
  [/^[^/.]+$/, 'for lines that are values and not paths give --each-line instead of --input'],
];

/** Returns '' if no pattern matches. */
export const causeOf = (line: string): string =>
  CAUSES.find(([pattern]) => pattern.test(line.trim()))?.[1] ?? '';
