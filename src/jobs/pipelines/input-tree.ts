/** Writes the files of a new input directory. Its calls block only on a local disk. */
import { constants } from 'node:fs';
import { dirname, join } from 'node:path';
import { writeAllWith } from '../../host/fs/durable.ts';
import { callsFor, type FileCalls } from '../../host/fs/file-calls.ts';
import { openWith } from '../../host/fs/read.ts';
import { secondsOf } from '../../host/fs/user-files.ts';
import { checked, ignoreRefusal } from '../export/tree.ts';
import type { Attributes } from '../../base/ports/output-files.ts';
import { errnoOf, storeError } from '../../base/errors/errors.ts';
import { onFailure } from '../../base/errors/expected-failures.ts';
import { bytesOfText } from '../../base/strings/bytes.ts';
import { closeAfter } from '../../host/fs/descriptors.ts';

const CREATE_FLAGS = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL;

export class InputTree {
  readonly root: string;
  readonly calls: FileCalls;
  private readonly made = new Set<string>();

  constructor(root: string) {
    this.root = root;
    this.calls = callsFor(root);
  }

  hostPath(path: string): Buffer {
    return bytesOfText(join(this.root, path));
  }

  async makeDirectory(path: string): Promise<void> {
    if (path === '.' || this.made.has(path)) return;
    await this.makeDirectory(dirname(checked(path)));
    await this.make(join(this.root, path));
    this.made.add(path);
  }

  private async make(path: string, mayLackParent = true): Promise<void> {
    try {
      await this.calls.mkdir(bytesOfText(path));
    } catch (error) {
      if (mayLackParent && errnoOf(error) === 'ENOENT') {
        await this.make(dirname(path));
        return this.make(path, false);
      }
      const found = await this.calls.lstat(bytesOfText(path)).catch(onFailure(null));
      if (found?.isDirectory() !== true) throw storeError('make', path, error);
    }
  }

  async write(target: Buffer, bytes: Uint8Array): Promise<void> {
    const { calls } = this;
    const descriptor = await openWith(calls, target, CREATE_FLAGS);
    await closeAfter(descriptor, () => writeAllWith(calls, descriptor, bytes), calls.close);
  }

  async setAttributes(target: Buffer, { mode, modifiedUs }: Attributes): Promise<void> {
    await this.calls.utimes(target, new Date(), secondsOf(modifiedUs)).catch(ignoreRefusal);
    // The reply to that change has put the attributes into the client's cache.
    const status = await this.calls.lstat(target);
    if (status !== null && (Number(status.mode) & 0o7777) === mode) return;
    await this.calls.chmod(target, mode).catch(ignoreRefusal);
  }

  /** As in an export. Call this when their files are in place. */
  async putDirectories(directories: ReadonlyMap<string, Attributes>): Promise<void> {
    for (const path of directories.keys()) await this.makeDirectory(path);
    for (const [path, { mode, modifiedUs }] of directories) {
      const target = this.hostPath(path);
      try {
        const setgid = Number((await this.calls.lstat(target))?.mode ?? 0) & 0o2000;
        await this.setAttributes(target, { mode: mode | 0o700 | setgid, modifiedUs });
      } catch (error) {
        throw storeError('write', String(target), error);
      }
    }
  }
}
