/**
 * Reads the limits on processes and threads, for use in diagnostics. If Node cannot start a thread,
 * it aborts or hangs without mentioning these limits.
 */
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { groupTaskLimits, type TaskLimit } from './control-group.ts';
import { textOrEmpty } from './small-file.ts';
import { listPids } from './process-table.ts';

/** With a limit this high, counting the user's threads is not worth the time. */
const AMPLE_TASKS = 16_384;

/** A soft limit, by its name in /proc/self/limits. Infinity if there is none, or it is unknown. */
export const ownLimit = (name: string): number => {
  const found = new RegExp(`^${name} +(\\d+) `, 'm').exec(textOrEmpty('/proc/self/limits'))?.[1];
  return found === undefined ? Infinity : Number(found);
};

const CAP_SYS_ADMIN = 21n;
const CAP_SYS_RESOURCE = 24n;

/**
 * Whether this process is exempt from `ulimit -u`. `status` is the text of /proc/self/status. The
 * kernel exempts root and processes with CAP_SYS_ADMIN or CAP_SYS_RESOURCE, but not if they have
 * these privileges only inside a user namespace.
 */
const isExempt = (status: string): boolean => {
  if (!/^(\s*0\s+0\s+4294967295\s*)?$/.test(textOrEmpty('/proc/self/uid_map'))) return false;
  const capabilities = BigInt(`0x${/^CapEff:\s*([0-9a-f]+)$/m.exec(status)?.[1] ?? '0'}`);
  const has = (capability: bigint): boolean => ((capabilities >> capability) & 1n) === 1n;
  return process.getuid?.() === 0 || has(CAP_SYS_ADMIN) || has(CAP_SYS_RESOURCE);
};

const countUserThreads = (): number => {
  const user = String(process.getuid?.());
  return (unlessFailing(listPids) ?? []).reduce((sum, pid) => {
    // The status is empty if the process has ended since the listing.
    const status = textOrEmpty(`/proc/${pid}/status`);
    const isOurs = /^Uid:\s*([0-9]+)/m.exec(status)?.[1] === user;
    return sum + (isOurs ? Number(/^Threads:\s*([0-9]+)/m.exec(status)?.[1] ?? 1) : 0);
  }, 0);
};

/** Returns the limit that `ulimit -u` sets, or null if it is ample or does not apply. */
export const userTaskLimit = (): TaskLimit | null => {
  const max = ownLimit('Max processes');
  if (max >= AMPLE_TASKS || isExempt(textOrEmpty('/proc/self/status'))) return null;
  return { name: 'ulimit -u', max, free: Math.max(0, max - countUserThreads()) };
};

/**
 * Returns the limit with the least headroom, among `ulimit -u` and the cgroup limits. Null if all
 * are ample.
 */
export const tightestTaskLimit = (): TaskLimit | null =>
  [userTaskLimit() ?? [], groupTaskLimits().filter(({ free }) => free < AMPLE_TASKS)]
    .flat()
    .sort((left, right) => left.free - right.free)[0] ?? null;

/** base/records/proof-failure.ts decodes this text, so it must not change. */
export const taskLimitText = ({ name, max, free }: TaskLimit): string =>
  `only ${free} of ${max} processes and threads are left here (${name})`;

/** Appends the tightest limit, as a possible cause, to the reason why a process failed to start. */
export const withTaskLimit = (reason: string): string => {
  const limit = tightestTaskLimit();
  return limit === null ? reason : `${reason}; ${taskLimitText(limit)}`;
};
