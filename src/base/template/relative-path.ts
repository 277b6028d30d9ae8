/** The replacement of `{rel}`: an input's path below its directory. */

export interface NamedInput {
  readonly name: string;
  /**
   * The input's identifying path, which starts with the name of its input directory
   * (host/inputs/files/origins.ts).
   */
  readonly origin?: string | undefined;
  /** See `CommandSource`. */
  readonly inputPrefixes?: readonly string[] | undefined;
}

/**
 * Strips the input directory from the name. Downstream steps and runs without input options have no
 * `inputPrefixes`, so the directory is then derived from `origin`.
 */
const belowDirectory = ({ name, origin = '', inputPrefixes }: NamedInput): string => {
  if (inputPrefixes !== undefined)
    return name.slice(inputPrefixes.find((prefix) => name.startsWith(prefix))?.length);
  const below = origin.slice(origin.indexOf('/') + 1);
  return origin.includes('/') && name.endsWith(`/${below}`) ? below : name;
};

/**
 * An input list may contain any path. As in tar, `/data/a` and `../data/a` both become `data/a`, so
 * the result cannot escape a directory to which the command appends it.
 */
export const relativePathOf = (input: NamedInput): string =>
  belowDirectory(input).replace(/^(?:(?:.*\/)?\.\.\/)?(?:\.?\/)*/s, '');
