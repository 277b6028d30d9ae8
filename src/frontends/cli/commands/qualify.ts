/**
 * `qualify`: proves the lock between two or more hosts without running a job, and prints the
 * result.
 */
import { resolve } from 'node:path';
import { refuseUsage } from '../../../base/errors/errors.ts';
import { openQualificationHost, type QualificationHostOptions } from '../../../library/api/host.ts';
import { qualificationOf, qualificationText } from '../../../display/text/qualification.ts';
import type { ControlPorts } from '../../../base/ports/master.ts';
import {
  runQualification,
  type QualificationOptions,
  type QualificationOutcome,
} from '../../../coordinator/lifecycle/qualification.ts';
import { placementOf, type Launched } from '../../../jobs/site/launcher.ts';
import { printJson, printMessage } from '../../terminal/output.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { membershipOfMaster } from '../../../library/options/settings.ts';
import { guardEventLoop } from '../../../host/fs/hangs/guard.ts';
import { listenForStopRequests } from '../../terminal/stop-requests.ts';
import { workingDirectory } from '../../../host/process/raw-bytes.ts';
import { outcomeFromError } from '../../run/run.ts';
import { hasColour, createProgressPrinter, SharedTerminal } from '../../run/terminal.ts';
import { qualificationOptionsOf } from '../../../library/api/defaults.ts';
import { optionsOfFlags } from '../../../library/options/flags.ts';

const hostOptionsOf = ({ values, given }: Parsed, cwd: string): QualificationHostOptions => {
  const { dir, output, create = false } = values;
  if (dir === undefined)
    refuseUsage('qualify requires --dir, a directory on the shared file system');
  // Ignore the defaults of --output and --lock, which are intended for commands that run a job.
  const hasOutput = given.has('output') && output !== undefined;
  return {
    dir: resolve(cwd, dir),
    output: hasOutput ? resolve(cwd, output) : null,
    create,
  };
};

const optionsOf = ({ values, given }: Parsed, launched: Launched): QualificationOptions => {
  const { run, size, rank } = membershipOfMaster(values, launched);
  const lock = given.has('lock') ? values.lock : undefined;
  const { renew: renewals } = values;
  return qualificationOptionsOf({ ...optionsOfFlags(values), run, size, rank, lock, renewals });
};

/**
 * Runs the command, and resolves to its exit status. Tests pass `alter` to replace the master's
 * interfaces to the operating system (`ports`), for example to make it appear to run on another
 * host.
 */
export const qualify = async (
  parsed: Parsed,
  alter: (ports: ControlPorts) => ControlPorts = (ports) => ports,
): Promise<number> => {
  const startedMs = performance.now();
  const launched = placementOf(process.env);
  const { values } = parsed;
  const host = hostOptionsOf(parsed, workingDirectory());
  const options = optionsOf(parsed, launched);
  const colour = hasColour();
  const quiet = values.quiet ?? false;
  const stop = listenForStopRequests(null);
  const progressOptions = {
    progress: values.progress ?? 'auto',
    quiet,
    isVerbose: true,
    mayLead: true,
  };
  const progress = createProgressPrinter(new SharedTerminal(), progressOptions);
  const releaseEventLoop = guardEventLoop();
  let outcome: QualificationOutcome;
  try {
    const ports = alter(await openQualificationHost(host, options));
    const { drain, now } = stop;
    const onEvent = progress.onEvent.bind(progress);
    outcome = await runQualification(options, ports, { drain, now, onEvent });
  } catch (error) {
    outcome = outcomeFromError(error);
  }
  progress.finish();
  stop.dispose();
  releaseEventLoop();
  const elapsedMs = performance.now() - startedMs;
  const record = qualificationOf(outcome, { run: options.run, masters: options.size, elapsedMs });
  // A launcher merges the output of its tasks. Only rank 0 reports, so that the JSON stays valid.
  const isOutputMerged = launched.kind === 'task' && launched.placement.size > 1;
  const isReporter = !isOutputMerged || (outcome.rank ?? options.rank ?? 0) === 0;
  if (isReporter && values.json === true) await printJson(record);
  if (!quiet || record.error !== null)
    await printMessage(qualificationText(record, { colour, full: isReporter && !quiet }));
  return outcome.exitCode;
};
