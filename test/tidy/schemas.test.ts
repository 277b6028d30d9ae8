/**
 * Checks that no structure in schemas/ is defined twice, and that no public schema changes
 * unnoticed.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { projectRoot } from './files.ts';

/**
 * Update a digest only after reviewing the schema's diff, because other programs rely on published
 * fields.
 */
const PUBLISHED: Readonly<Record<string, string>> = {
  'agent-message': '6be90d941fdd0c9294fb68253de93655eb065d68f06c10b4a9766f8304bb54d5',
  'agent-request': '6518ce46976635fd7c54981debf20764c620d99b89934ad58673f714f55c54df',
  'packed-header': '708ad0b7f8c342451a4cee25c2847cd1d17630e3bf2296b8d8974bc4d43b272c',
  report: '86548df92df80bfcbf94ee50fd4abbb098c0552767983a7c06bddfe6f52ff8f7',
  result: '3f1fd27752fd99ad30fc640971f304c31b4483b0765e554a6530b121042406cd',
  status: '11d4a88eded3ab98d75a2ccadcb4309cc3989e30e264c7de08b862c4dcbf6be1',
};

/** Shorter blocks, such as a list of strings with its limits, can be identical by coincidence. */
const BLOCK_CHARACTERS_MIN = 200;
const CONSECUTIVE_PROPERTIES_MIN = 6;

const { inlinedSchema, schemaNames, sourceOf } = (await import(
  pathToFileURL(join(projectRoot, 'test/tools/build/inline-schema.mjs')).href
)) as {
  inlinedSchema: (name: string) => unknown;
  schemaNames: () => string[];
  sourceOf: (name: string) => string;
};

const read = (file: string): string => readFileSync(join(projectRoot, 'schemas', file), 'utf8');
const sources = ['shared.json', ...schemaNames().map(sourceOf)];

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;

/** A canonical form of a block that ignores descriptions and key order. */
const shapeOf = (block: unknown): string =>
  JSON.stringify(block, (key, value: unknown) => {
    if (key === 'description' && typeof value === 'string') return undefined;
    if (!isObject(value) || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)));
  });

/**
 * Yields each sizeable schema and each sequence of consecutive properties in `node`, with its path.
 */
function* blocksOf(node: unknown, path: string): Generator<[shape: string, path: string]> {
  if (!isObject(node)) return;
  const shape = shapeOf(node);
  if ('type' in node && shape.length >= BLOCK_CHARACTERS_MIN) yield [shape, path];
  const properties = isObject(node['properties']) ? Object.entries(node['properties']) : [];
  for (let end = CONSECUTIVE_PROPERTIES_MIN; end <= properties.length; end++) {
    const run = properties.slice(end - CONSECUTIVE_PROPERTIES_MIN, end);
    yield [shapeOf(run), `${path}: ${run.map(([name]) => name).join(', ')}`];
  }
  for (const [key, child] of Object.entries(node)) yield* blocksOf(child, `${path}/${key}`);
}

test('the published schemas match their approved checksums', () => {
  const { files } = JSON.parse(read('../package.json')) as { files: string[] };
  const names = files.flatMap((each) => /^schemas\/\{?([^}]+)\}?\.json$/.exec(each)?.[1] ?? []);
  const digests = names
    .flatMap((list) => list.split(','))
    .map((name) => [
      name,
      createHash('sha256')
        .update(read(`${name}.json`))
        .digest('hex'),
    ]);
  assert.deepEqual(Object.fromEntries(digests), PUBLISHED);
});

test('a generated schema agrees with its source (npm run generate -- --publish)', () => {
  const generated = schemaNames().filter((name) => sourceOf(name) !== `${name}.json`);
  for (const name of new Set([...generated, ...Object.keys(PUBLISHED)]))
    assert.deepEqual(JSON.parse(read(`${name}.json`)), inlinedSchema(name), name);
});

test('no large schema block is duplicated (move it to schemas/shared.json)', () => {
  const places = new Map<string, string[]>();
  for (const file of sources)
    for (const [shape, path] of blocksOf(JSON.parse(read(file)), file))
      places.set(shape, [...(places.get(shape) ?? []), path]);
  assert.ok(places.size > sources.length, 'the blocks are found');
  assert.deepEqual(
    [...places.values()].filter((paths) => paths.length > 1),
    [],
  );
});

test('every shared definition is used', () => {
  const { $defs } = JSON.parse(read('shared.json')) as { $defs: object };
  const text = sources.map(read).join('');
  assert.deepEqual(
    Object.keys($defs).filter((name) => !text.includes(`"shared.json#/$defs/${name}"`)),
    [],
  );
});
