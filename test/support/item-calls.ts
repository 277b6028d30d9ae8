/**
 * `node --import=file://…/item-calls.js` logs the process's file calls. On exit, it writes them to
 * `calls` in the working directory, one per line: `pooled` or `blocking`, the function and the
 * path.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { relative } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { FS_CALL_NAMES } from '../../src/host/fs/hangs/blocking-call.ts';

type Call = (...words: unknown[]) => unknown;

const { existsSync, readlinkSync, writeFileSync } = fs;
const lines: string[] = [];

const pathOf = (file: unknown): string => {
  if (typeof file !== 'number') return String(file);
  return existsSync(`/proc/self/fd/${file}`) ? readlinkSync(`/proc/self/fd/${file}`) : '/';
};

const record = (owner: object, name: string, kind: string): void => {
  const real = Reflect.get(owner, name) as Call | undefined;
  if (real === undefined) return;
  const apply = (_: Call, __: unknown, words: unknown[]): unknown => {
    lines.push(`${kind} ${name} ${relative('.', pathOf(words[0]))}\n`);
    return real(...words);
  };
  Reflect.set(owner, name, new Proxy(real, { apply }));
};

for (const name of FS_CALL_NAMES) {
  record(fs, `${name}Sync`, 'blocking');
  record(fs, name, 'pooled');
  record(fs.promises, name, 'pooled');
}
syncBuiltinESMExports();
if (isMainThread) process.on('exit', () => writeFileSync('calls', lines.join('')));
