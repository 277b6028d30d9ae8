/** The options of qsub(1), as the user has typed them and as a submission stores them. */
import { grouped, refuseOption, valuesOf, type Option, groupedFor } from '../native-options.ts';
import { defaultFiles, defaultOption } from './grid-engine-commands.ts';

const WITHOUT_VALUE = /^-(clear|cwd|h|hard|help|notify|soft|terse|V|verify)$/;
/** All but -binding are from Altair's Grid Engine. */
const WITH_SEVERAL_VALUES = /^-(binding|adds|mods|clears)$/;
/** These make an array, make qsub wait or queue nothing, or replace the script. */
const UNFIT = /-(t|tc|verify|help|@|C|S|(sync|now|b)\s+[yYtT1]\w*|w\s+[vp])/;
/** The command line cannot undo these, except by -clear. */
const UNFIT_DEFAULT = /-(t|verify|sync\s+[yYtT1]\w*)/;

/** With one value too many or too few, qsub would take another word for the script. */
const checkValues = ([name, ...values]: Option): void => {
  const wanted = WITHOUT_VALUE.test(name) ? 0 : name === '-pe' ? 2 : 1;
  if (values.length < wanted)
    refuseOption(
      name === '-pe' ? '-pe needs a name and a number of slots' : `${name} needs a value`,
    );
  if (values.length > wanted && !WITH_SEVERAL_VALUES.test(name))
    refuseOption(`${JSON.stringify(values[wanted])} is neither an option nor its value`);
};

/** Throws E_USAGE. */
export const typedOptions = (texts: readonly string[]): Option[] => {
  const options = groupedFor("Grid Engine's qsub", texts);
  for (const option of options) {
    checkValues(option);
    if (new RegExp(`^${UNFIT.source}( |$)`).test(option.join(' ')))
      refuseOption(
        `${option.join(' ')} is not supported: submit queues its own script once for each of --nodes, and returns`,
      );
  }
  const unfit = defaultOption('sge_request', UNFIT_DEFAULT);
  if (unfit !== null && valuesOf(options, '-clear') === undefined)
    refuseOption(
      `${unfit.option} in ${unfit.path} cannot be used with submit: ` +
        'remove it, or drop all defaults with --batch-option=-clear',
    );
  return options;
};

/** Without -soft and the wishes that follow it. */
export const hardOptions = (options: readonly Option[]): Option[] => {
  let isSoft = false;
  return options.filter(([name]) => {
    if (name === '-soft' || name === '-hard') isSoft = name === '-soft';
    return !isSoft || !/^-(soft|l|q)$/.test(name);
  });
};

/** The hard requests of the files of sge_request(5) that qsub adds to `typed`. Later ones prevail. */
export const defaultRequests = (typed: readonly Option[]): { site: Option[]; user: Option[] } => {
  const files = valuesOf(typed, '-clear') === undefined ? defaultFiles('sge_request') : [];
  const [site = [], ...ofUser] = files.map(({ text }) =>
    hardOptions(grouped(['-hard', ...(text.match(/[^\s"']+/g) ?? [])])),
  );
  const user = ofUser.flat();
  return { site: valuesOf(user, '-clear') === undefined ? site : [], user };
};

/** The values of -l, by the name or shortcut that was typed. */
export const resourcesIn = (options: readonly Option[]): Map<string, string> =>
  new Map(
    options
      .flatMap(([name, list = '']) => (name === '-l' ? list.split(/[, ]+/) : []))
      .map((request) => {
        const [name = '', value = 'true'] = request.split('=');
        return [name, value];
      }),
  );
