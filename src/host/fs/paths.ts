/**
 * Converts paths to absolute paths on this host.
 *
 * A `SharedPath` is relative to a root directory, and cannot refer to anything outside it except
 * through a symbolic link. Directories are checked for links only when they are opened or created
 * (host/fs/open.ts and `makeDirectory`).
 */
import { realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { invariant } from '../../base/errors/assert.ts';
import type { SharedPath } from '../../base/ports/directory.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

const PLAIN_RELATIVE_PATH = /^(?!\.{1,2}(?:\/|$))[^/\0]+(?:\/(?!\.{1,2}(?:\/|$))[^/\0]+)*$/;
const PLAIN_NAME = /^(?!\.{1,2}$)[^/\0]+$/;

/**
 * Joins `path` to `root`. Asserts that `path` is relative and has no empty, '.' or '..' segment.
 */
export const hostPathOf = (root: string, path: SharedPath): string => {
  invariant(
    PLAIN_RELATIVE_PATH.test(path),
    `shared path is relative and plain: ${JSON.stringify(path)}`,
  );
  return `${root}/${path}`;
};

/** Asserts that `name` is a single path segment. */
export const checkLeaf = (name: string): string => {
  invariant(PLAIN_NAME.test(name), `leaf is one plain name: ${JSON.stringify(name)}`);
  return name;
};

/**
 * Like `realpath`, but also resolves a path that does not exist yet, such as the output directory
 * of a dry run.
 */
export const realPathOf = (given: string): string => {
  const path = resolve(given);
  const real = path === '/' ? path : unlessFailing(() => realpathSync.native(path));
  return real ?? join(realPathOf(dirname(path)), basename(path));
};
