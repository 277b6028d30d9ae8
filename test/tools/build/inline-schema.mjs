// Reads a schema and copies the definitions of shared.json into it.
//
// - `{ "$ref": "shared.json#/$defs/x" }` stands for x. Other keys beside `$ref` are merged into the
//   copy, which is how one place gives it a description of its own.
// - Among `properties`, `"...x": { "$ref": … }` stands for all properties of x.
// - A reference within the schema, `#/$defs/x`, stays a reference.
//
// Other programs read the schemas of outputs, so those must be complete in one file. If such a
// schema uses shared.json, it is written as <name>.source.json, and <name>.json is generated.
import { existsSync, readFileSync, readdirSync } from 'node:fs';

const SHARED = 'shared.json#/$defs/';

const urlOf = (file) => new URL(`../../../schemas/${file}`, import.meta.url);
const read = (file) => JSON.parse(readFileSync(urlOf(file), 'utf8'));
const isObject = (value) => typeof value === 'object' && value !== null && !Array.isArray(value);

const definitions = read('shared.json').$defs;

const merge = (base, changes) =>
  isObject(base) && isObject(changes)
    ? Object.entries(changes).reduce(
        (merged, [key, value]) => ({ ...merged, [key]: merge(base[key], value) }),
        base,
      )
    : changes;

function inline(node, file) {
  if (Array.isArray(node)) return node.map((child) => inline(child, file));
  if (!isObject(node)) return node;
  const inlined = {};
  for (const [key, value] of Object.entries(node)) {
    const child = inline(value, file);
    const added = key.startsWith('...') ? child.properties : { [key]: child };
    const twice = Object.keys(added).find((name) => Object.hasOwn(inlined, name));
    if (twice !== undefined) throw new Error(`${file}: the property ${twice} is defined twice`);
    Object.assign(inlined, added);
  }
  const { $ref, ...changes } = inlined;
  if (!$ref?.startsWith(SHARED)) return inlined;
  const name = $ref.slice(SHARED.length);
  if (!Object.hasOwn(definitions, name)) throw new Error(`${file}: shared.json lacks ${name}`);
  const copy = merge(inline(definitions[name], 'shared.json'), changes);
  // A description that was written before the reference stays the first key.
  return Object.keys(node)[0] === 'description' ? { description: '', ...copy } : copy;
}

export const schemaNames = () => [
  ...new Set(
    readdirSync(urlOf('.'))
      .filter((file) => file.endsWith('.json') && file !== 'shared.json')
      .map((file) => file.replace(/(\.source)?\.json$/, '')),
  ),
];

/** The file in which the schema is edited. */
export const sourceOf = (name) =>
  existsSync(urlOf(`${name}.source.json`)) ? `${name}.source.json` : `${name}.json`;

export const inlinedSchema = (name) => inline(read(sourceOf(name)), sourceOf(name));
