/**
 * Reads the limits of this process's control group and its ancestors, which all apply. See
 * cgroups(7) for /proc/self/cgroup, and the kernel's cgroup-v2.rst, sched-bwc.rst,
 * cgroup-v1/memory.rst and cgroup-v1/pids.rst for the files.
 */
import { textOrEmpty } from './small-file.ts';

/** Returns '' for a file that cannot be read. */
export type ReadFile = (path: string) => string;

const ROOT = '/sys/fs/cgroup';

/**
 * Lists the directories of this process's cgroup and its ancestors, for both cgroup v2 and the
 * controller's v1 hierarchy. Some may not exist, because a container sees its own group at the
 * root.
 */
const directoriesOf = (controller: string, read: ReadFile): string[] =>
  [...read('/proc/self/cgroup').matchAll(/^[0-9]+:([^:\n]*):(\/.*)$/gm)].flatMap(
    ([, controllers = '', path = '']) => {
      if (controllers !== '' && !controllers.split(',').includes(controller)) return [];
      const root = controllers === '' ? ROOT : `${ROOT}/${controller}`;
      const parts = path.split('/').filter((part) => part !== '');
      return [root, ...parts.map((_, index) => [root, ...parts.slice(0, index + 1)].join('/'))];
    },
  );

/**
 * Converts a quota and period such as "150000 100000" to whole CPUs, at least one. Returns null for
 * "max" and -1, which mean no quota.
 */
export const parseCpuQuota = (text: string): number | null => {
  const [, quota, period] = /^([0-9]+)\s+([0-9]+)/.exec(text) ?? [];
  if (quota === undefined || period === undefined) return null;
  return Math.max(1, Math.floor(Number(quota) / Number(period)));
};

/** The CPU quota in whole CPUs, or Infinity if there is none. */
export const cgroupCpuQuota = (read: ReadFile = textOrEmpty): number => {
  const quotas = directoriesOf('cpu', read).map((directory) =>
    parseCpuQuota(
      read(`${directory}/cpu.max`) ||
        `${read(`${directory}/cpu.cfs_quota_us`)} ${read(`${directory}/cpu.cfs_period_us`)}`,
    ),
  );
  return Math.min(...quotas.filter((quota) => quota !== null));
};

/** cgroup v1 represents "no limit" as a number above this. */
const LIMIT_BYTES_MAX = 2 ** 60;

/** The memory limit in bytes, or Infinity if there is none. */
export const cgroupMemoryLimit = (read: ReadFile = textOrEmpty): number => {
  const limits = directoriesOf('memory', read).map((directory) =>
    Number.parseInt(read(`${directory}/memory.max`) || read(`${directory}/memory.limit_in_bytes`)),
  );
  return Math.min(...limits.filter((bytes) => bytes < LIMIT_BYTES_MAX));
};

/** A limit on processes and threads, which the kernel counts alike and calls tasks. */
export interface TaskLimit {
  /** Where the limit is configured, for use in messages. */
  readonly name: string;
  readonly max: number;
  /** The number of tasks that can still be started. */
  readonly free: number;
}

/**
 * Reads the task limits of the cgroup and its ancestors. `pids.current` includes descendant groups,
 * and may exceed the limit. "max" means no limit.
 */
export const groupTaskLimits = (read: ReadFile = textOrEmpty): TaskLimit[] =>
  directoriesOf('pids', read).flatMap((directory) => {
    const max = Number.parseInt(read(`${directory}/pids.max`));
    if (Number.isNaN(max)) return [];
    const free = Math.max(0, max - Number(read(`${directory}/pids.current`)));
    return { name: `${directory}/pids.max, which systemd calls TasksMax`, max, free };
  });
