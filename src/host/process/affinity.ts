import { textOrEmpty } from './small-file.ts';

/** Parses the list format of cpuset(7), such as "0-3,8". */
export const parseCpuList = (list: string): number[] =>
  [...list.matchAll(/(\d+)(?:-(\d+))?/g)].flatMap(([, first, last = first]) =>
    Array.from({ length: Number(last) - Number(first) + 1 }, (_, index) => Number(first) + index),
  );

/**
 * Returns the online CPUs on which a process may run. Empty if the process has exited or is not
 * visible in /proc.
 */
export const affinityOf = (pid: number | 'self', read = textOrEmpty): number[] => {
  const allowed = /^Cpus_allowed_list:(.*)$/m.exec(read(`/proc/${pid}/status`))?.[1] ?? '';
  const online = new Set(parseCpuList(read('/sys/devices/system/cpu/online')));
  return parseCpuList(allowed).filter((number) => online.size === 0 || online.has(number));
};
