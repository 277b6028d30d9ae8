/**
 * Builds the arguments of PBS's qsub. They are passed on the command line rather than as #PBS
 * lines, so they need no quoting. Each option is stored as one string together with its value, such
 * as `-qlong`.
 */
import type { Resources } from '../../../base/records/items/needs.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import type { BatchJobSelector, BatchSubmitOptions, BatchSystem } from '../batch-system.ts';
import { refuseOption, wordsIn } from '../native-options.ts';
import { runPbsCommand, parsePbsTime, serverIn } from './pbs-commands.ts';
import { parseChunk, chunksFor, pairOf, resourcesInChunk, formatSelect } from './pbs-resources.ts';
import { batchError } from '../program.ts';

/**
 * The variables that pass settings to the batch script. They avoid the prefix FLOCKSTEP_, because
 * flockstep reads such variables as command-line options.
 */
export const VARIABLES = {
  /** The ticket that authorizes the batch job (../tickets.ts). */
  ticket: 'flockstep_ticket',
  /** Set if the batch job has a whole node, and so should use all of its CPUs. */
  wholeNode: 'flockstep_whole_node',
  /** The time limit in seconds, in case the batch job cannot get it from qstat. */
  walltime: 'flockstep_walltime',
  /** The submitter's OMP_NUM_THREADS, which PBS overwrites. */
  threads: 'flockstep_threads',
} as const;

/** The qsub options that take a value, according to GETOPT_ARGS in OpenPBS's qsub_sup.c. */
const WITH_VALUE = /^-[aAcCejJklmMNopPqrRSuvW]$/;
/** Matches one element of a comma-separated list. Quoted or escaped commas are not separators. */
const LIST_ELEMENT = /(?:\\.|"[^"]*"|'[^']*'|[^,])+/gs;
/**
 * In the value of -W, a comma is a separator only if it is followed by `name=`
 * (parse_equal_string).
 */
const NEXT_ATTRIBUTE = /,(?=\s*\w+\s*=)/;
const UNSUPPORTED_OPTION = /^(-[CIJXuz]|-Wblock=|-l(nodes|nodect)=)/;
/**
 * Options that request per-host resources, which PBS calls a chunk. qsub rejects them alongside `-l
 * select`, so they are moved into its value.
 */
const CHUNK_OPTION = /^-l(ncpus|mem|vmem|ngpus|mpiprocs|ompthreads|host|vnode|arch)=/;
/** Options that delay the start. They are omitted when submitting a replacement for a batch job. */
const FIRST_START_OPTION = /^(-[ah]|-Wdepend=)/;

/** Splits the text into one word per option. A list is expanded into one option per element. */
const parseQsubOptions = (text: string): string[] => {
  const words = wordsIn(text);
  const options: string[] = [];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (!/^-[A-Za-z]/.test(word))
      refuseOption(`${JSON.stringify(word)} is neither a qsub option nor an option's value`);
    const [name, rest] = [word.slice(0, 2), word.slice(2)];
    if (!WITH_VALUE.test(name)) {
      options.push(name);
      if (rest !== '') words.unshift(`-${rest}`);
      continue;
    }
    const value = rest || words.shift() || refuseOption(`${name} needs a value`);
    const list = name === '-W' ? value.split(NEXT_ATTRIBUTE) : (value.match(LIST_ELEMENT) ?? []);
    const items = /^-[lvW]$/.test(name) ? list.map((item) => item.trim()) : [value];
    options.push(...items.map((item) => `${name}${item}`));
  }
  return options;
};

const valuesOf = (options: readonly string[], prefix: string): string[] =>
  options.filter((each) => each.startsWith(prefix)).map((each) => each.slice(prefix.length));

const valueOf = (options: readonly string[], prefix: string): string | undefined =>
  valuesOf(options, prefix).at(-1);

const walltimeText = (seconds: number): string =>
  [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60]
    .map((part) => String(part).padStart(2, '0'))
    .join(':');

/**
 * Rejects Torque, whose commands have the same names. Unlike PBS, it does not print `pbs_version`
 * on standard output.
 */
const refuseTorque = async (): Promise<void> => {
  const lines = await runPbsCommand(['qsub', '--version'], undefined).catch(onFailure(null));
  if (lines === null || lines.some((line) => line.startsWith('pbs_version'))) return;
  throw batchError(
    'cannot submit, because the qsub in PATH is not from OpenPBS or PBS Professional. ' +
      'If this cluster runs Torque, start `flockstep master` from your own batch script',
    { remedy: null },
  );
};

/** A later option of the same name replaces an earlier one. */
const withoutOverridden = (options: readonly string[]): string[] => {
  const nameOf = (each: string): string => /^-[lvW][^=]*/.exec(each)?.[0] ?? each.slice(0, 2);
  return [...new Map(options.map((each) => [nameOf(each), each])).values()];
};

