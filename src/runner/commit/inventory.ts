/**
 * Lists and hashes the files that a command left in {out}, and checks them against the limits.
 *
 * Guarantee: symbolic links are never followed, and no readable file is lost when the output is
 * rejected. The files are returned along with the error or, if there are too many, are moved to a
 * directory that the error names.
 */
import type { FilePath, OutputFiles, TreeEntry } from '../../base/ports/output-files.ts';
import type { Inventory, OutputDirectory, OutputFile } from '../../base/ports/results.ts';
import { contentDigest } from '../../base/records/content.ts';
import { storeErrnoOf } from '../../base/errors/errors.ts';
import { HOST_PATH_BYTES_MAX, OUTPUT_FILES_MAX_DEFAULT } from '../../base/records/limits.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { pathOfFile, RESULT_NAMES_BYTES_MAX, textOrBase64 } from '../../base/records/result.ts';
import { Directories } from './directories.ts';
import type { HashedFiles } from './hashed-files.ts';
import { elideLongPath } from './stage-errors.ts';
import { parentOf } from '../../base/strings/paths.ts';
import { mapConcurrently } from '../../base/async/concurrency.ts';

export interface OutputBudgets {
  readonly outputFilesMax: number;
  /** The limit on the total size of the files in {out}. */
  readonly outBytesMax: number;
  /** The limit of a single file, if output files become items. */
  readonly outputFileBytesMax: number;
}

export interface StagedAttempt {
  readonly epoch: string;
  readonly item: string;
  readonly token: number;
  /** The attempt's {out} directory, relative to the output directory. */
  readonly out: string;
  readonly hashed: HashedFiles;
  /** Creates the directory in which symbolic link targets are staged, and returns its path. */
  readonly makeLinks: () => Promise<string>;
}

type Name = Pick<OutputFile, 'name' | 'nameBase64'>;
type Content = Omit<OutputFile, keyof Name>;

const NAME_CHARACTERS_MAX = 4096;

const nameOf = ({ name, nameBytes }: Pick<TreeEntry, 'name' | 'nameBytes'>): Name => {
  if (nameBytes === undefined) return { name };
  const { text, base64 } = textOrBase64(nameBytes);
  return text === null ? { name, nameBase64: base64 } : { name: text };
};

const recordedBytesOf = ({ name, nameBase64 = '' }: Name): number =>
  Buffer.byteLength(JSON.stringify(name)) + nameBase64.length;

const describeProblem = (name: string, problem: string): string =>
  name === '' ? `{out} ${problem}` : `${elideLongPath(JSON.stringify(name))} in {out} ${problem}`;

/** Describes the first limit that the files exceed, or returns null. */
const exceededLimit = (files: readonly OutputFile[], budgets: OutputBudgets): string | null => {
  const { outputFilesMax, outBytesMax, outputFileBytesMax } = budgets;
  if (files.length > outputFilesMax)
    return `left more than ${outputFilesMax} files in {out} (--max-out-files)`;
  if (files.reduce((sum, { bytes }) => sum + bytes, 0) > outBytesMax)
    return `left more than ${outBytesMax} bytes in {out} (--max-out-bytes)`;
  const large = files.find(({ bytes, link }) => link !== true && bytes > outputFileBytesMax);
  const problem = `is larger than ${outputFileBytesMax} bytes, the limit of an item (--max-item-bytes)`;
  return large === undefined ? null : describeProblem(large.name, problem);
};

/**
 * Writes a symbolic link's target path to a regular file, which is then stored like any other
 * output. Returns that file's content, or why the link cannot be kept.
 */
const stageLink = async (
  files: OutputFiles,
  path: FilePath,
  attempt: StagedAttempt,
): Promise<Content | string> => {
  const target = await files.readLink(path);
  if (target === null) return 'is no longer a symbolic link';
  const sha256 = contentDigest(target);
  try {
    const links = await attempt.makeLinks();
    await files.replace(await files.writeTemporary(links, target), `${links}/${sha256}`);
  } catch (error) {
    if (storeErrnoOf(error) !== 'ENOENT') throw error;
    return 'was removed together with its stage';
  }
  return { sha256, bytes: target.length, link: true };
};

