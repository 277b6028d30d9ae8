/** Configures the watchdog (host/fs/hangs/guard.ts) from the command line. */
import { resolve } from 'node:path';
import { isatty } from 'node:tty';
import { MEMBERSHIP_DEFAULTS } from '../../coordinator/members/options.ts';
import { outageTimeoutOf } from '../../coordinator/members/outage-policy.ts';
import { callDeadlineMs } from '../../host/fs/hangs/deadline.ts';
import { guardDirectories, reportOutages, setLiveProgress } from '../../host/fs/hangs/guard.ts';
import { workingDirectory } from '../../host/process/raw-bytes.ts';
import type { FlagValues } from '../../library/options/flags.ts';
import { printMessage } from '../terminal/output.ts';

/**
 * Starts the guard for a job's directories. Call this before the first access to them. A diagnostic
 * command such as `qualify` sets `isDiagnostic`, so that a hung call is subject to the ordinary
 * deadline instead of being waited out as an outage. Returns the outage timeout, or null if there is
 * none.
 */
export const guardJob = (flags: FlagValues, { isDiagnostic = false } = {}): number | null => {
  const cwd = workingDirectory();
  const journals = flags['call-journal'] === 'state' ? undefined : flags['call-journal'];
  const directories = [flags.output, flags.dir, journals].filter((path) => path !== undefined);
  const memberTtlMs = flags['member-ttl'] ?? MEMBERSHIP_DEFAULTS.memberTtlMs;
  const outageTimeoutMs = isDiagnostic
    ? null
    : outageTimeoutOf({
        memberTtlMs,
        clusterTimeoutMs: flags['cluster-timeout'] ?? MEMBERSHIP_DEFAULTS.clusterTimeoutMs,
        failFast: flags['fail-fast'],
        outageTimeoutMs: flags['outage-timeout'],
      });
  // Check this now, because `isatty` would itself hang during an outage if standard error is a file
  // on the server.
  setLiveProgress(flags.progress === 'live' || isatty(2));
  if (outageTimeoutMs !== null) reportOutages(printMessage);
  guardDirectories(
    directories.map((path) => resolve(cwd, path)),
    outageTimeoutMs ?? callDeadlineMs(memberTtlMs),
  );
  return outageTimeoutMs;
};
