/**
 * Shrinks a crashing input while preserving its bug. afl-tmin is fast but cannot distinguish bugs,
 * so each of its results is rerun and diagnosed. If that does not yield a minimal input, blocks are
 * removed one at a time, and every candidate is diagnosed.
 */
import { hash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { bugTitleOf } from '../../../runner/findings/bugs.ts';
import type { CrashCause } from '../../../base/ports/exploration.ts';
import { isRefinedBy } from '../../../base/records/legacy/coarse-bugs.ts';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { isSameBug } from '../../../runner/explore/rules/bug-table.ts';
import { CrashExaminer } from './examine.ts';
import { Processes } from './processes.ts';
import { runTmin } from './tmin.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { withDeadline } from '../../../base/async/waiting.ts';
import { RealClock } from '../../process/clock.ts';

/**
 * Each of the two afl-tmin runs gets this fraction of the time limit, which leaves time to verify
 * their results.
 */
const TMIN_SHARE = 1 / 3;
/**
 * The number of attempts to reproduce the bug at the start. An input may crash differently each
 * time, for example if the program reads uninitialized memory.
 */
const START_TRIES = 5;

export interface MinimizeOptions {
  readonly build: CoverageBuild;
  /** An empty directory on this host, as an absolute path. */
  readonly directory: string;
  readonly hasTmin: boolean;
  readonly limitMs: number;
  readonly interrupted: AbortSignal;
}

export type Minimized =
  /** `best` is null if time ran out before any input reproduced the bug. */
  | { readonly outcome: 'complete' | 'unfinished'; readonly best: Uint8Array | null }
  | { readonly outcome: 'impossible'; readonly reason: string };

/** Calls `use` with a signal that aborts when `outer` does, or after `limitMs`. */
const withTimeLimit = <T>(
  limitMs: number,
  outer: AbortSignal,
  use: (stop: AbortSignal) => Promise<T>,
): Promise<T> =>
  withDeadline(new RealClock(), limitMs, (limit) => use(AbortSignal.any([outer, limit])));

/**
 * Shrinks an input by removing blocks. No other mutation is tried, because each test is expensive.
 * Tries blocks of half the size, then a quarter, and so on, and repeats until no single byte can be
 * removed. `accepts` is called at most once per distinct candidate. Returns early once `stop` is
 * aborted.
 */
export const removeBlocks = async (
  start: Uint8Array,
  accepts: (candidate: Uint8Array) => Promise<boolean>,
  stop: AbortSignal,
): Promise<void> => {
  const refused = new Set<string>();
  let best = start;
  for (let before = Infinity; best.length < before;) {
    before = best.length;
    for (let size = 2 ** Math.floor(Math.log2(Math.max(1, before - 1))); size >= 1; size /= 2)
      for (let at = 0; at < best.length;) {
        if (stop.aborted) return;
        const candidate = Buffer.concat([best.subarray(0, at), best.subarray(at + size)]);
        const key = hash('sha256', candidate);
        if (!refused.has(key) && (await accepts(candidate))) best = candidate;
        else {
          refused.add(key);
          at += size;
        }
      }
  }
};

class Minimizer {
  /** The smallest input that has reproduced the bug. */
  best: Uint8Array | null = null;
  /** The crash that the last candidate caused, or null if it did not crash. */
  #lastCrash: CrashCause | null = null;
  #bug: CrashCause;
  readonly #options: MinimizeOptions;
  readonly #processes = new Processes();
  readonly #examiner: CrashExaminer;
  readonly #stop: AbortSignal;

  constructor(bug: CrashCause, options: MinimizeOptions, stop: AbortSignal) {
    this.#bug = bug;
    this.#options = options;
    this.#examiner = new CrashExaminer(
      options.build,
      `${options.directory}/examined`,
      this.#processes,
    );
    this.#stop = stop;
  }

  /**
   * Tests a candidate, which must not be larger than `best`. If it reproduces the bug, it becomes
   * `best` and the result is true.
   */
  async offer(input: Uint8Array): Promise<boolean> {
    const path = `${this.#options.directory}/candidate`;
    writeFileSync(path, input);
    const { diagnosis } = (await this.#examiner.examine(path)).examined ?? {};
    if (diagnosis?.report !== undefined) await rm(diagnosis.report.path);
    this.#lastCrash = diagnosis ?? null;
    // The first rerun may diagnose the stored bug more precisely. Compare later candidates with
    // that diagnosis.
    if (diagnosis !== undefined && this.best === null && isRefinedBy(this.#bug, diagnosis))
      this.#bug = diagnosis;
    if (diagnosis === undefined || !isSameBug(diagnosis, this.#bug)) return false;
    this.best = input;
    return true;
  }

  /**
   * Retries a starting input until it reproduces the bug or runs without crashing, at most
   * `START_TRIES` times. Returns the outcomes that did not match the bug.
   */
  async reproduce(input: Uint8Array): Promise<(CrashCause | null)[]> {
    const mismatches: (CrashCause | null)[] = [];
    while (
      mismatches.length < START_TRIES &&
      !mismatches.includes(null) &&
      !(await this.offer(input))
    )
      mismatches.push(this.#lastCrash);
    return mismatches;
  }

  /** Returns true if afl-tmin has removed all that it could, and the bug is still the same. */
  async #tryTmin(start: Uint8Array): Promise<boolean> {
    const { build, directory, limitMs } = this.#options;
    const run = (isExact: boolean): ReturnType<typeof runTmin> =>
      withTimeLimit(limitMs * TMIN_SHARE, this.#stop, (stop) =>
        runTmin(start, { build, directory: `${directory}/tmin`, isExact, stop }),
      );
    const loose = await run(false);
    if (loose === null) return false;
    if (await this.offer(loose.bytes)) return loose.sawCrash && loose.isFinished;
    const exact = loose.sawCrash ? await run(true) : null;
    if (exact !== null) await this.offer(exact.bytes);
    return false;
  }

  async run(startingInputs: readonly Uint8Array[]): Promise<Minimized> {
    const stop = this.#stop;
    if (stop.aborted) return { outcome: 'unfinished', best: null };
    const end = (): void => this.#processes.stop();
    stop.addEventListener('abort', end);
    try {
      let runs: (CrashCause | null)[] = [];
      for (const start of startingInputs)
        if (this.best === null) runs = await this.reproduce(start);
      if (this.best === null)
        return { outcome: 'impossible', reason: describeFailureToReproduce(runs) };
      const isMinimal = this.#options.hasTmin && (await this.#tryTmin(this.best));
      if (!isMinimal) await removeBlocks(this.best, (input) => this.offer(input), stop);
    } catch (error) {
      ignoreFailure(error);
      if (!stop.aborted) throw error;
    } finally {
      stop.removeEventListener('abort', end);
      await this.#examiner.close();
    }
    return { outcome: stop.aborted ? 'unfinished' : 'complete', best: this.best };
  }
}

/**
 * Explains why the bug could not be reproduced. If all runs had the same outcome, either the target
 * was rebuilt or the crash depends on the host or on chance. These causes cannot be distinguished,
 * so the message mentions both.
 */
const describeFailureToReproduce = (runs: readonly (CrashCause | null)[]): string => {
  const titles = [...new Set(runs.map((run) => (run === null ? 'no crash' : bugTitleOf(run))))];
  if (titles.length > 1)
    return `the crash is not repeatable: one run gave ${titles.join(', but another gave ')}`;
  const now = runs[0] === null ? 'no longer crashes' : `now causes a different crash: ${titles[0]}`;
  const causes = 'either the crash varies between runs, or the build has changed';
  return `the saved input ${now}; ${causes} (if you rebuilt the target, resume the job first)`;
};

/**
 * Minimizes the first input in `startingInputs` that reproduces the bug on this host. Throws if a
 * build cannot be started.
 */
export const minimize = (
  bug: CrashCause,
  startingInputs: readonly Uint8Array[],
  options: MinimizeOptions,
): Promise<Minimized> =>
  withTimeLimit(options.limitMs, options.interrupted, (stop) =>
    new Minimizer(bug, options, stop).run(startingInputs),
  );
