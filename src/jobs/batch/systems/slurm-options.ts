/**
 * Parses sbatch options as getopt_long does: short options may be grouped, and long options
 * abbreviated.
 */
import { refuseOption, wordsIn } from '../native-options.ts';

/**
 * The relevant options from slurm_opt.c, each with its shortest unambiguous abbreviation and its
 * short form.
 */
const KNOWN_OPTIONS: Readonly<Record<string, readonly [shortest: string, letter?: string]>> = {
  array: ['ar', 'a'],
  autocomplete: ['au'],
  begin: ['be', 'b'],
  clusters: ['cluster', 'M'],
  'cpus-per-gpu': ['cpus-per-g'],
  'cpus-per-task': ['cpus-per-t', 'c'],
  dependency: ['dep', 'd'],
  exclude: ['exclud', 'x'],
  exclusive: ['exclus'],
  external: ['exte'],
  gpus: ['gpus', 'G'],
  'gpus-per-node': ['gpus-per-n'],
  'gpus-per-socket': ['gpus-per-s'],
  'gpus-per-task': ['gpus-per-t'],
  gres: ['gres'],
  help: ['he', 'h'],
  hold: ['ho', 'H'],
  'job-name': ['j', 'J'],
  mem: ['mem'],
  'mem-per-cpu': ['mem-per-c'],
  'mem-per-gpu': ['mem-per-g'],
  mincpus: ['mi'],
  nodes: ['nodes', 'N'],
  ntasks: ['ntasks', 'n'],
  'ntasks-per-core': ['ntasks-per-c'],
  'ntasks-per-gpu': ['ntasks-per-g'],
  'ntasks-per-node': ['ntasks-per-n'],
  'ntasks-per-socket': ['ntasks-per-s'],
  oversubscribe: ['overs', 's'],
  partition: ['part', 'p'],
  quiet: ['qu', 'Q'],
  'test-only': ['te'],
  time: ['time', 't'],
  'tres-per-task': ['tres-p'],
  uid: ['ui'],
  usage: ['usa'],
  version: ['vers', 'V'],
  wait: ['wait', 'W'],
  wrap: ['wr'],
};

/**
 * Matches grouped short options, such as -Hs: a flag that takes no value, followed by more letters.
 */
const GROUP = /^-([hHOQsvVW])([A-Za-z].*)$/s;

export interface SbatchOption {
  /** The option's full name, or an empty string if it is not in KNOWN_OPTIONS. */
  readonly name: string;
  readonly value: string;
}

/** Parses one element of the result of `splitSbatchOptions`. */
export const parseSbatchOption = (word: string): SbatchOption => {
  const [, long, letter, value = ''] = /^(?:--([^=]+)=?|-(.))(.*)$/s.exec(word) ?? [];
  const [name = ''] =
    Object.entries(KNOWN_OPTIONS).find(([full, [shortest, shortForm]]) =>
      long === undefined
        ? shortForm !== undefined && shortForm === letter
        : full.startsWith(long) && long.startsWith(shortest),
    ) ?? [];
  return { name, value };
};

/** Returns the value of the option `name`. As in sbatch, the last occurrence wins. */
export const sbatchOptionValue = (options: readonly string[], name: string): string | undefined =>
  options.map(parseSbatchOption).findLast((option) => option.name === name)?.value;

export const withoutOptions = (options: readonly string[], ...names: readonly string[]): string[] =>
  options.filter((word) => !names.includes(parseSbatchOption(word).name));

/**
 * Whether --exclusive is given without a value. With one, such as `user`, the node may be shared.
 */
export const isWholeNode = (options: readonly string[]): boolean =>
  sbatchOptionValue(options, 'exclusive') === '';

const ungrouped = (word: string): string[] => {
  const [, first, rest] = GROUP.exec(word) ?? [];
  return first === undefined ? [word] : [`-${first}`, ...ungrouped(`-${rest}`)];
};

/**
 * Splits a string into options. Each is joined with its value into one argument, so that sbatch
 * cannot mistake a value for the script.
 */
export const splitSbatchOptions = (text: string): string[] => {
  const options: string[] = [];
  for (const word of wordsIn(text)) {
    const last = options.at(-1) ?? '';
    if (word === ':') refuseOption('":" is not supported: submit cannot create heterogeneous jobs');
    if (/^--?[A-Za-z]/.test(word)) options.push(...ungrouped(word));
    else if (/^--[^=]+$/.test(last)) options[options.length - 1] = `${last}=${word}`;
    else if (/^-(?![hHOQsvVW])[A-Za-z]$/.test(last)) options[options.length - 1] = `${last}${word}`;
    else refuseOption(`${JSON.stringify(word)} is neither an option nor an option's value`);
  }
  return options;
};
