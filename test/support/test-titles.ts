/**
 * Lists the test titles in a set of files without running the tests. The files are imported in a
 * separate process, in which `node:test` is replaced by a stub that only records titles. This also
 * finds titles generated in loops.
 */
import { execFileSync } from 'node:child_process';

export interface TestTitle {
  readonly file: string;
  readonly title: string;
  /** Why the test is skipped, or null. */
  readonly skip: string | null;
}

const STUB = `
const found = (globalThis.flockstepTitles ??= []);
const note = (kind) => (title, options, body) => {
  const settings = typeof options === 'object' && options !== null ? options : {};
  const run = typeof options === 'function' ? options : body;
  if (kind === 'suite') { run?.({}); return; }
  const skip = typeof settings.skip === 'string' ? settings.skip : settings.skip ? 'skipped' : null;
  found.push({ title, skip });
};
const nothing = () => undefined;
export const test = Object.assign(note('test'), { skip: nothing, todo: nothing, only: note('test') });
export const it = test;
export const describe = Object.assign(note('suite'), { skip: nothing, only: note('suite') });
export const suite = describe;
export const before = nothing, after = nothing, beforeEach = nothing, afterEach = nothing;
export const mock = {};
export default test;
`;

const dataUrl = (source: string): string => `data:text/javascript,${encodeURIComponent(source)}`;

const HOOKS = `
export const resolve = (specifier, context, next) =>
  specifier === 'node:test'
    ? { url: ${JSON.stringify(dataUrl(STUB))}, format: 'module', shortCircuit: true }
    : next(specifier, context);
`;

const REGISTER = `
import { register } from 'node:module';
register(${JSON.stringify(dataUrl(HOOKS))});
`;

const COLLECT = `
import { pathToFileURL } from 'node:url';
const all = [];
for (const file of process.argv.slice(1)) {
  globalThis.flockstepTitles?.splice(0);
  await import(pathToFileURL(file).href);
  for (const each of globalThis.flockstepTitles ?? []) all.push({ file, ...each });
}
process.stdout.write(JSON.stringify(all), () => process.exit(0));
`;

const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;

/**
 * The titles in the compiled test files at these paths, including tests that run only with
 * FLOCKSTEP_TEST_LONG=1.
 */
export const titlesIn = (files: readonly string[]): readonly TestTitle[] => {
  if (files.length === 0) return [];
  const words = ['--import', dataUrl(REGISTER), '--input-type=module', '--eval', COLLECT];
  const text = execFileSync(process.execPath, [...words, '--', ...files], {
    encoding: 'utf8',
    env: { ...process.env, FLOCKSTEP_TEST_LONG: '1' },
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  return JSON.parse(text) as TestTitle[];
};
