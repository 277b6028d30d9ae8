/**
 * Lists and hashes what a command has left in {out}, and checks it against the limits.
 *
 * Guarantee: no symbolic link is followed, and a refusal loses no readable file. The files are
 * returned with the refusal or, if they are too many for that, stay in a directory that it names.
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
import { shortened } from './stage-errors.ts';
import { parentOf } from '../../base/strings/paths.ts';
import { mapConcurrently } from '../../base/async/concurrency.ts';

export interface OutputBudgets {
  readonly outputFilesMax: number;
  readonly outBytesMax: number;
  /** The limit of a single file, if output files become items. */
  readonly outputFileBytesMax: number;
}

export interface StagedAttempt {
  readonly epoch: string;
  readonly item: string;
  readonly token: number;
  readonly out: string;
  readonly hashed: HashedFiles;
  /** Makes the directory for the targets of links, and returns its path. */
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

const about = (name: string, what: string): string =>
  name === '' ? `{out} ${what}` : `${shortened(JSON.stringify(name))} in {out} ${what}`;

const exceededLimit = (files: readonly OutputFile[], budgets: OutputBudgets): string | null => {
  const { outputFilesMax, outBytesMax, outputFileBytesMax } = budgets;
  if (files.length > outputFilesMax)
    return `left more than ${outputFilesMax} files in {out} (--max-out-files)`;
  if (files.reduce((sum, { bytes }) => sum + bytes, 0) > outBytesMax)
    return `left more than ${outBytesMax} bytes in {out} (--max-out-bytes)`;
  const large = files.find(({ bytes, link }) => link !== true && bytes > outputFileBytesMax);
  const what = `is larger than ${outputFileBytesMax} bytes, the limit of an item (--max-item-bytes)`;
  return large === undefined ? null : about(large.name, what);
};

/** Stages a link's target as a regular file, which is then sealed and published like any other. */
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

/** Moves {out} out of the stage as a whole, because there is no bound on the time to store each file. */
const keepUnlisted = async (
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
    // This call is repeated if `keepUnlisted` fails, possibly after its move.
    if (await files.isDirectory(outputLayout.unlisted(attempt.item, attempt)))
      return keepUnlisted(files, attempt, tooMany);
    return { refused: 'the {out} directory was removed or replaced' };
  }
  const directories: OutputDirectory[] = [];
  const entries = await files.walk(out, entriesMax, (entry, attributes) => {
    const name = nameOf(entry);
    if (name.name.length <= NAME_CHARACTERS_MAX) directories.push({ ...name, ...attributes });
  });
  if (entries === null) return keepUnlisted(files, attempt, tooMany);
  const nameBytes = [...entries.map(nameOf), ...directories].reduce(
    (sum, name) => sum + recordedBytesOf(name),
    0,
  );
  if (nameBytes > RESULT_NAMES_BYTES_MAX)
    return keepUnlisted(
      files,
      attempt,
      `the names in {out} exceed ${RESULT_NAMES_BYTES_MAX} bytes`,
    );
  // A write through a memory map changes a file's times only if the page is clean, so the sync comes before
  // the hash. Errors of the sync are reported later, when the stage is sealed.
  const regular = entries.filter(({ kind }) => kind === 'file');
  await attempt.hashed.sync(regular.map((entry) => pathOfFile(out, nameOf(entry))));
  const found = await mapConcurrently(entries, files.lanes?.() ?? 1, async (entry) => {
    const content = await contentOf(files, entry, attempt);
    return typeof content === 'string'
      ? about(entry.name, content)
      : { ...nameOf(entry), ...content };
  });
  const kept = found.filter((each) => typeof each !== 'string');
  const refused = found.find((each) => typeof each === 'string') ?? null;
  const limit = exceededLimit(kept, budgets);
  const folders = directories.length === 0 ? {} : { directories };
  if (limit !== null) return { refused: limit, kept, ...folders, isOverLimit: true };
  return refused === null ? { files: kept, ...folders } : { refused, kept, ...folders };
};
