/**
 * Confirms a request after a CLI command has stored it: wakes root and waits for the effect, or
 * applies the request directly if no master is alive. A stored request takes effect regardless of
 * this code, so nothing here throws. A failure only leaves the request unconfirmed.
 */
import type { ClusterKey } from '../../base/records/cluster-key.ts';
import { isFlockstepError, messageOf } from '../../base/errors/errors.ts';
import { isControlApplied } from '../../base/records/generated/control-applied.ts';
import { layout } from '../../base/records/layout.ts';
import {
  VIEW,
  type Frame,
  type StoredRequest,
  type View,
} from '../../base/records/record-kinds.ts';
import { readRecord } from '../../base/async/record-reader.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { wakeupPath, wakeRoot } from '../../coordinator/members/wakeup-file.ts';
import { nextPollMs } from '../../coordinator/members/rules/intervals.ts';
import { isRetirement, latestViewNumber, rankIn } from '../../coordinator/members/rules/view.ts';
import type { LedgerPorts } from '../ledger/types.ts';
import { callRoot } from '../../coordinator/rpc/index.ts';
import { applyRequests, type RequestEffect } from './apply.ts';
import { cancelOutcomeOf, type CancelOutcome } from './cancel.ts';
import { MemberWatch, type WatchPorts } from './member-watch.ts';
import { isItemRequest } from './rules/state.ts';
import {
  openStoredSelector,
  openStoredTarget,
  type StoredLogs,
  type SteeredLedger,
} from './target.ts';

/** The remote procedure that asks root to apply a stored request. */
export const REQUEST_PROCEDURE = 'flockstep.request';

const POLL = { leastMs: 25, mostMs: 1_000 };
/** How often root is woken again while a stop, pause or resume is unconfirmed. */
const WAKE_MS = 1_000;
/** The pause between attempts to have a `cancel`, `add` or retry applied. */
const RETRY_MS = 250;

/**
 * The confirmation when no master is left to handle the request. It reports the job as not live,
 * even if a master was seen alive earlier in the wait.
 */
const NO_LIVE_MASTER = { isLive: false };
const RETIRED = {
  trouble:
    '`flockstep gc` has since retired the job, so no master will read the request; ' +
    'start a new job and send the request again',
};

export interface ConfirmOptions {
  readonly key: ClusterKey;
  /**
   * Ends the wait. The abort reason must be a phrase such as "within 2 s", which is appended to the
   * message "the masters did not answer".
   */
  readonly signal: AbortSignal;
  /** The output directory of the job. Only requests that change items need it. */
  readonly results?: SteeredLedger['results'];
  /** The shard logs that the command has already read, so that they need not be read again. */
  readonly stored?: StoredLogs | undefined;
}

export interface Confirmation extends RequestEffect {
  /** True if a master was alive. */
  readonly isLive: boolean;
  /** True if a master sent no heartbeat for its member TTL, without having recorded its exit. */
  readonly isSilent?: boolean;
  /** Why the request is not confirmed, or null if it is. */
  readonly trouble: string | null;
  /** The number of masters that have not confirmed a stop, pause or resume. */
  readonly unconfirmed: number;
  /** True if every master has ended after a stop. */
  readonly hasEnded?: boolean;
}

/**
 * The outcomes for an item that could not be cancelled, because it had finished or left the job.
 */
const TOO_LATE: ReadonlySet<CancelOutcome> = new Set(['done', 'failed', 'withdrawn']);

/**
 * The exit status of a command that has stored its request: 1 if the request is unconfirmed or only
 * partly succeeded. `isPartial` is true if the command itself omitted part of what the user asked
 * for.
 */
export const exitStatusOf = ({ trouble, outcomes = [] }: Confirmation, isPartial = false): 0 | 1 =>
  trouble !== null || isPartial || outcomes.some((outcome) => TOO_LATE.has(outcome)) ? 1 : 0;

/**
 * Removes the members that are absent from the `latest` view. A later run deletes their registers
 * (heartbeat files), so their exit might never be observed.
 */
