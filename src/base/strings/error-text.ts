/** Formats and truncates error messages, so that they fit in any record that masters exchange. */
export const TEXT_CHARACTERS_MAX = 512;

/** NUL becomes '?', line breaks become a space, the rest is cut to 512 characters. */
export const boundedText = (text: string): string => {
  const cut = text
    .replaceAll('\0', '?')
    .replaceAll(/[\r\n]+/g, ' ')
    .slice(0, TEXT_CHARACTERS_MAX);
  // Drop a split surrogate pair, which UTF-8 cannot encode.
  return /[\uD800-\uDBFF]$/.test(cut) ? cut.slice(0, -1) : cut;
};

const LINE_CHARACTERS_MAX = 200;

// eslint-disable-next-line no-control-regex
const COLOUR = /\u001b(?:\[[\d;:]*[mK]|\(B)/g;

export const withoutColours = (text: string): string => text.replaceAll(COLOUR, '');

/** Whether `lastLine` may have cut this line. It drops one more character to keep a pair whole. */
export const mayBeCut = (line: string): boolean => line.length >= LINE_CHARACTERS_MAX - 1;

/** The last non-blank line without its colours, cut to 200 characters; '' if there is none. */
export const lastLine = (text: string, charactersMax = LINE_CHARACTERS_MAX): string => {
  const whole = withoutColours(text).trimEnd();
  const start = Math.max(whole.lastIndexOf('\n'), whole.lastIndexOf('\r')) + 1;
  const cut = whole.slice(start, start + charactersMax).replaceAll('\0', '?');
  return /[\uD800-\uDBFF]$/.test(cut) ? cut.slice(0, -1) : cut;
};

/**
 * Appends `suffix` to `text`. If the result would exceed TEXT_CHARACTERS_MAX, `text` is truncated
 * to make room.
 */
export const boundedWithSuffix = (text: string, suffix: string): string => {
  const whole = boundedText(text) + suffix;
  if (whole.length <= TEXT_CHARACTERS_MAX) return boundedText(whole);
  const room = Math.max(0, TEXT_CHARACTERS_MAX - suffix.length - 1);
  return boundedText(`${boundedText(text.slice(0, room))}…${suffix}`);
};

/** The length of `text` in JSON, without the quotation marks. */
const jsonBytes = (text: string): number => Buffer.byteLength(JSON.stringify(text)) - 2;
const ELLIPSIS = '…';

/**
 * Truncates `text` to at most `bytesMax` bytes when encoded as JSON. `kept` selects the part to
 * preserve; for paths, the end is more informative.
 */
export const truncateToJsonBytes = (
  text: string,
  bytesMax: number,
  kept: 'beginning' | 'end',
): string => {
  const clean = text.replaceAll('\0', '?');
  if (clean.length <= bytesMax && jsonBytes(clean) <= bytesMax) return clean;
  const isEnd = kept === 'end';
  const characters = [...(isEnd ? clean.slice(-bytesMax) : clean.slice(0, bytesMax))];
  let room = bytesMax - Buffer.byteLength(ELLIPSIS);
  let count = 0;
  while (count < characters.length) {
    room -= jsonBytes(characters.at(isEnd ? -1 - count : count) ?? '');
    if (room < 0) break;
    count += 1;
  }
  const part = isEnd ? characters.slice(characters.length - count) : characters.slice(0, count);
  return isEnd ? `${ELLIPSIS}${part.join('')}` : `${part.join('')}${ELLIPSIS}`;
};

const UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
] as const;

/** Writes the exact value of an option, as users type it: 2h, 90m. Otherwise, use `durationText`. */
export const formatCompactDuration = (ms: number): string => {
  const unit = UNITS.find(([, length]) => ms > 0 && ms % length === 0);
  return unit === undefined ? `${ms / 1000}s` : `${ms / unit[1]}${unit[0]}`;
};

/**
 * The advice appended to the message about a batch job that exceeded its memory limit. `why` shows
 * it as the remedy.
 */
export const MEMORY_REMEDY =
  'submit again with a --memory-per-item large enough for an item, or ' +
  'raise your own memory option if you passed one';

/**
 * The message for a batch job that exceeded its memory limit. It must end with MEMORY_REMEDY: the
 * status JSON has no separate field for this cause, so `isOutOfMemoryMessage` recognizes it by that
 * suffix.
 */
export const outOfMemoryMessage = (id: string, system: string): string =>
  `batch job ${id} exceeded its memory limit in ${system}; ${MEMORY_REMEDY}`;

export const isOutOfMemoryMessage = (message: string): boolean => message.endsWith(MEMORY_REMEDY);

export const withoutMemoryRemedy = (text: string): string => text.replace(`; ${MEMORY_REMEDY}`, '');
