/** Shared setup for the subcommands that run a user's command, such as `run` and `submit`. */
import { refuseLiteralGroups } from '../../library/api/passed-groups.ts';
import type { Parsed } from '../../library/options/parse.ts';
import { placeholderWarnings } from '../../library/options/placeholders.ts';
import { coordinationPathOf } from '../../library/options/settings.ts';
import { findUnusedOptions } from '../../library/options/unused.ts';
import { workdirWarnings } from '../../library/options/workdir-warnings.ts';
import { workingDirectory } from '../../host/process/raw-bytes.ts';
import { canRunStep } from '../../host/process/earlier-processes.ts';
import { noteExitStatus, noteFailedRun } from '../../host/process/failed-runs.ts';
import { withStartMark } from '../../host/process/start-marks.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { realPathOf } from '../../host/fs/paths.ts';
import { printWarning } from '../terminal/output.ts';

const startsRun = ({ command, values }: Parsed): boolean =>
  canRunStep(command.name) && values['dry-run'] !== true;

/**
 * The warning for when Node is PID 1 in a container, where it cannot reap orphaned processes. This
 * happens only if `node main.js` is run directly, because the `flockstep` wrapper script
 * (shell-launcher.ts) avoids it.
 */
const PID_1_WARNING =
  'Node is PID 1 in this container and cannot reap orphaned processes, so zombies may ' +
  'accumulate; use `flockstep` rather than `node` as the entry point, ' +
  'or add an init (docker run --init)';

type Start = (parsed: Parsed, warnings: readonly string[]) => Promise<number>;

const checkAndStart = async (parsed: Parsed, start: Start): Promise<number> => {
  await refuseLiteralGroups(parsed);
  if (process.pid === 1 && startsRun(parsed)) printWarning(PID_1_WARNING);
  return start(parsed, [
    ...findUnusedOptions(parsed),
    ...placeholderWarnings(parsed),
    ...workdirWarnings(parsed),
  ]);
};

/**
 * Decides whether `:::` supplies item values or is an argument of the user's command, as it may be
 * for GNU parallel. Then calls `start` with the resulting command line and any warnings about it.
 */
export const withUserCommand = (typed: Parsed, start: Start): Promise<number> => {
  if (!startsRun(typed)) return checkAndStart(typed, start);
  // Leave a mark on this host that the job is starting, so that later pipeline steps can see it.
  const dir = coordinationPathOf(typed.values, workingDirectory());
  const job = unlessFailing(() => realPathOf(dir)) ?? dir;
  return withStartMark(job, async () => {
    try {
      const status = await checkAndStart(typed, start);
      noteExitStatus(job, status);
      return status;
    } catch (error) {
      noteFailedRun(job, error);
      throw error;
    }
  });
};
