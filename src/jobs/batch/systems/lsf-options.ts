/**
 * Builds the arguments for bsub. They are passed on its command line, and stored verbatim with the
 * submission.
 */
import type { Resources } from '../../../base/records/items/needs.ts';
import { plural, shellWords, sizeText } from '../../../base/strings/words.ts';
import type { BatchJobSelector, BatchSubmitOptions, BatchSystem } from '../batch-system.ts';
import {
  groupOptions,
  refuseOption,
  describeResourceShortage,
  lastOptionValues,
  parseNativeOptions,
  type NativeOption,
  type NodeRequest,
} from '../native-options.ts';
import { wholeNodeRequest } from './lsf-node.ts';

const WITHOUT_VALUE = /^-(ar|B|H|hl|N|Ne|r|rn|ti|ul|x)$/;
/**
 * Unsupported options: they make bsub block or queue nothing, replace the script, or create a
 * multi-host job.
 */
const UNSUPPORTED = /^-(I\w*|K|h|V|XF|tty|Zs|pack|json|yaml|jsdl\w*|nnodes|hostfile)$/;
const ONE_HOST = 'span[hosts=1]';
/** Options that delay the first start. They are omitted for replacement batch jobs. */
const FIRST_START_OPTION = /^-(b|H|w|ti)$/;

/**
 * Rejects unsupported options and wrong numbers of values. With too many or too few values, bsub
 * would mistake another argument for the command.
 */
const checkOption = ([name, ...values]: NativeOption): void => {
  const [value = ''] = values;
  const isArray = name === '-J' && value.includes('[');
  const maySpread = name === '-R' && /span *\[(?! *hosts *= *1 *\])/.test(value);
  if (name === '-t')
    refuseOption(
      '-t (termination deadline) is not supported, because flockstep replaces batch jobs that ' +
        'LSF terminates; use `flockstep stop` to end the job',
    );
  if (UNSUPPORTED.test(name) || isArray || maySpread)
    refuseOption(
      `${[name, ...values].join(' ')} is not supported: ` +
        (isArray
          ? 'flockstep does not use job arrays; set the number of batch jobs with --nodes'
          : 'flockstep needs bsub to queue an ordinary single-host batch job and return at once'),
    );
  const expectedCount = WITHOUT_VALUE.test(name) ? 0 : 1;
  if (values.length < expectedCount)
    refuseOption(`${name} needs its value as a separate word (write '-q long', not '-qlong')`);
  if (values.length > expectedCount)
    refuseOption(
      `${JSON.stringify(values[expectedCount])} is neither an option nor an option's value`,
    );
};

/**
 * Adds span[hosts=1]. Some versions of bsub accept only one -R, so it is appended to the user's -R.
 */
