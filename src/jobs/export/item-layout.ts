/**
 * Computes the contents of one item's export directory: `stdout`, `stderr`, and the files that the
 * command left in {out}. `ExportTree` writes them.
 */
import { join, posix } from 'node:path';
import { readFileSync, realpathSync } from 'node:fs';
import { withStoreError } from '../../base/errors/errors.ts';
import { outputLayout, STAGE_DIRECTORY, StageLayout } from '../../base/records/output-layout.ts';
import { stageLayouts } from '../../base/records/legacy/stages.ts';
import { inlineBytesOf, type Result } from '../../base/records/result.ts';
import type { Attributes } from '../../base/ports/output-files.ts';
import { exportDigestOf } from './guard.ts';
import { shortDigest } from '../store/file-digests.ts';
import { exportPathOf, type Content } from './tree.ts';
import { pickleNameIn, PYTHON_DIRECTORY } from '../../base/records/items/python-call.ts';
import { freshStatus } from '../../host/fs/file-stamp.ts';
import { packedResultOf } from '../store/pickles.ts';

const RESULT_PICKLE = 'result.pickle';

export type ItemFile = Content & { readonly size: number; readonly digest: string };

export interface ItemLayout {
  /** The files by their paths, beginning with `stdout` and `stderr`. */
  readonly files: ReadonlyMap<string, ItemFile>;
  readonly directories: ReadonlyMap<string, Attributes>;
}

export interface ItemPaths {
  /** The job's output directory on this host. */
  readonly output: string;
  /** The item's directory, relative to the export directory. */
  readonly folder: string;
  /**
   * Maps the names in {out} to export paths, in the same order. The paths must not collide with
   * `stdout` or `stderr`.
   */
  readonly pathsOf: (names: readonly string[]) => readonly string[];
  /**
   * The targets of symbolic links, if the caller has already read them. A result stores each link
   * as a file that contains the target, and the key is that file's path.
   */
  readonly targets?: ReadonlyMap<string, Buffer> | undefined;
}

type Named = Pick<Result['files'][number], 'name' | 'nameBase64'>;

/** Returns a file's name. One that is not valid UTF-8 is recorded in `nameBase64`. */
const exactNameOf = ({ name, nameBase64 }: Named): string =>
  nameBase64 === undefined ? name : exportPathOf(Buffer.from(nameBase64, 'base64'));

const storedFile = (
  output: string,
  { sha256, bytes }: { readonly sha256: string; readonly bytes: number },
): ItemFile & { readonly path: string } => ({
  path: join(output, outputLayout.file(sha256)),
  size: bytes,
  digest: shortDigest(sha256),
});

const streamOf = (output: string, stream: Result['stdout' | 'stderr'] | undefined): ItemFile => {
  if (stream?.file !== undefined) return storedFile(output, stream.file);
  const bytes = stream === undefined ? Buffer.alloc(0) : inlineBytesOf(stream);
  return { bytes, size: bytes.length, digest: exportDigestOf({ bytes }) };
};

/**
 * The name within {out} that a link points to, or null if it points elsewhere. Hosts mount the
 * output directory at different paths, so an absolute target is recognized by the name of the
 * attempt's staging directory, which contains {out}.
 */
const nameInOut = ({ epoch, item, token }: Result, link: string, target: string): string | null => {
  const path = target.startsWith('/') ? target : posix.join(posix.dirname(link), target);
  const whole = `${posix.normalize(path).replace(/\/$/, '')}/`;
  for (const stages of stageLayouts(epoch)) {
    const [, below] = `/${whole}`.split(`/${stages.out(item, token)}/`);
    if (below !== undefined) return below.replace(/\/$/, '');
  }
  return /^(\.\.)?\//.test(whole) ? null : whole.slice(0, -1);
};

/**
 * Makes a link's relative target absolute if it points outside the staging area, where {out} was
 * located while the command ran. Such a link, as created by `ln -sr INPUT {out}`, would otherwise
 * break in the export directory.
 */
