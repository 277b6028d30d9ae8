/** Measures text in terminal columns and fits it to a width, including non-Latin text. */
// Avoid string-width 7: it creates an Intl.Segmenter on import, which slows down every startup.
import stringWidth from 'string-width';
import { beginningOf, shortNumber } from './numbers.ts';

/** A column never shrinks below this width, even if the line then does not fit. */
const WIDTH_MIN = 8;

/**
 * The number of terminal cells that the text occupies. Combining marks are stripped first, because
 * string-width recognizes only the Latin ones.
 */
export const displayWidthOf = (text: string): number =>
  /^[ -~]*$/.test(text) ? text.length : stringWidth(text.replaceAll(/\p{Mn}/gu, ''));

/** Pads or truncates the text to exactly `width` cells. */
export const fit = (text: string, width: number): string => {
  if (width < 1) return '';
  if (displayWidthOf(text) <= width) return text + ' '.repeat(width - displayWidthOf(text));
  const number = shortNumber(text, width);
  if (number !== null) return number.padEnd(width);
  let kept = '';
  for (const character of text) {
    if (displayWidthOf(kept + character) > width - 1) break;
    kept += character;
  }
  kept = beginningOf(text, kept.length);
  return `${kept}…${' '.repeat(width - 1 - displayWidthOf(kept))}`;
};

/** Shrinks the widest columns until their total fits into `room`. */
export const shrinkColumns = (widths: readonly number[], room: number): number[] => {
  const fitting = [...widths];
  const total = (): number => fitting.reduce((sum, width) => sum + width, 0);
  while (total() > room) {
    const widest = Math.max(...fitting);
    if (widest <= WIDTH_MIN) break;
    const secondWidest = Math.max(WIDTH_MIN, ...fitting.filter((width) => width < widest));
    const widestCount = fitting.filter((width) => width === widest).length;
    const width = Math.max(secondWidest, widest - Math.ceil((total() - room) / widestCount));
    for (const [index, each] of fitting.entries()) if (each === widest) fitting[index] = width;
  }
  return fitting;
};
