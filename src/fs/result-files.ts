/**
 * Results and failures as a file each: `results/<2 hex>/<item>.json`, `failures/<2 hex>/<item>.json`.
 *
 * Guarantee: whoever publishes the newest attempt of an item is seen, and an older one never takes the
 * place of a newer; a result of another job or token moves to `history/`; durable once `settle` resolves.
 * No symbolic link is followed below the output directory. Not guaranteed: that a master which was
 * stopped while it replaced a result does not put its own older one over a newer one: `verify` names that.
 * And while a result is being written, a reader may find a part of it.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, renameSync, writeFile } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { FlockstepError, errnoOf, storeError } from '../errors.ts';
import { UNKNOWN_VERSION } from '../protocol/envelope.ts';
import { outputLayout } from '../protocol/output-layout.ts';
import { openResult, RESULT_BYTES_MAX, type Result } from '../protocol/result.ts';
import {
  FILE_MODE,
  makeDirectoryOnce,
  renameOver,
  unlinkQuietly,
  writeNewFile,
} from './durable.ts';
import type { GroupSync } from './group-sync.ts';
import { isAbsent, readRegularFile } from './read.ts';

const writeFileAsync = promisify(writeFile);
/** Kept until they are durable: more is settled at once. */
const UNSETTLED_BYTES_MAX = 32 * 1024 * 1024;

export interface ResultPlace {
  /** Makes a sealed result visible. `duplicate`: the result of a later attempt stands there. */
  put(result: PutResult): Promise<'published' | 'duplicate'>;
  /** As the sealed record that says it; null when none is visible. */
  read(item: string): Uint8Array | null;
  /** The last attempt of a failed item, for people. */
  putFailure(result: PutResult): Promise<void>;
  /** The item has ended without a result: one of an earlier token or job is not its result any more. */
  supersede(item: string, token: number): Promise<void>;
  /** Names in this directory are new, and to be durable too. */
  noteDirectory(path: string): void;
  /** Resolves when all that was put before is durable. */
  settle(): Promise<void>;
}

export interface PutResult {
  readonly item: string;
  readonly token: number;
  readonly record: Uint8Array;
}

/** Whoever asks while another one is served gets a run of his own: what it vouches for was there before. */
export class Turns {
  private last: Promise<unknown> = Promise.resolve();

  run(part: () => Promise<void>): Promise<void> {
    const next = this.last.then(part);
    this.last = next.catch(() => undefined);
    return next;
  }
}

const throughErrors = <T>(look: () => T): T | null => {
  try {
    return look();
  } catch {
    return null;
  }
};

export class ResultFiles implements ResultPlace {
  private readonly root: string;
  private readonly epoch: string;
  private readonly group: GroupSync;
  /** By path: what is not known to be durable. */
  private unsettled = new Map<string, Uint8Array>();
  private unsettledBytes = 0;
  /** A sync of these has failed: only a new file can be relied on. */
  private readonly doubtful = new Map<string, Uint8Array>();
  private directories = new Set<string>();
  private readonly turns = new Turns();
  private readonly made = new Map<string, Promise<void>>();
  /** Of other jobs and runs. */
  private readonly hadResults: boolean;

  constructor(root: string, options: { readonly epoch: string; readonly group: GroupSync }) {
    this.root = root;
    this.epoch = options.epoch;
    this.group = options.group;
    this.hadResults = existsSync(this.at(outputLayout.results));
  }

  async put({ item, token, record }: PutResult): Promise<'published' | 'duplicate'> {
    const path = this.at(outputLayout.result(item));
    await this.makeDirectory(dirname(path));
    const isCreated = await this.create(path, record);
    if (!isCreated) {
      const visible = this.read(item);
      if (visible === null || Buffer.compare(visible, record) !== 0) {
        const before = this.resultIn(item, visible);
        if (before !== null && !this.isReplaced(before, token)) {
          this.doubtful.delete(path);
          return 'duplicate';
        }
        if (before !== null) await this.retire(item, before);
        await this.replace(path, record);
      }
    }
    if (isCreated) this.noteDirectory(dirname(path));
    else await this.note(path, record);
    return 'published';
  }

  read(item: string): Uint8Array | null {
    return readRegularFile(this.at(outputLayout.result(item)), RESULT_BYTES_MAX);
  }

  async putFailure({ item, record }: PutResult): Promise<void> {
    const path = this.at(outputLayout.failure(item));
    await this.makeDirectory(dirname(path));
    await this.replace(path, record);
  }

