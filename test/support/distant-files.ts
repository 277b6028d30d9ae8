/**
 * `node --import=file://…/distant-files.js` simulates a file server by making every mount appear
 * remote. On exit, it writes the file `blocking` in the working directory, listing every blocking
 * file call below that directory.
 *
 * If LOCAL_MOUNTS is set, mounts keep their real types. This simulates tiered storage behind a
 * local disk.
 *
 * A file whose name starts with "offline" behaves as if it were on tape: reading it creates the
 * file `awaited`, and blocks until the file `recalled` exists.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { basename, resolve } from 'node:path';
import { isMainThread } from 'node:worker_threads';

type Call = (...words: unknown[]) => unknown;

const directory = process.cwd();
const { existsSync, readlinkSync, writeFileSync } = fs;
const calls: string[] = [];
let depth = 0;

const pathOf = (word: unknown): string => {
  if (typeof word !== 'number') return resolve(String(word));
  return existsSync(`/proc/self/fd/${word}`) ? readlinkSync(`/proc/self/fd/${word}`) : '';
};

const intercept = (name: string, apply: (real: Call, words: unknown[]) => unknown): void => {
  const real = Reflect.get(fs, name) as Call | undefined;
  if (real === undefined) return;
  Reflect.set(fs, name, new Proxy(real, { apply: (_, __, words) => apply(real, words) }));
};

const isOffline = (word: unknown): boolean =>
  basename(pathOf(word)).startsWith('offline') && !existsSync(`${directory}/recalled`);

for (const name of Object.keys(fs).filter((each) => each.endsWith('Sync')))
  intercept(name, (real, words) => {
    const paths = words.slice(0, name === 'symlinkSync' ? 2 : 1).map(pathOf);
    const path = paths.find((each) => `${each}/`.startsWith(`${directory}/`));
    if (path !== undefined && depth === 0) calls.push(`${name} .${path.slice(directory.length)}\n`);
    if (name === 'readSync' && isOffline(words[0])) process.kill(process.pid, 'SIGKILL');
    depth += 1;
    try {
      const result = real(...words);
      const isMountTable = name === 'readFileSync' && words[0] === '/proc/self/mountinfo';
      const isDistant = process.env['LOCAL_MOUNTS'] === undefined;
      return isMountTable && isDistant
        ? String(result).replaceAll(/ - \S+/g, ' - distant')
        : result;
    } finally {
      depth -= 1;
    }
  });

intercept('read', (real, words) => {
  const read = (): unknown => (isOffline(words[0]) ? setTimeout(read, 20) : real(...words));
  if (isOffline(words[0])) writeFileSync(`${directory}/awaited`, 'yes\n');
  read();
});

syncBuiltinESMExports();
if (isMainThread) process.on('exit', () => writeFileSync(`${directory}/blocking`, calls.join('')));
