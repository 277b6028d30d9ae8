// Makes what the package ships out of the compiled modules:
//
//   dist/src/cli/answer.js and the other programs: one file each, in the place of the module it begins with, since
//     to load hundreds of modules takes longer than a short job; the tests run the same files
//   dist/library: what other programs import, in a few files, and the types of what is exported
//   dist/src/report/page.html: the page of `report` with its style and its script, still without data
//
//   node bundle.mjs       after tsc
import { createHash } from 'node:crypto';
import { chmod, copyFile, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse } from 'acorn';
import { build, transform } from 'esbuild';
import { COMMAND_HEADER } from './dist/src/pack/launcher.js';

const compiled = fileURLToPath(new URL('dist/src/', import.meta.url));
const library = fileURLToPath(new URL('dist/library/', import.meta.url));
/** The first module of each program, by the path under which the package ships the program. */
const PROGRAMS = {
  'cli/answer.js': 'cli/answer.js',
  'fs/lock-process-child.js': 'fs/lock-process-child.js',
  'fs/doctor/child.js': 'doctor/child.js',
  'workers/host.js': 'workers/host.js',
};
/** The worker host reads this file at run time. */
const STARTER = 'workers/command/starter.py';
/** By the name under which they are exported. */
const LIBRARY = { index: 'index.js', testing: 'testing/index.js' };
/** main.js loads this module first, and answer.js must see the signals that it has held since. */
const SHARED = join(compiled, 'cli/signals.js');
const COMMAND_LINE = join(compiled, 'cli/answer.js');
/** The command line reads the text of all validators from here, so that V8 need not scan it at each start. */
const VALIDATORS = join(compiled, 'cli/validators.txt');
const READ_VALIDATORS = `const validatorBytes = readProgram(new URL('validators.txt', import.meta.url));`;

