/**
 * Builds a master's settings from the parsed flags and the rank and size that a launcher supplies,
 * and validates combinations of flags. Information about the host is passed in as arguments, so the
 * module is pure.
 */
import { dirname, extname, join, resolve } from 'node:path';
import { refuseUsage } from '../../base/errors/errors.ts';
import { storedCopies } from '../../jobs/batch/stored-inputs.ts';
import type { HostOptions, StepHostOptions } from './host-options.ts';
import { filesOf, type ValuesSpec } from '../../host/inputs/values/load.ts';
import type { TableOptions } from '../../host/inputs/values/table.ts';
import { parseValueSources } from '../../base/records/items/combinations.ts';
import { MASTER_DEFAULTS, type MasterOptions } from '../../runner/master/options.ts';
import { isOneOfSeveral, type Launched } from '../../jobs/site/launcher.ts';
import { parseOnlyOption } from './only.ts';
import type { OtherItems } from '../../jobs/export/leftovers.ts';
import type { Parsed } from './parse.ts';
import { FLAGS, optionsOfFlags, WORKERS_MAX, type FlagValues } from './flags.ts';
import { isColumn, firstPlainValue } from './values.ts';
import { checkGroups, splitOperands, withNamedPositions } from './groups.ts';
import { limitOptionsOf } from './limit-options.ts';
import { stepOptionsOf } from './step-options.ts';
import { pickFlags, toArguments, type JobFlags } from './job-spec.ts';
import { pathOptionsOf } from './path-options.ts';
import type { InputFilter } from '../../host/inputs/files/filters.ts';

/**
 * The complete configuration of a master. `dir`, `output` and a single `input` path are absolute.
 * Multiple input paths are left as the user typed them.
 */
export interface Settings extends StepHostOptions {
  /** The source of the items' values (`--each-line`, `--table` or `:::`), or null if none. */
  readonly values: ValuesSpec | null;
  /** The coordination directory. */
  readonly dir: string;
  readonly watch: boolean;
  /** The absolute path of the `--cluster-key` file. */
  readonly clusterKey: string | null;
  /**
   * The number of masters to start on this host. If it is more than one, this process only starts
   * them and is not a master itself.
   */
  readonly localMasters: number;
  readonly master: MasterOptions;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly isVerbose: boolean;
  /**
   * Set if the master is embedded in a program that reports the outcome itself. Warnings are then
   * printed even if `quiet` is set.
   */
  readonly isEmbedded?: boolean;
  /** Whether to exit with status 0 instead of 75 after a requested stop. */
  readonly stoppedOk: boolean;
  /** The values of `--only`, which library/api/only/scope.ts resolves to items. */
  readonly only?: readonly string[];
  readonly progress: 'auto' | 'live' | 'lines' | 'none';
  /** Process id of the `run` that started this master, or null. */
  readonly parent: number | null;
  /**
   * If true, the first stop signal, such as TERM, stops only this master, and the other masters
   * continue the job.
   */
  readonly leaves: boolean;
  /** For messages: the command that the user typed, such as `run`. */
  readonly commandName: string;
  /** For messages: the output directory as the user typed it. */
  readonly outputAsTyped: string;
  /** The directory of --export, as it was typed. */
  readonly exportTo: string | null;
  readonly otherItems: OtherItems;
  /** The flags that `run` forwards to its masters as they were typed. */
  readonly passedOn: JobFlags;
  /** The `:::` arguments, which `run` also forwards as they were typed. */
  readonly combinations: readonly string[];
}

/** What --current and --all say about the items outside the selection. --current takes precedence. */
export const otherItemsOf = ({ current, all }: FlagValues): OtherItems => {
  if (current === true) return 'excluded';
  return all === true ? 'included' : 'undecided';
};

export interface SettingsContext {
  /** The working directory, against which relative paths are resolved. */
  readonly directory: string;
  readonly processors: number;
  /**
   * Random hex digits from which `run` builds a run ID, if neither --run-id nor a launcher supplies
   * one.
   */
  readonly randomRun: string;
  /** Names of the environment's variables. */
  readonly variables?: readonly string[];
  /**
   * Returns whether a coordination directory holds a job. If omitted, no job is assumed to exist.
   */
  readonly holdsJob?: (dir: string) => boolean;
}

/** Unwraps the value of a flag that has a default, and should therefore always be defined. */
const requireValue = <T>(value: T | undefined, what: string): T =>
  value === undefined ? refuseUsage(`${what} is missing`) : value;

