/**
 * Decides whether a command that reads a job, such as `status`, needs a larger thread pool. Extra
 * threads help only on a network file system, where they let requests overlap.
 */
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { staysOnLocalMounts } from '../../host/fs/mount/mount.ts';

const READERS = /^(?:status|results|why|wait|report|logs|verify|gc|cancel|leases)$/;

/**
 * Whether the command may read a job on a network file system. The pool is sized before the options
 * are parsed, so every argument is treated as a possible path to the job.
 */
export const readsFromServer = ([command = '', ...words]: readonly string[]): boolean => {
  if (!READERS.test(command)) return false;
  const [dir = '.', output = '.'] = ['DIR', 'OUTPUT'].map(
    (name) => process.env[`FLOCKSTEP_${name}`],
  );
  const paths = words.map((word) => word.replace(/^--[a-z-]+=?/, '') || '.');
  return [...new Set(['.', dir, output, ...paths])].some(
    (path) => unlessFailing(() => staysOnLocalMounts(path)) === false,
  );
};
