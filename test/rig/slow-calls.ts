/**
 * Preloaded into every flockstep process in the real file system tests
 * (`--import slow-calls.js?DIRECTORY`). It logs each file operation that takes at least WAIT_MS,
 * and each name that is polled unsuccessfully for that long before it appears. Append `&MS` to the
 * directory to set a different threshold.
 *
 * On a healthy file system, such a delay means that the code broke the protocol's file access
 * rules. For example, an NFS client may cache a name as missing for 30 s.
 *
 * It monitors the synchronous, callback and promise functions of node:fs, file handle methods, and
 * flock. Node child processes (the lock process and the worker host) load it through NODE_OPTIONS.
 * I/O on anonymous pipes and sockets is ignored, because it waits for another process.
 */
import fs from 'node:fs';
import { createRequire, syncBuiltinESMExports } from 'node:module';
// oxlint-disable-next-line import/no-unassigned-import -- it only patches spawn
import '../support/inherit-preloads.ts';

/** The default threshold. No call may take this long, because a stalled master risks eviction. */
const WAIT_MS = 10_000;
/**
 * The number of failed lookups that counts as polling. Fewer may just be unrelated lookups that are
 * far apart.
 */
const MISSES = 10;
const NAMES_MAX = 4_096;
const ABSENT = new Set(['ENOENT', 'ESTALE']);

/** Functions that look up a path. */
const LOOKS = ['openSync', 'lstatSync', 'statSync', 'readdirSync', 'accessSync', 'readFileSync'];
const OTHERS = [
  'closeSync',
  'readSync',
  'writeSync',
  'fstatSync',
  'fsyncSync',
  'fdatasyncSync',
  'ftruncateSync',
  'linkSync',
  'mkdirSync',
  'renameSync',
  'rmdirSync',
  'unlinkSync',
  'opendirSync',
  'writeFileSync',
  'readlinkSync',
  'realpathSync',
  'statfsSync',
];
/** Functions that run in the thread pool and take a callback as their last argument. */
const THREADED = [
  ...['fsync', 'unlink', 'open', 'read', 'write', 'readdir', 'stat', 'close'],
  ...['access', 'chmod', 'lstat', 'mkdir', 'readlink', 'rmdir', 'symlink', 'utimes'],
];

const [directory = '', bound] = decodeURIComponent(new URL(import.meta.url).search.slice(1)).split(
  '&',
);
const waitMs = bound === undefined ? WAIT_MS : Number(bound);
const missed = new Map<string, { readonly sinceMs: number; count: number }>();
const append = fs.appendFileSync;
const readLink = fs.readlinkSync;

const note = (text: string): void => append(`${directory}/slow-calls`, `${process.pid} ${text}\n`);

const noteMiss = (path: string): void => {
  const miss = missed.get(path);
  if (miss !== undefined) miss.count += 1;
  else if (missed.size < NAMES_MAX) missed.set(path, { sinceMs: performance.now(), count: 1 });
};

const noteFound = (path: string): void => {
  const miss = missed.get(path);
  if (miss === undefined) return;
  missed.delete(path);
  const waitedMs = performance.now() - miss.sinceMs;
  if (waitedMs >= waitMs && miss.count >= MISSES)
    note(`${path} was looked up ${miss.count} times within ${Math.round(waitedMs)} ms`);
};

/** Returns the path that a call refers to, resolving a descriptor if necessary. */
const nameOf = (target: unknown): string => {
  try {
    return typeof target === 'number' ? readLink(`/proc/self/fd/${target}`) : String(target);
  } catch {
    // The descriptor has already been closed.
    return String(target);
  }
};

