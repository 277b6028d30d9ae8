/**
 * Detects changes to an input file during an attempt, by remembering its stat result from when its
 * content was verified. Commands may hard-link, chmod or remove their inputs, and none of these
 * counts as a change.
 *
 * A stat is sufficient even on NFS, because the client cannot have read newer data without also
 * receiving newer attributes.
 */
import type { BigIntStats } from 'node:fs';
import { hashFile } from '../../fs/content.ts';
import { cachedStatusAsync, changeBetween, isUnchanged } from '../../fs/file-stamp.ts';
import type { OpenedContent } from '../../../base/ports/inputs.ts';
import { SLOW_READ_BYTES } from './identifier.ts';

/**
 * A file that was verified this recently is not checked again, which saves a file server request
 * for short commands.
 */
const UNCHECKED_MS = 250;

interface Checked {
  readonly path: string;
  readonly status: BigIntStats;
  /** Null for a very large file, which is identified by its size and time alone. */
  readonly sha256: string | null;
  /** Aborts a long rehash, in which case the decision is based on the stat result alone. */
  readonly signal: AbortSignal | undefined;
  /** When the content was verified, by the monotonic clock. -Infinity forces a recheck. */
  readonly atMs: number;
}

export class OpenedFiles {
  private readonly checked = new WeakMap<OpenedContent, Checked>();

  add(
    path: string,
    status: BigIntStats | undefined,
    reading: Pick<Checked, 'sha256' | 'signal'>,
  ): OpenedContent {
    const opened = { path };
    // A large file is always rechecked, because it may have changed while it was being read.
    const atMs = (status?.size ?? 0) < SLOW_READ_BYTES ? performance.now() : -Infinity;
    if (status !== undefined) this.checked.set(opened, { path, status, ...reading, atMs });
    return opened;
  }

  /**
   * Whether the file's content has changed since it was opened. Implements `InputPort.hasChanged`.
   */
  async hasChanged(opened: OpenedContent): Promise<boolean> {
    const checked = this.checked.get(opened);
    if (checked === undefined || performance.now() - checked.atMs < UNCHECKED_MS) return false;
    const now = await cachedStatusAsync(checked.path);
    if (now === null) return false;
    const { path, status, sha256, signal } = checked;
    const change = changeBetween(status, now);
    // 'touched' means that only the ctime has changed, so the file must be hashed again to tell
    // whether it was written. Skip that if the link count has changed too: many commands hard-link
    // their input, which explains the new ctime.
    if (change !== 'touched' || sha256 === null || now.nlink !== status.nlink)
      return change === 'written';
    const found = await hashFile(path, { maxBytes: Number.MAX_SAFE_INTEGER, follow: true, signal });
    return found.kind === 'content' ? found.sha256 !== sha256 : !isUnchanged(status, now);
  }
}
