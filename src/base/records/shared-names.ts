/**
 * Names the inputs that all items share (`--with`). Stored records and item keys refer to each
 * `--with` option by name. If the user gave no name, one is derived from the path.
 */
import { hash } from 'node:crypto';
import { tidyPath } from '../strings/paths.ts';

const DERIVED_NAME = /^_path_[0-9a-f]{16}$/;

export const nameOfPath = (path: string): string =>
  `_path_${hash('sha256', tidyPath(path)).slice(0, 16)}`;

/** Whether the name was derived from a path, because the user gave none. */
export const isUnnamed = (name: string): boolean => DERIVED_NAME.test(name);

export const describeWithOption = (name: string): string =>
  isUnnamed(name) ? '--with' : `--with ${name}`;