/** Returns the content of an entry, or why it cannot be kept. */
const contentOf = async (
  files: OutputFiles,
  entry: TreeEntry,
  attempt: StagedAttempt,
): Promise<Content | string> => {
  const name = nameOf(entry);
  const path = pathOfFile(attempt.out, name);
  if (Buffer.byteLength(files.hostPath('')) + 1 + Buffer.byteLength(path) > HOST_PATH_BYTES_MAX)
    return `has a path of more than ${HOST_PATH_BYTES_MAX} bytes, the system limit`;
  if (name.name.length > NAME_CHARACTERS_MAX) return 'has too long a name';
  if (entry.kind === 'closed') return `is a directory that cannot be listed: ${entry.errno}`;
  if (entry.kind === 'other') return 'is not a regular file';
  if (entry.kind === 'link') return stageLink(files, path, attempt);
  const { content, attributes } = await attempt.hashed.hash(path);
  if (content.kind !== 'content') return content.text;
  return { sha256: content.sha256, bytes: content.bytes, ...attributes };
};

/**
 * Preserves an {out} directory that has too many entries to list in a result. It is moved to
 * failures/ with one rename, because storing each file could take arbitrarily long.
 */
const preserveOversizedOut = async (
  files: OutputFiles,
  attempt: StagedAttempt,
  reason: string,
): Promise<Inventory> => {
  const target = outputLayout.unlisted(attempt.item, attempt);
  const directories = new Directories(files);
  await directories.make(parentOf(target));
  await files.move(attempt.out, target);
  directories.noteName(target);
  await directories.sync();
  return { refused: `${reason}; kept in the output directory as ${target}`, isOverLimit: true };
};

export const takeInventory = async (
  files: OutputFiles,
  attempt: StagedAttempt,
  budgets: OutputBudgets,
): Promise<Inventory> => {
  const { out } = attempt;
  const entriesMax = Math.max(budgets.outputFilesMax, OUTPUT_FILES_MAX_DEFAULT);
  const tooMany = `left more than ${entriesMax} files and directories in {out} (--max-out-files)`;
  if (!(await files.isDirectory(out))) {
    // This may be a retry after `preserveOversizedOut` moved the directory and then failed.
    if (await files.isDirectory(outputLayout.unlisted(attempt.item, attempt)))
      return preserveOversizedOut(files, attempt, tooMany);
    return { refused: 'the {out} directory was removed or replaced' };
  }
  const directories: OutputDirectory[] = [];
  const entries = await files.walk(out, entriesMax, (entry, attributes) => {
    const name = nameOf(entry);
    if (name.name.length <= NAME_CHARACTERS_MAX) directories.push({ ...name, ...attributes });
  });
  if (entries === null) return preserveOversizedOut(files, attempt, tooMany);
  const nameBytes = [...entries.map(nameOf), ...directories].reduce(
    (sum, name) => sum + recordedBytesOf(name),
    0,
  );
  if (nameBytes > RESULT_NAMES_BYTES_MAX)
    return preserveOversizedOut(
      files,
      attempt,
      `the names in {out} exceed ${RESULT_NAMES_BYTES_MAX} bytes`,
    );
  // Sync before hashing, so that any later write can be detected from the file's timestamps. A
  // write through a memory map updates them only if the page was clean, which it is after a sync.
  // Sync errors are reported later, when the files are stored.
  const regular = entries.filter(({ kind }) => kind === 'file');
  await attempt.hashed.sync(regular.map((entry) => pathOfFile(out, nameOf(entry))));
  const found = await mapConcurrently(entries, files.lanes?.() ?? 1, async (entry) => {
    const content = await contentOf(files, entry, attempt);
    return typeof content === 'string'
      ? describeProblem(entry.name, content)
      : { ...nameOf(entry), ...content };
  });
  const kept = found.filter((each) => typeof each !== 'string');
  const refused = found.find((each) => typeof each === 'string') ?? null;
  const limit = exceededLimit(kept, budgets);
  const directoryFields = directories.length === 0 ? {} : { directories };
  if (limit !== null) return { refused: limit, kept, ...directoryFields, isOverLimit: true };
  return refused === null
    ? { files: kept, ...directoryFields }
    : { refused, kept, ...directoryFields };
};
