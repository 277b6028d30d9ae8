/** Compares paths by their text. */

export const isAtOrBelow = (path: string, directory: string): boolean =>
  (path.length === directory.length || path[directory.length] === '/') &&
  path.startsWith(directory);

/** The part after the last slash. */
export const baseName = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

/**
 * The part before the last slash. Returns '' if there is no slash, or if the parent is the root
 * directory.
 */
export const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));

/**
 * Removes redundant slashes and `.` components. `..` is preserved, because the preceding component
 * may be a symbolic link.
 */
export const tidyPath = (path: string): string =>
  path.replaceAll(/\/(?:\.?\/)+/g, '/').replaceAll(/^\.\/(?=.)|(?<=.)\/\.?$/g, '');

/** An absolute path and the directories above it, without the root. */
export const pathsUpFrom = (path: string): string[] =>
  path.lastIndexOf('/') < 0 || path === '/' ? [] : [path, ...pathsUpFrom(parentOf(path))];
