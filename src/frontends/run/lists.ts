/**
 * Reads input lists and tables into memory, for commands that need them more than once. `submit`
 * validates these copies and passes them to all masters, because a file may change while the job is
 * queued, and a pipe exists only on the login node.
 */
import { createReadStream, statSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  checkedInput,
  STORED_INPUT_BYTES_MAX,
  type CheckedInput,
} from '../../jobs/batch/stored-inputs.ts';
import { checkPaths } from '../../library/api/host.ts';
import { parseInputSources } from '../../host/inputs/files/source.ts';
import { filesOf, withFiles } from '../../host/inputs/values/load.ts';
import { isRegularFile, displayNameOf } from '../../host/inputs/values/text.ts';
import { messageOf, refuseUsage, asStoreError } from '../../base/errors/errors.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { STDIN_PATH, type Settings } from '../../library/options/settings.ts';
import { renewName } from '../../host/fs/name-cache.ts';
import { cachedStatus } from '../../host/fs/file-stamp.ts';

const STREAM_BYTES_MAX = 256 * 2 ** 20;
/**
 * The maximum number of lists, which is the length limit of `inputs` in the record that `submit`
 * stores.
 */
const LISTS_MAX = 1024;

/** Whether the path refers to standard input or a pipe, which a batch job could not read. */
export const isStream = (path: string): boolean => {
  if (path === '-' || /^\/(dev\/(stdin|fd\/\d+)|proc\/self\/fd\/\d+)$/.test(path)) return true;
  // Ignore errors here. An inaccessible path is reported when the inputs are validated.
  return cachedStatus(path)?.isFIFO() === true;
};

/** Null if there are more than `bytesMax` bytes. */
const readAll = async (path: string, bytesMax: number): Promise<Buffer | null> => {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of path === '-' ? process.stdin : createReadStream(path)) {
    chunks.push(chunk as Buffer);
    bytes += (chunk as Buffer).length;
    if (bytes > bytesMax) return null;
  }
  return Buffer.concat(chunks);
};

const readStream = async (path: string): Promise<Buffer> =>
  (await readAll(path, STREAM_BYTES_MAX).catch(asStoreError('read', displayNameOf(path)))) ??
  refuseUsage(
    `the list read from ${displayNameOf(path)} is larger than ${STREAM_BYTES_MAX / 2 ** 20} MiB; ` +
      'save it to a file and pass that file instead',
  );

const readFile = async (path: string): Promise<Buffer> => {
  renewName(path);
  const read = async (): Promise<Buffer | null> =>
    statSync(path).size > STORED_INPUT_BYTES_MAX ? null : readAll(path, STORED_INPUT_BYTES_MAX);
  const bytes = await read().catch((error: unknown) => {
    ignoreFailure(error);
    return refuseUsage(`${path}: ${messageOf(error)}`);
  });
  return bytes ?? refuseUsage(`${path}: exceeds ${STORED_INPUT_BYTES_MAX} bytes`);
};

/** Replaces the path of any pipe with '-', the name under which its copy is stored. */
const withoutPipes = (settings: Settings): Settings => {
  const replace = (path: string): string => (isStream(path) ? '-' : path);
  const { input, values } = settings;
  return {
    ...settings,
    input: typeof input === 'string' ? replace(input) : (input?.map(replace) ?? null),
    values: values === null ? null : withFiles(values, replace),
  };
};

/**
 * The absolute paths of the lists and tables that are regular files. Throws the same errors for
 * invalid paths as a master would.
 */
const listFilesOf = (settings: Settings): string[] => {
  const { input, nullSeparated, values } = settings;
  checkPaths(settings);
  const files = values === null ? [] : filesOf(values).filter((file) => file !== '-');
  for (const file of files)
    if (!isRegularFile(file)) refuseUsage(`${file} is not a regular file or a pipe`);
  const lists = parseInputSources(input, nullSeparated).filter((source) => source.kind === 'list');
  return [...new Set([...files, ...lists.map(({ path }) => path)].map((path) => resolve(path)))];
};

/**
 * Reads all input lists and tables, and returns settings that use the in-memory copies instead of
 * the originals. `inputPaths` holds the values of `--input`.
 */
export const readLists = async (
  given: Settings,
  inputPaths: readonly string[],
  standardInput?: Buffer,
): Promise<{ settings: Settings; inputs: CheckedInput[] }> => {
  const names = [...inputPaths, ...(given.values === null ? [] : filesOf(given.values))];
  const streams = new Set(names.filter(isStream));
  if (streams.size > 1)
    refuseUsage(
      `with ${given.only ? '--only' : 'submit'}, at most one input list can come from ` +
        'standard input or a pipe; save the other lists to files',
    );
  const settings = withoutPipes(given);
  const files = listFilesOf(settings);
  if (files.length + streams.size > LISTS_MAX)
    refuseUsage(`too many input lists (the limit is ${LISTS_MAX}); combine them into fewer files`);
  const inputs: CheckedInput[] = [];
  for (const path of streams) {
    const supplied = STDIN_PATH.test(path) || path === '-' ? standardInput : undefined;
    inputs.push(checkedInput('-', supplied ?? (await readStream(path))));
  }
  for (const path of files) {
    // Keep the name as typed, because the working directory may have a different absolute path on a
    // compute node.
    const name = names.find((each) => each !== '-' && resolve(each) === path) ?? path;
    inputs.push(checkedInput(name, await readFile(name)));
  }
  const copies = new Map(
    inputs.map(({ name, sha256, content }) => [name, { sha256, read: () => content }]),
  );
  return { settings: { ...settings, copies }, inputs };
};

/**
 * With `--only`, reads piped lists into memory. The inputs are then listed twice, once to resolve
 * the names and once for the run, and a pipe can be read only once.
 */
export const withRepeatableLists = async (
  settings: Settings,
  inputPaths: readonly string[],
): Promise<Settings> => {
  const { only, copies, values, master } = settings;
  if (only === undefined || copies !== undefined) return settings;
  if (![...inputPaths, ...(values === null ? [] : filesOf(values))].some(isStream)) return settings;
  if (master.size > 1)
    refuseUsage(
      'a piped input list is not supported when --only is used with more than one master; ' +
        'write the list to a file',
    );
  return (await readLists(settings, inputPaths)).settings;
};