const withoutDropped = (view: View, latest: View | null): View => {
  if (latest === null || latest.view <= view.view) return view;
  const isStillMember = ({ incarnation }: View['members'][number]): boolean =>
    rankIn(latest, incarnation) !== null;
  return { ...view, members: view.members.filter(isStillMember) };
};

class Confirmer {
  private readonly ports: LedgerPorts & WatchPorts;
  private readonly record: StoredRequest;
  private readonly options: ConfirmOptions;
  private readonly watch: MemberWatch;
  private readonly startedAtMs: number;
  private view: View | null = null;
  private unconfirmed = 0;
  /** True once a live master has answered a call or acted on the request. */
  private hasAnswer = false;

  constructor(ports: LedgerPorts & WatchPorts, record: StoredRequest, options: ConfirmOptions) {
    this.ports = ports;
    this.record = record;
    this.options = options;
    this.watch = new MemberWatch(ports);
    this.startedAtMs = ports.clock.now();
  }

  async run(): Promise<Confirmation> {
    let found: Partial<Confirmation>;
    try {
      const awaited = isItemRequest(this.record.request) ? this.awaitApplied() : this.awaitObeyed();
      found = (await awaited) ?? {
        trouble: `the masters did not answer ${String(this.options.signal.reason)}`,
      };
    } catch (error) {
      ignoreFailure(error);
      found = { trouble: messageOf(error) };
    }
    const isLive = this.hasAnswer || this.watch.hasSeenHeartbeat;
    return {
      isLive,
      isSilent: this.watch.hasSilentMember,
      trouble: null,
      unconfirmed: this.unconfirmed,
      ...found,
    };
  }

  private sleepUntilNextPoll(signal = this.options.signal): Promise<void> {
    const { clock } = this.ports;
    return clock.sleep(nextPollMs(clock.now() - this.startedAtMs, POLL), signal);
  }

  /**
   * Reads the latest view record. When `gc` retires a job, it writes a final view that only marks
   * the retirement, so the result may be such a marker. A stale listing may hide recent views, so
   * the view number stored with the request serves as a lower bound.
   */
  private async latestView(): Promise<View | null> {
    const listed = latestViewNumber(this.ports.directory.listFresh(layout.views) ?? []);
    const number = Math.max(listed, this.record.state.view);
    if (number > (this.view?.view ?? 0))
      this.view = await readRecord(this.ports, layout.view(number), VIEW);
    return this.view;
  }

  /**
   * Waits until the current members have acted on a stop, pause or resume. Masters that join later
   * read the request when their view opens, so they are not awaited. Returns null if the signal
   * aborts while some members have not acted.
   */
  private async awaitObeyed(): Promise<Partial<Confirmation> | null> {
    const { directory, clock, random } = this.ports;
    const { position, request } = this.record;
    const { signal } = this.options;
    let view = await this.latestView();
    if (view === null) return { hasEnded: true };
    const isOtherJob = view.epoch !== this.record.state.epoch && !isRetirement(view);
    if (isOtherJob && request.kind !== 'stop') return RETIRED;
    const { run } = view;
    const hasObeyed = ({ steering }: Frame): boolean => (steering?.obeyed ?? 0) >= position;
    const awaitsEnd = request.kind === 'stop' && request.now;
    const wakeupId = random.hex(16);
    let wokenAtMs = Number.NEGATIVE_INFINITY;
    for (;;) {
      this.unconfirmed = this.watch.countAwaited(view, hasObeyed);
      this.hasAnswer ||= this.unconfirmed === 0 && !this.watch.isOver(view);
      const isDone = awaitsEnd ? this.watch.isOver(view) : this.unconfirmed === 0;
      if (isDone || signal.aborted) break;
      if (clock.now() - wokenAtMs >= WAKE_MS) {
        wokenAtMs = clock.now();
        // A failure is harmless: root also finds the request at its next periodic listing.
        await wakeRoot(directory, run, wakeupId).catch(ignoreFailure);
      }
      await this.sleepUntilNextPoll();
      view = withoutDropped(view, await this.latestView());
    }
    // Failing to remove the wake-up file must not hide the outcome. Root or `gc` removes it later.
    if (wokenAtMs >= this.startedAtMs)
      await directory.remove(wakeupPath(run, wakeupId)).catch(ignoreFailure);
    return this.unconfirmed === 0 ? { hasEnded: this.watch.isOver(view) } : null;
  }

