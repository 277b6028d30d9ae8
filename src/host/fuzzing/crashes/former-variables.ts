/**
 * Restores the environment variables under which a stored crash was found, so that rerunning it
 * from a shell with different settings does not make it appear fixed.
 */
import { resolve } from 'node:path';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { exists } from '../../fs/file-stamp.ts';

/**
 * Dynamic loader variables. Their current values take precedence, because a new build may need
 * different libraries.
 */
const LOADER_VARIABLE = /^(?:LD_LIBRARY_PATH|LD_PRELOAD|AFL_PRELOAD)=/;
/**
 * Matches sanitizer options that name a file. A sanitizer aborts at startup if that file is
 * missing.
 */
const NAMED_FILE = /(?<=[\s,:=])(?:suppressions|include)=(?:"([^"]*)"|'([^']*)'|([^\s,:]*))/g;

const nameOf = (variable: string): string => variable.slice(0, variable.indexOf('='));

/**
 * Returns `build` with its environment variables replaced by `former`, the variables under which
 * the input originally crashed. Returns it unchanged if those are unknown.
 */
export const withFormerVariables = (
  build: CoverageBuild,
  former: readonly string[] | undefined,
): CoverageBuild => {
  if (former === undefined) return build;
  const { variables: currentVariables = [], directory = '.' } = build;
  // If a stored option names a file that no longer exists, it is replaced by the current value of
  // that option, or dropped if there is none.
  const currentOption = (variable: string, option: string): string => {
    const currentVariable = currentVariables.find((each) => nameOf(each) === nameOf(variable));
    return (
      currentVariable?.match(NAMED_FILE)?.findLast((each) => nameOf(each) === nameOf(option)) ?? ''
    );
  };
  const withExistingFiles = (variable: string): string =>
    variable.replaceAll(NAMED_FILE, (option, ...[first, second, third]: (string | undefined)[]) =>
      exists(resolve(directory, first ?? second ?? third ?? ''))
        ? option
        : currentOption(variable, option),
    );
  const all = [
    ...former.map(withExistingFiles),
    ...currentVariables.filter((each) => LOADER_VARIABLE.test(each)),
  ];
  const byName = new Map(all.map((variable) => [nameOf(variable), variable]));
  return { ...build, variables: [...byName.values()].toSorted() };
};
