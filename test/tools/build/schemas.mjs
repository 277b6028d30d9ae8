// Compiles every schemas/*.json into src/base/records/generated/<name>.ts: the record's type and its
// validator, ahead of time, so that no schema compiler is loaded at run time. <name>.validator has
// the same validator as a function declaration, which bundle.mjs links into the cached bundles.
//
// With --publish, it also writes <name>.json for each <name>.source.json (see inline-schema.mjs). A build
// does not, so that a change of shared.json never changes an output's schema as a side effect.
import { createHash } from 'node:crypto';
import {
  readFileSync,
  readdirSync,
  writeFileSync,
  mkdirSync,
  existsSync,
  rmSync,
  unlinkSync,
} from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { createContext, runInContext } from 'node:vm';
import { Ajv2020 } from 'ajv/dist/2020.js';
import standaloneCode from 'ajv/dist/standalone/index.js';
import { transformSync } from 'esbuild';
import { compile } from 'json-schema-to-typescript';
import { format, resolveConfig } from 'prettier';
import { inlinedSchema, schemaNames, sourceOf } from './inline-schema.mjs';

const schemaDirectory = fileURLToPath(new URL('../../../schemas/', import.meta.url));
const outputDirectory = fileURLToPath(
  new URL('../../../src/base/records/generated/', import.meta.url),
);

const pascal = (name) => name.replaceAll(/(^|-)([a-z0-9])/g, (_, __, c) => c.toUpperCase());

// Every hole that matters for a wire format is closed: unknown keywords, implied types, tuples and
// required-without-property are errors, and inherited properties do not satisfy `required`.
const makeAjv = () =>
  new Ajv2020({
    strict: true,
    strictTypes: true,
    strictTuples: true,
    strictRequired: true,
    ownProperties: true,
    discriminator: true,
    allErrors: false,
    // One function for each shared definition makes the code shorter, and so each start quicker.
    inlineRefs: false,
    code: { source: true },
  });

/** additionalProperties: false everywhere except where a schema says "$comment": "opaque". */
function assertClosed(node, path) {
  if (Array.isArray(node)) return node.forEach((child, i) => assertClosed(child, `${path}/${i}`));
  if (typeof node !== 'object' || node === null) return;
  if (node.format !== undefined || node.maxLength !== undefined || node.minLength !== undefined)
    throw new Error(`${path}: use a bounded pattern instead of format/minLength/maxLength`);
  if (node.type === 'object' && node.$comment !== 'opaque') {
    // A tagged union is closed by its branches, each of which is checked below.
    const closed =
      node.additionalProperties === false ||
      typeof node.additionalProperties === 'object' ||
      (node.discriminator !== undefined && node.oneOf !== undefined);
    if (!closed) throw new Error(`${path}: object without additionalProperties: false`);
  }
  for (const [key, child] of Object.entries(node)) assertClosed(child, `${path}/${key}`);
}

/** The RecordKind of a record or message, which is written in the version that `$id` names. */
function kindOf(name, { $id }) {
  const typeName = pascal(name);
  const constant = name.toUpperCase().replaceAll('-', '_');
  return `
import type { RecordKind } from '../envelope.ts';
export const ${constant}: RecordKind<${typeName}> = { schema: '${$id}', is: is${typeName}, why: why${typeName} };
`;
}

/** A validator may hold its schema. A property named "description" has an object as its value, and stays. */
const withoutDescriptions = (schema) =>
  JSON.parse(JSON.stringify(schema), (key, value) =>
    key === 'description' && typeof value === 'string' ? undefined : value,
  );