const anchorOutsideTarget = (
  output: string,
  record: Result,
  link: string,
  target: string,
): string => {
  if (target.startsWith('/')) return target;
  const out = new StageLayout(record.epoch).out(record.item, record.token);
  const path = posix.join(out, posix.dirname(link), target);
  return path.split('/', 1)[0] === STAGE_DIRECTORY
    ? target
    : posix.join(realpathSync(output), path);
};

const readTarget = (path: string, targets: ItemPaths['targets']): string =>
  withStoreError('read', path, () => exportPathOf(targets?.get(path) ?? readFileSync(path)));

/**
 * Lists the files and directories to export for a result. `record` is null if the command produced
 * no output.
 */
export const itemLayout = (
  record: Result | null,
  { output, folder, pathsOf, targets }: ItemPaths,
): ItemLayout => {
  const files = new Map<string, ItemFile>();
  for (const stream of ['stdout', 'stderr'] as const)
    files.set(`${folder}/${stream}`, streamOf(output, record?.[stream]));
  if (record === null) return { files, directories: new Map() };
  const { directories = [] } = record;
  const names = [...record.files, ...directories].map(exactNameOf);
  const paths = pathsOf(names);
  const firstComponentOf = (path: string): string => path.split('/', 1)[0] as string;
  const exportedTopNames = new Map(
    names.map((name, at) => [
      firstComponentOf(name),
      firstComponentOf((paths[at] as string).slice(folder.length + 1)),
    ]),
  );
  /**
   * Adjusts a symbolic link's target so that it resolves in the export directory. A target that
   * still works is left as the command wrote it.
   */
  const retarget = (link: string, target: string): string => {
    const name = nameInOut(record, link, target);
    if (name === null) return anchorOutsideTarget(output, record, link, target);
    const exportedNameOf = (each: string): string =>
      (exportedTopNames.get(firstComponentOf(each)) ?? firstComponentOf(each)) +
      each.slice(firstComponentOf(each).length);
    const from = posix.dirname(`/${folder}/${exportedNameOf(link)}`);
    const to = posix.resolve(`/${folder}`, exportedNameOf(name));
    const stillResolves = !target.startsWith('/') && posix.resolve(from, target) === to;
    return stillResolves ? target : posix.relative(from, to) || '.';
  };
  for (const [at, file] of record.files.entries()) {
    const { link, mode, modifiedUs } = file;
    const stored = storedFile(output, file);
    const attributes =
      mode === undefined || modifiedUs === undefined ? {} : { attributes: { mode, modifiedUs } };
    if (link === true) {
      const target = retarget(names[at] as string, readTarget(stored.path, targets));
      files.set(paths[at] as string, { target, size: 0, digest: exportDigestOf({ target }) });
    } else files.set(paths[at] as string, { ...stored, ...attributes });
  }
  const placed = directories.map(
    (directory, at) => [paths[record.files.length + at] as string, directory] as const,
  );
  return { files, directories: new Map(placed) };
};

/**
 * Returns the file to export for a Python call's return value, which Python has serialized as a
 * pickle. `packed` either contains the pickle in base64 or names the file that stores it. Null if
 * that file is not visible on this host.
 */
const fileOfPacked = (packed: string, output: string): ItemFile | null => {
  const name = pickleNameIn(packed);
  if (name === undefined) {
    const bytes = Buffer.from(packed, 'base64');
    return { bytes, size: bytes.length, digest: exportDigestOf({ bytes }) };
  }
  const path = join(output, PYTHON_DIRECTORY, name);
  const status = freshStatus(path);
  return status && { path, size: Number(status.size), digest: name };
};

/**
 * Adds the pickled return value of a Python call, if there is one. Null if its file is not visible
 * on this host.
 */
export const withResultPickle = (
  layout: ItemLayout,
  record: Result | null,
  { output, folder }: Readonly<Record<'output' | 'folder', string>>,
): ItemLayout | null => {
  const packed = record?.exitStatus === 0 ? packedResultOf(record, output) : undefined;
  if (packed === undefined) return layout;
  const file = fileOfPacked(packed, output);
  return (
    file && { ...layout, files: new Map(layout.files).set(`${folder}/${RESULT_PICKLE}`, file) }
  );
};
