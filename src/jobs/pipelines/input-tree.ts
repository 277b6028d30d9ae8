/**
 * Writes the files of a step's input directory. File operations are synchronous on a local disk,
 * and asynchronous otherwise.
 */
import { constants } from 'node:fs';
import { dirname, join } from 'node:path';
import { writeAllWith } from '../../host/fs/durable.ts';
import { callsFor, type FileCalls } from '../../host/fs/file-calls.ts';
import { openWith } from '../../host/fs/read.ts';
import { validateExportPath } from '../export/tree.ts';
import type { Attributes } from '../../base/ports/output-files.ts';
import { errnoOf, storeError } from '../../base/errors/errors.ts';
import { onFailure } from '../../base/errors/expected-failures.ts';
import { bytesOfText } from '../../base/strings/bytes.ts';
import { closeAfter } from '../../host/fs/descriptors.ts';
import { setDirectoryAttributes } from '../export/attributes.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';
import { lanesFor } from '../../host/fs/lanes.ts';
import type { Concurrency } from '../../base/ports/concurrency.ts';

const CREATE_FLAGS = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL;

export class InputTree {
  readonly root: string;
  readonly calls: FileCalls;
  readonly lanes: Concurrency;
  private readonly createdDirectories = new Set<string>();
  private readonly pendingDirectories = new Map<string, Promise<void>>();

  constructor(root: string) {
    this.root = root;
    this.calls = callsFor(root);
    this.lanes = lanesFor(this.calls);
  }

  hostPath(path: string): Buffer {
    return bytesOfText(join(this.root, path));
  }

  async makeDirectory(path: string): Promise<void> {
    if (path === '.' || this.createdDirectories.has(path)) return;
    const making =
      this.pendingDirectories.get(path) ??
      this.makeDirectory(dirname(validateExportPath(path))).then(() =>
        this.make(join(this.root, path)),
      );
    this.pendingDirectories.set(path, making);
    await making;
    this.createdDirectories.add(path);
    this.pendingDirectories.delete(path);
  }

  /**
   * Creates a directory at an absolute path, or accepts an existing one. With `mayLackParent`, also
   * creates missing ancestors.
   */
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

  /**
   * Creates the directories and sets their attributes, as an export does. Call this after writing
   * their files.
   */
  async putDirectories(directories: ReadonlyMap<string, Attributes>): Promise<void> {
    if (directories.size === 0) return;
    await forEachConcurrently(directories.keys(), this.lanes, (path) => this.makeDirectory(path));
    await forEachConcurrently(directories, this.lanes, ([path, attributes]) =>
      setDirectoryAttributes(this.calls, this.hostPath(path), attributes),
    );
  }
}
