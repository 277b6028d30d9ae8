/** The messages about a file server that does not respond. */
import { durationText, printable } from './words.ts';

/** A file system call that has not returned: its name and the path that it operates on. */
export interface StuckCall {
  readonly call: string;
  readonly path: string;
  /** The error with which the call keeps failing, if it does. */
  readonly errno?: string;
}

const RENEW_TICKET = 'if your Kerberos ticket has expired, renew it with kinit';
const CHECK_MOUNT = 'if this lasts, ask your administrator to check the mount';

/** What usually ends an outage with each error. */
const REMEDIES: Readonly<Record<string, string>> = {
  EACCES: `${RENEW_TICKET}, and otherwise check the directory's permissions and the server's exports`,
  ENOKEY: RENEW_TICKET,
  EKEYEXPIRED: 'renew your Kerberos ticket with kinit',
  EKEYREVOKED: 'get a new Kerberos ticket with kinit',
  EKEYREJECTED: 'get a new Kerberos ticket with kinit',
  EROFS: 'the file system has become read-only, and must be remounted read-write',
  ESTALE: 'if this lasts, the file system must be remounted',
  ENODEV: 'if this lasts, the file system must be mounted again',
  ENOTCONN: 'if the client does not reconnect, the file system must be remounted',
};

export const slowCallText = ({ call, path, errno }: StuckCall): string =>
  `${call} on ${printable(path)}${errno === undefined ? '' : `: ${errno}`}`;

export const outageText = (call: StuckCall): string =>
  call.errno === undefined
    ? `file server not responding (${slowCallText(call)})`
    : `file system failing (${slowCallText(call)}); ${REMEDIES[call.errno] ?? CHECK_MOUNT}`;

export const waitingText = (remainingMs: number): string =>
  `waiting up to ${durationText(remainingMs)} more (--outage-timeout)`;

export const recoveryText = (durationMs: number): string =>
  `file server responding again after an outage of ${durationText(durationMs)}`;

/** `who` names a member for which the others wait longer than the member TTL. */
export const silentMemberText = (
  who: string,
  {
    silentMs,
    leftMs,
    reason,
  }: { silentMs: number; leftMs: number; reason: 'reconnecting' | 'irreplaceable' },
): string =>
  `${who} has sent no heartbeat for ${durationText(silentMs)}; ` +
  (reason === 'irreplaceable'
    ? waitingText(leftMs)
    : `waiting up to ${durationText(leftMs)} more in case it is still reconnecting`);

export const memberBackText = (who: string, silentMs: number): string =>
  `${who} is responding again after ${durationText(silentMs)}`;