const noteTime = (name: string, target: unknown, fromMs: number): void => {
  const tookMs = performance.now() - fromMs;
  if (tookMs < waitMs) return;
  const file = nameOf(target);
  if (typeof target !== 'number' || !/^(pipe|socket|anon_inode):|^\/dev\//.test(file))
    note(`${name} ${file} took ${Math.round(tookMs)} ms`);
};

type Call = (target: unknown, ...rest: unknown[]) => unknown;

const timed =
  (name: string, call: Call): Call =>
  (target, ...rest) => {
    const fromMs = performance.now();
    try {
      return call(target, ...rest);
    } finally {
      noteTime(name, target, fromMs);
    }
  };

const looking =
  (call: Call): Call =>
  (path, ...rest) => {
    try {
      const result = call(path, ...rest);
      // With `throwIfNoEntry: false`, lstat returns undefined for a missing file.
      if (typeof path === 'string') (result === undefined ? noteMiss : noteFound)(path);
      return result;
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code ?? '';
      if (typeof path === 'string' && ABSENT.has(code)) noteMiss(path);
      throw error;
    }
  };

const threaded =
  (name: string, call: Call): Call =>
  (target, ...rest) => {
    const reported = rest.pop();
    if (typeof reported !== 'function') return call(target, ...rest, reported);
    const fromMs = performance.now();
    return call(target, ...rest, (...result: unknown[]): unknown => {
      noteTime(name, target, fromMs);
      return (reported as (...values: unknown[]) => unknown)(...result);
    });
  };

const promised = (
  name: string,
  call: Call,
  targetOf: (self: unknown, target: unknown) => unknown,
): Call =>
  async function (this: unknown, target, ...rest) {
    const fromMs = performance.now();
    const reported = targetOf(this, target);
    try {
      return await call.call(this, target, ...rest);
    } finally {
      noteTime(name, reported, fromMs);
    }
  };

const calls = fs as unknown as Record<string, Call>;
const replace = (names: readonly string[], make: (name: string, call: Call) => Call): void => {
  for (const name of names) {
    const call = calls[name];
    // Preserve the function's properties, such as `realpathSync.native`.
    if (call !== undefined) calls[name] = Object.assign(make(name, call), call);
  }
};
replace(LOOKS, (name, call) => timed(name, looking(call)));
replace(OTHERS, timed);
replace(THREADED, threaded);

/** The fs.promises functions that take a path. OF_HANDLE lists the file handle methods. */
const BY_NAME = [
  'access',
  'appendFile',
  'chmod',
  'copyFile',
  'cp',
  'link',
  'lstat',
  'mkdir',
  'mkdtemp',
  'open',
  'opendir',
  'readFile',
  'readdir',
  'readlink',
  'realpath',
  'rename',
  'rm',
  'rmdir',
  'stat',
  'statfs',
  'symlink',
  'truncate',
  'unlink',
  'utimes',
  'writeFile',
];
const OF_HANDLE = [
  'appendFile',
  'chmod',
  'close',
  'datasync',
  'read',
  'readFile',
  'readv',
  'stat',
  'sync',
  'truncate',
  'utimes',
  'write',
  'writeFile',
  'writev',
];
const promises = fs.promises as unknown as Record<string, Call>;
for (const name of BY_NAME) {
  const call = promises[name];
  if (call !== undefined) promises[name] = promised(`promises.${name}`, call, (_, path) => path);
}
const descriptorOf = (handle: unknown): unknown => (handle as { fd: number }).fd;
// The FileHandle class is not exported, so get its prototype from an instance.
const handle = await fs.promises.open(import.meta.filename);
const methods = Object.getPrototypeOf(handle) as Record<string, Call>;
await handle.close();
for (const name of OF_HANDLE) {
  const call = methods[name];
  if (call !== undefined) methods[name] = promised(`handle.${name}`, call, descriptorOf);
}

try {
  const locks = createRequire(import.meta.url)('fs-ext') as Record<string, Call>;
  locks['flockSync'] = timed('flock', locks['flockSync'] as Call);
} catch {
  // The fs-ext addon is not built, so there are no lock calls to monitor.
}

syncBuiltinESMExports();

const self = `--import=${import.meta.url}`;
const given = process.env['NODE_OPTIONS'] ?? '';
if (!given.split(' ').includes(self)) process.env['NODE_OPTIONS'] = `${given} ${self}`.trim();
