/** The replacement of `{rel}`: an input's path below its directory. */

export interface NamedInput {
  readonly name: string;
  /** Begins with the name of the input's directory (host/inputs/files/origins.ts). */
  readonly origin?: string | undefined;
  /** See `CommandSource`. */
  readonly inputPrefixes?: readonly string[] | undefined;
}

/** A run without input options, and a later step, know an input's directory only from its origin. */
const belowDirectory = ({ name, origin = '', inputPrefixes }: NamedInput): string => {
  if (inputPrefixes !== undefined)
    return name.slice(inputPrefixes.find((prefix) => name.startsWith(prefix))?.length);
  const below = origin.slice(origin.indexOf('/') + 1);
  return origin.includes('/') && name.endsWith(`/${below}`) ? below : name;
};

/** A list may name any path. As in tar, it loses what would lead out of the tree that mirrors it. */
export const relativePathOf = (input: NamedInput): string =>
  belowDirectory(input).replace(/^(?:(?:.*\/)?\.\.\/)?(?:\.?\/)*/s, '');
