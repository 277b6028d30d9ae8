/**
 * `qualify`: proves the lock between two or more hosts without running a job, and prints the
 * result.
 */
import { resolve } from 'node:path';
import { refuseUsage } from '../../../base/errors/errors.ts';
import { openQualificationHost } from '../../../library/api/host.ts';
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
import { guardEventLoop } from '../../run/guard.ts';
import { stopRequests } from '../../terminal/stop-requests.ts';
import { workingDirectory } from '../../../host/process/raw-bytes.ts';
import { failedOutcome } from '../../run/run.ts';
import { hasColour, progressOn, SharedTerminal } from '../../run/terminal.ts';

interface QualifySettings {
  readonly dir: string;
  readonly output: string | null;
  readonly create: boolean;
  readonly options: QualificationOptions;
}

const needed = <T>(value: T | undefined, what: string): T => {
  if (value === undefined) refuseUsage(what);
  return value;
};

const settingsOf = (
  { values, given }: Parsed,
  launched: Launched,
  current: string,
): QualifySettings => {
  const dir = needed(values.dir, 'which directory? Pass --dir, on the shared file system');
  const { run, size, rank } = membershipOfMaster(values, launched);
  // The defaults of these two flags are meant for commands that run a job.
  const output = given.has('output') ? values.output : undefined;
  const lock = given.has('lock') ? values.lock : undefined;
  return {
    dir: resolve(current, dir),
    output: output === undefined ? null : resolve(current, output),
    create: values.create ?? false,
    options: {
      run,
      size,
      rank,
      epoch: values.epoch ?? null,
      joinTimeoutMs: needed(values['join-timeout'], '--join-timeout is missing'),
      lock: lock ?? 'flock',
      carrier: needed(values.carrier, '--carrier is missing'),
      memberTtlMs: needed(values['member-ttl'], '--member-ttl is missing'),
      clusterTimeoutMs: needed(values['cluster-timeout'], '--cluster-timeout is missing'),
      renewals: values.renew ?? 0,
    },
  };
};

/** `alter` may replace ports. Tests use it to give a master a different identity. */
export const qualify = async (
  parsed: Parsed,
  alter: (ports: ControlPorts) => ControlPorts = (ports) => ports,
): Promise<number> => {
  const startedMs = performance.now();
  const launched = placementOf(process.env);
  const { values } = parsed;
  const settings = settingsOf(parsed, launched, workingDirectory());
  const { options } = settings;
  const colour = hasColour();
  const quiet = values.quiet ?? false;
  const stop = stopRequests(null);
  const shown = { progress: values.progress ?? 'auto', quiet, isVerbose: true, mayLead: true };
  const progress = progressOn(new SharedTerminal(), shown);
  const releaseEventLoop = guardEventLoop();
  let outcome: QualificationOutcome;
  try {
    const ports = alter(await openQualificationHost(settings, options));
    const { drain, now } = stop;
    const onEvent = progress.onEvent.bind(progress);
    outcome = await runQualification(options, ports, { drain, now, onEvent });
  } catch (error) {
    outcome = failedOutcome(error);
  }
  progress.finish();
  stop.dispose();
  releaseEventLoop();
  const elapsedMs = performance.now() - startedMs;
  const record = qualificationOf(outcome, { run: options.run, masters: options.size, elapsedMs });
  // A launcher merges the output of its tasks. Only rank 0 reports, so that the JSON stays valid.
  const isGathered = launched.kind === 'task' && launched.placement.size > 1;
  const isReporter = !isGathered || (outcome.rank ?? options.rank ?? 0) === 0;
  if (isReporter && values.json === true) await printJson(record);
  if (!quiet || record.error !== null)
    await printMessage(qualificationText(record, { colour, full: isReporter && !quiet }));
  return outcome.exitCode;
};