  async supersede(item: string, token: number): Promise<void> {
    if (token === 1 && !this.hadResults) return;
    const before = this.resultIn(item, this.read(item));
    if (before !== null && this.isReplaced(before, token)) await this.retire(item, before);
  }

  settle(): Promise<void> {
    return this.turns.run(() => this.settleAll());
  }

  private async settleAll(): Promise<void> {
    for (const [path, record] of this.doubtful) await this.replace(path, record);
    const files = new Map([...this.doubtful, ...this.unsettled]);
    const { directories } = this;
    if (files.size + directories.size === 0) return;
    this.directories = new Set();
    this.unsettled = new Map();
    this.unsettledBytes = 0;
    try {
      await this.group.sync({ files: files.keys(), directories });
    } catch (error) {
      for (const [path, record] of files) this.doubtful.set(path, record);
      for (const path of directories) this.directories.add(path);
      throw error;
    }
    for (const path of files.keys()) this.doubtful.delete(path);
  }

  noteDirectory(path: string): void {
    this.directories.add(path);
  }

  private async note(path: string, record: Uint8Array): Promise<void> {
    this.unsettled.set(path, record);
    this.directories.add(dirname(path));
    this.unsettledBytes += record.length;
    if (this.unsettledBytes > UNSETTLED_BYTES_MAX) await this.settle();
  }

  /** False when the name is taken. */
  private async create(path: string, record: Uint8Array): Promise<boolean> {
    try {
      await writeFileAsync(path, record, { flag: 'wx', mode: FILE_MODE, flush: true });
      return true;
    } catch (error) {
      if (errnoOf(error) === 'EEXIST') return false;
      this.doubtful.set(path, record);
      await this.dropPart(path, record);
      throw storeError('write', path, error);
    }
  }

  /** Unless somebody else has put a whole one there meanwhile. */
  private async dropPart(path: string, record: Uint8Array): Promise<void> {
    const part = throughErrors(() => readRegularFile(path, RESULT_BYTES_MAX));
    const isPart = part !== null && part.length < record.length;
    if (isPart && Buffer.compare(part, record.subarray(0, part.length)) === 0)
      await unlinkQuietly(path);
  }

  private async replace(path: string, record: Uint8Array): Promise<void> {
    const temporary = `${dirname(path)}/.${randomBytes(16).toString('hex')}`;
    try {
      await writeNewFile(temporary, record, { durable: false, isOwn: true });
      await renameOver(temporary, path);
    } catch (error) {
      await unlinkQuietly(temporary);
      throw error;
    }
  }

  /** Of an earlier token, or of another job: not what this one has decided on. */
  private isReplaced({ epoch, token }: Result, by: number): boolean {
    return epoch !== this.epoch || token < by;
  }

  /** Moves a result to history/, where it is found by its job and token. */
  private async retire(item: string, before: Result): Promise<void> {
    const target = this.at(outputLayout.replaced(item, before));
    await this.makeDirectory(dirname(target));
    const from = this.at(outputLayout.result(item));
    try {
      renameSync(from, target);
    } catch (error) {
      // Somebody else has moved it.
      if (!isAbsent(error)) throw storeError('rename', from, error);
    }
    this.directories.add(dirname(from));
    this.directories.add(dirname(target));
  }

  /** One below the output directory, and the one above it. */
  private makeDirectory(path: string): Promise<void> {
    const known = this.made.get(path);
    if (known !== undefined) return known;
    const make = async (): Promise<void> => {
      const parent = dirname(path);
      await makeDirectoryOnce(parent);
      await makeDirectoryOnce(path);
      this.directories.add(dirname(parent));
      this.directories.add(parent);
    };
    const making = make();
    this.made.set(path, making);
    making.catch(() => this.made.delete(path));
    return making;
  }

  /** Null for what is no whole result of this item: a copy that was cut short. */
  private resultIn(item: string, bytes: Uint8Array | null): Result | null {
    const opened = bytes === null ? null : openResult(bytes);
    if (opened?.ok === true) return opened.value.item === item ? opened.value : null;
    if (opened?.reason.startsWith(UNKNOWN_VERSION) !== true) return null;
    const path = this.at(outputLayout.result(item));
    throw new FlockstepError('E_RECORD', `${path}: ${opened.reason}; move it away to go on`, {
      details: { path, reason: opened.reason },
    });
  }

  private at(relative: string): string {
    return `${this.root}/${relative}`;
  }
}
