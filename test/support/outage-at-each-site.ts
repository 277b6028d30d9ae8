/**
 * `node --import=file://…/outage-at-each-site.js?DIRECTORY` makes file system calls under DIRECTORY
 * fail with EIO. A short outage starts whenever a call is made from a new call site, and only a
 * retry with a delay outlasts it. Each outage is logged in DIRECTORY.outages.
 *
 * In a master, outages start once it has opened its register (the file in which it publishes its
 * state). Its local file system probes are exempt, because they are retried as a whole.
 */
import fs from 'node:fs';
import { SourceMap, syncBuiltinESMExports } from 'node:module';
// oxlint-disable-next-line import/no-unassigned-import -- it only patches spawn
import './inherit-preloads.ts';

type Call = (...words: unknown[]) => unknown;

const CALLERS = 3;
/** Longer than the immediate retries take, but shorter than the retry policy's first delay. */
const OUTAGE_MS = 15;
const directory = decodeURIComponent(new URL(import.meta.url).search.slice(1));
const notes = fs.openSync(`${directory}.outages`, 'a');
const { readFileSync, writeSync } = fs;
const descriptors = new Set<unknown>();
const seen = new Set<string>();
let isArmed = process.argv[1]?.endsWith('main.js') !== true;
let outUntilMs = 0;
/** On a busy machine, the outage would otherwise end before the failed call has probed it. */
let awaitsProbe = false;

const isBelow = (word: unknown): boolean =>
  typeof word === 'string' || Buffer.isBuffer(word)
    ? String(word).startsWith(`${directory}/`) && !String(word).includes('.flockstep-probe')
    : descriptors.has(word);

/** Every call passes through these files, so their stack frames would hide the real call site. */
const WRAPPERS = /\/(hangs\/[\w-]+|file-calls)\.ts$/;
const RECOVERY = /\/(error-waits|directory-probes)\.ts$/;
const sourceMaps = new Map<string, SourceMap>();
Error.stackTraceLimit = 30;

const sourceOf = (frame: string): string => {
  const [, bundle, line, column] = /(file:\S+):(\d+):(\d+)/.exec(frame) ?? [];
  if (bundle === undefined) return '';
  const map =
    sourceMaps.get(bundle) ??
    new SourceMap(JSON.parse(readFileSync(new URL(`${bundle}.map`), 'utf8')));
  sourceMaps.set(bundle, map);
  const entry = map.findEntry(Number(line) - 1, Number(column) - 1);
  return 'originalSource' in entry ? entry.originalSource : '';
};

/** Null for a call that probes an outage or is repeated after one, which is no site of its own. */
const callers = (): string | null => {
  const frames = (new Error().stack ?? '')
    // This wrapper adds two stack frames that do not help to identify the call site.
    .replaceAll(/.*at withStoreError .*\n.*\n/g, '')
    .split('\n')
    .filter((line) => line.includes('/src/'));
  if (frames.some((line) => RECOVERY.test(sourceOf(line)))) return null;
  return frames
    .filter((line) => !WRAPPERS.test(sourceOf(line)))
    .slice(0, CALLERS)
    .map((line) => line.replace(/^\s*at |file:\S*\//g, ''))
    .join(' < ');
};

const failureOf = (syscall: string, path: unknown): Error | null => {
  if (!isArmed || !isBelow(path)) return null;
  const caller = callers();
  const site = `${syscall} ${caller}`;
  const nowMs = performance.now();
  if (caller !== null && nowMs >= outUntilMs && !seen.has(site)) {
    seen.add(site);
    writeSync(notes, `${site}\n`);
    outUntilMs = performance.now() + OUTAGE_MS;
    awaitsProbe = true;
  }
  const isFirstProbe = caller === null && awaitsProbe;
  if (isFirstProbe) awaitsProbe = false;
  const error = new Error(`EIO: i/o error, ${syscall}`);
  Object.assign(error, { code: 'EIO', errno: -5, syscall, path });
  return nowMs < outUntilMs || isFirstProbe ? error : null;
};

const track = (name: string, [path]: readonly unknown[], result: unknown): void => {
  if (name === 'close') descriptors.delete(path);
  if (name !== 'open') return;
  if (isBelow(path)) descriptors.add(result);
  else descriptors.delete(result);
  isArmed ||= /\/registers\/\w+\.json$/.test(String(path));
};

const intercept = (
  owner: object,
  key: string,
  apply: (real: Call, words: unknown[]) => unknown,
) => {
  const real = Reflect.get(owner, key) as Call | undefined;
  if (real !== undefined)
    Reflect.set(owner, key, new Proxy(real, { apply: (_, __, words) => apply(real, words) }));
};

const NAMES =
  `access chmod close copyFile fstat fsync ftruncate link lstat mkdir open opendir read readdir
  readFile readlink rename rm rmdir stat statfs unlink write writev writeFile`.split(/\s+/);

for (const name of NAMES) {
  // A close releases its descriptor even if it fails.
  const failure = (path: unknown): Error | null =>
    name === 'close' ? null : failureOf(name, path);
  intercept(fs, `${name}Sync`, (real, words) => {
    const error = failure(words[0]);
    if (error !== null) throw error;
    const result = real(...words);
    track(name, words, result);
    return result;
  });
  intercept(fs, name, (real, words) => {
    const done = words.at(-1) as Call;
    const error = failure(words[0]);
    if (error !== null) return process.nextTick(done, error);
    if (name === 'close') track(name, words, null);
    if (name !== 'open') return real(...words);
    return real(...words.slice(0, -1), (failed: unknown, descriptor: unknown) => {
      if (failed === null) track(name, words, descriptor);
      done(failed, descriptor);
    });
  });
  intercept(fs.promises, name, (real, words) => {
    const error = failure(words[0]);
    return error === null ? real(...words) : Promise.reject(error);
  });
}
intercept(
  fs,
  'existsSync',
  (real, words) => failureOf('access', words[0]) === null && real(...words),
);
syncBuiltinESMExports();