/** This process's place in the run. */
interface Membership {
  readonly localMasters: number;
  /** Null if the rank is assigned later, or if this process only starts other masters. */
  readonly rank: number | null;
  /** The number of masters with which the run starts. */
  readonly size: number;
  /** The run ID, which all masters of the run must share. */
  readonly run: string;
  /** The number of masters that share this host's CPUs. */
  readonly onHost: number;
}

/**
 * Returns the batch job's ID, for use as a fallback run ID. Masters started by separate launcher
 * commands, such as several `srun` calls, have different step IDs, so only the batch job's ID lets
 * them find each other.
 */
const batchJobIdOf = (launched: Launched): string | null =>
  launched.kind === 'task' ? launched.job : launched.run;

/**
 * A master started with --join ignores the launcher's rank and size, because both depend on which
 * masters are already running when it is admitted.
 */
const membershipOfJoiner = (values: FlagValues, launched: Launched): Membership => {
  for (const name of ['size', 'rank'] as const)
    if (values[name] !== undefined)
      return refuseUsage(
        `--join and --${name} are mutually exclusive: ` +
          'with --join, the size and ranks are set automatically as masters arrive',
      );
  const task = launched.kind === 'task' ? launched.placement : null;
  const run = values['run-id'] ?? 'default';
  return { localMasters: 1, rank: null, size: 1, run, onHost: task?.localSize ?? 1 };
};

export const membershipOfMaster = (values: FlagValues, launched: Launched): Membership => {
  const { rank: rankGiven, size: sizeGiven } = values;
  const runGiven = values['run-id'];
  if (values.join === true) return membershipOfJoiner(values, launched);
  if (launched.kind === 'refused' && sizeGiven === undefined)
    return refuseUsage(launched.reason('--size'));
  const task = launched.kind === 'task' ? launched.placement : null;
  const size = sizeGiven ?? task?.size;
  if (size === undefined)
    return refuseUsage(
      'the number of masters is unknown; pass --size N, or start flockstep with srun, mpirun or a similar launcher',
    );
  // If the launcher's size differs from --size, its rank and run ID do not apply to this run.
  const matchingPlacement = task !== null && task.size === size ? task : null;
  const rank = rankGiven ?? matchingPlacement?.rank ?? null;
  if (rank !== null && rank >= size)
    return refuseUsage(`--rank ${rank} must be less than the number of masters, ${size}`);
  const run = runGiven ?? matchingPlacement?.run ?? batchJobIdOf(launched) ?? 'default';
  return { localMasters: 1, rank, size, run, onHost: matchingPlacement?.localSize ?? 1 };
};

const membershipOfRun = (parsed: Parsed, launched: Launched, host: SettingsContext): Membership => {
  const { values, given } = parsed;
  if (launched.kind === 'refused' && !given.has('masters'))
    return refuseUsage(launched.reason('--masters'));
  if (launched.kind === 'task' && launched.placement.size > 1) {
    const { launcher, size } = launched.placement;
    if (given.has('masters') && values.masters !== size)
      return refuseUsage(
        `--masters ${values.masters} does not match the ${size} tasks that ${launcher} started. ` +
          'Each task is one master, so omit --masters',
      );
    return membershipOfMaster(values, launched);
  }
  const masters = values.masters ?? 1;
  const run = values['run-id'] ?? `local-${host.randomRun}`;
  const rank = masters === 1 ? 0 : null;
  return { localMasters: masters, rank, size: masters, run, onHost: masters };
};

/**
 * A dummy command to record for an agent's job, which runs no real one. All masters of a run must
 * have the same command, so this ensures that only other agents can join.
 */
export const AGENT_COMMAND = ['agent', '{}', '{out}'] as const;
/**
 * An agent's default for --workers: the maximum number of items that its program may hold or have
 * requested at once.
 */
const AGENT_WORKERS = 64;

export const STDIN_PATH = /^(?:\/dev\/stdin|\/(?:dev|proc\/self)\/fd\/0)$/;

const normalizeStdinPath = (path: string): string => (STDIN_PATH.test(path) ? '-' : path);

/** Where the items come from. With both `inputs` and `values`, each file runs with all values. */
interface Sources {
  readonly inputs: readonly string[];
  readonly values: ValuesSpec | null;
  /** The operands, split into the command and the `:::` arguments. */
  readonly command: readonly string[];
  readonly combinations: readonly string[];
}

/**
 * Rejects an unquoted glob after --input that the shell has expanded into several files. Otherwise,
 * the second file would be run as the command. A glob is suspected if the first operand precedes
 * `--` and is in the same directory as the input. In the current directory, it must also have the
 * same extension, because a program may well be there too.
 */
