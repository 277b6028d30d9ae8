/** Flattens JSON values and JSON schemas into field paths and their types. */

/**
 * Maps each field path to its types. Null does not count as a type, so a field that is always null
 * has an empty set.
 */
export type Fields = Map<string, Set<string>>;

const add = (fields: Fields, path: string, type: string): void => {
  const types = fields.get(path) ?? new Set();
  if (type !== 'null') types.add(type);
  fields.set(path, types);
};

/** Adds the fields of `value`, which is found at `path`. All elements of a list share one path. */
export const addValue = (fields: Fields, path: string, value: unknown): void => {
  add(fields, path, value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value);
  if (Array.isArray(value)) for (const element of value) addValue(fields, `${path}[]`, element);
  else if (typeof value === 'object' && value !== null)
    for (const [name, field] of Object.entries(value)) addValue(fields, `${path}.${name}`, field);
};

export interface Schema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly discriminator?: { readonly propertyName: string };
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
}

/** Adds the fields that a schema allows. Each kind of message has a path of its own. */
export const addSchema = (fields: Fields, path: string, schema: Schema, root = schema): void => {
  const below = (at: string, part: Schema | undefined): void => {
    if (part !== undefined) addSchema(fields, at, part, root);
  };
  add(fields, path, 'null');
  if (schema.$ref !== undefined) below(path, root.$defs?.[schema.$ref.replace('#/$defs/', '')]);
  for (const type of [schema.type ?? []].flat())
    add(fields, path, type === 'integer' ? 'number' : type);
  for (const value of schema.enum ?? ('const' in schema ? [schema.const] : []))
    addValue(fields, path, value);
  for (const part of [...(schema.anyOf ?? []), ...(schema.oneOf ?? [])]) {
    const kind = part.properties?.[schema.discriminator?.propertyName ?? '']?.const;
    below(typeof kind === 'string' ? `${path}(${kind})` : path, part);
  }
  below(`${path}[]`, schema.items);
  for (const [name, part] of Object.entries(schema.properties ?? {}))
    below(`${path}.${name}`, part);
};

/**
 * Describes the released fields that are now missing or have different types. Each row of
 * `released` is a path followed by its types.
 */
export const brokenFields = (released: readonly string[][], today: Fields): string[] =>
  released.flatMap(([path = '', ...types]) => {
    const found = today.get(path);
    if (found === undefined) return [`${path} is missing`];
    const now = [...found].toSorted().join(' ');
    const before = types.join(' ');
    return before === '' || now === before ? [] : [`${path}: ${now || 'null'}, not ${before}`];
  });