/** Of a refusal only the path and the message are told: the rest is half of the text. */
const UNTOLD = /schemaPath:"[^"]*",keyword:"[^"]*",params:\{.*?\},(?=message:)/g;

/** Properties of Ajv that only the module of a validator reads. No schema has a key with these names. */
const INTERNAL = /^(instancePath|parentData|parentDataProperty|rootData|dynamicAnchors)$/;

/** Ajv looks up the allowed keys of a large object in its schema. Nothing else there is read. */
const KEY_LOOKUP = /(?<=\.call\()(schema\d+)((?:\.\w+|\[\d+\])*\.properties)(?=, key)/g;

/** Gives each such lookup an object with only the keys, so that the minifier drops the schemas. */
const withKeyTables = (text) => {
  const tables = [];
  const rest = text.replaceAll(KEY_LOOKUP, (_, name, path) => {
    const schema = JSON.parse(new RegExp(`^const ${name} = (.*);$`, 'm').exec(text)[1]);
    const properties = path.match(/\w+/g).reduce((node, step) => node[step], schema);
    const table = Object.fromEntries(Object.keys(properties).map((key) => [key, 0]));
    tables.push(`const keyTable${tables.length} = ${JSON.stringify(table)};\n`);
    return `keyTable${tables.length - 1}`;
  });
  return tables.join('') + rest;
};

/** Minifies a generated module to the body of a function that returns its exports. */
const minifyValidator = async (module) => {
  const [kind = ''] = /^export const [A-Z_]+ = \{ schema: .*$/m.exec(module) ?? [];
  const text = withKeyTables(module.replace(kind, ''));
  const names = [...text.matchAll(/^export const (\w+)/gm)].map((match) => match[1]);
  const body = `${text.replaceAll(/^export /gm, '')}\nreturn { ${names.join(', ')} };`;
  const whole = await transform(body, { minify: true, mangleProps: INTERNAL });
  // The refusals were the other users of the schemas. Only a module has its unused constants dropped.
  const told = whole.code
    .replaceAll(UNTOLD, '')
    .replace(/return(?=\{[^{}]*\};\s*$)/, 'globalThis.own=');
  const { code } = await transform(told, { minify: true, format: 'esm', treeShaking: true });
  return { kind, names, body: inAscii(code.replace('globalThis.own=', 'return')) };
};

/** Returns each generated module by its path, with the place of its body in VALIDATORS. */
const writeValidators = async () => {
  const folder = join(compiled, 'records/generated');
  const files = (await readdir(folder)).filter((name) => name.endsWith('.js'));
  const validators = new Map();
  let text = '';
  for (const path of files.toSorted().map((name) => join(folder, name))) {
    const validator = await minifyValidator(await readFile(path, 'utf8'));
    validators.set(path, { ...validator, start: text.length });
    text += validator.body;
  }
  await writeFile(VALIDATORS, text);
  return validators;
};

/** A validator is long, and few of them are used in a job: each is compiled when it is first asked. */
const compiledLate = (path, { kind, names, body, start }, readsValidators) => {
  const source = readsValidators
    ? `validatorBytes.toString('latin1', ${start}, ${start + body.length})`
    : JSON.stringify(body);
  const options = JSON.stringify({ filename: relative(compiled, path) });
  return `import { compileFunction } from 'node:vm';
let own;
const load = () => (own ??= compileFunction(${source}, [], ${options})());
${names.map((name) => `export const ${name} = (value) => load().${name}(value);`).join('\n')}
${kind}`;
};

/** Part of each program: the trace of an error that nobody caught says from which module each line is. */
const nameModules = (program, read) => {
  process.on('uncaughtExceptionMonitor', (error) => {
    try {
      const lines = read(new URL(program), 'utf8').split('\n');
      error.stack = error.stack.replaceAll(/([^ (]+):(\d+):\d+/g, (place, file, line) => {
        if (file !== program) return place;
        const name = lines.slice(0, line).findLast((text) => /^\/\/ \S+\.js$/.test(text));
        return `${place}, ${name?.slice(3)}`;
      });
    } catch {
      // Not an error, or the program was removed meanwhile: the trace stays as it is.
    }
  });
};
const BANNER = `import { readFileSync as readProgram } from 'node:fs';
(${nameModules.toString()})(import.meta.url, readProgram);`;

/** One character beyond ASCII makes Node decode the whole file slowly, and keep two bytes for each. */
const inAscii = (text) =>
  text.replaceAll(
    /[\u0080-\uffff]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

const loadModules = (building, directory, { validators, readsValidators = false }) =>
  building.onLoad({ filter: /\/dist\/src\/.*\.js$/ }, async ({ path }) => {
    if (validators.has(path))
      return { contents: compiledLate(path, validators.get(path), readsValidators) };
    const text = await readFile(path, 'utf8');
    // Programs and data are found beside the module that names them.
    const own = `new URL('${relative(directory, path)}', import.meta.url).href`;
    // This drops the comments, which a bundle would keep within classes. The bundle is indented again.
    const { code } = await transform(text, { minifyWhitespace: true });
    return { contents: inAscii(code).replaceAll('import.meta.url', own) };
  });

const COMMON = {
  bundle: true,
  packages: 'external',
  platform: 'node',
  target: 'node20',
  format: 'esm',
  absWorkingDir: compiled,
  logLevel: 'warning',
};

/** Relative specifiers in a file of types, with the file that each names. */
const SPECIFIER = /(?<=from '|import\(")\.[^'"]+(?=['"])/g;

/** Types that those of `entry` need, itself included. */
const typesOf = async (entry, found = new Map()) => {
  if (found.has(entry)) return found;
  const text = await readFile(join(compiled, entry), 'utf8');
  found.set(entry, text);
  for (const [name] of text.matchAll(SPECIFIER))
    await typesOf(join(dirname(entry), name.replace(/\.[jt]s$/, '.d.ts')), found);
  return found;
};

const makeLibrary = async (validators) => {
  await rm(library, { recursive: true, force: true });
  await build({
    ...COMMON,
    entryPoints: Object.entries(LIBRARY).map(([out, name]) => ({ in: join(compiled, name), out })),
    outdir: library,
    splitting: true,
    minifySyntax: true,
    plugins: [
      { name: 'library', setup: (building) => loadModules(building, library, { validators }) },
    ],
  });
  const types = new Map();
  for (const name of Object.values(LIBRARY)) await typesOf(name.replace(/js$/, 'd.ts'), types);
  for (const [name, text] of types) {
    const target = join(library, 'types', name);
    await mkdir(dirname(target), { recursive: true });
    await writeFile(target, text);
  }
};

const asFunction = (text, { async, params, body, expression }) => {
  const source = ({ start, end }) => text.slice(start, end);
  const block = expression ? `{ return ${source(body)}; }` : source(body);
  return `${async ? 'async ' : ''}function(${params.map(source).join(', ')}) ${block}`;
};

/**
 * At the start, V8 parses each top-level arrow function of a module in full, but only skims a
 * `function`. The two are equivalent there, because a module has neither `this` nor `arguments`.
 */
const withLazyFunctions = (text) => {
  const arrows = parse(text, { ecmaVersion: 'latest', sourceType: 'module' })
    .body.flatMap(({ declarations = [] }) => declarations.map(({ init }) => init))
    .filter((init) => init?.type === 'ArrowFunctionExpression');
  let result = '';
  let copied = 0;
  for (const arrow of arrows) {
    result += text.slice(copied, arrow.start) + asFunction(text, arrow);
    copied = arrow.end;
  }
  return result + text.slice(copied);
};

const makeProgram = async (program, entry, validators) => {
  const readsValidators = program === COMMAND_LINE;
  const setup = (building) => {
    building.onResolve({ filter: /\/signals\.js$/ }, ({ resolveDir, path }) =>
      resolve(resolveDir, path) === SHARED ? { path: './signals.js', external: true } : null,
    );
    loadModules(building, dirname(program), { validators, readsValidators });
  };
  await build({
    ...COMMON,
    entryPoints: [entry],
    outfile: program,
    allowOverwrite: true,
    sourcemap: true,
    sourcesContent: false,
    banner: { js: readsValidators ? `${BANNER}\n${READ_VALIDATORS}` : BANNER },
    plugins: [{ name: 'program', setup }],
  });
  await writeFile(program, withLazyFunctions(await readFile(program, 'utf8')));
};

const page = fileURLToPath(new URL('src/report/page/', import.meta.url));
const chartLibrary = dirname(fileURLToPath(import.meta.resolve('uplot/package.json')));

/** The page says itself what may run in it: this script and this style, and nothing from elsewhere. */
const makePage = async () => {
  const read = (folder, name) => readFile(join(folder, name), 'utf8');
  const options = { bundle: true, minify: true, write: false, format: 'iife', target: 'es2022' };
  const {
    outputFiles: [{ text }],
  } = await build({ ...options, entryPoints: [join(page, 'main.ts')], legalComments: 'none' });
  const script = text.trim();
  const styles = [await read(chartLibrary, 'dist/uPlot.min.css'), await read(page, 'page.css')];
  const { code } = await transform(styles.join('\n'), { loader: 'css', minify: true });
  const style = code.trim();
  const hash = (part) => `'sha256-${createHash('sha256').update(part).digest('base64')}'`;
  const policy = [
    ["default-src 'none'", 'img-src data:', "base-uri 'none'", "form-action 'none'"],
    [`script-src ${hash(script)}`, `style-src ${hash(style)}`],
  ].flat();
  const licence = `<!--\nCharts are drawn by uPlot.\n\n${await read(chartLibrary, 'LICENSE')}\n-->`;
  const parts = { policy: policy.join('; '), licence, style, script };
  const template = await read(page, 'page.html');
  const whole = template.replaceAll(/\s*<!-- (\w+) -->\s*/g, (place, name) => parts[name] ?? place);
  await mkdir(join(compiled, 'report'), { recursive: true });
  await writeFile(join(compiled, 'report/page.html'), whole);
};

const addShellHeader = async (path) => {
  const text = await readFile(path, 'utf8');
  if (!text.startsWith(COMMAND_HEADER)) await writeFile(path, COMMAND_HEADER + text);
  await chmod(path, 0o755);
};

const isProgram = async (path) => (await readFile(path, 'utf8')).includes(BANNER);

await makePage();
await addShellHeader(join(compiled, 'cli/main.js'));
await copyFile(new URL(`src/${STARTER}`, import.meta.url), join(compiled, STARTER));
if (!(await isProgram(COMMAND_LINE))) {
  const validators = await writeValidators();
  await makeLibrary(validators);
  for (const [program, entry] of Object.entries(PROGRAMS))
    await makeProgram(join(compiled, program), join(compiled, entry), validators);
}
