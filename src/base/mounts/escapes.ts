/**
 * Decodes the octal escapes that the kernel's mount table uses for spaces, backslashes, '#' and, in
 * option values, commas. Split a line into fields before decoding it.
 */
export const decodeMountEscapes = (text: string): string =>
  text.replaceAll(/\\([0-7]{3})/g, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 8)),
  );
