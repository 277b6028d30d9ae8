/**
 * Removes directory trees for garbage collection, within a budget of names and time.
 *
 * Links are not followed, so nothing outside the given path is removed. The removal can be
 * interrupted at any point and run again. A name that cannot be removed is recorded as a failure,
 * and the removal continues.
 */
import { lstatSync, rmdirSync, unlinkSync, readdirSync, type Dirent } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { messageOf } from '../records/errors.ts';
import { isGone } from './read.ts';
import { pathBelow } from './file-names.ts';
import type { FilePath } from '../ports/output-files.ts';

export class CollectionBudget {
  removed = 0;
  readonly failures: { readonly path: string; readonly text: string }[] = [];
  /** True once a name was left in place because the budget was used up. */
  ended = false;
  private readonly filesMax: number;
  private readonly deadlineMs: number;
  private readonly now: () => number;

  constructor(bounds: { filesMax: number; secondsMax: number }, now: () => number) {
    this.filesMax = bounds.filesMax;
    this.deadlineMs = now() + bounds.secondsMax * 1000;
    this.now = now;
  }

  /** 66 if a name could not be removed, and 68 if the budget was used up first. */
  get exitCode(): 0 | 66 | 68 {
    if (this.failures.length > 0) return 66;
    return this.ended ? 68 : 0;
  }

  /** Whether one more name may be removed. */
  take(): boolean {
    if (this.removed >= this.filesMax || this.now() >= this.deadlineMs) this.ended = true;
    return !this.ended;
  }
}

const FAILURES_MAX = 100;
const NAMES_PER_TURN = 256;

const attempt = (
  budget: CollectionBudget,
  path: FilePath,
  remove: (path: FilePath) => void,
): void => {
  try {
    remove(path);
    budget.removed += 1;
  } catch (error) {
    if (isGone(error)) return;
    if (budget.failures.length < FAILURES_MAX)
      budget.failures.push({ path: path.toString(), text: messageOf(error) });
  }
};

/** Removes a file, a link or a directory tree. */
export const collect = async (path: FilePath, budget: CollectionBudget): Promise<void> => {
  if (!budget.take()) return;
  let isDirectory: boolean;
  try {
    isDirectory = lstatSync(path).isDirectory();
  } catch (error) {
    if (!isGone(error)) budget.failures.push({ path: path.toString(), text: messageOf(error) });
    return;
  }
  if (!isDirectory) return attempt(budget, path, unlinkSync);
  await collectInside(path, budget);
  if (budget.take()) attempt(budget, path, rmdirSync);
};

/** Removes everything in a directory, but not the directory. */
export const collectInside = async (path: FilePath, budget: CollectionBudget): Promise<void> => {
  for (const entry of entriesOf(path, budget)) {
    if (!budget.take()) return;
    const child = pathBelow(path, entry.name);
    if (entry.isDirectory()) await collect(child, budget);
    else attempt(budget, child, unlinkSync);
    if (budget.removed % NAMES_PER_TURN === 0) await setImmediate();
  }
};

const entriesOf = (path: FilePath, budget: CollectionBudget): Dirent<Buffer>[] => {
  try {
    // Names are read as bytes, because they need not be UTF-8.
    return readdirSync(path, { encoding: 'buffer', withFileTypes: true });
  } catch (error) {
    if (!isGone(error)) budget.failures.push({ path: path.toString(), text: messageOf(error) });
    return [];
  }
};
