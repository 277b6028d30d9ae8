/** Reads the fields of a line that is a JSON object, without rounding its numbers. */
import type { ItemResult, ResultField } from './item-result.ts';

/**
 * Matches a JSON string or number, including the NaN, -Infinity, nan and +Inf that programs often
 * print. A string's closing quote is optional, so that an unterminated string is consumed in one
 * match instead of being rescanned from every escaped quote.
 */
const SCALAR =
  /"[^"\\]*(?:\\.[^"\\]*)*"?|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?|[-+]?(?:nan|inf(?:inity)?)/gi;
/**
 * Nested objects are flattened into fields with dotted names, such as "a.b". An object whose own
 * name reaches this length is kept as one JSON field instead, because each of its fields would
 * repeat that name.
 */
const PREFIX_CHARACTERS_MAX = 200;

/**
 * A JSON value in which every string and key is prefixed with 's', and every number is a string
 * prefixed with 'n'. This makes `JSON.parse` preserve all digits and the order of keys, and
 * neutralizes keys such as `__proto__`.
 */
type Tagged = string | boolean | null | Tagged[] | TaggedObject;
interface TaggedObject {
  readonly [key: string]: Tagged;
}

const tagScalar = (token: string): string =>
  token.startsWith('"') ? `"s${token.slice(1)}` : `"n${token}"`;

const entriesOf = (object: TaggedObject): [string, Tagged][] =>
  Object.entries(object).map(([key, value]) => {
    if (!key.startsWith('s'))
      throw new SyntaxError('a JSON object key must be a string, not a number');
    return [key.slice(1), value];
  });

const scalarJsonOf = (value: string | boolean | null): string => {
  if (typeof value !== 'string') return String(value);
  // JSON has no NaN or Infinity, so they become strings.
  return /^n-?\d/.test(value) ? value.slice(1) : JSON.stringify(value.slice(1));
};

/** Iterative, because deeply nested input could overflow the stack. */
const jsonOf = (whole: Tagged): string => {
  let json = '';
  const pending: (string | { readonly value: Tagged })[] = [{ value: whole }];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    if (typeof next === 'string') json += next;
    else if (next.value === null || typeof next.value !== 'object')
      json += scalarJsonOf(next.value);
    else {
      const { value } = next;
      const members = Array.isArray(value)
        ? value.map((each) => ['', each] as const)
        : entriesOf(value).map(([key, each]) => [`${JSON.stringify(key)}:`, each] as const);
      json += Array.isArray(value) ? '[' : '{';
      pending.push(Array.isArray(value) ? ']' : '}');
      for (const [at, [label, each]] of [...members.entries()].reverse())
        pending.push({ value: each }, at === 0 ? label : `,${label}`);
    }
  }
  return json;
};

const textOf = (value: Tagged): string =>
  typeof value === 'string' ? value.slice(1) : value === null ? '' : jsonOf(value);

const hasMembers = (value: Tagged): value is TaggedObject =>
  typeof value === 'object' &&
  value !== null &&
  !Array.isArray(value) &&
  Object.keys(value).length > 0;

/** Adds the flattened fields of `object` to `found`, with `prefix` before each name. */
const collect = (object: TaggedObject, prefix: string, found: Map<string, ResultField>): void => {
  for (const [key, value] of entriesOf(object)) {
    const path = `${prefix}${key}`;
    if (hasMembers(value) && path.length < PREFIX_CHARACTERS_MAX) {
      collect(value, `${path}.`, found);
      continue;
    }
    // Add a suffix to duplicate names. For example, {"a.b": 1} and {"a": {"b": 2}} both yield
    // "a.b".
    let name = path;
    for (let count = 2; found.has(name); count++) name = `${path}~${count}`;
    found.set(name, { name, text: textOf(value), json: jsonOf(value) });
  }
};

/** Empty unless the whole line is a JSON object. If a key is repeated, the last value wins. */
export const fieldsOf = (line: string): ResultField[] => {
  if (!line.trimStart().startsWith('{')) return [];
  const found = new Map<string, ResultField>();
  try {
    collect(JSON.parse(line.replaceAll(SCALAR, tagScalar)) as TaggedObject, '', found);
  } catch (error) {
    if (error instanceof SyntaxError) return [];
    throw error;
  }
  return [...found.values()];
};

/** The names of all fields, in the order of their first occurrence. */
export const fieldNamesOf = (
  results: readonly { readonly fields?: readonly ResultField[] }[],
): string[] => {
  const names = new Set<string>();
  for (const { fields = [] } of results) for (const { name } of fields) names.add(name);
  return [...names];
};

/**
 * Whether the last line yielded no fields even though it looks like a JSON object or was truncated.
 */
export const hasUnreadFields = ({ fields = [], lastLine, stdoutBytes }: ItemResult): boolean =>
  fields.length === 0 && stdoutBytes !== 0 && /^\s*\{\s*[^\s}]|^\u2026/.test(lastLine);
