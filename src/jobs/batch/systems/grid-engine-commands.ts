/** Runs Grid Engine's commands, and parses their output and their default option files. */
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { type Environment, withoutVariables } from '../../../base/records/environment.ts';
import { exactEnvironment } from '../../../host/process/raw-bytes.ts';
import { isFlockstepError } from '../../../base/errors/errors.ts';
import { ignoreFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';
import { batchError, runProgram } from '../program.ts';
import { textOrEmpty } from '../../../host/process/small-file.ts';

/**
 * The variable that passes the requested time limit to a batch job, for hosts that are not allowed
 * to run qstat.
 */
export const LIMIT_VARIABLE = 'FLOCKSTEP_WALLTIME';

/** These variables add debug messages to a command's output. */
const DEBUG_VARIABLES = /^SGE_(DEBUG_LEVEL|ND)$/;
/**
 * These describe a running job. With -V, a batch job that is submitted from it would inherit them.
 */
const JOB_VARIABLES = new RegExp(
  `^(PE|PE_HOSTFILE|CUDA_VISIBLE_DEVICES|SGE_(BINDING|HGR_.*|CKPT_.*)|${LIMIT_VARIABLE})$`,
);

/**
 * Returns the id of the enclosing Grid Engine job, if any. Other software also uses the name
 * JOB_ID, so SGE_TASK_ID must be set too; Grid Engine sets it even for jobs that are not arrays.
 */
export const jobIdIn = (environment: Environment): string | undefined =>
  environment['SGE_TASK_ID'] === undefined
    ? undefined
    : /^[0-9]+$/.exec(environment['JOB_ID'] ?? '')?.[0];

export const gridEngineEnvironment = (environment: Environment): NodeJS.ProcessEnv => {
  const isInJob = jobIdIn(environment) !== undefined;
  return withoutVariables(environment, DEBUG_VARIABLES, ...(isInJob ? [JOB_VARIABLES] : []));
};

export const runGridEngineCommand = (
  command: readonly string[],
  timeoutMs?: number,
): Promise<string[]> =>
  runProgram(command, { environment: gridEngineEnvironment(exactEnvironment()), timeoutMs });

/** What a failed command has printed. qdel and qalter give their reasons on standard output. */
export const stdoutLinesOf = (error: unknown): readonly string[] => {
  ignoreFailure(error);
  return isFlockstepError(error) ? (error.details.lines ?? []) : [];
};

const ENTITIES: Readonly<Record<string, string>> = {
  lt: '<',
  gt: '>',
  amp: '&',
  quot: '"',
  apos: "'",
};

/**
 * Matches the attributes and content of each XML element named `tag`. A regular expression is
 * sufficient, because qstat never nests the elements that are read here.
 */
const matchesOf = (xml: string, tag: string): RegExpExecArray[] => [
  ...xml.matchAll(new RegExp(`<${tag}( [^>]*)?(?<!/)>(.*?)</${tag}>`, 'gs')),
];

export const elementsIn = (xml: string, tag: string): string[] =>
  matchesOf(xml, tag).map(([, , content = '']) => content);

/** Returns the unescaped text of the first XML element named `tag`, or '' if there is none. */
export const textIn = (xml: string, tag: string): string =>
  (elementsIn(xml, tag)[0] ?? '').replaceAll(/&(\w+);/g, (all, name) => ENTITIES[name] ?? all);

/** Maps the `name` attribute of each XML element named `tag` to the element's content. */
export const elementsByNameIn = (xml: string, tag: string): Map<string, string> =>
  new Map(
    matchesOf(xml, tag).map(([, attributes = '', content = '']) => [
      / name="([^"]*)"/.exec(attributes)?.[1] ?? '',
      content,
    ]),
  );

/**
 * Runs qstat and returns its XML. Throws if the XML is incomplete, because a truncated listing
 * would look like a shorter queue.
 */
export const qstat = async (words: readonly string[]): Promise<string> => {
  const xml = (await runGridEngineCommand(['qstat', '-xml', ...words])).join('\n');
  if (/<\/job_info>\s*<\/job_info>|<job_info\/>\s*<\/job_info>/.test(xml)) return xml;
  throw batchError(
    'cannot read the Grid Engine queue, because the output of qstat was ' +
      (xml.trim() === '' ? 'empty' : `incomplete (it began "${xml.trim().slice(0, 200)}")`),
    { remedy: 'Check that `qstat -xml` works on this host, then try again.' },
  );
};

/**
 * Parses a time as in sge_types(1): seconds, or h:m:s where any part may be empty. Null for
 * INFINITY.
 */
