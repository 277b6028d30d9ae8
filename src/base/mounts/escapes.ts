/**
 * Decodes the octal escapes in which the kernel lists spaces, backslashes, '#' and, in option
 * values, commas. Split a text into its fields before decoding it.
 */
export const unescaped = (text: string): string =>
  text.replaceAll(/\\([0-7]{3})/g, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 8)),
  );
