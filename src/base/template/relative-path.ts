/** The replacement of `{rel}`: an input's path below its directory. */

export interface NamedInput {
  readonly name: string;
  /** Begins with the name of the input's directory (host/inputs/files/origins.ts). */
  readonly origin?: string | undefined;
  /** See `CommandSource`. */
  readonly inputPrefixes?: readonly string[] | undefined;
}

/**
 * Removes the input directory from the name. A run without input options and a later step have no
 * `inputPrefixes`, so they find that directory in the input's origin.
 */
const belowDirectory = ({ name, origin = '', inputPrefixes }: NamedInput): string => {
  if (inputPrefixes !== undefined)
    return name.slice(inputPrefixes.find((prefix) => name.startsWith(prefix))?.length);
  const below = origin.slice(origin.indexOf('/') + 1);
  return origin.includes('/') && name.endsWith(`/${below}`) ? below : name;
};

/**
 * A list may name any path. As in tar, `/data/a` and `../data/a` both become `data/a`, so that the
 * result never leads out of the directory to which a command appends it.
 */
export const relativePathOf = (input: NamedInput): string =>
  belowDirectory(input).replace(/^(?:(?:.*\/)?\.\.\/)?(?:\.?\/)*/s, '');
