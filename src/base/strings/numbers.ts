/**
 * Shortens numbers without changing their magnitude. Plain truncation would turn 5.66e-13 into
 * "5.66…".
 */
const NUMBER = /^([-+]?)(?=\.?\d)(\d*)\.?(\d*)(?:e([-+]?\d{1,4}))?$/i;
const WITH_EXPONENT = /(?<![\w.])[-+]?\d+\.?\d*e[-+]?\d+(?!\w)/gi;

/**
 * Shortens a number to at most `width` characters, using an exponent if necessary. Returns null if
 * `text` is not a number.
 */
export const shortNumber = (text: string, width: number): string | null => {
  const [number, sign = '', whole = '', fraction = '', power] = NUMBER.exec(text) ?? [];
  if (number === undefined) return null;
  if (text.length <= width) return text;
  const kept = text.slice(0, width - 1);
  const digits = whole + fraction;
  const firstSignificant = digits.search(/[1-9]/);
  const showsMagnitude = power === undefined && /\.\d/.test(kept) && /[1-9]\.?\d/.test(kept);
  if (showsMagnitude || firstSignificant < 0) return `${kept}…`;
  const exponent = `e${whole.length - firstSignificant - 1 + Number(power ?? 0)}`;
  const mantissa =
    `${sign}${digits[firstSignificant]}.${digits.slice(firstSignificant + 1)}`.replace(
      /\.?0*$/,
      '',
    );
  const room = width - exponent.length;
  if (mantissa.length <= room) return mantissa + exponent;
  const cut = mantissa.slice(0, Math.max(0, room - 1)).replace(/\.$/, '');
  return /\d/.test(cut) ? `${cut}…${exponent}` : '…';
};

/**
 * The first `length` characters of `text`. If that would split a number with an exponent, the whole
 * number is dropped.
 */
export const beginningOf = (text: string, length: number): string => {
  for (const { index, 0: number } of text.slice(0, 2 * length + 64).matchAll(WITH_EXPONENT))
    if (index < length && length < index + number.length) return text.slice(0, index);
  return text.slice(0, length);
};
