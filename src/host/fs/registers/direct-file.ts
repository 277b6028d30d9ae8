/**
 * Reads parts of a file on NFS with O_DIRECT. The client sends each read to the server as a single
 * READ request, even if it has cached the data or holds a delegation. Unlike on local disks, no
 * alignment is required (`nfs_file_direct_read` in Linux).
 */
import { constants, openSync, readSync } from 'node:fs';
import { ignoreFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';
import type { DirectFile } from '../../../base/ports/directory.ts';
import { openAsync, readAsync } from '../descriptors.ts';
import { closeQuietly, READ_FLAGS } from '../read.ts';

export class RealDirectFile implements DirectFile {
  private readonly path: string;
  private readonly flags: number;
  private descriptor: number | null = null;
  private isReadingInPool = false;
  private isClosed = false;

  constructor(path: string, flags: number = READ_FLAGS | constants.O_DIRECT) {
    this.path = path;
    this.flags = flags;
  }

  read(offset: number, length: number): Uint8Array | null {
    if (this.isClosed) return null;
    return unlessFailing(() => {
      this.descriptor ??= openSync(this.path, this.flags);
      const bytes = Buffer.allocUnsafe(length);
      return readSync(this.descriptor, bytes, 0, length, offset) === length ? bytes : null;
    });
  }

  async readInPool(offset: number, length: number): Promise<Uint8Array | null> {
    if (this.isClosed) return null;
    this.isReadingInPool = true;
    try {
      this.descriptor ??= await openAsync(this.path, this.flags);
      const bytes = Buffer.allocUnsafe(length);
      const { bytesRead } = await readAsync(this.descriptor, bytes, 0, length, offset);
      return bytesRead === length ? bytes : null;
    } catch (error) {
      ignoreFailure(error);
      return null;
    } finally {
      this.isReadingInPool = false;
      this.releaseIfClosed();
    }
  }

  close(): void {
    this.isClosed = true;
    // Defer the close while a read is pending. Otherwise the descriptor number could be reused, and
    // the read would go to another file.
    if (!this.isReadingInPool) this.releaseIfClosed();
  }

  private releaseIfClosed(): void {
    const { descriptor } = this;
    if (!this.isClosed || descriptor === null) return;
    this.descriptor = null;
    closeQuietly(descriptor);
  }
}
