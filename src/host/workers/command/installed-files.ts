/** Tells installed software, which is updated independently of a project, from the project's code. */
import type { BigIntStats } from 'node:fs';
import { basename, dirname, isAbsolute, resolve } from 'node:path';
import { isAtOrBelow } from '../../../base/strings/paths.ts';

const PACKAGE_PATH = /\/(?:(?:site|dist)-packages|node_modules)\//;
const SYSTEM_PATH = /^\/(?:usr|s?bin|lib\w*|etc)\//;
/** Where tools install themselves, as in `/opt/tool` or `~/.cargo`. */
const TOOL_PATH = /^\/opt\/|\/\./;
/** Captures the directory that is the root of a software environment, if the path is in one. */
const ENVIRONMENT_PATH = /^(.*)\/(?:bin|condabin|etc)\//;
const ENVIRONMENT_MARKERS = ['pyvenv.cfg', 'conda-meta'];

export interface FoundFile {
  readonly path: string;
  readonly status: BigIntStats;
}

interface Circumstances {
  /** The script that uses the file. Undefined for the command line. */
  readonly caller: FoundFile | undefined;
  /** The file was found through PATH. */
  readonly isSearched: boolean;
  readonly home: string | undefined;
  readonly statusOf: (path: string) => Promise<BigIntStats | null>;
}

export const isInstalled = async (
  { path, status }: FoundFile,
  { caller, isSearched, home, statusOf }: Circumstances,
): Promise<boolean> => {
  const absolute = resolve(path);
  const isStartupFile = dirname(absolute) === home && basename(path).startsWith('.');
  if (isStartupFile || PACKAGE_PATH.test(absolute)) return true;
  const root = ENVIRONMENT_PATH.exec(absolute)?.[1];
  for (const marker of root === undefined ? [] : ENVIRONMENT_MARKERS)
    if ((await statusOf(`${root}/${marker}`)) !== null) return true;
  if (!isAbsolute(path) || isAtOrBelow(absolute, process.cwd())) return false;
  if (SYSTEM_PATH.test(absolute)) return true;
  if (caller === undefined) return isSearched && Number(status.uid) !== process.getuid?.();
  const isBesideCaller = isAtOrBelow(absolute, resolve(dirname(caller.path)));
  return !isBesideCaller && (TOOL_PATH.test(absolute) || status.uid !== caller.status.uid);
};
