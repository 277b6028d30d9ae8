/**
 * Lists the files in the same directories as a command's scripts. A script is likely to read these
 * even though the command does not mention them.
 */
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { cachedStatusAsync, cachedStatus, isSameFile } from '../../fs/file-stamp.ts';
import { listEntries } from '../../fs/listing.ts';
import type { FileBesideScript } from '../../../base/ports/inputs.ts';
import { DIRECTORY_NAMES_MAX } from '../../../base/records/limits.ts';
import { bytesOfText, textOfBytes } from '../../../base/strings/bytes.ts';
import { isBackupPath } from '../../../base/strings/yours.ts';
import { SCRIPT_EXTENSION } from './programs.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';

/**
 * Lists the files next to the scripts in `programs`, which maps each word of the command that names
 * a program to its file. Omits the programs themselves, the paths in `excludedPaths`, and any files
 * to which this process's stdout or stderr is redirected. Hidden files and backups are omitted too.
 * In a very large directory, only files with a script's extension are listed.
 */
export const listFilesBesideScripts = async (
  programs: ReadonlyMap<string, string>,
  excludedPaths: readonly string[],
): Promise<FileBesideScript[]> => {
  const scripts = [...programs]
    .filter(([word, file]) => word === file && (!isAbsolute(word) || SCRIPT_EXTENSION.test(word)))
    .map(([word]) => [dirname(word), word] as const);
  const excluded = new Set([...programs.values(), ...excludedPaths].map((path) => resolve(path)));
  const streams = ['/dev/stdout', '/dev/stderr'].map((path) => cachedStatus(path));
  const found: FileBesideScript[] = [];
  for (const [directory, script] of new Map(scripts)) {
    const listed = await listEntries(bytesOfText(directory)).catch(onFailure([]));
    const checkEntry = async (base: string): Promise<void> => {
      const [name, isSource] = [join(directory, base), SCRIPT_EXTENSION.test(base)];
      const isWanted = isSource || listed.length <= DIRECTORY_NAMES_MAX;
      if (!isWanted || /^[.#]|~$/.test(base) || isBackupPath(base) || excluded.has(resolve(name)))
        return;
      const status = await cachedStatusAsync(bytesOfText(name));
      if (status?.isFile() === true && !streams.some((each) => isSameFile(each, status)))
        found.push({ name, script, isSource, modifiedMs: Number(status.mtimeMs) });
    };
    await Promise.all(listed.map(({ bytes }) => checkEntry(textOfBytes(bytes))));
  }
  return found;
};
