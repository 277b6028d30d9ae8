/**
 * Applies the memory limit to the executions of a tool of AFL++. The tool reports an execution that
 * was killed here as a crash by SIGKILL, and goes on with the next input.
 *
 * The tools' own -m limits addresses. ASan's hard_rss_limit_mb is checked by a thread, which the
 * children of a fork server lack.
 */
import { existsSync } from 'node:fs';
import type { CoverageBuild } from '../../../base/records/exploration/options.ts';
import { watchMemory } from '../../workers/command/memory-watch.ts';
import { childrenOf, signalEach, treeOf } from '../../process/process-tree.ts';

/** A fork server reports on this descriptor, and closes it in each process that runs an input. */
const STATUS_DESCRIPTOR = 199;
/** An input that is still growing at the time limit gets this long to reach the memory limit. */
export const GROWTH_MS_MAX = 30_000;
/** Growth is judged over at least this time, because a busy host may delay the program. */
const WINDOW_MS_MIN = 1_000;

const isForkServer = (pid: number): boolean =>
  existsSync(`/proc/${pid}/fdinfo/${STATUS_DESCRIPTOR}`);

const executionsBelow = (parent: number): number[][] =>
  childrenOf(parent).flatMap((pid) => (isForkServer(pid) ? executionsBelow(pid) : [treeOf(pid)]));

export class TargetMemory {
  /** An execution was killed because it was above the limit. */
  hasExceeded = false;
  /** An execution was killed because it had stopped growing. */
  hasStalled = false;
  readonly stop: () => void;
  readonly #tool: number;
  readonly #limitBytes: number;
  readonly #hangMs: number;
  #peakBytes = 0;
  #window: { readonly atMs: number; readonly bytes: number } | null = null;

  /**
   * Does nothing if the build has no limit or the tool has not started. `endsStalled` is for a tool
   * that runs one input without its usual time limit: that input is killed once it stops growing.
   */
  constructor(tool: number | undefined, build: CoverageBuild, endsStalled = false) {
    this.#tool = tool ?? 0;
    this.#limitBytes = build.memoryBytes ?? Infinity;
    this.#hangMs = build.hangMs;
    this.stop = () => {};
    if (tool === undefined || build.memoryBytes === undefined) return;
    this.stop = watchMemory({
      limitBytes: build.memoryBytes,
      pauseMsMax: build.hangMs / 4,
      sets: () => executionsBelow(tool),
      onAbove: (pids) => {
        this.hasExceeded = true;
        signalEach(pids, 'SIGKILL');
      },
      onSample: (bytes) => {
        this.#peakBytes = Math.max(this.#peakBytes, bytes);
        if (endsStalled && bytes > 0) this.#endIfStalled();
      },
    });
  }

  /** What a program must gain in this time to reach the limit in GROWTH_MS_MAX. */
  #growthIn(timeMs: number): number {
    return (this.#limitBytes * timeMs) / GROWTH_MS_MAX;
  }

  /** A hang may have been on its way to the limit. The last sample precedes the time limit. */
  get hasGrown(): boolean {
    return this.#hangMs < GROWTH_MS_MAX && this.#peakBytes >= this.#growthIn(this.#hangMs / 2);
  }

  #endIfStalled(): void {
    const now = { atMs: performance.now(), bytes: this.#peakBytes };
    const { atMs, bytes } = (this.#window ??= { ...now, bytes: 0 });
    if (now.atMs - atMs < Math.max(WINDOW_MS_MIN, this.#hangMs)) return;
    this.#window = now;
    if (now.bytes - bytes >= this.#growthIn(now.atMs - atMs)) return;
    this.hasStalled = true;
    signalEach(executionsBelow(this.#tool).flat(), 'SIGKILL');
  }
}
