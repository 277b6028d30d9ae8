/**
 * Applies --max-output to one stream (base/records/output-cut.ts). The head of the stream passes
 * through immediately, and the tail is held in memory until the stream closes.
 *
 * Guarantee: memory use is bounded by twice the size of the retained tail, and a truncated stream
 * is shorter than the original.
 */
import {
  MARKER_BYTES_MAX,
  TAIL_BYTES_MAX,
  TAIL_BYTES_MIN,
  cutMarker,
} from '../../../base/records/output-cut.ts';
import { wholeCharactersLength } from '../../../base/records/result.ts';

export const NO_BYTES = Buffer.alloc(0);

/** Keeps the last `size` bytes that were pushed. */
export class TailBuffer {
  private readonly size: number;
  private readonly buffer: Buffer;
  private length = 0;

  constructor(size: number) {
    this.size = size;
    this.buffer = Buffer.allocUnsafe(2 * size);
  }

  push(chunk: Buffer): void {
    const part = chunk.subarray(-this.size);
    if (this.length + part.length > this.buffer.length) this.length = this.bytes.copy(this.buffer);
    this.length += part.copy(this.buffer, this.length);
  }

  get bytes(): Buffer {
    return this.buffer.subarray(Math.max(0, this.length - this.size), this.length);
  }
}

/** Drops leading UTF-8 continuation bytes, so that the result starts with a whole character. */
const trimPartialCharacter = (bytes: Buffer): Buffer => {
  let start = 0;
  while (start < 3 && ((bytes[start] ?? 0) & 0b1100_0000) === 0b1000_0000) start++;
  return bytes.subarray(start);
};

export class OutputLimit {
  private readonly tailBytes: number;
  private headBytesLeft: number;
  private excessBytes = 0;
  /** The last of the bytes that did not fit into the head. `excessBytes` counts all of them. */
  private excess: TailBuffer | null = null;

  constructor(bytesMax: number) {
    this.headBytesLeft = bytesMax;
    this.tailBytes = Math.min(TAIL_BYTES_MAX, Math.max(TAIL_BYTES_MIN, bytesMax));
  }

  /**
   * Whether the stream is truncated. It is kept whole if inserting the truncation marker would not
   * make it shorter.
   */
  get isCut(): boolean {
    return this.excessBytes > this.tailBytes + MARKER_BYTES_MAX;
  }

  /** Returns the part of `chunk` that belongs to the head. */
  push(chunk: Buffer): Buffer {
    if (chunk.length < this.headBytesLeft) {
      this.headBytesLeft -= chunk.length;
      return chunk;
    }
    const length = wholeCharactersLength(chunk.subarray(0, this.headBytesLeft));
    this.headBytesLeft = 0;
    this.excess ??= new TailBuffer(this.tailBytes + MARKER_BYTES_MAX);
    this.excess.push(chunk.subarray(length));
    this.excessBytes += chunk.length - length;
    return chunk.subarray(0, length);
  }

  /** Returns the rest of the stream: either all of it, or a truncation marker and the tail. */
  end(): Buffer {
    const excess = this.excess?.bytes ?? NO_BYTES;
    if (!this.isCut) return excess;
    const tail = trimPartialCharacter(excess.subarray(-this.tailBytes));
    const marker = cutMarker(this.excessBytes - tail.length, tail.length);
    return Buffer.concat([Buffer.from(marker), tail]);
  }
}
