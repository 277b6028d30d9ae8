/** Reads from the log of a batch job why Slurm has ended it. Unlike sacct, this needs no accounting. */
import { open } from 'node:fs/promises';
import { onFailure } from '../../../base/errors/expected-failures.ts';

const OUTPUT = '--output=';
/** Slurm's messages come last, and a requeued batch job appends to its log. */
const TAIL_BYTES = 2048;
/**
 * The first is from OverMemoryKill (jobacct_gather.c, job_mem_limit.c). The second is from a cgroup
 * (task_cgroup_memory.c), where older versions write a hyphen.
 */
const OUT_OF_MEMORY = /exceeded (?:job |virtual )?memory limit|Detected \d+ oom[-_]kill event/i;

const tailOf = async (path: string): Promise<string> => {
  const file = await open(path);
  try {
    const position = Math.max(0, (await file.stat()).size - TAIL_BYTES);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(TAIL_BYTES), { position });
    return buffer.toString('latin1', 0, bytesRead);
  } finally {
    await file.close();
  }
};

export const logsOutOfMemory = async (
  options: readonly string[],
  number: string,
): Promise<boolean> => {
  const pattern = options.findLast((word) => word.startsWith(OUTPUT))?.slice(OUTPUT.length) ?? '';
  const path = pattern.replaceAll(/%[%j]/g, (found) => (found === '%j' ? number : '%'));
  return pattern.includes('%j') && OUT_OF_MEMORY.test(await tailOf(path).catch(onFailure('')));
};
