/**
 * The baseline for the durable calls benchmark. A single process appends the same lines that a
 * callee would write to its journal, with the same concurrency, and syncs once per batch.
 */
import { closeSync, fdatasync, openSync, readdirSync, readFileSync, writeSync } from 'node:fs';
import { promisify } from 'node:util';

const fdatasyncAsync = promisify(fdatasync);
const ROOM = Buffer.alloc(256 * 1024);
/** The number of concurrent calls, which is a caller's default number of slots. */
const DURABLE_CALLS = 16;

/** Appends lines with group commit: all lines submitted during one sync share the next. */
export class GroupAppender {
  private readonly descriptor: number;
  private readonly roomBytes: number;
  private at = 0;
  private waiting: { readonly line: Buffer; readonly resolve: () => void }[] = [];
  private isRunning = false;

  /**
   * @param roomBytes The space to write and sync in advance, which appends then overwrite. If 0,
   *   the file grows with each batch.
   */
  constructor(path: string, roomBytes: number) {
    this.roomBytes = roomBytes;
    this.descriptor = openSync(path, 'w', 0o600);
    for (let at = 0; at < this.roomBytes; at += ROOM.length)
      writeSync(this.descriptor, ROOM, 0, ROOM.length, at);
  }

  append(line: Buffer): Promise<void> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ line, resolve });
      if (!this.isRunning) this.run().catch(reject);
    });
  }

  close(): void {
    closeSync(this.descriptor);
  }

  private async run(): Promise<void> {
    this.isRunning = true;
    await Promise.resolve();
    while (this.waiting.length > 0) {
      const group = this.waiting.splice(0);
      const bytes = Buffer.concat(group.map(({ line }) => line));
      if (this.roomBytes > 0 && this.at + bytes.length > this.roomBytes) this.at = 0;
      writeSync(this.descriptor, bytes, 0, bytes.length, this.at);
      this.at += bytes.length;
      await fdatasyncAsync(this.descriptor);
      for (const { resolve } of group) resolve();
    }
    this.isRunning = false;
  }
}

/**
 * Reads the journal in the given directory, and splits it into one piece per call. Each journal
 * line covers a batch of calls, so it is divided evenly among them.
 */
export const journalLines = (journal: string): Buffer[] => {
  const lines = readdirSync(journal)
    .filter((name) => name.endsWith('.ndjson'))
    .flatMap((name) => readFileSync(`${journal}/${name}`, 'utf8').split('\n'))
    .filter((line) => line.includes('"kind":"effect"'));
  if (lines.length === 0) throw new Error('the journal has no line of a call');
  return lines.slice(-1_000).flatMap((line) => {
    const bytes = Buffer.from(`${line}\n`);
    const calls = line.split('"kind":"effect"').length - 1;
    const share = Math.ceil(bytes.length / calls);
    return Array.from({ length: calls }, (_, at) => bytes.subarray(at * share, (at + 1) * share));
  });
};

/** Calls `one` in DURABLE_CALLS concurrent loops. Each loop ends when `one` returns false. */
export const inLanes = async (one: () => Promise<boolean>): Promise<void> => {
  const lane = async (): Promise<void> => {
    while (await one());
  };
  await Promise.all(Array.from({ length: DURABLE_CALLS }, lane));
};