const checkGlob = (input: string | undefined, operands: readonly string[]): void => {
  const [program = ''] = operands;
  if (input === undefined || operands.indexOf('--') < 1 || dirname(input) !== dirname(program))
    return;
  const hasSameExtension = extname(input) !== '' && extname(input) === extname(program);
  if (!hasSameExtension && dirname(program) === '.') return;
  refuseUsage(
    `unexpected argument ${JSON.stringify(program)} before --, probably because the shell ` +
      `expanded a pattern. To select files by pattern, write --input DIR --include 'PATTERN'`,
  );
};

const tableOptionsOf = (values: FlagValues): TableOptions => {
  const { table, sheet, 'header-line': line, 'no-header': hasNoHeader = false } = values;
  if (hasNoHeader && line !== undefined)
    refuseUsage('--no-header and --header-line are mutually exclusive');
  const header = hasNoHeader ? 'none' : line;
  if (table === undefined && (header ?? sheet) !== undefined)
    refuseUsage('--no-header, --header-line and --sheet need --table');
  const skipsHiddenRows = values['skip-hidden-rows'] === true;
  if (table === undefined && skipsHiddenRows) refuseUsage('--skip-hidden-rows needs --table');
  return {
    ...(header === undefined ? {} : { header }),
    ...(sheet === undefined ? {} : { sheet }),
    ...(skipsHiddenRows ? { skipsHiddenRows } : {}),
  };
};

/**
 * Describes where the items' values come from, or returns null if they have none. `combinations`
 * holds the `:::` arguments. With `--header`, `--each-line FILE` is treated like `:::: FILE`, even
 * if there is no `:::`.
 */
const valuesSpecOf = (values: FlagValues, combinations: readonly string[]): ValuesSpec | null => {
  const { 'each-line': lines, table: file, null: endsWithNul = false } = values;
  const options = tableOptionsOf(values);
  const table =
    file === undefined
      ? null
      : ({ kind: 'table', file: normalizeStdinPath(file), ...options } as const);
  const hasHeader = values.header !== undefined;
  if (combinations.length === 0 && lines === undefined) return table;
  if (combinations.length === 0 && lines !== undefined && !hasHeader)
    return { kind: 'lines', file: normalizeStdinPath(lines), endsWithNul };
  const words = lines === undefined ? combinations : ['::::', lines, ...combinations];
  const sources = parseValueSources(words).map(({ from, ...source }) => ({
    ...source,
    from: 'file' in from ? { file: normalizeStdinPath(from.file) } : from,
  }));
  if (sources.some(({ from }) => 'words' in from && from.words.length === 0))
    return refuseUsage('::: must be followed by at least one value');
  const combinedWith = values.input === undefined ? lines && 'lines' : 'files';
  return {
    kind: 'combinations',
    sources,
    endsWithNul,
    ...(hasHeader && { hasHeader }),
    ...(table && { table }),
    ...(combinedWith && { multiplies: combinedWith }),
  };
};

export const sourcesOfItems = (parsed: Parsed): Sources => {
  const { values, operands } = parsed;
  const inputs = [values.input ?? []].flat().map(normalizeStdinPath);
  const { 'each-line': lines, table } = values;
  const given = [
    ...(inputs.length > 0 ? ['--input'] : []),
    ...(lines === undefined ? [] : ['--each-line']),
    ...(table === undefined ? [] : ['--table']),
    ...(values.from === undefined || inputs.length === 0 ? [] : ['--from']),
  ];
  if (given.length > 1)
    return refuseUsage(`${given.join(' and ')} are mutually exclusive: choose one`);
  checkGlob(inputs.at(-1), operands);
  const { command, combinations } = splitOperands(parsed);
  checkGroups(parsed, combinations);
  const spec = valuesSpecOf(values, combinations);
  if (spec?.kind !== 'combinations') return { inputs, values: spec, command, combinations };
  if (given.length > 0 && [...inputs, ...filesOf(spec)].filter((path) => path === '-').length > 1)
    refuseUsage(
      'standard input (-) is given more than once, but only one list of inputs can be read ' +
        'from it; pass the others as files',
    );
  const mustNamePositions =
    spec.hasHeader === true && (values.from ?? values.placeholder ?? table) === undefined;
  return {
    inputs,
    values: spec,
    command: mustNamePositions ? withNamedPositions(command, spec.sources) : command,
    combinations,
  };
};

/**
 * Validates a command line without input options, which resumes the last selection of an existing
 * job.
 */
