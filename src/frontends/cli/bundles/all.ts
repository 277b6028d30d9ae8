/**
 * Entry point of the JavaScript bundle that contains every command. It is loaded for commands that
 * have no smaller bundle of their own.
 */
import '../../../host/fs/hangs/install.ts';
import { refuseUsage } from '../../../base/errors/errors.ts';
import { add, cancel, pauseOrResume, stop } from '../steering/commands.ts';
import { agent } from '../commands/agent.ts';
import { completion } from '../commands/completion.ts';
import { doctor } from '../commands/doctor.ts';
import { explain } from '../commands/explain.ts';
import { findings } from '../commands/findings.ts';
import { gc } from '../commands/gc.ts';
import { inspectFiles } from '../commands/inspect.ts';
import { leases } from '../commands/leases.ts';
import { logs } from '../commands/logs.ts';
import { qualify } from '../commands/qualify.ts';
import { report } from '../commands/report.ts';
import { results } from '../commands/results.ts';
import { status } from '../commands/status.ts';
import { wait } from '../commands/wait.ts';
import { top } from '../commands/top.ts';
import { verify } from '../commands/verify.ts';
import { why } from '../commands/why.ts';
import { executor } from '../../executor/executor.ts';
import { performSubmit } from '../../submit/command.ts';
import { runMasters } from '../commands/masters.ts';
import type { Streams } from '../../terminal/streams.ts';
import { createMain, runCommand as runAmong, type Perform } from '../run-command.ts';
import { withUserCommand } from '../user-command.ts';

/** Commands not listed here (`run`, `master` and `explore`) are handled by `runMasters`. */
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
  // start.ts gives `lock` its own bundle, which does not wrap the file calls.
  lock: () => refuseUsage('`lock` must be the first argument'),
  logs,
  pause: pauseOrResume,
  qualify,
  report,
  results,
  resume: pauseOrResume,
  status,
  stop,
  submit: performSubmit,
  top,
  verify,
  wait,
  why,
};

export const perform: Perform = (parsed) => (COMMANDS[parsed.command.name] ?? runMasters)(parsed);

const ALL_COMMANDS = { perform, withUserCommand, executor };

export const runCommand = (words: readonly string[], output: Streams): Promise<number> =>
  runAmong(ALL_COMMANDS, words, output);

/** The bundle's main function, which start.ts calls. It runs a command line and exits. */
export const answer = createMain(ALL_COMMANDS);
