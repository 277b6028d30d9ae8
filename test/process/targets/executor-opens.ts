/**
 * Loaded with `--import`. In the process of a Python executor, it makes every mount look like a shared
 * one, and appends each file that is opened for reading to the file `opens`, after the kind of its call.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { isMainThread } from 'node:worker_threads';

type Call = (...given: unknown[]) => unknown;

const watch = (name: 'open' | 'openSync', kind: string, log: number): void => {
  const original = fs[name] as Call;
  const noting: Call = (...given) => {
    const [path, flags] = given;
    const writes = fs.constants.O_WRONLY | fs.constants.O_RDWR;
    const isRead = typeof flags === 'number' ? (flags & writes) === 0 : flags === 'r';
    if (isRead) fs.writeSync(log, `${kind} ${String(path)}\n`);
    return original(...given);
  };
  Object.assign(fs, { [name]: noting });
};

if (isMainThread && process.argv[2] === 'executor') {
  const log = fs.openSync('opens', 'w');
  watch('open', 'pooled', log);
  watch('openSync', 'blocking', log);
  const read = fs.readFileSync as Call;
  const readFileSync: Call = (...given) =>
    given[0] === '/proc/self/mountinfo'
      ? String(read(...given)).replaceAll(/ - \S+/g, ' - gpfs')
      : read(...given);
  Object.assign(fs, { readFileSync });
  syncBuiltinESMExports();
}