export const parseGridEngineTime = (text = ''): number | null => {
  if (!/^([0-9]+(\.[0-9]*)?|([0-9]*:){2,3}[0-9]*)$/.test(text)) return null;
  const [seconds = 0, minutes = 0, hours = 0, days = 0] = text.split(':').map(Number).reverse();
  return ((days * 24 + hours) * 60 + minutes) * 60 + seconds;
};

/**
 * Parses a size as in sge_types(1): k, m, g and t are powers of 1000, and K, M, G and T are powers
 * of 1024.
 */
export const parseGridEngineSize = (text = ''): number | null => {
  const [, number, unit = ''] = /^([0-9]+(?:\.[0-9]*)?)([kmgt]?)$/i.exec(text) ?? [];
  if (number === undefined) return null;
  const power = unit === '' ? 0 : 1 + 'kmgt'.indexOf(unit.toLowerCase());
  return Number(number) * (/[KMGT]/.test(unit) ? 1024 : 1000) ** power;
};

/** A resource that a job can request with -l, which Grid Engine calls a complex (complex(5)). */
export interface Complex {
  readonly name: string;
  /** A short alias that -l accepts in place of `name`. */
  readonly shortcut: string;
  /** The type of its values, such as INT, MEMORY or RSMAP (a set of named devices). */
  readonly type: string;
  /** Whether requesting this resource gives a job exclusive use of the host. */
  readonly isExclusive: boolean;
  readonly isRequestable: boolean;
  /**
   * Whether the requested amount is charged for each of the job's slots (CPUs) or once per job.
   * Null if the resource is not consumable, that is, if jobs do not use it up.
   */
  readonly per: 'slot' | 'job' | null;
  /** The default amount for a job that does not request the resource. */
  readonly fallback: string;
}

/**
 * Lists the site's resources, as described in complex(5). Newer Grid Engine releases append extra
 * columns.
 */
export const listComplexes = async (): Promise<Complex[]> =>
  (await runGridEngineCommand(['qconf', '-sc'])).flatMap((line) => {
    const [name = '', shortcut = '', type = '', relation, requestable, consumable, fallback] = line
      .trim()
      .split(/\s+/);
    if (name.startsWith('#') || fallback === undefined) return [];
    const per = consumable === 'NO' ? null : consumable === 'YES' ? 'slot' : 'job';
    const isRequestable = requestable !== 'NO';
    return [
      { name, shortcut, type, isExclusive: relation === 'EXCL', isRequestable, per, fallback },
    ];
  });

/** Grid Engine takes the home directory from the password file, not from HOME. */
const homeDirectory = (): string =>
  unlessFailing(() => userInfo().homedir) ?? process.env['HOME'] ?? '/';

type DefaultsFile = 'sge_request' | 'sge_qstat';

/**
 * Reads the files of default options for qsub (sge_request(5)) or qstat (sge_qstat(5)), with
 * comments removed. The site's file comes first, then the user's.
 */
export const readDefaultsFiles = (file: DefaultsFile): { path: string; text: string }[] => {
  // Debian's commands use this root if the variable is not set.
  const { SGE_ROOT: root = '/var/lib/gridengine', SGE_CELL: cell = 'default' } = process.env;
  const paths = [
    join(root, cell, 'common', file),
    join(homeDirectory(), `.${file}`),
    ...(file === 'sge_request' ? [`.${file}`] : []),
  ];
  return paths.map((path) => ({ path, text: textOrEmpty(path).replaceAll(/#.*/g, '') }));
};

/** The first default option that `pattern` matches. */
export const findDefaultOption = (
  file: DefaultsFile,
  pattern: RegExp,
): { readonly option: string; readonly path: string } | null => {
  const whole = new RegExp(`(?<!\\S)(${pattern.source})(?!\\S)`);
  for (const { path, text } of readDefaultsFiles(file)) {
    const option = whole.exec(text)?.[0];
    if (option !== undefined) return { option, path };
  }
  return null;
};

/**
 * Throws if qstat's default options filter its listing, which could hide our batch jobs. The
 * command line cannot cancel such a filter: even the wildcard `-q '*'` still hides jobs that cannot
 * run in any queue.
 */
export const requireUnfilteredQstat = (): void => {
  const found = findDefaultOption('sge_qstat', /-(q|l|pe|U|qs|j)/);
  if (found !== null)
    throw batchError(
      `cannot track batch jobs, because the default option ${found.option} in ${found.path} ` +
        'may hide them from qstat; remove the option from that file',
      { remedy: null },
    );
};
