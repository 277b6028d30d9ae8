/**
 * Defines the files that a downstream step receives for one result, and the digest that identifies
 * them. The digest excludes stderr and timestamps.
 */
import { createHash, hash } from 'node:crypto';
import { ExportNames } from '../export/names.ts';
import { itemLayout, type ItemLayout } from '../export/item-layout.ts';
import type { Result } from '../../base/records/result.ts';
import type { MadePath } from '../../base/records/items/item.ts';

/** The targets of a result's symbolic links, keyed by the path where each is stored. */
export type LinkTargets = ReadonlyMap<string, Buffer>;

const ITEM_DIRECTORY = 'item';
const NAMES = new ExportNames([{ item: ITEM_DIRECTORY, name: ITEM_DIRECTORY }]);

/**
 * Returns the files and directories that represent a result under `directory`. The layout is the
 * same as that of `--export`, but without `stderr`. `output` is the output directory of the
 * result's job, and `record` is null if the command produced no output.
 */
export const layoutOf = (
  record: Result | null,
  output: string,
  directory: string,
  targets?: LinkTargets,
): ItemLayout => {
  const pathsOf = (names: readonly string[]): string[] =>
    NAMES.filesOf(ITEM_DIRECTORY, names).map(
      (path) => directory + path.slice(ITEM_DIRECTORY.length),
    );
  const { files, directories } = itemLayout(record, {
    output,
    folder: directory,
    pathsOf,
    targets,
  });
  return {
    files: new Map([...files].filter(([path]) => path !== `${directory}/stderr`)),
    directories,
  };
};

export const outputDigest = (
  record: Result | null,
  output: string,
  targets?: LinkTargets,
): string => {
  const { files, directories } = layoutOf(record, output, ITEM_DIRECTORY, targets);
  const lines = [...files].map(([path, file]) => {
    if ('bytes' in file) return [path, record?.stdout.bytes ? record.stdout.sha256 : ''];
    if ('path' in file) return [path, file.path.slice(-64), (file.attributes?.mode ?? 0) & 0o100];
    // The content behind a link that points outside the result is unknown, so each attempt's output
    // is treated as different.
    return [
      path,
      'link',
      file.target.startsWith('/') ? [record?.epoch, record?.item, record?.token] : file.target,
    ];
  });
  const digest = createHash('sha256');
  for (const line of [...lines, ...directories.keys()].map((it) => JSON.stringify(it)).toSorted())
    digest.update(line);
  return digest.digest('base64');
};

/**
 * Extends an output digest to cover the `--makes` paths. Large files are not hashed in full, so
 * rewriting one counts as a change even if its content is the same.
 */
export const withDeclaredPaths = (
  digest: string | null,
  made?: readonly MadePath[],
): string | null => {
  if (digest === null || made === undefined) return digest;
  // Deleting output that later steps have already read must not rerun them.
  const records = made.map(({ deleted: _, ...record }) => record);
  return hash('sha256', JSON.stringify([digest, records]));
};
