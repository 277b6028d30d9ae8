import { readFileSync } from 'node:fs';

/** The content of a small text file, or '' if it cannot be read. */
export const textOrEmpty = (path: string): string => {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
};
