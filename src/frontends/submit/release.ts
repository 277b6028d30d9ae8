/** Asks the master of a batch job to leave once its node is not wanted. */
import type { ProgressEvent } from '../run/idle.ts';
import type { OwnTicket } from '../../jobs/batch/own-ticket.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

/** `stop` reaches only the members of a view, and a `submit` for fewer nodes reaches nobody. */
const UNWANTED_POLL_MS = 15_000;

export class Release {
  readonly controller = new AbortController();
  isForPause = false;
  private readonly ticket: OwnTicket;
  private readonly idleMs: number;
  private readonly poll: NodeJS.Timeout;
  private idleSinceMs: number | null = null;

  /** A paused job keeps a node for `idleMs`, because the pause may be short. 0 sets no limit. */
  constructor(ticket: OwnTicket, idleMs: number) {
    this.ticket = ticket;
    this.idleMs = idleMs;
    this.poll = setInterval(() => {
      const why = unlessFailing(() => ticket.whyUnwanted);
      if (why !== null) this.controller.abort(why);
    }, UNWANTED_POLL_MS);
  }

  onProgress({ active }: ProgressEvent, nowMs: number): void {
    const { idleMs } = this;
    this.idleSinceMs = active > 0 || idleMs === 0 ? null : (this.idleSinceMs ?? nowMs);
    if (this.idleSinceMs === null || nowMs - this.idleSinceMs < idleMs) return;
    this.idleSinceMs = nowMs;
    void this.ticket.isPaused().then((paused) => {
      if (!paused || this.controller.signal.aborted) return;
      this.isForPause = true;
      this.controller.abort('the job is paused');
    });
  }

  dispose(): void {
    clearInterval(this.poll);
  }
}
