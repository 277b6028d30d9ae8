/** Reads Linux's per-process count of bytes read. */
import { readFileSync } from 'node:fs';

/** Includes the children that the process has waited for. */
export const bytesReadBy = (pid: number): number =>
  Number(/^rchar: (\d+)/.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);
