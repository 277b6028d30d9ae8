/** Compares paths by their text. */

export const isAtOrBelow = (path: string, directory: string): boolean =>
  path === directory || path.startsWith(`${directory}/`);

/** One spelling for a path. `..` stays, because it may follow a link. */
export const tidy = (path: string): string =>
  path.replaceAll(/\/(?:\.?\/)+/g, '/').replaceAll(/^\.\/(?=.)|(?<=.)\/\.?$/g, '');

/** An absolute path and the directories above it, without the root. */
export const pathsUpFrom = (path: string): string[] =>
  path.lastIndexOf('/') < 0 || path === '/'
    ? []
    : [path, ...pathsUpFrom(path.slice(0, path.lastIndexOf('/')))];
