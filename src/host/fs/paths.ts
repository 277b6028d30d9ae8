/**
 * Converts paths to absolute ones on this host.
 *
 * A shared path cannot name anything outside the root, except through a symbolic link. Directories are
 * checked for links only when they are opened or created (host/fs/open.ts and `makeDirectory`).
 */
import { realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { invariant } from '../../base/errors/assert.ts';
import type { SharedPath } from '../../base/ports/directory.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

const SEGMENTS = /^(?!\.{1,2}(?:\/|$))[^/\0]+(?:\/(?!\.{1,2}(?:\/|$))[^/\0]+)*$/;
const SEGMENT = /^(?!\.{1,2}$)[^/\0]+$/;

/** An absolute path, or an empty, '.' or '..' segment, is a bug of the caller. */
export const hostPathOf = (root: string, path: SharedPath): string => {
  invariant(SEGMENTS.test(path), `shared path is relative and plain: ${JSON.stringify(path)}`);
  return `${root}/${path}`;
};

/** Asserts that `name` is a single path segment. */
export const checkLeaf = (name: string): string => {
  invariant(SEGMENT.test(name), `leaf is one plain name: ${JSON.stringify(name)}`);
  return name;
};

/** Also resolves a path that does not exist yet, such as the output directory of a dry run. */
export const realPathOf = (given: string): string => {
  const path = resolve(given);
  const real = path === '/' ? path : unlessFailing(() => realpathSync.native(path));
  return real ?? join(realPathOf(dirname(path)), basename(path));
};
