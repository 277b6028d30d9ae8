/**
 * Writes one output stream of one command to a file, asynchronously. The file is not synced.
 *
 * Guarantee: the file holds the stream from its first byte up to the first failed write. That
 * failure is reported and does not terminate the command. If the caller awaits the promises that
 * write() returns, at most SPOOL_BACKLOG_BYTES plus one chunk are held in memory.
 */
import { close, createWriteStream, mkdir, open, write, writev, type WriteStream } from 'node:fs';
import { dirname } from 'node:path';

const SPOOL_BACKLOG_BYTES = 256 * 1024;

/** Like fs.open, but creates the parent directories first. */
const openWithParents = (
  path: string,
  flags: string,
  mode: number,
  done: (error: NodeJS.ErrnoException | null, descriptor: number) => void,
): void => {
  mkdir(dirname(path), { recursive: true }, (error) => {
    if (error === null) open(path, flags, mode, done);
    else done(error, -1);
  });
};

export class SpoolFile {
  private readonly stream: WriteStream;
  private wasOpened = false;
  private hasFailed = false;
  private readonly closed: Promise<void>;
  private resumeWriter: () => void = () => {};

  constructor(path: string, onFailure: (error: Error) => void) {
    this.stream = createWriteStream(path, {
      highWaterMark: SPOOL_BACKLOG_BYTES,
      fs: { open: openWithParents, write, writev, close },
    });
    this.stream.on('open', () => (this.wasOpened = true));
    this.stream.on('error', (error) => {
      this.hasFailed = true;
      onFailure(error);
    });
    for (const event of ['drain', 'close']) this.stream.on(event, () => this.resumeWriter());
    this.closed = new Promise((resolve) => this.stream.on('close', resolve));
  }

  /** Returns null, or a promise that the caller should await before it writes more. */
  write(chunk: Buffer): Promise<void> | null {
    if (this.hasFailed || this.stream.write(chunk)) return null;
    return new Promise((resolve) => {
      this.resumeWriter = resolve;
    });
  }

  /** Resolves to the size of the complete file, or to null if the file could not be created. */
  async close(): Promise<number | null> {
    this.stream.end();
    await this.closed;
    return this.wasOpened ? this.stream.bytesWritten : null;
  }
}
