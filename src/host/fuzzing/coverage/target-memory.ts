/**
 * Enforces the memory limit on target processes that an AFL++ tool starts. The tool reports an
 * execution that is killed here as a crash by SIGKILL, and continues with the next input.
 *
 * The built-in limits are unsuitable. The tools' -m option limits address space rather than
 * resident memory. ASan's hard_rss_limit_mb is checked by a thread, which the children of a fork
 * server lack.
 */
import { existsSync } from 'node:fs';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { watchMemory } from '../../workers/command/memory-watch.ts';
import { childrenOf, signalEach, treeOf } from '../../process/process-tree.ts';

/**
 * The descriptor number that identifies an AFL++ fork server, the copy of the target that forks a
 * child for each input. It is open in the server and closed in the children.
 */
const STATUS_DESCRIPTOR = 199;
/**
 * An execution whose memory is still growing at the time limit gets this long to reach the memory
 * limit.
 */
export const GROWTH_MS_MAX = 30_000;
/** Growth is measured over at least this time, because a busy host may delay the program. */
const WINDOW_MS_MIN = 1_000;

const isForkServer = (pid: number): boolean =>
  existsSync(`/proc/${pid}/fdinfo/${STATUS_DESCRIPTOR}`);

/**
 * Returns the pids of each running execution of the target, one array per execution. Fork servers
 * are not included.
 */
const executionsBelow = (parent: number): number[][] =>
  childrenOf(parent).flatMap((pid) => (isForkServer(pid) ? executionsBelow(pid) : [treeOf(pid)]));

export class TargetMemory {
  /** True if an execution was killed for exceeding the limit. */
  hasExceeded = false;
  /** True if an execution was killed because its memory stopped growing. */
  hasStalled = false;
  readonly stop: () => void;
  readonly #toolPid: number;
  readonly #limitBytes: number;
  readonly #hangMs: number;
  #peakBytes = 0;
  /** The time and peak memory at the start of the period over which growth is being measured. */
  #window: { readonly atMs: number; readonly bytes: number } | null = null;

  /**
   * `toolPid` is the pid of the AFL++ tool. Does nothing if that is undefined or the build has no
   * memory limit. Set `killsIfStalled` if the tool runs one input without the usual time limit: the
   * execution is then killed once its memory stops growing.
   */
  constructor(toolPid: number | undefined, build: CoverageBuild, killsIfStalled = false) {
    this.#toolPid = toolPid ?? 0;
    this.#limitBytes = build.memoryBytes ?? Infinity;
    this.#hangMs = build.hangMs;
    this.stop = () => {};
    if (toolPid === undefined || build.memoryBytes === undefined) return;
    this.stop = watchMemory({
      limitBytes: build.memoryBytes,
      pauseMsMax: build.hangMs / 4,
      sets: () => executionsBelow(toolPid),
      onAbove: (pids) => {
        this.hasExceeded = true;
        signalEach(pids, 'SIGKILL');
      },
      onSample: (bytes) => {
        this.#peakBytes = Math.max(this.#peakBytes, bytes);
        if (killsIfStalled && bytes > 0) this.#endIfStalled();
      },
    });
  }

  /**
   * The number of bytes by which a program must grow in `timeMs` to be on course to reach the limit
   * within GROWTH_MS_MAX.
   */
  #requiredGrowthIn(timeMs: number): number {
    return (this.#limitBytes * timeMs) / GROWTH_MS_MAX;
  }

  /**
   * True if memory grew so fast that an apparent hang might have reached the memory limit, given
   * more time. The threshold is the growth required in half the time limit, because the last memory
   * sample is taken some time before the execution is killed.
   */
  get hasGrown(): boolean {
    return (
      this.#hangMs < GROWTH_MS_MAX && this.#peakBytes >= this.#requiredGrowthIn(this.#hangMs / 2)
    );
  }

  #endIfStalled(): void {
    const now = { atMs: performance.now(), bytes: this.#peakBytes };
    const { atMs, bytes } = (this.#window ??= { ...now, bytes: 0 });
    if (now.atMs - atMs < Math.max(WINDOW_MS_MIN, this.#hangMs)) return;
    this.#window = now;
    if (now.bytes - bytes >= this.#requiredGrowthIn(now.atMs - atMs)) return;
    this.hasStalled = true;
    signalEach(executionsBelow(this.#toolPid).flat(), 'SIGKILL');
  }
}
