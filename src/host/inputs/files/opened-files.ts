/**
 * Remembers the status that an input had when its content was checked for an attempt, so that a
 * later change is noticed. Commands link, chmod and remove their inputs, so none of that counts.
 *
 * A stat suffices also on NFS, because the client cannot have read newer data without learning
 * the newer attributes.
 */
import type { BigIntStats } from 'node:fs';
import { hashFile } from '../../fs/content.ts';
import { cachedStatusAsync, changeBetween, isUnchanged } from '../../fs/file-stamp.ts';
import type { OpenedContent } from '../../../base/ports/inputs.ts';
import { SLOW_READ_BYTES } from './identifier.ts';

/** An item that takes less than this is not worth another request to the file system. */
const UNCHECKED_MS = 250;

interface Checked {
  readonly path: string;
  readonly status: BigIntStats;
  /** Null for a very large file, which is identified by its size and time alone. */
  readonly sha256: string | null;
  /** Ends a long read, and the status then decides alone. */
  readonly signal: AbortSignal | undefined;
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
    // Reading a large file takes long, and it may change meanwhile.
    const atMs = (status?.size ?? 0) < SLOW_READ_BYTES ? performance.now() : -Infinity;
    if (status !== undefined) this.checked.set(opened, { path, status, ...reading, atMs });
    return opened;
  }

  /** See `InputPort.hasChanged`. */
  async hasChanged(opened: OpenedContent): Promise<boolean> {
    const checked = this.checked.get(opened);
    if (checked === undefined || performance.now() - checked.atMs < UNCHECKED_MS) return false;
    const now = await cachedStatusAsync(checked.path);
    if (now === null) return false;
    const { path, status, sha256, signal } = checked;
    const change = changeBetween(status, now);
    // Many commands link their input, which must not cost another read of it.
    if (change !== 'touched' || sha256 === null || now.nlink !== status.nlink)
      return change === 'written';
    const found = await hashFile(path, { maxBytes: Number.MAX_SAFE_INTEGER, follow: true, signal });
    return found.kind === 'content' ? found.sha256 !== sha256 : !isUnchanged(status, now);
  }
}
