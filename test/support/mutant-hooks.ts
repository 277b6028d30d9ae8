/** Changes the compiled text of modules as they are loaded. Registered by mutant-register.ts. */
import type { LoadHook } from 'node:module';
import type { Edit } from './mutants.ts';

let edits: readonly Edit[] = [];

export const initialize = (given: readonly Edit[]): void => {
  edits = given;
};

/** Files that hold many modules of a master (src/bundle.mjs), with quotes and indentation of their own. */
const BUNDLE = /\/dist\/src\/cli\/answer\.js$/;

const patternOf = (find: string): RegExp => {
  const text = find.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);
  return new RegExp(text.replaceAll(/\s+/g, String.raw`\s+`).replaceAll("'", `['"]`), 'g');
};

export const load: LoadHook = async (url, context, next) => {
  const loaded = await next(url, context);
  if (!url.includes('/dist/src/')) return loaded;
  let text = Buffer.from(loaded.source as Uint8Array).toString('utf8');
  const isIn = ({ file }: Edit): boolean =>
    BUNDLE.test(url)
      ? text.includes(`\n// ${file.slice('src/'.length)}\n`)
      : url.endsWith(`/dist/${file}`);
  const own = edits.filter(isIn);
  for (const { file, find, put } of own) {
    const pattern = patternOf(find);
    const count = text.match(pattern)?.length ?? 0;
    // Else the mutant is none, and a test that it fails would tell nothing.
    if (count !== 1) throw new Error(`${file} has ${count} times "${find}"`);
    text = text.replace(pattern, () => put);
  }
  return { ...loaded, source: text };
};