const checkNoInputs = (values: FlagValues, holdsJob: boolean): void => {
  const needsInputOption = (['include', 'exclude', 'watch'] as const).some(
    (name) => (values[name] ?? false) !== false,
  );
  if (!holdsJob || needsInputOption)
    refuseUsage(
      'no inputs given; pass --input DIR, --each-line FILE or --table FILE, or put ::: ' +
        'VALUES after the command',
    );
  if (values.rerun === 'all' || values.rerun === 'changed')
    refuseUsage(`--rerun ${values.rerun} requires input options, such as --input or --table`);
};

/**
 * A single path is resolved to an absolute one. Multiple paths are left as typed, because they
 * become the prefixes of the item names.
 */
const inputOf = (inputs: readonly string[], directory: string): Settings['input'] => {
  const [first = null] = inputs;
  if (inputs.length > 1) return inputs;
  return first === null || first === '-' ? first : resolve(directory, first);
};

/** Builds the host options that determine which files are inputs, and how they are read. */
export const fileOptionsOf = (
  inputs: readonly string[],
  values: FlagValues,
  directory: string,
): Omit<HostOptions, 'output'> & InputFilter => ({
  input: inputOf(inputs, directory),
  include: [values.include ?? []].flat(),
  exclude: [values.exclude ?? []].flat(),
  nullSeparated: values.null ?? false,
  rehash: values.rehash ?? false,
  maxItemBytes: values['max-item-bytes'],
});

export const workersPerMaster = (processors: number, mastersOnHost: number): number =>
  Math.min(WORKERS_MAX, Math.max(1, Math.floor(processors / mastersOnHost)));

/**
 * Builds the master's options. Most are copied directly from a flag by `optionsOfFlags`; this
 * function adds those that depend on several flags or on the host.
 */
const masterOptionsOf = (
  parsed: Parsed,
  commandWords: readonly string[],
  membership: Membership,
  host: SettingsContext,
): MasterOptions => {
  const { values, command } = parsed;
  const isAgent = command.name === 'agent';
  if (isAgent && isColumn(values.timeout))
    refuseUsage(
      '--timeout cannot refer to a column, because the items of an agent have no columns',
    );
  const direct = { ...MASTER_DEFAULTS, ...optionsOfFlags(values) };
  const hasKillGrace = parsed.given.has('shutdown-grace') && !isAgent;
  return {
    ...direct,
    run: membership.run,
    size: membership.size,
    rank: membership.rank,
    workers:
      values.workers ??
      (isAgent ? AGENT_WORKERS : workersPerMaster(host.processors, membership.onHost)),
    command: isAgent ? AGENT_COMMAND : commandWords,
    ...((values.table ?? values.with) === undefined ? {} : { inherited: new Set(host.variables) }),
    ...(values.rerun === undefined || values.rerun === 'failed' ? {} : { rerun: values.rerun }),
    ...(values.workdir === undefined ? {} : { here: host.directory }),
    retryFailed: values.rerun === 'failed' || (values['retry-failed'] ?? false),
    timeoutMs: firstPlainValue(values.timeout) ?? 0,
    ...limitOptionsOf(parsed),
    ...(values.join === true ? { join: { anyRun: values['run-id'] === undefined } } : {}),
    ...(hasKillGrace ? { killGraceMs: direct.shutdownGraceMs } : {}),
  };
};

export const coordinationPathOf = ({ dir, output }: FlagValues, directory: string): string =>
  resolve(directory, dir ?? join(requireValue(output, '--output'), '.flockstep'));

/**
 * The flags that `run` forwards to its masters. Only flags from the command line are included,
 * because the masters read the environment themselves.
 */
const forwardedFlags = ({ flags, typed }: Parsed): JobFlags =>
  pickFlags(
    flags,
    [...typed].filter((name) => FLAGS[name].notForwarded !== true),
  );

/**
 * Enables `--join` for an agent that gets no size or rank from either its options or a launcher.
 */
export const withJoinByDefault = (parsed: Parsed, launched: Launched): Parsed => {
  const { values } = parsed;
  const hasSizeOrRank = isOneOfSeveral(launched) || (values.size ?? values.rank) !== undefined;
  return hasSizeOrRank || values.join === true
    ? parsed
    : { ...parsed, values: { ...values, join: true } };
};

