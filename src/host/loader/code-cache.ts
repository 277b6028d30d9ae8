/**
 * Compiles a JavaScript bundle using the V8 code cache that earlier processes on this host have
 * saved. If the cache is missing, damaged or unwritable, startup is merely slower.
 *
 * Node's larger built-in modules are loaded lazily, because small bundles skip the cache and do not
 * need them.
 */
import { statSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Script } from 'node:vm';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { staysOnLocalMounts } from '../fs/mount/mount.ts';
import {
  countRun,
  hasSpaceForCache,
  openCacheDirectory,
  readCode,
  removeOldFiles,
  writeCode,
} from './cache-directory.ts';

/** Smaller bundles are not cached, because compiling them is faster than loading the cache. */
const CACHED_LENGTH_MIN = 100_000;

interface CacheEntry {
  /** The directory that contains the cache directory. */
  readonly parent: string;
  readonly key: string;
  /** The cached code, or null if none is stored yet or it is damaged. */
  readonly code: Buffer | null;
}

/** The candidate parents of the cache directory, in order of preference. */
const parentDirectories = (): string[] => {
  const { FLOCKSTEP_CODE_CACHE: chosen, NODE_V8_COVERAGE, TMPDIR = '' } = process.env;
  // Disable the cache when measuring coverage, because cached functions lack coverage counters.
  if (NODE_V8_COVERAGE) return [];
  if (chosen) return isAbsolute(chosen) ? [chosen] : [];
  // Use TMPDIR only if it is local. A hung file server would block startup and exit, where no
  // timeout applies.
  return isAbsolute(TMPDIR) && staysOnLocalMounts(TMPDIR) ? [TMPDIR, '/tmp'] : ['/tmp'];
};

const identityOf = (path: string): unknown[] => {
  const { ino, size, mtimeMs } = statSync(path);
  return [path, ino, size, mtimeMs];
};

/**
 * Computes the cache key. V8's own checks are insufficient: it compares only the length of the
 * source, and it accepts code from a different Node release with the same V8 version, and then
 * crashes.
 */
const keyOf = (path: string, source: string): string => {
  const facts = {
    // The build writes the bundle's digest into its last line.
    digest: source.slice(source.lastIndexOf('//')),
    // The cached code embeds the bundle's path for stack traces.
    bundle: identityOf(path),
    // This is the running binary, even if an upgrade has replaced its file.
    node: identityOf('/proc/self/exe'),
    versions: process.versions,
    flags: [process.execArgv, process.env['NODE_OPTIONS']],
    // This covers the V8 flags and the CPU features.
    tag: process.getBuiltinModule('node:v8').cachedDataVersionTag(),
    host: process.getBuiltinModule('node:os').hostname(),
  };
  return process.getBuiltinModule('node:crypto').hash('sha256', JSON.stringify(facts));
};

const findEntry = (path: string, source: string): CacheEntry | null => {
  if (source.length < CACHED_LENGTH_MIN) return null;
  for (const parent of parentDirectories()) {
    const cacheDirectory = unlessFailing(() => openCacheDirectory(parent));
    if (cacheDirectory === null) continue;
    const key = keyOf(path, source);
    return { parent, key, code: readCode(cacheDirectory, key) };
  }
  return null;
};

/**
 * Whether this run should update the cache. V8 compiles functions lazily, so the cache from the
 * first run, perhaps a `--help`, lacks functions that other runs need. Finding out whether a run
 * has compiled more requires an expensive serialization, so it is done only when the run count is a
 * perfect square (1, 4, 9, 16, …).
 */
const isUpdateDue = (runCount: number | null): boolean =>
  runCount !== null && Number.isInteger(Math.sqrt(runCount));

/**
 * Counts this run, and writes the script's compiled code if the cache is missing, was rejected by
 * V8 or is due for an update.
 */
const save = (parent: string, key: string, script: Script): void => {
  // Check the directory again, because it may have been removed or replaced since startup.
  const cacheDirectory = openCacheDirectory(parent);
  if (cacheDirectory === null) return;
  const shouldUpdate = isUpdateDue(countRun(cacheDirectory, key));
  if (script.cachedDataRejected === false && !shouldUpdate) return;
  // Another process may have written the code meanwhile.
  const stored = script.cachedDataRejected === true ? null : readCode(cacheDirectory, key);
  if (stored !== null && !shouldUpdate) return;
  removeOldFiles(cacheDirectory);
  if (!hasSpaceForCache(cacheDirectory)) return;
  const code = script.createCachedData();
  // Replace the cache only with a larger one. A long run may end with less code, because V8
  // discards functions that are no longer called.
  if (code.length > (stored?.length ?? 0)) writeCode(cacheDirectory, key, code);
};

export const compileCached = (path: string, source: string): Script => {
  const filename = pathToFileURL(path).href;
  const entry = unlessFailing(() => findEntry(path, source));
  if (entry === null) return new Script(source, { filename });
  const { parent, key, code } = entry;
  const script = new Script(source, { filename, cachedData: code ?? undefined });
  process.once('exit', () => unlessFailing(() => save(parent, key, script)));
  return script;
};
