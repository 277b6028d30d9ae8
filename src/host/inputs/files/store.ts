/**
 * The job's copies of inputs, stored in the coordination directory, where every master can read
 * them. These are files from an input list that may exist on only one host, and watched files that
 * other programs may still write to.
 */
import { basename, dirname } from 'node:path';
import { FlockstepError } from '../../../base/errors/errors.ts';
import { nameDigest } from '../../../base/records/items/item-key.ts';
import { layout } from '../../../base/records/layout.ts';
import type { OpenedContent } from '../../../base/ports/inputs.ts';
import type { CopyOperations } from './identifier.ts';
import { copyFileDurable, hashFile, hashKnownFile } from '../../fs/content.ts';
import { callsFor } from '../../fs/file-calls.ts';
import type { ContentFacts, ContentRefusal } from '../../../base/ports/output-files.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import { refreshNamesAsync } from '../../fs/read.ts';
import { DurableContents } from '../durable-contents.ts';
import { exists } from '../../fs/file-stamp.ts';

/** A file that another host has just stored is usually visible after this time. */
const FIRST_WAIT_MS = 100;
const LEAF_BYTES_MAX = 255;
const ANY_SIZE = { maxBytes: Number.MAX_SAFE_INTEGER };

export class InputStore {
  private readonly root: string;
  private readonly epoch: string;
  protected readonly bytesMax: number;
  private readonly contents: DurableContents;
  /**
   * Whether the store already existed when `add` was first called. If so, a file is probably stored
   * already, so it is hashed first to avoid copying it again.
   */
  private existedAtFirstAdd: boolean | null = null;

  constructor(options: { root: string; epoch: string; bytesMax: number }) {
    this.root = options.root;
    this.epoch = options.epoch;
    this.bytesMax = options.bytesMax;
    this.contents = new DurableContents(options.root);
  }

  /**
   * Durably copies a file under the digest of the copied bytes. If `name` is given, the copy keeps
   * that file name in a directory of its own, because a command may depend on the name or write
   * beside the file. `isNew` skips the check for an existing copy.
   */
  async add(
    source: string | Buffer,
    name: string | null,
    { isNew = false, ...reading }: Parameters<CopyOperations['add']>[0] = {},
  ): Promise<ContentFacts | ContentRefusal> {
    const inputs = layout.inputs(this.epoch);
    this.existedAtFirstAdd ??= exists(`${this.root}/${inputs}`);
    const options = { ...reading, maxBytes: this.bytesMax, follow: true };
    if (this.existedAtFirstAdd && !isNew) {
      const found = await hashFile(source, options);
      if (found.kind !== 'content' || (await this.has(found.sha256, name))) return found;
    }
    return this.contents.add(
      inputs,
      (temporary) => copyFileDurable(source, temporary, options),
      (sha256) => this.pathOf(sha256, name),
    );
  }

  /** Whether a copy exists. Its content is verified later, by `open`. */
  async exists(id: string, name: string | null): Promise<boolean> {
    const path = `${this.root}/${this.pathOf(id, name)}`;
    return (await callsFor(path).stat(path).catch(onFailure(null))) !== null;
  }

  /** Whether this content is stored and intact. */
  async has(id: string, name: string | null): Promise<boolean> {
    const found = await hashFile(`${this.root}/${this.pathOf(id, name)}`, ANY_SIZE);
    return found.kind === 'content' && found.sha256 === id;
  }

  /**
   * Opens a stored copy. It first looks for a copy stored under the digest alone, without the
   * input's name. Watched files are stored that way, as were all files in storage format 1.
   */
  async open(id: string, name: string | null): Promise<OpenedContent> {
    if (name !== null && (await this.has(id, null)))
      return { path: `${this.root}/${this.pathOf(id, null)}` };
    const path = `${this.root}/${this.pathOf(id, name)}`;
    const opened = await openStored(path, id);
    // A client may cache a directory as absent until it lists the parent.
    if (name !== null && 'unseen' in opened) await refreshNamesAsync(dirname(dirname(path)));
    return opened;
  }

  private pathOf(id: string, name: string | null): string {
    if (name === null) return layout.input(this.epoch, id);
    const digest = nameDigest(name).toString('hex');
    return layout.namedInput(this.epoch, id, { digest, leaf: leafOf(name) });
  }
}

/**
 * Returns the last component of a name. Escaping non-UTF-8 bytes can make it too long for a file
 * name, in which case only its end is used.
 */
const leafOf = (name: string): string => {
  const leaf = basename(name);
  return Buffer.byteLength(leaf) > LEAF_BYTES_MAX ? leaf.slice(-LEAF_BYTES_MAX / 4) : leaf;
};

/**
 * Opens and verifies a file that a master of the job has stored. Waits only briefly for a missing
 * file, because the caller retries later. A file that stays unreadable is an error.
 */
export const openStored = async (path: string, id: string): Promise<OpenedContent> => {
  let found = await hashKnownFile(path, ANY_SIZE, FIRST_WAIT_MS);
  if (found.kind === 'unreadable') found = await hashKnownFile(path, ANY_SIZE);
  if (found.kind === 'content' && found.sha256 === id) return { path };
  if (found.kind === 'absent') return { unseen: `content ${id}` };
  throw damagedContent(path, found);
};

/**
 * Builds the error for a damaged copy. The error stops the master instead of failing the item,
 * because the user can restore the copy from a backup.
 */
const damagedContent = (path: string, found: ContentFacts | ContentRefusal): FlockstepError =>
  found.kind === 'unreadable'
    ? new FlockstepError('E_STORE', `${path} ${found.text}`, { details: { path } })
    : new FlockstepError(
        'E_RECORD',
        `${path} is damaged: this is the job's stored copy of an input, and its content has ` +
          "changed. Replace it with a backup, or with the input whose SHA-256 is this file's name",
        { details: { path, remedy: null } },
      );
