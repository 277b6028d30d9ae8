/**
 * Content-addressed storage for the job's copies of inputs, and for inputs that are submitted while
 * it runs.
 *
 * The content is durable when the call resolves. Storing the same content again changes nothing,
 * and rejected content leaves no file. Storing content does not by itself create an item in the
 * ledger.
 */
import { randomBytes } from 'node:crypto';
import { ContentStore } from '../../runner/commit/content-store.ts';
import { Directories } from '../../runner/commit/directories.ts';
import { contentDigest } from '../../base/records/content.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { copyFileDurable } from '../fs/content.ts';
import { unlinkQuietly, writeNewFile } from '../fs/durable.ts';
import { RealOutputFiles } from '../fs/output-files.ts';
import type { ContentFacts, ContentRefusal } from '../../base/ports/output-files.ts';
import type { InputPort } from '../../base/ports/inputs.ts';

/** The stored content's digest (`id`) and size, or the reason why it was rejected. */
export type StoreInputOutcome =
  { readonly id: string; readonly bytes: number } | { readonly refused: string };

type Written = ContentFacts | ContentRefusal;

export class DurableContents {
  private readonly root: string;
  private readonly directories: Directories;
  private readonly store: ContentStore;

  constructor(root: string) {
    this.root = root;
    const files = new RealOutputFiles(root);
    this.directories = new Directories(files);
    this.store = new ContentStore(files, this.directories);
  }

  /**
   * Stores one file at `targetOf(sha256)`. `write` must create and sync the temporary file, which
   * is placed in `directory`, relative to `root`.
   */
  async add(
    directory: string,
    write: (hostPath: string) => Promise<Written>,
    targetOf: (sha256: string) => string,
  ): Promise<Written> {
    await this.directories.make(directory);
    const temporary = `${directory}/.${randomBytes(16).toString('hex')}`;
    const written = await write(`${this.root}/${temporary}`);
    if (written.kind !== 'content') return written;
    try {
      await this.store.place(temporary, targetOf(written.sha256), written);
      await this.directories.sync();
    } finally {
      await unlinkQuietly(`${this.root}/${temporary}`);
    }
    return written;
  }

  /**
   * Stores a submitted input alongside the commands' output files. `root` must be the output
   * directory. See `copyFileDurable` for `mode`.
   */
  async keep(
    content: Parameters<InputPort['keep']>[0],
    maxBytes: number,
    mode?: number,
  ): Promise<StoreInputOutcome> {
    const write = async (temporary: string): Promise<Written> => {
      if (!('bytes' in content))
        return copyFileDurable(content.path, temporary, { maxBytes, follow: true }, mode);
      const { bytes } = content;
      if (bytes.length > maxBytes)
        return { kind: 'too-large', text: `is larger than ${maxBytes} bytes (--max-item-bytes)` };
      await writeNewFile(temporary, bytes, { durable: true, isOwn: true });
      return { kind: 'content', sha256: contentDigest(bytes), bytes: bytes.length, links: 1 };
    };
    const stored = await this.add(outputLayout.files, write, outputLayout.file);
    return stored.kind === 'content'
      ? { id: stored.sha256, bytes: stored.bytes }
      : { refused: stored.text };
  }
}
