/**
 * Checks untrusted JSON text for problems that JSON.parse accepts, such as deep nesting and
 * duplicate keys. The checks run in linear time and without recursion.
 */
/** The maximum nesting depth of objects and arrays in a message or record. */
export const JSON_DEPTH_MAX = 32;

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
/** `[` and `{` differ only in this bit, as do `]` and `}`. */
const CURLY_BIT = 0x20;
const OPENING = 0x7b;
const CLOSING = 0x7d;
/**
 * Matches the escapes \ud800 to \udfff. JSON.stringify writes valid surrogate pairs unescaped, so
 * such an escape is treated as a lone surrogate.
 */
const SURROGATE_ESCAPE = /u[dD][89a-fA-F]/y;

/** The index of the closing quote, text.length if there is none, or -1 for a lone surrogate. */
const endOfString = (text: string, start: number): number => {
  let index = start + 1;
  while (index < text.length) {
    const code = text.charCodeAt(index);
    if (code === QUOTE) return index;
    if (code === BACKSLASH) {
      SURROGATE_ESCAPE.lastIndex = index + 1;
      if (SURROGATE_ESCAPE.test(text)) return -1;
      index += 1;
    }
    index += 1;
  }
  return text.length;
};

/** Why the text must not be parsed, or null. */
export const whyUnparsable = (text: string): string | null => {
  let depth = 0;
  for (let index = 0; index < text.length; index += 1) {
    const code = text.charCodeAt(index);
    if (code === QUOTE) {
      index = endOfString(text, index);
      if (index < 0) return 'lone surrogate';
    } else if ((code | CURLY_BIT) === OPENING) {
      depth += 1;
      if (depth > JSON_DEPTH_MAX)
        return `the request's JSON is nested deeper than ${JSON_DEPTH_MAX} levels`;
    } else if ((code | CURLY_BIT) === CLOSING) depth -= 1;
  }
  // Reject the key `__proto__`, which could pollute a prototype. A substring search is enough:
  // between unescaped quotes and before a colon, that text can only be a key.
  return text.includes('"__proto__":') ? 'key __proto__' : null;
};

const COLON = 0x3a;
const SPACES = /[ \t\r\n]*/y;

/**
 * Returns a key that occurs twice in one object of valid JSON text, or null. This check is
 * unnecessary for text that is verified to round-trip through JSON.stringify.
 */
export const repeatedKey = (text: string): string | null => {
  const objects: Set<string>[] = [];
  for (let index = 0; index < text.length; index += 1) {
    const code = text.charCodeAt(index);
    if (code === QUOTE) {
      const end = endOfString(text, index);
      if (end < 0) return null;
      SPACES.lastIndex = end + 1;
      SPACES.test(text);
      if (text.charCodeAt(SPACES.lastIndex) === COLON) {
        const written = text.slice(index + 1, end);
        const key = written.includes('\\') ? (JSON.parse(`"${written}"`) as string) : written;
        const keys = objects.at(-1);
        if (keys?.has(key) === true) return key;
        keys?.add(key);
      }
      index = end;
    } else if ((code | CURLY_BIT) === OPENING) objects.push(new Set());
    else if ((code | CURLY_BIT) === CLOSING) objects.pop();
  }
  return null;
};
