/**
 * Compiles a bundle with the code that V8 has compiled for earlier processes on this host. A cache that
 * is missing, damaged or unwritable costs only time.
 *
 * Node's larger modules are loaded at their first use, because a small program does not need them.
 */
import { statSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Script } from 'node:vm';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { staysOnLocalMounts } from '../fs/mount/mount.ts';
import {
  countRun,
  hasRoom,
  openFolder,
  readCode,
  removeOldFiles,
  writeCode,
} from './code-folder.ts';

/** A smaller bundle compiles in less time than the use of the cache takes. */
const CACHED_LENGTH_MIN = 100_000;

interface Entry {
  readonly parent: string;
  readonly key: string;
  readonly code: Buffer | null;
}

/** The directories that may hold the cache's folder, in the order of preference. */
const parentDirectories = (): string[] => {
  const { FLOCKSTEP_CODE_CACHE: chosen, NODE_V8_COVERAGE, TMPDIR = '' } = process.env;
  // Cached functions lack the counters for coverage.
  if (NODE_V8_COVERAGE) return [];
  if (chosen) return isAbsolute(chosen) ? [chosen] : [];
  // A file server that hangs would block the start and the exit, where nothing limits the wait.
  return isAbsolute(TMPDIR) && staysOnLocalMounts(TMPDIR) ? [TMPDIR, '/tmp'] : ['/tmp'];
};

const identityOf = (path: string): unknown[] => {
  const { ino, size, mtimeMs } = statSync(path);
  return [path, ino, size, mtimeMs];
};

/**
 * Of a source, V8 compares only the length. It also accepts code of another release of Node that has the
 * same version of V8, and then crashes.
 */
const keyOf = (path: string, source: string): string => {
  const facts = {
    // The build writes it into the last line.
    digest: source.slice(source.lastIndexOf('//')),
    // The code holds the path for stack traces.
    bundle: identityOf(path),
    // This is the running binary, even if an upgrade has replaced its file.
    node: identityOf('/proc/self/exe'),
    versions: process.versions,
    flags: [process.execArgv, process.env['NODE_OPTIONS']],
    // This covers the flags of V8 and the features of the processor.
    tag: process.getBuiltinModule('node:v8').cachedDataVersionTag(),
    host: process.getBuiltinModule('node:os').hostname(),
  };
  return process.getBuiltinModule('node:crypto').hash('sha256', JSON.stringify(facts));
};

const findEntry = (path: string, source: string): Entry | null => {
  if (source.length < CACHED_LENGTH_MIN) return null;
  for (const parent of parentDirectories()) {
    const folder = unlessFailing(() => openFolder(parent));
    if (folder === null) continue;
    const key = keyOf(path, source);
    return { parent, key, code: readCode(folder, key) };
  }
  return null;
};

/**
 * V8 compiles a function at its first call, so the first process, perhaps a `--help`, leaves out what
 * others need. Only the costly serialization shows whether a process has more. So runs 4, 9, 16 and so on
 * add their functions.
 */
const addsFunctions = (run: number | null): boolean =>
  run !== null && Number.isInteger(Math.sqrt(run));

const save = (parent: string, key: string, script: Script): void => {
  // The folder may have been removed or replaced since the start.
  const folder = openFolder(parent);
  if (folder === null) return;
  const isAdding = addsFunctions(countRun(folder, key));
  if (script.cachedDataRejected === false && !isAdding) return;
  // Another process may have written the code meanwhile.
  const stored = script.cachedDataRejected === true ? null : readCode(folder, key);
  if (stored !== null && !isAdding) return;
  removeOldFiles(folder);
  if (!hasRoom(folder)) return;
  const code = script.createCachedData();
  // A long run may have less, because V8 discards the code of functions that are no longer called.
  if (code.length > (stored?.length ?? 0)) writeCode(folder, key, code);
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
