/**
 * Determines whether a step's command might use a column. Columns are also passed as environment
 * variables, so any occurrence of the name counts, whether in the command line or in a script that
 * it refers to.
 */
import { resolve } from 'node:path';
import { isAtOrBelow } from '../../base/strings/paths.ts';
import type { ItemNeeds } from '../../base/records/items/needs.ts';
import type { CommandSource } from '../../runner/template/template.ts';
import { ELF_MAGIC } from '../../host/process/locate-program.ts';
import { exactEnvironment } from '../../host/process/raw-bytes.ts';
import { programFiles, textsAsPrograms } from '../../host/workers/command/programs.ts';
import { readFile, stat } from 'node:fs/promises';
import { functionDefinition } from '../../host/workers/command/shell-functions.ts';
import { unlessUnreachable } from '../../host/fs/presence.ts';

export interface StepCommand extends CommandSource {
  readonly needs?: ItemNeeds | undefined;
}

export type UsesColumn = (column: string) => boolean;

/** Larger programs are assumed to be binaries. */
const SCRIPT_BYTES_MAX = 2 ** 20;

const scriptAt = async (file: string): Promise<string | null> => {
  const bytes = await unlessUnreachable(file, async () =>
    (await stat(file)).size > SCRIPT_BYTES_MAX ? null : readFile(file),
  );
  const text = bytes && Buffer.from(bytes).toString();
  return text === null || text.startsWith(ELF_MAGIC) ? null : text;
};

/** Searches `texts`, and the contents of any `files` that are scripts. */
export const columnsMentionedIn = async (
  texts: readonly string[],
  files: readonly string[],
): Promise<UsesColumn> => {
  const scripts = (await Promise.all(files.map(scriptAt))).filter((text) => text !== null);
  const text = texts.concat(scripts).join('\n');
  const known = new Map<string, boolean>();
  return (column) => {
    const escaped = column.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
    const isUsed = known.get(column) ?? new RegExp(`(?<!\\w)${escaped}(?!\\w)`).test(text);
    known.set(column, isUsed);
    return isUsed;
  };
};

const filesRunBy = async (command: readonly string[]): Promise<string[]> =>
  [...(await programFiles(command)).values()].filter((file) => file !== '');

/** Searches only the user's own scripts, and not the command line or installed programs. */
export const findWordsOfScripts = async ({ command }: StepCommand): Promise<UsesColumn> => {
  const files = await filesRunBy(command);
  return columnsMentionedIn(
    [],
    files.filter((file) => isAtOrBelow(resolve(file), process.cwd())),
  );
};

export const findUsedColumns = async (source: StepCommand): Promise<UsesColumn> => {
  const { command, workdir = [], makes = [], needs } = source;
  const files = await filesRunBy(command);
  const resourceColumns = (needs?.columns ?? []).map(({ column }) => column);
  const functions = textsAsPrograms(command).flatMap(
    ({ name }) => functionDefinition(name, exactEnvironment()) ?? [],
  );
  return columnsMentionedIn(command.concat(workdir, makes, resourceColumns, functions), files);
};
