/**
 * Parses and validates Grid Engine's qsub(1) options, both from the user and from a stored
 * submission.
 */
import { refuseUsage } from '../../../base/errors/errors.ts';
import {
  groupOptions,
  refuseOption,
  lastOptionValues,
  type NativeOption,
  parseNativeOptions,
} from '../native-options.ts';
import { readDefaultsFiles, findDefaultOption } from './grid-engine-commands.ts';

const WITHOUT_VALUE = /^-(clear|cwd|h|hard|help|notify|soft|terse|V|verify)$/;
/** Options that take several values. All except -binding exist only in Altair Grid Engine. */
const WITH_SEVERAL_VALUES = /^-(binding|adds|mods|clears)$/;
/**
 * Unsupported options: they create an array job, make qsub block or queue nothing, or replace the
 * script.
 */
const UNSUPPORTED = /-(t|tc|verify|help|@|C|S|(sync|now|b)\s+[yYtT1]\w*|w\s+[vp])/;
/**
 * Unsupported options that must also be rejected in qsub's defaults files (sge_request(5)).
 * flockstep cannot turn them off on the command line, except with -clear, which would drop all
 * other defaults too.
 */
const UNSUPPORTED_DEFAULT = /-(t|verify|sync\s+[yYtT1]\w*)/;

/**
 * Checks the number of values. With too many or too few, qsub would mistake another argument for
 * the script.
 */
const checkValues = ([name, ...values]: NativeOption): void => {
  const expectedCount = WITHOUT_VALUE.test(name) ? 0 : name === '-pe' ? 2 : 1;
  if (values.length < expectedCount)
    refuseOption(
      name === '-pe' ? '-pe needs a name and a number of slots' : `${name} needs a value`,
    );
  if (values.length > expectedCount && !WITH_SEVERAL_VALUES.test(name))
    refuseOption(
      `${JSON.stringify(values[expectedCount])} is neither an option nor an option's value`,
    );
};

/** Parses and validates the user's qsub options. Throws E_USAGE. */
export const parseGridEngineOptions = (texts: readonly string[]): NativeOption[] => {
  const options = parseNativeOptions("Grid Engine's qsub", texts);
  for (const option of options) {
    checkValues(option);
    if (new RegExp(`^${UNSUPPORTED.source}( |$)`).test(option.join(' ')))
      refuseOption(
        `${option.join(' ')} is not supported: ` +
          (/^-tc?$/.test(option[0])
            ? 'flockstep does not use array jobs; set the number of batch jobs with --nodes'
            : 'flockstep needs qsub to queue its batch script as written and return at once'),
      );
  }
  const unsupported = findDefaultOption('sge_request', UNSUPPORTED_DEFAULT);
  if (unsupported !== null && lastOptionValues(options, '-clear') === undefined)
    refuseUsage(
      `the default option ${unsupported.option} in ${unsupported.path} is not supported, ` +
        'because qsub must queue one batch job and return at once; remove the option, or ignore ' +
        'all defaults with --batch-option=-clear',
    );
  return options;
};

/**
 * Keeps only the mandatory ("hard") requests. In qsub, the -l and -q options that follow -soft are
 * mere preferences, until the next -hard.
 */
export const hardOptions = (options: readonly NativeOption[]): NativeOption[] => {
  let isSoft = false;
  return options.filter(([name]) => {
    if (name === '-soft' || name === '-hard') isSoft = name === '-soft';
    return !isSoft || !/^-(soft|l|q)$/.test(name);
  });
};

/**
 * Returns the hard requests that qsub takes from the site's and the user's sge_request(5) files.
 * Later requests take precedence. `userOptions` holds the user's command-line options. A -clear
 * among them discards all defaults, and a -clear in the user's files discards the site's.
 */
export const defaultRequests = (
  userOptions: readonly NativeOption[],
): { site: NativeOption[]; user: NativeOption[] } => {
  const files =
    lastOptionValues(userOptions, '-clear') === undefined ? readDefaultsFiles('sge_request') : [];
  const [site = [], ...ofUser] = files.map(({ text }) =>
    hardOptions(groupOptions(['-hard', ...(text.match(/[^\s"']+/g) ?? [])])),
  );
  const user = ofUser.flat();
  return { site: lastOptionValues(user, '-clear') === undefined ? site : [], user };
};

/**
 * Maps each resource requested with -l to its value. The key is the name as it was typed, which may
 * be the resource's full name or its short alias.
 */
export const resourcesIn = (options: readonly NativeOption[]): Map<string, string> =>
  new Map(
    options
      .flatMap(([name, list = '']) => (name === '-l' ? list.split(/[, ]+/) : []))
      .map((request) => {
        const [name = '', value = 'true'] = request.split('=');
        return [name, value];
      }),
  );
