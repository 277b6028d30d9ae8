/** Splits a byte stream into lines of UTF-8 text. */

const NEWLINE = 10;

/**
 * The default limit fits the longest message, which sends a command to a worker: the kernel allows
 * a command line of 6 MiB, and JSON escaping may turn each byte into six.
 */
const LINE_BYTES_MAX = 40 * 1024 * 1024;

const HEAD_BYTES = 256;

/**
 * `line` is null if it exceeded the limit, and `head` is then its beginning. `bytes` is its length
 * without the newline.
 */
type OnLine = (line: string | null, bytes: number, head?: string) => void;

/** Reports each line once its newline has arrived. Never buffers more than `bytesMax` bytes. */
export class LineSplitter {
  readonly #onLine: OnLine;
  readonly #bytesMax: number;
  #parts: Uint8Array[] = [];
  #pendingBytes = 0;

  constructor(onLine: OnLine, bytesMax = LINE_BYTES_MAX) {
    this.#onLine = onLine;
    this.#bytesMax = bytesMax;
  }

  /** The caller may reuse `chunk` afterwards. */
  push(chunk: Uint8Array): void {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    let start = 0;
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
      if (this.#pendingBytes === 0 && end - start <= this.#bytesMax)
        this.#onLine(bytes.toString('utf8', start, end), end - start);
      else {
        this.#keep(chunk.subarray(start, end));
        this.#report();
      }
      start = end + 1;
    }
    if (start < chunk.length) this.#keep(Buffer.from(chunk.subarray(start)));
  }

  /** Reports a last line that has no newline. */
  flush(): void {
    if (this.#pendingBytes > 0) this.#report();
  }

  #keep(part: Uint8Array): void {
    this.#pendingBytes += part.length;
    this.#parts.push(part);
    if (this.#pendingBytes > this.#bytesMax)
      this.#parts = [Buffer.concat(this.#parts, Math.min(HEAD_BYTES, this.#bytesMax))];
  }

  #report(): void {
    const bytes = this.#pendingBytes;
    const text = Buffer.concat(this.#parts).toString('utf8');
    this.#parts = [];
    this.#pendingBytes = 0;
    if (bytes > this.#bytesMax) this.#onLine(null, bytes, text);
    else this.#onLine(text, bytes);
  }
}

/** A `data` listener for a stream from one of our own processes, whose lines need no limit. */
export const forEachLine = (onLine: (line: string) => void): ((chunk: Uint8Array) => void) => {
  const splitter = new LineSplitter((line) => onLine(line as string), Infinity);
  return (chunk) => splitter.push(chunk);
};
