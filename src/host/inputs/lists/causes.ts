/** Guesses from its text why a line of a list names no file, as a hint for the user. */

const CAUSES: readonly (readonly [RegExp, string])[] = [
  [/^(["'`]).*\1$/, 'quotes count as part of the name: leave them out'],
  [/^~/, 'only a shell expands "~": use the full path'],
  [/^(?:#|\/\/|%|--)/, 'a list has no comments: leave the line out'],
  [/^[a-z]+:\/\//i, 'this is a URL: use a path'],
  [/[\t,;|]/, 'for a table with several columns pass --table instead of --input'],
  [/\$[{(\w]/, 'only a shell expands variables: use the full path'],
  [/[*?]/, 'patterns are not expanded: pass the directory and --include'],
  [/\\/, 'a backslash counts as part of the name'],
  [
    /^(?:(?:file|path|input|case|item)[ _-]?(?:name|path|file)?s?|names?|location)$/i,
    'if this is a header, leave it out or pass --table instead of --input',
  ],
  [/^[^/.]+$/, 'for lines that are values and not paths pass --each-line instead of --input'],
];

/** Returns '' if no pattern matches. */
export const causeOf = (line: string): string =>
  CAUSES.find(([pattern]) => pattern.test(line.trim()))?.[1] ?? '';