  /**
   * Has a `cancel`, `add` or retry applied: by root, or by this process if no master is left.
   * Returns null if the signal aborts first.
   */
  private async awaitApplied(): Promise<Partial<Confirmation> | null> {
    const { signal } = this.options;
    do {
      const view = await this.latestView();
      const isSameJob = view?.epoch === this.record.state.epoch;
      // A job whose batch jobs are still queued has no masters and no view yet. The only view that
      // can exist then is the retirement marker of the previous job in this directory.
      if (view === null || (isRetirement(view) && !isSameJob)) return NO_LIVE_MASTER;
      if (isRetirement(view) || !isSameJob) return RETIRED;
      const effect = this.watch.isOver(view)
        ? await this.applyStored(view)
        : await this.askRoot(view);
      if (effect !== null) return effect;
      await this.ports.clock.sleep(RETRY_MS, signal);
    } while (!signal.aborted);
    return null;
  }

  /**
   * Applies the request directly to the stored ledger. Returns null if a run has started meanwhile.
   * If there is no writable ledger yet, the request is left for the next run.
   */
  private async applyStored(view: View): Promise<Partial<Confirmation> | null> {
    const { ports, record, options } = this;
    if (ports.directory.listFresh(layout.state(view.epoch))?.includes('job.json') !== true)
      return NO_LIVE_MASTER;
    try {
      const target = await openStoredTarget(ports, view, options.results ?? {}, options.stored);
      if (target === null) return NO_LIVE_MASTER;
      const effect = (await applyRequests(target, record)).get(record.position);
      if (effect !== undefined) return { ...effect, ...NO_LIVE_MASTER };
      return await this.readEffect(
        view,
        target.selector.states.map(({ number }) => number),
      );
    } catch (error) {
      if (isFlockstepError(error) && error.code === 'E_EVICTED') return null;
      throw error;
    }
  }

  /**
   * Asks root to apply the request, and returns the effect, or null if root did not apply it. Gives
   * up as soon as no master is left to answer.
   */
  private async askRoot(initialView: View): Promise<RequestEffect | null> {
    const cancelCall = new AbortController();
    let view = initialView;
    const watchMembers = async (): Promise<void> => {
      while (!cancelCall.signal.aborted && !this.watch.isOver(view)) {
        await this.sleepUntilNextPoll(cancelCall.signal);
        view = (await this.latestView()) ?? view;
      }
      cancelCall.abort();
    };
    // If the masters cannot be watched, the caller's signal still ends the call.
    const watching = watchMembers().catch(ignoreFailure);
    const answer = await callRoot(this.ports, {
      epoch: view.epoch,
      run: () => view.run,
      key: this.options.key,
      procedure: REQUEST_PROCEDURE,
      args: { position: this.record.position },
      signal: AbortSignal.any([this.options.signal, cancelCall.signal]),
    }).finally(() => cancelCall.abort());
    await watching;
    if (answer.kind !== 'replied' || !answer.ok || !isControlApplied(answer.result)) return null;
    this.hasAnswer = true;
    const { status, positions, ...effect } = answer.result;
    if (status === 'busy') return null;
    return effect.outcomes === undefined && effect.counts === undefined
      ? this.readEffect(view, positions)
      : effect;
  }

  /**
   * Reads the effect of a request that another process applied. Only the effect of a cancel can be
   * recovered from the ledger. `positions` gives, for each shard, the transaction number up to
   * which it must be read to see that effect.
   */
  private async readEffect(view: View, positions: readonly number[]): Promise<RequestEffect> {
    const { request, position } = this.record;
    if (request.kind !== 'cancel') return {};
    const selector = await openStoredSelector(this.ports, view, {
      positions,
      stored: this.options.stored,
    });
    return {
      outcomes: request.items.map((item) => cancelOutcomeOf(selector.stateOf(item), position)),
    };
  }
}

export const confirmRequest = (
  ports: LedgerPorts & WatchPorts,
  record: StoredRequest,
  options: ConfirmOptions,
): Promise<Confirmation> => new Confirmer(ports, record, options).run();
