/** Parses the command line and runs the command. The files of bundles/ say which commands there are. */
import { fstatSync } from 'node:fs';
import { isFlockstepError, boundedText, type FlockstepError } from '../../base/errors/errors.ts';
import { printPlacement } from './commands/placement.ts';
import { exitWith, guardJob } from '../run/guard.ts';
import { helpFor, overview } from './help/help.ts';
import {
  beginOutput,
  finishOutput,
  printData,
  printWarning,
  reportFailure,
  terminalColumns,
  printJson,
} from '../terminal/output.ts';
import { parse, type Parsed } from '../../library/options/parse.ts';
import { commandNamed } from '../../library/options/arguments.ts';
import { unusedOptions } from '../../library/options/unused.ts';
import { placementOf } from '../../jobs/site/launcher.ts';
import { exactArguments, exactEnvironment } from '../../host/process/raw-bytes.ts';
import { beginReadingLine } from '../terminal/reading-line.ts';
import type { withUserCommand } from './user-command.ts';
import { version } from './version.ts';
import { streams, type Streams } from '../terminal/streams.ts';
import { mapUncaughtErrors } from '../../host/process/stack-traces.ts';
import { requireLinux } from '../../host/process/platform.ts';
import type { AgentMessage } from '../../coordinator/wire/messages.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

/** Resolves to the exit status. */
export type Perform = (parsed: Parsed) => Promise<number>;

/** The commands of one bundle. */
export interface Commands {
  readonly perform: Perform;
  /** Needed if one of them takes a command of the user. */
  readonly withUserCommand?: typeof withUserCommand;
  readonly executor?: (words: readonly string[]) => Promise<number>;
}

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
  (values['dry-run'] === true || !/^(run|master|explore|agent)$/.test(name));

const begin = (perform: Perform, parsed: Parsed, warnings: readonly string[]): Promise<number> => {
  if (warnings.length > 0 && isFirstWithLine(parsed))
    for (const text of warnings) printWarning(text);
  if (readsFromOutside(parsed)) beginReadingLine();
  return perform(parsed);
};

const NEEDS_LINUX = /^(run|master|explore|submit|agent|qualify|doctor)$/;
const RUNS_MASTERS = /^(run|master|explore|agent|qualify)$/;

/** `executor` is no command for people, so the command table lacks it. */
const isExecutor = (words: readonly string[]): boolean =>
  words[0] === 'executor' && words.includes('--') && fstatSync(0).isSocket();

/** Tells the client why the agent cannot start, because a client may not read standard error. */
const reportFailedStart = async (cause: FlockstepError): Promise<void> => {
  const { code, message, exitCode } = cause;
  const ended: AgentMessage = {
    type: 'ended',
    exitCode,
    error: { code, message: boundedText(message) },
    report: null,
  };
  await printJson(ended).catch(ignoreFailure);
};

const codeOf = async (commands: Commands, words: readonly string[]): Promise<number> => {
  const { perform, withUserCommand, executor } = commands;
  try {
    if (words.length === 0) {
      streams.stderr.write(overview());
      return 2;
    }
    if (executor !== undefined && isExecutor(words)) return await executor(words);
    // It is not for people either.
    if (words.join() === '--placement') return await printPlacement();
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
    const { parsed } = result;
    if (RUNS_MASTERS.test(parsed.command.name))
      guardJob(parsed.values, { isDiagnostic: parsed.command.name === 'qualify' });
    if (withUserCommand === undefined) return await begin(perform, parsed, unusedOptions(parsed));
    return await withUserCommand(parsed, (meant, warnings) => begin(perform, meant, warnings));
  } catch (error) {
    if (commandNamed(words) === 'agent' && isFlockstepError(error)) await reportFailedStart(error);
    return reportFailure(error, commandNamed(words));
  }
};

/**
 * Runs a command line and resolves to its exit status. The command uses the working directory and
 * the environment of the process, so calls must not overlap.
 */
export const runCommand = async (
  commands: Commands,
  words: readonly string[],
  output: Streams,
): Promise<number> => {
  beginOutput(output);
  return finishOutput(await codeOf(commands, words));
};

export const answerWith =
  (commands: Commands) =>
  async (words: readonly string[]): Promise<never> => {
    mapUncaughtErrors();
    // Exits explicitly, because an open handle (a watcher, a timer) must not keep a finished command
    // alive.
    return exitWith(await runCommand(commands, exactArguments(words), process));
  };