/** The fields of Ajv's errors that nobody reads. They are nearly half of a validator's code. */
const UNREAD_FIELDS = /,schemaPath:"[^"]*",keyword:"[^"]*",params:\{.*?\}(?=,message:)/g;

/** How Ajv tests whether an object of more than eight properties may have a key. */
const PROPERTY_LOOKUP = /func\d+\.call\((schema\d+[^,]*\.properties), (key\d+)\)/g;

/**
 * Compares each key with the names of the properties, as Ajv does for smaller objects. Nothing else
 * refers to most schemas, so esbuild can then drop them, and a run need not build them in memory.
 */
function withoutPropertyLookups(code) {
  const context = createContext({ module: {} });
  runInContext(code, context);
  return code.replaceAll(PROPERTY_LOOKUP, (_, properties, key) => {
    const names = Object.keys(runInContext(properties, context));
    return `(${names.map((name) => `${key} === ${JSON.stringify(name)}`).join(' || ')})`;
  });
}

/** Ajv's standalone module for the schema. */
function validatorOf(name, schema) {
  assertClosed(schema, name);
  const ajv = makeAjv();
  const code = standaloneCode(ajv, ajv.compile(withoutDescriptions(schema)));
  if (/require\(/.test(code)) throw new Error(`${name}: validator needs a run-time import`);
  return transformSync(withoutPropertyLookups(code).replaceAll(UNREAD_FIELDS, ''), {
    minify: true,
    treeShaking: true,
    format: 'cjs',
    lineLimit: 120,
  }).code;
}

const loaderOf = (name) => `load${pascal(name)}Validator`;

async function moduleOf(name, schema, code) {
  const typeName = pascal(name);
  const types = await compile(structuredClone(schema), typeName, {
    additionalProperties: false,
    bannerComment: '',
    format: false,
    ignoreMinAndMaxItems: true,
  });
  return `// @ts-nocheck
/* eslint-disable */
import { lazyValidator } from '../lazy-validator.ts';

${types.trim()}

const validator = /* @__PURE__ */ lazyValidator(
  typeof VALIDATORS_ARE_LINKED === 'undefined'
    ? ${JSON.stringify(code)}
    : (module) => ${loaderOf(name)}(module),
);

/** Whether \`value\` matches the schema of ${typeName}. */
export const is${typeName} = (value: unknown): value is ${typeName} =>
  validator()(value) as boolean;

/** Why the last call of is${typeName} said no: JSON path and reason, or "". */
export const why${typeName} = (): string => {
  const first = validator().errors?.[0];
  return first ? \`\${first.instancePath || '/'} \${first.message ?? ''}\` : '';
};
${kindOf(name, schema)}`;
}

/** The header holds a digest of all that the output depends on, so that a build skips unchanged files. */
function headerOf(name, schema) {
  const hash = createHash('sha256').update(JSON.stringify(schema));
  for (const file of ['schemas.mjs', '../../../package.json'])
    hash.update(readFileSync(new URL(file, import.meta.url)));
  return `// Generated from schemas/${sourceOf(name)} (${hash.digest('hex')}). Do not edit.\n`;
}

/** A file whose schema has not changed keeps its bytes. */
async function publish(name, schema) {
  const path = `${schemaDirectory}${name}.json`;
  if (existsSync(path) && isDeepStrictEqual(JSON.parse(readFileSync(path, 'utf8')), schema)) return;
  const options = { ...(await resolveConfig(path)), filepath: path };
  writeFileSync(path, await format(JSON.stringify(schema, null, 2), options));
}

// In a checkout that an earlier release has built, these ignored files would fail to compile.
rmSync(new URL('../../../src/records/generated/', import.meta.url), {
  recursive: true,
  force: true,
});
mkdirSync(outputDirectory, { recursive: true });
const names = schemaNames();
for (const name of names) {
  const schema = inlinedSchema(name);
  if (process.argv.includes('--publish') && sourceOf(name) !== `${name}.json`)
    await publish(name, schema);
  const target = `${outputDirectory}${name}.ts`;
  const header = headerOf(name, schema);
  const linked = `${outputDirectory}${name}.validator`;
  if ([target, linked].every(existsSync) && readFileSync(target, 'utf8').startsWith(header))
    continue;
  const code = validatorOf(name, schema);
  writeFileSync(linked, `function ${loaderOf(name)}(module) {\n${code}}\n`);
  writeFileSync(target, header + (await moduleOf(name, schema, code)));
}
for (const file of readdirSync(outputDirectory))
  if (!names.includes(file.replace(/\.(ts|validator)$/, '')))
    unlinkSync(`${outputDirectory}${file}`);
