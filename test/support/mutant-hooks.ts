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
  const own = edits.filter(({ file }) => url.endsWith(`/dist/${file}`));
  return { ...loaded, source: edited(text, own) };
};
