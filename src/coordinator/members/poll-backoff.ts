/**
 * Tracks the time since anything changed, from which rules/pace.ts derives the poll interval
 * [P-188].
 */

/** After this much silence root polls rarely, so a member with news creates its wake-up file [P-189]. */
const SILENCE_MS = 8_000;

export class PollBackoff {
  private news = '';
  private newsAtMs = 0;
  private wasExpecting = false;

  /** `news` encodes all observed state. Returns true if it changed after a long silence. */
  note(now: number, news: string, isExpecting: boolean): boolean {
    const beganExpecting = isExpecting && !this.wasExpecting;
    this.wasExpecting = isExpecting;
    const isNew = news !== this.news;
    const isAfterSilence = isNew && this.news !== '' && now - this.newsAtMs >= SILENCE_MS;
    this.news = news;
    // A change makes further changes likely, so it resets the backoff.
    if (isNew || beganExpecting) this.newsAtMs = now;
    return isAfterSilence;
  }

  waitedMs(now: number): number {
    return now - this.newsAtMs;
  }
}
