/** Changes the compiled text of modules as they are loaded. Registered by mutant-register.ts. */
import type { LoadHook } from 'node:module';
import { edited, type Edit } from './mutants.ts';

let edits: readonly Edit[] = [];

export const initialize = (given: readonly Edit[]): void => {
  edits = given;
};

export const load: LoadHook = async (url, context, next) => {
  const loaded = await next(url, context);
  if (!url.includes('/dist/src/')) return loaded;
  const text = Buffer.from(loaded.source as Uint8Array).toString('utf8');
  // The bundle of all commands names each of its modules in a comment (src/bundle.mjs).
  const isBundled = (file: string): boolean =>
    url.endsWith('/cli/answer.js') && text.includes(`\n// ${file.slice('src/'.length)}\n`);
  const own = edits.filter(({ file }) => url.endsWith(`/dist/${file}`) || isBundled(file));
  return { ...loaded, source: edited(text, own) };
};
