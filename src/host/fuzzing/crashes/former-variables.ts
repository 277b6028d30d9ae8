/** The variables with which a stored crash runs again. Another shell must not make it seem fixed. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { CoverageBuild } from '../../../base/records/exploration/options.ts';

/** A new build may need other libraries, so the present value of these counts, if there is one. */
const OF_LOADER = /^(?:LD_LIBRARY_PATH|LD_PRELOAD|AFL_PRELOAD)=/;
/** A sanitizer ends the program at its start if such a file is missing. */
const NAMED_FILE = /(?<=[\s,:=])(?:suppressions|include)=(?:"([^"]*)"|'([^']*)'|([^\s,:]*))/g;

const nameOf = (variable: string): string => variable.slice(0, variable.indexOf('='));

/** `former` are the variables with which the input has crashed, if they are known. */
export const withFormerVariables = (
  build: CoverageBuild,
  former: readonly string[] | undefined,
): CoverageBuild => {
  if (former === undefined) return build;
  const { variables: present = [], directory = '.' } = build;
  const presentOption = (variable: string, option: string): string => {
    const now = present.find((each) => nameOf(each) === nameOf(variable));
    return now?.match(NAMED_FILE)?.findLast((each) => nameOf(each) === nameOf(option)) ?? '';
  };
  const withExistingFiles = (variable: string): string =>
    variable.replaceAll(NAMED_FILE, (option, ...[first, second, third]: (string | undefined)[]) =>
      existsSync(resolve(directory, first ?? second ?? third ?? ''))
        ? option
        : presentOption(variable, option),
    );
  const all = [...former.map(withExistingFiles), ...present.filter((each) => OF_LOADER.test(each))];
  const byName = new Map(all.map((variable) => [nameOf(variable), variable]));
  return { ...build, variables: [...byName.values()].toSorted() };
};
