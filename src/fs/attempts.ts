/**
 * What one attempt leaves in its {out} directory, until its result is published (publication.ts).
 *
 *   inventory   names, digests, budgets; nothing is written
 *   seal        staged contents durable, and the record unless the ledger holds it: any master can publish
 *   discard     the stage goes, once the published result is durable
 *
 * Guarantee: every step can be repeated by any master after a crash at any point, with the same end; no
 * symbolic link is followed below the output directory.
 */
import { randomBytes } from 'node:crypto';
import { lstatSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { FlockstepError, isFlockstepError, storeError } from '../errors.ts';
import { openResult, RESULT_NAMES_BYTES_MAX, stagedOf } from '../protocol/result.ts';
import type { OutputFile, SpooledStreams } from '../ports/corpus.ts';
import { copyFileDurable, hashFile } from './content.ts';
import { ContentStore } from './content-store.ts';
import { removeTree, renameOver, unlinkIfPresent, writeNewFile } from './durable.ts';
import { outputLayout } from '../protocol/output-layout.ts';
import type { GroupSync } from './group-sync.ts';
import { turn } from './listing.ts';
import { isAbsent } from './read.ts';
import { walkTree } from './walk.ts';

export interface OutputBudgets {
  readonly outputFilesMax: number;
  readonly outputBytesMax: number;
  /** Of a single file: less where files become items. */
  readonly outputFileBytesMax: number;
}

const NAME_CHARACTERS_MAX = 4096;

const UNREMOVABLE_ERRNOS: ReadonlySet<string> = new Set([
  'ENOTEMPTY',
  'EEXIST',
  'EBUSY',
  'EACCES',
  'EPERM',
]);

const listNames = (path: string): string[] => {
  try {
    return readdirSync(path);
  } catch (error) {
    if (isAbsent(error)) return [];
    throw storeError('list', path, error);
  }
};

const changedLate = (path: string): FlockstepError =>
  new FlockstepError(
    'E_STORE',
    `${path}: changed after its command had ended (a process that it left behind?)`,
    { details: { isOfCommand: true } },
  );

export class Attempts {
  private readonly root: string;
  private readonly budgets: OutputBudgets;
  private readonly group: GroupSync;
  private readonly store: ContentStore;
  /** Directories in which names of ours are new. */
  private names = new Set<string>();
  /** Staged files whose sync has failed. */
  private readonly unsynced = new Set<string>();

  constructor(root: string, budgets: OutputBudgets, group: GroupSync) {
    this.root = root;
    this.budgets = budgets;
    this.group = group;
    this.store = new ContentStore(root, async (path) => void this.names.add(path));
  }

  async stage(item: string, token: number): Promise<string> {
    await this.store.makeDirectory(dirname(outputLayout.attempt(item, token)));
    const attempt = this.at(outputLayout.attempt(item, token));
    await removeTree(attempt);
    const out = this.at(outputLayout.out(item, token));
    try {
      mkdirSync(attempt);
      mkdirSync(out);
    } catch (error) {
      throw storeError('make directory', out, error);
    }
    return out;
  }

  async inventory(
    item: string,
    token: number,
  ): Promise<{ files: OutputFile[] } | { refused: string }> {
    const out = this.at(outputLayout.out(item, token));
    const { outputFilesMax, outputBytesMax, outputFileBytesMax } = this.budgets;
    if (lstatSync(out, { throwIfNoEntry: false })?.isDirectory() !== true)
      return { refused: 'the {out} directory is gone, or no directory any more' };
    const entries = await walkTree(out, { entriesMax: outputFilesMax, tolerant: true });
    if (entries === null)
      return {
        refused: `left more than ${outputFilesMax} files and directories in {out} (outputFilesMax)`,
      };
    const files: OutputFile[] = [];
    let remainingBytes = outputBytesMax;
    let nameBytes = 0;
    for (const { name, kind, utf8 } of entries) {
      const refused = (what: string) => ({ refused: `${JSON.stringify(name)} in {out} ${what}` });
      if (!utf8) return refused('has a name that is not UTF-8');
      if (name.length > NAME_CHARACTERS_MAX) return refused('has too long a name');
      if (kind === 'closed') return refused('is a directory that cannot be listed');
      if (kind !== 'file')
        return refused(kind === 'link' ? 'is a symbolic link' : 'is not a regular file');
      nameBytes += Buffer.byteLength(JSON.stringify(name));
      const maxBytes = Math.min(remainingBytes, outputFileBytesMax);
      const found = await hashFile(`${out}/${name}`, { maxBytes });
      if (found.kind === 'too-large' && maxBytes === outputFileBytesMax)
        return refused(`is larger than ${maxBytes} bytes, the bound of an item (--max-item-bytes)`);
      if (found.kind === 'too-large')
        return { refused: `left more than ${outputBytesMax} bytes in {out} (outputBytesMax)` };
      if (found.kind !== 'content') return refused(found.text);
      remainingBytes -= found.bytes;
      files.push({ name, sha256: found.sha256, bytes: found.bytes });
    }
    if (nameBytes > RESULT_NAMES_BYTES_MAX)
      return { refused: `the names of the files in {out} exceed ${RESULT_NAMES_BYTES_MAX} bytes` };
    return { files };
  }

  spool(item: string, token: number): string {
    return this.at(outputLayout.attempt(item, token));
  }

  async spooled(item: string, token: number): Promise<SpooledStreams> {
    const look = async (stream: 'stdout' | 'stderr'): Promise<SpooledStreams['stdout']> => {
      const path = this.at(outputLayout.stream(item, token, stream));
      const found = await hashFile(path, { maxBytes: Number.MAX_SAFE_INTEGER });
      return found.kind === 'content' ? { sha256: found.sha256, bytes: found.bytes } : null;
    };
    return { stdout: await look('stdout'), stderr: await look('stderr') };
  }

  /** `isHeld`: the ledger will hold the record, which needs no file. */
  async seal(item: string, token: number, record: Uint8Array, isHeld: boolean): Promise<void> {
    const attempt = this.at(outputLayout.attempt(item, token));
    const opened = openResult(record);
    const staged = opened.ok ? stagedOf(opened.value) : [];
    if (isHeld && staged.length === 0) return;
    const paths = staged.map(({ path }) => `${attempt}/${path}`);
    if (!isHeld) {
      await this.store.makeDirectory(outputLayout.attempt(item, token));
      paths.push(await this.writeSealed(this.at(outputLayout.sealed(item, token)), record));
    }
    await this.syncStaged(attempt, paths);
    for (const { path, sha256 } of staged) {
      const found = await hashFile(`${attempt}/${path}`, { maxBytes: Number.MAX_SAFE_INTEGER });
      if (found.kind !== 'content' || found.sha256 !== sha256)
        throw changedLate(`${attempt}/${path}`);
    }
  }

  /**
   * Before they are hashed: what is durable is what the result names. A second sync of a file may report
   * success for data that the first one has lost: then a copy takes its place.
   */
  private async syncStaged(attempt: string, files: readonly string[]): Promise<void> {
    for (const path of files) if (this.unsynced.has(path)) await this.copyAnew(path);
    const directories = new Set([...this.names, dirname(attempt), attempt]);
    for (const file of files)
      for (let path = dirname(file); path !== attempt; path = dirname(path)) directories.add(path);
    const { names } = this;
    this.names = new Set();
    try {
      await this.group.sync({ files, directories });
    } catch (error) {
      for (const path of names) this.names.add(path);
      for (const path of files) this.unsynced.add(path);
      throw error;
    }
  }

  /**
   * Removes the stage of an attempt and of all earlier ones of the item: a token only grows, so
   * their masters are gone or fenced. What can't be removed stays for collection: a name that an
   * NFS client keeps for an open file, or a directory that the command closed to us.
   */
  async discard(item: string, token: number): Promise<void> {
    // A thousand stages may go one after the other, while workers and heartbeats need the event loop.
    await turn();
    const shard = this.at(dirname(outputLayout.attempt(item, token)));
    for (const name of listNames(shard)) {
      if (!name.startsWith(`${item}-`)) continue;
      const other = Number(name.slice(item.length + 1));
      if (!Number.isSafeInteger(other) || other > token) continue;
      this.store.forget(outputLayout.attempt(item, other));
      try {
        await removeTree(`${shard}/${name}`);
      } catch (error) {
        const errno = isFlockstepError(error) ? String(error.details['errno']) : '';
        if (!UNREMOVABLE_ERRNOS.has(errno)) throw error;
      }
    }
  }

  private async copyAnew(path: string): Promise<void> {
    const copy = `${path}.${randomBytes(16).toString('hex')}`;
    const copied = await copyFileDurable(path, copy, { maxBytes: Number.MAX_SAFE_INTEGER });
    if (copied.kind !== 'content') throw storeError('copy', path, new Error(copied.text));
    await renameOver(copy, path);
    this.unsynced.delete(path);
  }

  /** One of an earlier try is written anew: its sync may have failed. */
  private async writeSealed(path: string, record: Uint8Array): Promise<string> {
    await unlinkIfPresent(path);
    await writeNewFile(path, record, { durable: false, isOwn: true });
    return path;
  }

  private at(relative: string): string {
    return `${this.root}/${relative}`;
  }
}
