/**
 * Decides how often a candidate (a master waiting to enter a view) polls the others and writes its
 * own register, the state file that they poll [P-188].
 */
import { RENDEZVOUS_POLL_MS } from '../../base/records/limits.ts';
import { HEARTBEAT_MS } from '../../base/records/timing.ts';
import { memberIntervalsOf, PollBackoff } from './intervals.ts';
import {
  NO_TOKEN,
  SEEN_PHASE,
  type RendezvousContext,
  type RendezvousMessage,
  type RosterReader,
} from './roster-reader.ts';
import { largeViewBeatMs, nextPollMs, type MemberIntervals } from './rules/intervals.ts';

/**
 * A candidate polls at least this many times per member TTL or proof timeout, whichever is shorter,
 * so that the other masters do not time out waiting for it.
 */
const POLLS_PER_TIMEOUT = 16;
/** A heartbeat is due after this fraction of its interval, to allow for timers that fire early. */
const BEAT_DUE_FRACTION = 0.8;

export class CandidatePolling {
  private readonly context: RendezvousContext;
  private readonly backoff = new PollBackoff();
  private writtenText = '';
  private writtenAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: RendezvousContext) {
    this.context = context;
  }

  /** Publishes which masters `reader` has seen, if that has changed or a heartbeat is due. */
  publishSeen(reader: RosterReader): void {
    const { own, clock, probation } = this.context;
    const { seen, heard, checkedView } = reader;
    const { client } = probation;
    const payload = { seen, heard, client, checkedView } satisfies RendezvousMessage;
    const text = JSON.stringify(payload);
    // One candidate, the gatherer, polls all the others. Once it has seen this one, the normal
    // heartbeat interval is enough.
    const beatMs = reader.isGathered ? this.intervals.beatMs : this.longestPollMs(reader);
    const isBeatDue = clock.now() - this.writtenAtMs >= BEAT_DUE_FRACTION * beatMs;
    if (text === this.writtenText && !isBeatDue) return;
    this.writtenText = text;
    this.writtenAtMs = clock.now();
    own.note({ contribution: { token: NO_TOKEN, phase: SEEN_PHASE, payload, ahead: [] } });
    own.beat();
  }

  /** Sleeps until the next poll. */
  sleep(reader: RosterReader): Promise<void> {
    const { clock } = this.context;
    const now = clock.now();
    this.backoff.recordPoll(now, reader.progress, false);
    const mostMs = Math.min(this.longestPollMs(reader), reader.untilLossMs + 1);
    const pollMs = nextPollMs(this.backoff.waitedMs(now), { leastMs: 0, mostMs });
    return clock.sleep(Math.max(RENDEZVOUS_POLL_MS, reader.largeViewPollMs, pollMs));
  }

  private get intervals(): MemberIntervals {
    return memberIntervalsOf({ options: this.context.options, ports: this.context });
  }

  private longestPollMs({ masters }: RosterReader): number {
    const { memberTtlMs, clusterTimeoutMs } = this.context.options;
    return Math.min(
      Math.max(HEARTBEAT_MS, largeViewBeatMs(masters, this.intervals)),
      Math.min(memberTtlMs, clusterTimeoutMs) / POLLS_PER_TIMEOUT,
    );
  }
}
