/**
 * An order-independent checksum, for comparing two sets of items without holding either in memory.
 */
import { KEY_BYTES, keyView, dataViewOf } from './hash-index.ts';

/** Keys are SHA-256 digests, so different sets do not have the same sum by accident. */
export class KeyChecksum {
  count = 0;
  private readonly sum = Buffer.alloc(KEY_BYTES);
  private readonly words = dataViewOf(this.sum);

  get text(): string {
    return this.sum.toString('hex');
  }

  add(item: string): void {
    this.addKey(keyView(item), 0);
  }

  addKey(key: DataView, at: number): void {
    const { words } = this;
    this.count += 1;
    for (let offset = 0; offset < KEY_BYTES; offset += 4)
      words.setInt32(offset, words.getInt32(offset) + key.getInt32(at + offset));
  }
}
