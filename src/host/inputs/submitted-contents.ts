/**
 * Stores the inputs that are submitted while a job runs. Like adopted files, they go into the
 * output directory under their digest.
 *
 * A content is durable when `keep` resolves. Submitting it again changes nothing, and a refused
 * content leaves no file. The ledger decides separately whether a stored content becomes an item.
 */
import { randomBytes } from 'node:crypto';
import { ContentStore } from '../../runner/commit/content-store.ts';
import { Directories } from '../../runner/commit/directories.ts';
import { contentDigest } from '../../base/records/content.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { copyFileDurable } from '../fs/content.ts';
import { unlinkQuietly, writeNewFile } from '../fs/durable.ts';
import { RealOutputFiles } from '../fs/output-files.ts';

export type Kept = { readonly id: string; readonly bytes: number } | { readonly refused: string };

export class KeptContents {
  private readonly root: string;
  private readonly bytesMax: number;
  private readonly directories: Directories;
  private readonly store: ContentStore;

  constructor(root: string, bytesMax: number) {
    this.root = root;
    this.bytesMax = bytesMax;
    const files = new RealOutputFiles(root);
    this.directories = new Directories(files);
    this.store = new ContentStore(files, this.directories);
  }

  async keep(content: { readonly path: string } | { readonly bytes: Uint8Array }): Promise<Kept> {
    await this.directories.make(outputLayout.files);
    const temporary = `${outputLayout.files}/.${randomBytes(16).toString('hex')}`;
    const found = await this.write(content, `${this.root}/${temporary}`);
    if ('refused' in found) return found;
    const { id, bytes } = found;
    try {
      const target = outputLayout.file(id);
      await this.store.place(temporary, target, { sha256: id, bytes });
      await this.directories.sync();
    } finally {
      await unlinkQuietly(`${this.root}/${temporary}`);
    }
    return found;
  }

  private async write(
    content: { readonly path: string } | { readonly bytes: Uint8Array },
    temporary: string,
  ): Promise<Kept> {
    if ('bytes' in content) {
      const { bytes } = content;
      if (bytes.length > this.bytesMax)
        return { refused: `is larger than ${this.bytesMax} bytes (--max-item-bytes)` };
      await writeNewFile(temporary, bytes, { durable: true, isOwn: true });
      return { id: contentDigest(bytes), bytes: bytes.length };
    }
    const copied = await copyFileDurable(content.path, temporary, {
      maxBytes: this.bytesMax,
      follow: true,
    });
    return copied.kind === 'content'
      ? { id: copied.sha256, bytes: copied.bytes }
      : { refused: copied.text };
  }
}
