/**
 * The ordered log of a simulation's events. Equal digests show that two runs with the same seed
 * were identical.
 *
 * The digest covers every line. Only the last lines are retained as text, unless `keepAll` is set.
 */
import { createHash, type Hash } from 'node:crypto';

const LINES_KEPT = 2_000;

/** The ordered log of a world's events. Equal digests show that two runs were identical. */
export class Trace {
  private readonly hash: Hash = createHash('sha256');
  private readonly keepAll: boolean;
  private lines: string[] = [];
  private count = 0;

  constructor(options: { keepAll: boolean }) {
    this.keepAll = options.keepAll;
  }

  add(timeMs: number, owner: string, what: string): void {
    const line = `${timeMs.toFixed(4)} ${owner} ${what}`;
    this.hash.update(`${line}\n`);
    this.count += 1;
    this.lines.push(line);
    if (!this.keepAll && this.lines.length > 2 * LINES_KEPT)
      this.lines = this.lines.slice(-LINES_KEPT);
  }

  /** The number of lines so far, including those that were dropped. */
  get length(): number {
    return this.count;
  }

  /** SHA-256 of all lines so far. */
  digest(): string {
    return this.hash.copy().digest('hex');
  }

  /** The retained lines: at least the last 2000, or all with `keepAll`. */
  text(): string {
    return this.lines.map((line) => `${line}\n`).join('');
  }
}