const checkWatch = (values: FlagValues, items: Sources): void => {
  const { inputs } = items;
  const isReadOnce =
    inputs.length === 0 ? items.values !== null : inputs.every((path) => path === '-');
  if (values.watch === true && isReadOnce)
    refuseUsage(
      '--watch needs a directory as --input; a list of inputs cannot be watched for changes',
    );
  if (values['watch-idle'] !== undefined && values.watch !== true)
    refuseUsage('--watch-idle requires --watch');
};

const checkAgentInputs = (inputs: readonly string[]): void => {
  if (inputs.includes('-'))
    refuseUsage('--input - is not allowed: standard input is reserved for requests to the agent');
};

const callJournalOf = (values: Parsed['values'], directory: string): string => {
  const given = requireValue(values['call-journal'], '--call-journal');
  return given === 'state' ? given : resolve(directory, given);
};

export const settingsOf = (parsed: Parsed, launched: Launched, host: SettingsContext): Settings => {
  const { values, command } = parsed;
  const isRun = command.name === 'run' || command.name === 'explore';
  const membership = isRun
    ? membershipOfRun(parsed, launched, host)
    : membershipOfMaster(values, launched);
  const isAgent = command.name === 'agent';
  const items = sourcesOfItems(parsed);
  const { inputs } = items;
  if (isAgent) checkAgentInputs(inputs);
  checkWatch(values, items);
  const outputAsTyped = requireValue(values.output, '--output');
  const output = resolve(host.directory, outputAsTyped);
  const dir = coordinationPathOf(values, host.directory);
  const stored = values['stored-input'];
  const step = stepOptionsOf(parsed, items.values !== null);
  const shared = step?.shared?.map(
    ({ name, given }) => [name, resolve(host.directory, given)] as const,
  );
  const continuesSelection =
    !isAgent && inputs.length === 0 && (items.values ?? step) === undefined;
  if (continuesSelection) checkNoInputs(values, host.holdsJob?.(dir) ?? false);
  const master = {
    ...masterOptionsOf(parsed, items.command, membership, host),
    ...pathOptionsOf(parsed, {
      inputs,
      hasValues: items.values !== null,
      directory: host.directory,
      output,
      dir,
    }),
    ...(continuesSelection ? { continuesSelection } : {}),
    ...(shared && { shared: Object.fromEntries(shared) }),
  };
  return {
    ...fileOptionsOf(inputs, values, host.directory),
    isLocal:
      values.parent !== undefined ||
      (values.join !== true && membership.size === membership.localMasters),
    values: items.values,
    ...(step && { step }),
    ...parseOnlyOption(parsed),
    ...(stored === undefined ? {} : { copies: storedCopies(dir, [stored].flat()) }),
    output,
    dir,
    create: isRun || (values.create ?? false),
    localMasters: membership.localMasters,
    master,
    results: values.results ?? 'files',
    maxOutFiles: requireValue(values['max-out-files'], '--max-out-files'),
    ...(values['max-out-bytes'] === undefined ? {} : { maxOutBytes: values['max-out-bytes'] }),
    // An agent ignores an inherited FLOCKSTEP_WATCH, because the program that started it expects it
    // to finish.
    watch: isAgent ? parsed.typed.has('watch') : (values.watch ?? false),
    clusterKey:
      values['cluster-key'] === undefined ? null : resolve(host.directory, values['cluster-key']),
    callJournal: callJournalOf(values, host.directory),
    json: values.json ?? false,
    quiet: values.quiet ?? false,
    isVerbose: values.verbose ?? false,
    exportTo: values.export ?? null,
    otherItems: otherItemsOf(values),
    stoppedOk: values['stopped-ok'] ?? false,
    progress: values.progress ?? 'auto',
    parent: values.parent ?? null,
    leaves: !isRun && values.parent === undefined,
    commandName: values.allocation === undefined ? command.name : 'submit',
    outputAsTyped,
    passedOn: forwardedFlags(parsed),
    combinations: items.combinations,
  };
};

/**
 * The arguments with which `run` starts one of its masters: the values that `run` has computed, and
 * all other flags as they were typed. A master reads the same environment as `run`.
 */
export const masterArguments = (
  settings: Settings,
  child: { readonly rank: number; readonly parent: number; readonly progress: string },
): string[] => {
  const { master } = settings;
  const flags: JobFlags = {
    input: settings.input ?? [],
    output: settings.output,
    dir: settings.dir,
    size: settings.localMasters,
    rank: child.rank,
    'run-id': master.run,
    workers: master.workers,
    progress: child.progress,
    parent: child.parent,
    ...settings.passedOn,
  };
  const operands = [...master.command, ...settings.combinations];
  return ['master', ...toArguments({ flags, operands })];
};
