/**
 * Reads the tables that `--results table` writes, using blocking I/O only on a local disk. Blocks
 * are cached, so nearby lines share one read.
 */
import { callsFor } from '../../host/fs/file-calls.ts';
import { readFilePartWith } from '../../host/fs/read.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { PartReader, TableLine } from './table-index.ts';
import { BoundedMap } from '../../base/async/bounded-map.ts';

const BLOCK_BYTES = 64 * 1024;
/** Each read extends this far into the next block, to cover a line that crosses the boundary. */
const OVERLAP_BYTES = 4 * 1024;
const CACHED_BLOCKS_MAX = 64;

export class TableReader implements PartReader {
  readonly #output: Pick<SharedDirectory, 'hostPath'>;
  readonly #blocks = new BoundedMap<Promise<Buffer>>(CACHED_BLOCKS_MAX);

  constructor(output: Pick<SharedDirectory, 'hostPath'>) {
    this.#output = output;
  }

  async part(path: string, offset: number, length: number): Promise<Buffer> {
    const file = this.#output.hostPath(path);
    const bytes = (await readFilePartWith(callsFor(file), file, offset, length)) ?? Buffer.alloc(0);
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  async line({ path, offset, bytes }: TableLine): Promise<Buffer> {
    const start = offset % BLOCK_BYTES;
    const block = await this.#block(path, offset - start);
    // Read the line separately if it extends past the cached block, because it is long or was
    // appended after the block was read.
    if (start + bytes > block.length) return this.part(path, offset, bytes);
    return block.subarray(start, start + bytes);
  }

  #block(path: string, offset: number): Promise<Buffer> {
    return this.#blocks.getOrCompute(`${offset} ${path}`, () =>
      this.part(path, offset, BLOCK_BYTES + OVERLAP_BYTES),
    );
  }
}
