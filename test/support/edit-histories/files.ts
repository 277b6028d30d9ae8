/** Writes and reads the files of a project. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

export type Files = ReadonlyMap<string, string>;

/** Turns the files `before` into the files `after`, and touches none that is the same in both. */
export const updateFiles = (directory: string, before: Files, after: Files): void => {
  for (const path of before.keys()) if (!after.has(path)) rmSync(join(directory, path));
  for (const [path, text] of after) {
    if (before.get(path) === text) continue;
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  }
};

/** The files under a directory that a wildcard would match, by relative path. */
export const readFiles = (directory: string): Files => {
  if (!existsSync(directory)) return new Map();
  const paths = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) => relative(directory, join(parentPath, name)))
    .filter((path) => !path.startsWith('.'));
  return new Map(paths.map((path) => [path, readFileSync(join(directory, path), 'utf8')]));
};
