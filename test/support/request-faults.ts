/**
 * When preloaded into a command that stores a request, such as `stop`, simulates the fault named by
 * REQUEST_FAULT.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

type Done = (error: Error | null) => void;

const { link, fsync, fstatSync } = fs;
const REQUEST = /\/requests\/\d+\.json$/;
const pathOf = (descriptor: number): string => fs.readlinkSync(`/proc/self/fd/${descriptor}`);
const failure = (code: string): Error => Object.assign(new Error(code), { code });

const FAULTS: Record<string, object> = {
  'dies-after-link': {
    link: (from: string, to: string, done: Done) =>
      link(from, to, (error) => {
        if (REQUEST.test(to)) process.kill(process.pid, 'SIGKILL');
        done(error);
      }),
  },
  'no-links-sync-fails': {
    link: (from: string, to: string, done: Done) =>
      REQUEST.test(to) ? done(failure('EPERM')) : link(from, to, done),
    fsync: (descriptor: number, done: Done) =>
      REQUEST.test(pathOf(descriptor)) ? done(failure('EDQUOT')) : fsync(descriptor, done),
  },
  'old-registers': {
    fstatSync: (descriptor: number, options?: fs.StatOptions) => {
      const status = fstatSync(descriptor, options);
      if (typeof status.mtimeMs === 'number' && pathOf(descriptor).includes('/registers/'))
        status.mtimeMs -= 3_600_000;
      return status;
    },
  },
};

Object.assign(fs, FAULTS[process.env['REQUEST_FAULT'] ?? '']);
syncBuiltinESMExports();
