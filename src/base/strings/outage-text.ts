/** The messages about a file server that does not respond. */
import { formatCompactDuration } from './error-text.ts';
import { printable } from './words.ts';

/** For example 45s, 2m or 29m 50s. */
export const outageDurationText = (ms: number): string => {
  const seconds = Math.max(0, Math.round(ms / 1000));
  const restSeconds = seconds % 60;
  if (seconds < 60 || restSeconds === 0) return formatCompactDuration(1000 * seconds);
  return `${formatCompactDuration(1000 * (seconds - restSeconds))} ${restSeconds}s`;
};

/** A file system call that has not returned: its name and the path that it operates on. */
type Call = Readonly<Record<'call' | 'path', string>>;

export const slowCallText = ({ call, path }: Call): string => `${call} on ${printable(path)}`;

export const outageText = (call: Call): string =>
  `file server not responding (${slowCallText(call)})`;

export const waitingText = (remainingMs: number): string =>
  `waiting up to ${outageDurationText(remainingMs)} more (--outage-timeout)`;

export const recoveryText = (durationMs: number): string =>
  `file server responding again after an outage of ${outageDurationText(durationMs)}`;

/** `who` names a member for which the others wait longer than the member TTL. */
export const silentMemberText = (
  who: string,
  {
    silentMs,
    leftMs,
    reason,
  }: { silentMs: number; leftMs: number; reason: 'reconnecting' | 'irreplaceable' },
): string =>
  `${who} has sent no heartbeat for ${outageDurationText(silentMs)}; ` +
  (reason === 'irreplaceable'
    ? waitingText(leftMs)
    : `waiting up to ${outageDurationText(leftMs)} more in case it is still reconnecting`);

export const memberBackText = (who: string, silentMs: number): string =>
  `${who} is responding again after ${outageDurationText(silentMs)}`;
