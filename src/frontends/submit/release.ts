/** Asks the master of a batch job to leave once its node is no longer needed. */
import type { ProgressEvent } from '../run/idle.ts';
import type { OwnTicket } from '../../jobs/batch/own-ticket.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

/**
 * How often to check whether this batch job is still wanted. Polling is necessary because `stop`
 * notifies only current members of the view, and a `submit` that reduces --nodes notifies no master
 * at all.
 */
const UNWANTED_POLL_MS = 15_000;

export class Release {
  /** Aborted, with the reason, when the master should leave. */
  readonly controller = new AbortController();
  /** Whether the master was asked to leave because the job is paused. */
  isForPause = false;
  private readonly ticket: OwnTicket;
  private readonly idleMs: number;
  private readonly poll: NodeJS.Timeout;
  private idleSinceMs: number | null = null;

  /**
   * `idleMs` is how long a paused job keeps an idle node, in case the pause is short. 0 means
   * indefinitely.
   */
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