const onOneHost = (options: readonly NativeOption[]): NativeOption[] => {
  const requirements = options.filter(([name]) => name === '-R');
  if (requirements.some(([, text = '']) => /span *\[/.test(text))) return [...options];
  const last = requirements.at(-1);
  const joined = [...(last?.slice(1) ?? []), ONE_HOST].join(' ');
  return [...options.filter((option) => option !== last), ['-R', joined]];
};

/**
 * Returns the CPUs and GPUs that bsub arguments request. Memory is omitted, because its unit, and
 * whether it is counted per slot, depend on the site.
 */
export const lsfResourcesOf = (words: readonly string[]): Partial<Resources> => {
  const options = groupOptions(words);
  const cpus = /([0-9]+)$/.exec(lastOptionValues(options, '-n')?.[0] ?? '')?.[1];
  const gpus = /\bnum=([0-9]+)\/host/.exec(lastOptionValues(options, '-gpu')?.[0] ?? '')?.[1];
  return { ...(cpus && { cpus: Number(cpus) }), ...(gpus && { gpus: Number(gpus) }) };
};

const memoryNotice = (
  bytes: number | undefined,
  userOptions: readonly NativeOption[],
): string | undefined =>
  bytes === undefined ||
  userOptions.some(([name, text = '']) => name === '-M' || (name === '-R' && /\bmem\b/.test(text)))
    ? undefined
    : `warning: a batch job needs at least ${sizeText(bytes)} of memory, but flockstep does not request it, ` +
      'because memory accounting varies between LSF sites; pass -M or -R rusage[mem=…] in --batch-option';

const optionIfDefined = (name: string, value: string | number | undefined): NativeOption[] =>
  value === undefined ? [] : [[name, `${value}`]];

export const planLsfAllocation: BatchSystem['plan'] = async (request) => {
  const { timeMs, partition, account, least, cpus = request.gpus } = request;
  const { gpus = least.gpus } = request;
  const userOptions = parseNativeOptions('bsub', request.more);
  for (const option of userOptions) checkOption(option);
  const shortage = describeResourceShortage(lsfResourcesOf(userOptions.flat()), least);
  if (shortage !== null) refuseOption(shortage);
  const has = (...names: string[]): boolean => userOptions.some(([name]) => names.includes(name));
  const withDefaults = (
    given: readonly NativeOption[],
    defaults: readonly NativeOption[],
  ): NativeOption[] => [...defaults.filter(([name]) => !has(name)), ...given];
  const scriptOpensLog = !has('-o', '-oo');
  const options = withDefaults(userOptions, [
    ...(has('-rn') ? [] : [['-r'] as const]),
    // The script opens its own log, because LSF withholds output until the batch job ends. -o is
    // still needed, or LSF would mail the output.
    ...optionIfDefined('-o', scriptOpensLog ? '/dev/null' : undefined),
    ...optionIfDefined('-q', partition),
    ...optionIfDefined('-P', account),
    ...optionIfDefined('-W', timeMs && Math.ceil(timeMs / 60_000)),
    // Request exclusive GPUs per host. By default, jobs share their GPUs, and the site decides
    // whether the number is per host or per slot.
    ...optionIfDefined('-gpu', gpus > 0 ? `num=${gpus}/host:j_exclusive=yes` : undefined),
  ]);
  const slots = Math.max(1, least.cpus, cpus ?? 0);
  const isWholeNode = cpus === undefined && !has('-n');
  const node: NodeRequest = isWholeNode
    ? await wholeNodeRequest(options, slots)
    : { options: optionIfDefined('-n', slots) };
  const gpuNotice =
    isWholeNode && gpus > 0 && !has('-gpu')
      ? `warning: requesting only ${plural(gpus, 'GPU')} per node; pass --gpus to request more`
      : undefined;
  const notices = [node.notice, gpuNotice, memoryNotice(request.wantedMemoryBytes, userOptions)];
  const notice = notices.filter((each) => each !== undefined).join('; ');
  return {
    options: onOneHost(withDefaults(options, node.options))
      .filter(([name]) => name !== '-J')
      .flat(),
    name: lastOptionValues(userOptions, '-J')?.[0] ?? null,
    scriptOpensLog,
    ...(notice === '' ? {} : { notice }),
  };
};

/**
 * Returns the bsub arguments that run the command `words`. bsub joins them into a shell line, and
 * does not quote them reliably, but it copies the first one verbatim. A command that needs quoting
 * is therefore passed as a single, already quoted argument.
 */
const commandOf = (words: readonly string[]): string[] => {
  const line = shellWords(words);
  return line === words.join(' ') ? [...words] : [line];
};

/**
 * Builds the bsub command line. The script receives two arguments: the submission's ID
 * (`identity`), and the ticket that authorizes this batch job to run (../tickets.ts). If the
 * submission has no ID, the word 'IDENTITY' stands in for it.
 */
export const lsfSubmitCommand = (
  { name, options, identity = 'IDENTITY' }: BatchJobSelector,
  script: string,
  { ticket, isReplacement = false, after = [] }: BatchSubmitOptions,
): string[] => {
  const applicable = groupOptions(options).filter(
    ([each]) => !(isReplacement && FIRST_START_OPTION.test(each)),
  );
  const conditions = [
    ...applicable.flatMap(([each, text]) => (each === '-w' ? [`(${text})`] : [])),
    ...after.map((id) => `ended(${id})`),
  ];
  return [
    'bsub',
    ...['-J', name],
    ...(conditions.length === 0 ? [] : ['-w', conditions.join(' && ')]),
    ...applicable.filter(([each]) => each !== '-w').flat(),
    ...commandOf(['/bin/bash', script, identity, ticket]),
  ];
};
