/** Reads the arguments and the main file of the program that uses the library. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { isAbsolute } from 'node:path';
import { callForeign } from '../../base/errors/expected-failures.ts';
import type { MainProgram } from '../../coordinator/wire/channel.ts';

export const readMainProgram = (): MainProgram => {
  const path = process.argv[1] ?? '';
  if (!isAbsolute(path)) return { words: process.argv.slice(1), source: null };
  // Node lets a user omit the extension.
  const read = callForeign(() => readFileSync(createRequire(path).resolve(path), 'utf8'));
  return { words: process.argv.slice(2), source: read.value ?? null };
};
