import { readFileSync } from 'node:fs';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

/** The content of a small text file, or '' if it cannot be read. */
export const textOrEmpty = (path: string): string =>
  unlessFailing(() => readFileSync(path, 'utf8')) ?? '';
