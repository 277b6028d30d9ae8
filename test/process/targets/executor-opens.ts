/**
 * A preload (`--import`) for the Node process behind a Python executor. It makes every mount look
 * like a shared file system, and logs each file opened for reading to `opens`, prefixed by the kind
 * of call: `blocking` for `openSync`, or `pooled` for `open`, which runs in the thread pool.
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