export const planPbsAllocation: BatchSystem['plan'] = async (request) => {
  const { timeMs, partition = '', account, gpus, cpus = gpus } = request;
  const userOptions = request.more.flatMap(parseQsubOptions);
  for (const option of userOptions.filter((each) => UNSUPPORTED_OPTION.test(each)))
    refuseOption(
      `${option} is not supported: ` +
        (/^-(J|l)/.test(option)
          ? 'flockstep submits a separate batch job for each node; set their number with --nodes'
          : 'flockstep needs qsub to queue a non-interactive batch job under your user name ' +
            'and print its id at once'),
    );
  await refuseTorque();
  const [queue = '', queueServer] = (valueOf(userOptions, '-q') ?? partition).split('@');
  const server = queueServer || serverIn(process.env);
  const given = new Map([
    ...parseChunk(valueOf(userOptions, '-lselect=') ?? '1'),
    ...userOptions.filter((each) => CHUNK_OPTION.test(each)).map((each) => pairOf(each.slice(2))),
  ]);
  const isShared = /(^|:)shared(:|$)/.test(valueOf(userOptions, '-lplace=') ?? '');
  const specifiesCpus = ['ncpus', 'mpiprocs', 'ompthreads'].some((name) => given.has(name));
  const isWholeNode = cpus === undefined && !specifiesCpus && !isShared;
  const [chunk, ...fallbackChunks] = await chunksFor(request, {
    given,
    isWholeNode,
    server,
    queue,
  });
  const destination = server === undefined ? queue : `${queue}@${server}`;
  const place = valueOf(userOptions, '-lplace=')?.split(':') ?? [];
  if (isWholeNode && !place.some((each) => each.startsWith('excl'))) place.push('exclhost');
  const scriptOpensLog = valueOf(userOptions, '-o') === undefined;
  const options = withoutOverridden([
    '-ry',
    '-V',
    '-S/bin/bash',
    '-joe',
    // The script opens its own log, because PBS keeps the output on the node until the batch job
    // ends.
    '-o/dev/null',
    // With PBS's default umask of 077, other users could not read the results.
    `-Wumask=${process.umask().toString(8).padStart(4, '0')}`,
    ...(account === undefined ? [] : [`-A${account}`]),
    ...(timeMs === undefined ? [] : [`-lwalltime=${walltimeText(Math.ceil(timeMs / 1000))}`]),
    ...userOptions.filter((each) => !/^-[Nfq]/.test(each) && !CHUNK_OPTION.test(each)),
    ...(destination === '' ? [] : [`-q${destination}`]),
    `-lselect=${formatSelect(chunk)}`,
    ...(place.length === 0 ? [] : [`-lplace=${place.join(':')}`]),
    ...(isWholeNode ? [`-v${VARIABLES.wholeNode}=1`] : []),
  ]);
  const name = valueOf(userOptions, '-N') ?? null;
  const fallbacks = fallbackChunks.map((each) =>
    withoutOverridden([...options, `-lselect=${formatSelect(each)}`]),
  );
  return { options, fallbacks, name, scriptOpensLog, cluster: server };
};

/**
 * Returns the resources that these qsub options request. For a whole node, CPUs are omitted,
 * because the batch job uses all that the node has.
 */
export const pbsResourcesOf = (options: readonly string[]): Partial<Resources> => {
  const resources = resourcesInChunk(parseChunk(valueOf(options, '-lselect=') ?? '1'));
  const isWholeNode = valueOf(options, `-v${VARIABLES.wholeNode}=`) !== undefined;
  if (!isWholeNode) return { gpus: 0, ...resources };
  return Object.fromEntries(Object.entries(resources).filter(([resource]) => resource !== 'cpus'));
};

/** The names of the variables that the -v options set. */
export const variablesSetBy = (options: readonly string[]): string[] =>
  valuesOf(options, '-v').flatMap((each) => /^([^=]+)=/.exec(each)?.[1] ?? []);

export const pbsSubmitCommand = (
  { name, options }: BatchJobSelector,
  script: string,
  { ticket, isReplacement = false, after = [] }: BatchSubmitOptions,
): string[] => {
  const kept = isReplacement ? options.filter((each) => !FIRST_START_OPTION.test(each)) : options;
  const walltime = parsePbsTime(valueOf(kept, '-lwalltime='));
  // Merge repeated options, because qsub uses only the last -v and the last dependency list.
  const variables = [
    ...valuesOf(kept, '-v'),
    ...(walltime === null ? [] : [`${VARIABLES.walltime}=${walltime}`]),
    `${VARIABLES.ticket}=${ticket}`,
  ];
  const dependencies = [
    ...valuesOf(kept, '-Wdepend='),
    ...(after.length === 0 ? [] : [`afterany:${after.join(':')}`]),
  ];
  const all = [
    ...kept.filter((each) => !/^(-v|-Wdepend=)/.test(each)),
    ...(dependencies.length === 0 ? [] : [`-Wdepend=${dependencies.join()}`]),
    `-v${variables.join()}`,
  ];
  const words = all.flatMap((each) => (each.length > 2 ? [each.slice(0, 2), each.slice(2)] : each));
  // Without -f, qsub leaves a process behind that keeps its output open.
  return ['qsub', '-f', '-N', name, ...words, script];
};
