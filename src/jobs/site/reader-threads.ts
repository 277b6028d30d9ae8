/** The thread pool of a command that reads a job. More threads help only to wait for a file server. */
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { staysOnLocalMounts } from '../../host/fs/mount/mount.ts';

const READERS = /^(?:status|results|why|wait|report|logs|verify|gc|cancel|leases)$/;

/** The pool is sized before the options are parsed, so any argument may be the job's path. */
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
