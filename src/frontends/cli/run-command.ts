/**
 * Parses the command line and runs the command. The build bundles this module with all commands
 * into one file (bundle.mjs).
 */
import { withMeaningOfGroups } from '../../library/api/passed-groups.ts';
import { add, cancel, pauseOrResume, stop } from './steering/commands.ts';
import { isFlockstepError } from '../../base/records/errors.ts';
import { agent, reportFailedStart } from './commands/agent.ts';
import { completion } from './commands/completion.ts';
import { doctor } from './commands/doctor.ts';
import { executor, isExecutor } from '../executor/executor.ts';
import { explain } from './commands/explain.ts';
import { findings } from './commands/findings.ts';
import { gc } from './commands/gc.ts';
import { exitWith } from '../run/guard.ts';
import { helpFor, overview } from './help/help.ts';
import { inspectFiles } from './commands/inspect.ts';
import { leases } from './commands/leases.ts';
import { logs } from './commands/logs.ts';
import {
  beginOutput,
  finishOutput,
  printData,
  printWarning,
  reportFailure,
  terminalColumns,
} from '../terminal/output.ts';
import { parse, type Parsed } from '../../library/options/parse.ts';
import { commandNamed } from '../../library/options/arguments.ts';
import { workdirWarnings } from '../../library/options/workdir-warnings.ts';
import { unusedOptions } from '../../library/options/unused.ts';
import { placementOf } from '../../jobs/site/launcher.ts';
import { qualify } from './commands/qualify.ts';
import { report } from './commands/report.ts';
import { results } from './commands/results.ts';
import { runOrMaster } from '../run/run.ts';
import { status } from './commands/status.ts';
import { inAllocation } from '../submit/in-allocation.ts';
import { submit } from '../submit/command.ts';
import { wait } from './commands/wait.ts';
import { top } from './commands/top.ts';
import { verify } from './commands/verify.ts';
import { why } from './commands/why.ts';
import {
  exactArguments,
  exactEnvironment,
  workingDirectory,
} from '../../host/process/raw-bytes.ts';
import { beginReadingLine } from '../terminal/reading-line.ts';
import { version } from './version.ts';
import { streams, type Streams } from '../terminal/streams.ts';
import { mapUncaughtErrors } from '../../host/process/stack-traces.ts';
import { requireLinux } from '../../host/process/platform.ts';
import { withStartMark } from '../../host/process/start-marks.ts';
import { coordinationPathOf } from '../../library/options/settings.ts';
import { placeholderWarnings } from '../../library/options/placeholders.ts';

type Perform = (parsed: Parsed) => Promise<number>;

/** Every command that is not listed here runs masters. */
const COMMANDS: Readonly<Record<string, Perform>> = {
  add,
  agent,
  cancel,
  completion,
  doctor,
  explain,
  findings,
  gc,
  inspect: inspectFiles,
  leases,
  logs,
  pause: pauseOrResume,
  qualify,
  report,
  results,
  resume: pauseOrResume,
  status,
  stop,
  submit,
  top,
  verify,
  wait,
  why,
};

const runMasters: Perform = (parsed) =>
  parsed.values.allocation === undefined ? runOrMaster(parsed) : inAllocation(parsed);

/** Resolves to the exit status. */
export const perform: Perform = (parsed) => (COMMANDS[parsed.command.name] ?? runMasters)(parsed);

/** If several processes get one command line, only the first prints warnings about it. */
const isFirstWithLine = ({ values, command }: Parsed): boolean => {
  if (values.parent !== undefined || values.allocation !== undefined) return false;
  const launched = command.flags.includes('run-id') ? placementOf(process.env) : null;
  const rank = launched?.kind === 'task' ? launched.placement.rank : null;
  return (values.rank ?? rank ?? 0) === 0;
};

/** A master shows its own progress, and a parent process that of its child. */
const readsFromOutside = ({ command: { name }, values }: Parsed): boolean =>
  values.quiet !== true &&
  values.parent === undefined &&
  (values['dry-run'] === true || (name in COMMANDS && name !== 'agent'));

const startsRun = ({ command, values }: Parsed): boolean =>
  ['run', 'master', 'submit'].includes(command.name) && values['dry-run'] !== true;

const NEEDS_LINUX = /^(run|master|explore|submit|agent|qualify|doctor)$/;

/**
 * The `flockstep` command is never the first process itself (pack/launcher.ts), but `node main.js` is.
 */
const NO_INIT =
  'Node is the first process of this container, and cannot reap the processes that commands leave; ' +
  'start the `flockstep` command instead, or use an init process (docker run --init)';

const codeOf = async (words: readonly string[]): Promise<number> => {
  try {
    if (words.length === 0) {
      streams.stderr.write(overview());
      return 2;
    }
    if (isExecutor(words)) return await executor(words);
    const result = parse(words, exactEnvironment(), printWarning);
    if (result.kind === 'version') {
      await printData(`flockstep ${version()}\n`);
      return 0;
    }
    if (result.kind === 'help') {
      await printData(helpFor(result, terminalColumns('stdout')));
      return 0;
    }
    if (NEEDS_LINUX.test(result.parsed.command.name)) requireLinux();
    const { parsed, warnings: ofGroups } = await withMeaningOfGroups(result.parsed);
    if (process.pid === 1 && startsRun(parsed)) printWarning(NO_INIT);
    const warnings = [
      ...ofGroups,
      ...unusedOptions(parsed),
      ...placeholderWarnings(parsed),
      ...workdirWarnings(parsed),
    ];
    if (warnings.length > 0 && isFirstWithLine(parsed))
      for (const text of warnings) printWarning(text);
    if (readsFromOutside(parsed)) beginReadingLine();
    if (!startsRun(parsed)) return await perform(parsed);
    const dir = coordinationPathOf(parsed.values, workingDirectory());
    return await withStartMark(dir, () => perform(parsed));
  } catch (error) {
    if (commandNamed(words) === 'agent' && isFlockstepError(error)) await reportFailedStart(error);
    return reportFailure(error, commandNamed(words));
  }
};

/**
 * Runs a command line and resolves to its exit status. The command uses the working directory and
 * the environment of the process, so calls must not overlap.
 */
export const runCommand = async (words: readonly string[], output: Streams): Promise<number> => {
  beginOutput(output);
  return finishOutput(await codeOf(words));
};

export const answer = async (words: readonly string[]): Promise<never> => {
  mapUncaughtErrors();
  // Exits explicitly, because an open handle (a watcher, a timer) must not keep a finished command
  // alive.
  return exitWith(await runCommand(exactArguments(words), process));
};
