/**
 * Removes directory trees for garbage collection, within a budget of directory entries and time.
 *
 * Links are not followed, so nothing outside the given path is removed. The removal can be
 * interrupted at any point and run again. An entry that cannot be removed is recorded as a failure,
 * and the removal continues.
 */
import { messageOf } from '../../base/errors/errors.ts';
import { isGone } from './read.ts';
import { TreeRemoval, type RemovalObserver } from './remove-gradually.ts';
import type { FilePath } from '../../base/ports/output-files.ts';

const FAILURES_MAX = 100;

export class CollectionBudget implements RemovalObserver {
  removed = 0;
  readonly failures: { readonly path: string; readonly text: string }[] = [];
  /** True once an entry was left in place because the budget was exhausted. */
  ended = false;
  private readonly filesMax: number;
  private readonly deadlineMs: number;
  private readonly now: () => number;

  constructor(bounds: { filesMax: number; secondsMax: number }, now: () => number) {
    this.filesMax = bounds.filesMax;
    this.deadlineMs = now() + bounds.secondsMax * 1000;
    this.now = now;
  }

  /**
   * The exit status: 66 if an entry could not be removed, otherwise 68 if the budget ran out,
   * otherwise 0.
   */
  get exitCode(): 0 | 66 | 68 {
    if (this.failures.length > 0) return 66;
    return this.ended ? 68 : 0;
  }

  noteRemoved(): void {
    this.removed += 1;
  }

  noteFailure(path: FilePath, error: unknown): void {
    if (!isGone(error) && this.failures.length < FAILURES_MAX)
      this.failures.push({ path: path.toString(), text: messageOf(error) });
  }

  /** Whether the budget allows one more entry to be removed. */
  take(): boolean {
    if (this.removed >= this.filesMax || this.now() >= this.deadlineMs) this.ended = true;
    return !this.ended;
  }
}

/** Removes a file, a link or a directory tree of any depth. */
export const removeWithinBudget = (root: FilePath, budget: CollectionBudget): Promise<void> =>
  new TreeRemoval(root, budget).removeAll();
