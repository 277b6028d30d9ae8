/** Reports progress while large inputs are hashed, at increasing intervals. */
import { abbreviateName } from './entry.ts';
import { doublingPauses } from '../../../base/async/waiting.ts';

const INTERVAL_MS_MIN = 3_000;
const INTERVAL_MS_MAX = 60_000;

export class ReadingProgress {
  private readonly print: (text: string) => void;
  private readonly now: () => number;
  totalBytes = 0;
  /** The time spent reading since the last progress message. */
  private silentMs = 0;
  private readonly nextIntervalMs = doublingPauses(INTERVAL_MS_MIN, INTERVAL_MS_MAX);
  private intervalMs = this.nextIntervalMs();

  constructor(print: (text: string) => void, now = (): number => performance.now()) {
    this.print = print;
    this.now = now;
  }

  /** Returns the function to call with the size of each chunk of this file. */
  startFile(name: string, fileBytes: number): (chunkBytes: number) => void {
    let lastMs = this.now();
    let readBytes = 0;
    return (chunkBytes) => {
      const nowMs = this.now();
      this.silentMs += nowMs - lastMs;
      lastMs = nowMs;
      readBytes += chunkBytes;
      this.totalBytes += chunkBytes;
      if (this.silentMs < this.intervalMs) return;
      this.silentMs = 0;
      this.intervalMs = this.nextIntervalMs();
      const percent = Math.min(100, Math.floor((100 * readBytes) / fileBytes));
      const total = `${Math.round(this.totalBytes / 2 ** 20)} MiB`;
      this.print(`hashing inputs: ${total} read, now at ${percent}% of ${abbreviateName(name)}`);
    };
  }
}
