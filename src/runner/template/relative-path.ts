/**
 * Computes the value of the `{rel}` placeholder: an input's path relative to its input directory.
 */

export interface NamedInput {
  readonly name: string;
  /**
   * The input's identifying path, which starts with the name of its input directory
   * (host/inputs/files/origins.ts).
   */
  readonly origin?: string | undefined;
  /** The input directories, in the form in which they prefix item names. See `CommandSource`. */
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
 * Returns the value of `{rel}`. An input list may contain absolute paths or `..`, which would let
 * `out/{rel}` point outside `out`. These parts are therefore stripped, as tar does: `/data/a` and
 * `../data/a` both become `data/a`.
 */
export const relativePathOf = (input: NamedInput): string =>
  belowDirectory(input).replace(/^(?:(?:.*\/)?\.\.\/)?(?:\.?\/)*/s, '');
