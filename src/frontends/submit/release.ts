/** Asks the master of a batch job to leave once its node is not wanted. */
import type { ProgressEvent } from '../run/idle.ts';

/** `stop` reaches only the members of a view, and a `submit` for fewer nodes reaches nobody. */
const UNWANTED_POLL_MS = 15_000;

export interface ReleaseOptions {
  /** A paused job keeps a node for this long, because the pause may be short. 0 sets no limit. */
  readonly idleMs: number;
  /** False if the job's files cannot be read. */
  readonly isPaused: () => Promise<boolean>;
  /** Returns '' while the batch job is wanted. */
  readonly whyUnwanted: () => string;
}

export class Release {
  readonly controller = new AbortController();
  isForPause = false;
  private readonly options: ReleaseOptions;
  private readonly poll: NodeJS.Timeout;
  private idleSinceMs: number | null = null;

  constructor(options: ReleaseOptions) {
    this.options = options;
    this.poll = setInterval(() => {
      const why = options.whyUnwanted();
      if (why !== '') this.controller.abort(why);
    }, UNWANTED_POLL_MS);
  }

  onProgress({ active }: ProgressEvent, nowMs: number): void {
    const { idleMs, isPaused } = this.options;
    this.idleSinceMs = active > 0 || idleMs === 0 ? null : (this.idleSinceMs ?? nowMs);
    if (this.idleSinceMs === null || nowMs - this.idleSinceMs < idleMs) return;
    this.idleSinceMs = nowMs;
    void isPaused().then((paused) => {
      if (!paused || this.controller.signal.aborted) return;
      this.isForPause = true;
      this.controller.abort('the job is paused');
    });
  }

  dispose(): void {
    clearInterval(this.poll);
  }
}
