/**
 * Protects the user's files in an export directory.
 *
 * Guarantee: a file or link is replaced or removed only if it matches its digest in the export's
 * manifest, or is a prefix of the new content. Any other file is preserved, and renamed if it is in
 * the way.
 *
 * There are two exceptions. A path that the manifest lists without a digest is assumed to be
 * unchanged. On FUSE, a change also goes unnoticed while this client has the file cached as empty
 * or absent.
 */
import { createHash } from 'node:crypto';
import { readlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Attributes } from '../../base/ports/output-files.ts';
import { bytesOfText } from '../../base/strings/bytes.ts';
import { SerialQueue } from '../../base/async/queues.ts';
import { onFailure } from '../../base/errors/expected-failures.ts';
import { hashFile } from '../../host/fs/content.ts';
import { renewDirectoryAsync } from '../../host/fs/name-cache.ts';
import { type ManifestEntry } from './manifest.ts';
import { digestOfFile, shortDigest } from '../store/file-digests.ts';
import { validateExportPath, type Content, type ExportTree } from './tree.ts';

const digestOfBytes = (bytes: Uint8Array, kind = ''): string =>
  kind + shortDigest(createHash('sha256').update(bytes).digest('hex'));

const LINK_DIGEST_PREFIX = 'link ';

/** The digest of in-memory content, or of its first `size` bytes. */
export const exportDigestOf = (
  content: Exclude<Content, { path: string }>,
  size?: number,
): string =>
  'bytes' in content
    ? digestOfBytes(content.bytes.subarray(0, size))
    : digestOfBytes(bytesOfText(content.target), LINK_DIGEST_PREFIX);

export class ExportGuard {
  /** The paths of the user's files that the export left in place. */
  readonly kept = new Set<string>();
  /** The new paths of the user's files that were in the way. */
  readonly moved: string[] = [];
  /** The number of truncated files that were repaired. */
  repaired = 0;
  readonly tree: ExportTree;
  /** The digests that the manifest records for each path. '' stands for an unknown digest. */
  private readonly digests = new Map<string, string[]>();
  private readonly writes = new SerialQueue();

  constructor(tree: ExportTree, entries: Iterable<ManifestEntry>) {
    this.tree = tree;
    for (const { paths, digests } of entries)
      for (const [at, path] of paths.entries())
        this.digests.set(path, [...(this.digests.get(path) ?? []), digests?.[at] ?? '']);
  }

  private digestAt(path: string): string | null {
    const [status, hostFilePath] = [this.tree.statusOf(path), this.tree.hostPath(path)];
    if (status?.isSymbolicLink() === true)
      return digestOfBytes(readlinkSync(hostFilePath, 'buffer'), LINK_DIGEST_PREFIX);
    if (status?.isFile() !== true) return null;
    const digest = digestOfFile(hostFilePath, status.size);
    // Check the size again: the file may have grown meanwhile, and a FUSE client refreshes its
    // cached size only after a read.
    return this.tree.statusOf(path)?.size === status.size ? digest : null;
  }

  /** Whether the path holds a file or link that the user has created or edited. */
  private belongsToUser(path: string): boolean {
    this.tree.refresh(path);
    if (!this.tree.has(path)) return false;
    const known = this.digests.get(path);
    if (known === undefined) return true;
    return !known.includes('') && !known.includes(this.digestAt(path) ?? '');
  }

  /**
   * A non-blocking check, for network file systems, that a file is exactly as it was exported.
   * False is inconclusive, so the caller then uses `belongsToUser`.
   */
  private async isUnedited(path: string): Promise<boolean> {
    const { tree } = this;
    const known = this.digests.get(path);
    if (tree.calls.isQuick || known === undefined) return false;
    await renewDirectoryAsync(tree.hostPath(dirname(path)));
    const hostFilePath = tree.hostPath(path);
    const before = await tree.calls.lstat(hostFilePath).catch(onFailure(null));
    if (before?.isFile() !== true) return false;
    const found = await hashFile(hostFilePath, { maxBytes: Number(before.size) });
    if (found.kind !== 'content' || !known.includes(shortDigest(found.sha256))) return false;
    // As in `digestAt`, only the size after the read is reliable.
    const after = await tree.calls.lstat(hostFilePath).catch(onFailure(null));
    return after?.size === BigInt(found.bytes);
  }

  /** Whether the file at `path` equals `content` or a truncated copy of it. */
  private isPrefix(path: string, content: Content): boolean {
    const [found, size] = [this.digestAt(path), this.tree.statusOf(path)?.size ?? 0];
    const wanted =
      'path' in content ? digestOfFile(content.path, size) : exportDigestOf(content, size);
    return found !== null && found === wanted;
  }

  moveAsideUserFile(path: string): void {
    if (this.belongsToUser(path)) this.moved.push(this.tree.moveAside(path));
  }

  private makeDirectory(path: string): void {
    if (this.tree.isDirectory(path)) return;
    this.makeDirectory(dirname(path));
    this.moveAsideUserFile(path);
    this.tree.makeDirectory(path);
  }

  /**
   * Writes a file, first renaming any user's file that is at its path. `isRepair` means that an
   * earlier export already wrote this content there. In that case, a missing or truncated file is
   * restored, but an edited file is left as it is.
   */
  put(path: string, content: Content, isRepair: boolean): Promise<void> {
    // Serialize writes to paths that differ only in case, because they are the same file on a
    // case-insensitive file system.
    const key = path.normalize().toLowerCase();
    return this.writes.run(() => this.checkAndPut(path, content, isRepair), key);
  }

  private async checkAndPut(path: string, content: Content, isRepair: boolean): Promise<void> {
    await this.tree.prepare(dirname(validateExportPath(path)));
    this.makeDirectory(dirname(path));
    if (!isRepair && (await this.isUnedited(path))) return this.tree.put(path, content);
    if (isRepair) this.tree.refresh(path);
    if (isRepair && this.tree.has(path)) {
      if (!this.isPrefix(path, content)) return void this.kept.add(path);
      this.repaired += 1;
    } else if (this.belongsToUser(path) && !this.isPrefix(path, content))
      this.moved.push(this.tree.moveAside(path));
    await this.tree.put(path, content);
  }

  /**
   * Adds to `kept` any of the files that the user has changed since `sinceMs`, a file system
   * timestamp.
   */
  noteChanged(paths: readonly string[], sinceMs: number): void {
    for (const path of paths)
      if ((this.tree.statusOf(path)?.mtimeMs ?? 0) >= sinceMs && this.belongsToUser(path))
        this.kept.add(path);
  }

  async putDirectories(directories: ReadonlyMap<string, Attributes>): Promise<void> {
    for (const path of directories.keys()) {
      await this.tree.prepare(validateExportPath(path));
      this.makeDirectory(path);
    }
    await this.tree.putDirectories(directories);
  }

  /** Moves an exported file or link, preserving any user edits. */
  move(path: string, target: string): void {
    if (!this.tree.has(path)) return;
    this.makeDirectory(dirname(validateExportPath(target)));
    this.moveAsideUserFile(target);
    this.tree.move(path, target);
  }

  /**
   * Removes a path and any parents that become empty, stopping at the directory given as the second
   * argument. A user's file is left in place and recorded instead.
   */
  remove(path: string, stopDirectory?: string): void {
    if (this.belongsToUser(path)) this.kept.add(path);
    else this.tree.remove(path, stopDirectory);
  }
}
