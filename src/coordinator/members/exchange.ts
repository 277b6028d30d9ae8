/**
 * Runs one phase of an exchange, a barrier that also gathers data. Each peer writes its message to
 * its register (its state file). Root collects the messages and writes them, or a failure, to its
 * own register as the decision, which the peers then read [P-30].
 *
 * The lock proof consists of such phases, which all share one absolute deadline. Every wait polls
 * at least once, even after the deadline [P-32]. The last decision stays in root's register for
 * late readers [P-34].
 */
import { boundedText } from '../../base/errors/errors.ts';
import type { Log } from '../../base/ports/log.ts';
import { contentDigest } from '../../base/records/content.ts';
import { contributionOf, decisionOf, type PhaseKey } from './rules/exchange.ts';
import { timeoutTextOfRoot, TIMEOUT_TEXT_OF_PEER } from '../../base/records/timeout-texts.ts';
import type { Exchange, ExchangeResult } from '../../base/ports/exchange.ts';
import { layout } from '../../base/records/layout.ts';
import { RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { HEARTBEAT_MS } from '../../base/records/timing.ts';
import { nextPollMs } from './rules/intervals.ts';
import { isTransientStoreError } from '../../base/async/retry-policy.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import type { Peers } from './peers.ts';
import type { OwnRegister } from './register.ts';
import { prefetchRegisters } from './parallel-reads.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import { kindOfCode, type FailureKind } from '../../base/errors/failure-kinds.ts';

export interface ExchangeContext extends Pick<ControlPorts, 'directory' | 'clock' | 'wakeup'> {
  readonly rank: number;
  readonly size: number;
  readonly own: OwnRegister;
  readonly peers: Peers;
  /** Receives a debug message when root rejects a message that belongs to another proof or view. */
  readonly log?: Log;
  /** The reason to abandon the exchange, such as a view change, or null. */
  readonly interrupted?: () => string | null;
  /** Whether a peer's failure with this code ends the exchange. By default every failure does. */
  readonly countsFailure?: (code: string) => boolean;
  /**
   * Slows down polling in an exchange that runs while work continues. It is the minimum sleep
   * between polls, as a fraction of the time left until the deadline. Sleeps therefore shrink as
   * the deadline nears, and leave time for later phases. By default, polling starts as fast as
   * possible.
   */
  readonly sleepFraction?: number;
  /**
   * The minimum sleep between polls, which limits the load on the server if the view has many
   * members.
   */
  readonly largeViewPollMs?: number;
}

/**
 * If the polling interval is this short or shorter, `Wakeup.wait` chooses how long to sleep
 * instead, based on how expensive a read is.
 */
const QUICK_POLL_MS = 5;
/**
 * A peer estimates how long root will take to write its decision from the duration of its own
 * write. This caps the estimate, because a longer write was probably a one-off stall.
 */
const WRITE_MS_MAX = 50;

/** Waits, with backoff, between the polls of an exchange that is blocking work [P-188]. */
const waitInForeground = (
  { clock, wakeup, rank, largeViewPollMs = 0 }: ExchangeContext,
  { beganMs, deadlineMs, attempt }: Record<'beganMs' | 'deadlineMs' | 'attempt', number>,
): Promise<void> => {
  const now = clock.now();
  const mostMs = Math.max(HEARTBEAT_MS, largeViewPollMs);
  const pollMs = nextPollMs(now - beganMs, { leastMs: largeViewPollMs, mostMs });
  if (pollMs <= QUICK_POLL_MS) return wakeup.wait(deadlineMs, attempt);
  // Give root a minimum sleep. Otherwise, every message written on its own host would wake it to
  // reread all outstanding registers.
  return wakeup.idle(Math.min(deadlineMs, now + pollMs), rank === 0 ? largeViewPollMs : 0);
};

/**
 * Polls until there is a result or the deadline passes, and at least once. `prepare` runs before
 * each poll.
 */
const pollUntil = async <T>(
  context: ExchangeContext,
  deadlineMs: number,
  poll: () => T | null,
  prepare?: () => Promise<void>,
): Promise<T | null> => {
  const { clock, wakeup, sleepFraction, largeViewPollMs = 0 } = context;
  const beganMs = clock.now();
  const sleep = (fraction: number): Promise<void> => {
    const now = clock.now();
    const leftMs = deadlineMs - now;
    const bounds = { leastMs: Math.max(largeViewPollMs, leftMs * fraction), mostMs: leftMs };
    return wakeup.idle(now + nextPollMs(now - beganMs, bounds));
  };
  // In a slowly polled exchange, sleep before the first poll. The other masters also poll slowly,
  // so they cannot have responded yet.
  if (sleepFraction !== undefined) await sleep(sleepFraction);
  for (let attempt = 0; ; attempt++) {
    await prepare?.();
    const found = poll();
    if (found !== null) return found;
    if (clock.now() >= deadlineMs) return null;
    if (sleepFraction !== undefined) await sleep(sleepFraction);
    else await waitInForeground(context, { beganMs, deadlineMs, attempt });
  }
};

type Failed = Extract<ExchangeResult, { ok: false }>;

const timedOut = (error: string): Failed => ({
  ok: false,
  error,
  failureKind: 'timeout',
  silent: true,
});

/**
 * The failed result if the exchange has been interrupted or a peer reports a failure; otherwise
 * null. If `onlyRank` is given, a failure counts only if it is that rank's. `silent` marks a
 * timeout or an interruption, neither of which shows that anything is broken.
 */
const checkForFailure = (context: ExchangeContext, onlyRank?: number): Failed | null => {
  const why = context.interrupted?.() ?? null;
  if (why !== null) return { ok: false, error: why, silent: true };
  const failure = context.peers.failure(context.countsFailure);
  if (failure === null || (onlyRank !== undefined && failure.rank !== onlyRank)) return null;
  const { rank, text, code } = failure;
  return {
    ok: false,
    error: `master ${rank} failed: ${text}`,
    code,
    failureKind: kindOfCode(code),
  };
};

/**
 * Builds the result of a phase that root has declared failed. Root's decision carries no
 * error code, so that is read from the failed peer's register.
 */
const failedDecision = (
  context: ExchangeContext,
  error: string,
  failureKind: FailureKind,
): Failed => {
  const isTimeout = failureKind === 'timeout';
  if (isTimeout) context.peers.pollWatched();
  else context.peers.pollAll();
  const code = context.peers.failure(context.countsFailure)?.code;
  if (code !== undefined) return { ok: false, error, failureKind, code };
  return isTimeout ? timedOut(error) : { ok: false, error, failureKind };
};

/**
 * Writes root's decision to its register. If the collected messages do not fit, they go to a
 * payload file named after their digest. A failure also includes the previous decision, which a
 * slow peer may not have read yet.
 */
const publishDecision = async (
  { own, directory }: ExchangeContext,
  { token, phase }: PhaseKey,
  outcome: { readonly records: readonly object[] } | Failed,
): Promise<void> => {
  const isFailed = 'error' in outcome;
  const previousDecision = own.current.decision;
  const includesPrevious = isFailed && previousDecision?.token === token && previousDecision.ok;
  const decision = {
    token,
    phase,
    ok: !isFailed,
    recordsDigest: '',
    earlier: includesPrevious
      ? [
          {
            phase: previousDecision.phase,
            records: previousDecision.records,
            recordsDigest: previousDecision.recordsDigest,
          },
        ]
      : [],
    error: isFailed ? boundedText(outcome.error) : '',
    ...(isFailed && { failureKind: outcome.failureKind ?? 'other' }),
    records: isFailed ? [] : [...outcome.records],
  };
  if (own.fits({ decision })) own.update({ decision });
  else if (isFailed) own.update({ decision: { ...decision, earlier: [] } });
  else {
    const bytes = Buffer.from(`${JSON.stringify(decision.records)}\n`, 'utf8');
    const recordsDigest = contentDigest(bytes);
    const path = layout.payload(own.current.incarnation, recordsDigest);
    await directory.createOnce(path, bytes, { durable: false });
    own.update({ decision: { ...decision, records: [], recordsDigest } });
  }
  own.flush();
  // The previous phase's payload file can be removed: every peer has sent its message for this
  // phase, and so must already have read that file.
  const { recordsDigest: previousDigest = '' } = previousDecision ?? {};
  const currentDigest = own.current.decision?.recordsDigest;
  // A failed removal is harmless, because `gc` removes leftover payload files together with their
  // writer's register.
  if (!isFailed && previousDigest !== '' && previousDigest !== currentDigest)
    directory.remove(layout.payload(own.current.incarnation, previousDigest)).catch(ignoreFailure);
};

const readPayloadFile = (context: ExchangeContext, digest: string): readonly object[] | null => {
  const { directory } = context;
  let bytes: Uint8Array | null;
  try {
    // Root's decision refers to this file, so the file exists. If it is not found, it is just not
    // visible on this client yet.
    directory.listFresh(layout.payloads);
    bytes = directory.readFresh(
      layout.payload(context.peers.get(0).incarnation, digest),
      RECORD_BYTES_MAX,
    );
  } catch (error) {
    // A transient error is retried by the next poll, until the exchange's deadline.
    if (!isTransientStoreError(error)) throw error;
    return null;
  }
  if (bytes === null || contentDigest(bytes) !== digest) return null;
  return JSON.parse(Buffer.from(bytes).toString('utf8')) as object[];
};

const exchangeAsRoot = async (
  context: ExchangeContext,
  key: PhaseKey,
  payload: object,
  deadlineMs: number,
): Promise<ExchangeResult> => {
  const records: (object | null)[] = Array.from({ length: context.size }, () => null);
  records[context.rank] = payload;
  const receivedAtMs = Array<number>(context.size).fill(context.clock.now());
  const missing = new Set(context.peers.ranks);
  const poll = (): Failed | 'complete' | null => {
    for (const rank of missing) {
      const frame = context.peers.get(rank).poll();
      const message = contributionOf(frame, key);
      if (message === null && frame?.contribution?.phase === key.phase)
        context.log?.debug(
          { rank, phase: key.phase, token: frame.contribution.token, expected: key.token },
          'rejected a message from a different lock proof or view',
        );
      if (message === null) continue;
      records[rank] = message;
      receivedAtMs[rank] = context.clock.now();
      missing.delete(rank);
    }
    return missing.size === 0 ? 'complete' : checkForFailure(context);
  };
  const pollResult = await pollUntil(context, deadlineMs, poll, () =>
    prefetchRegisters(
      context,
      [...missing].map((rank) => context.peers.get(rank)),
    ),
  );
  const verdict = pollResult ?? timedOut(timeoutTextOfRoot([...missing]));
  // An interrupted exchange gets no decision: each peer detects the reason by itself.
  if (pollResult !== null && pollResult !== 'complete' && pollResult.silent === true)
    return pollResult;
  if (verdict !== 'complete') {
    await publishDecision(context, key, verdict);
    return verdict;
  }
  await publishDecision(context, key, { records: records.map((record) => ({ ...record })) });
  return { ok: true, payloads: records, receivedAtMs };
};

const exchangeAsPeer = async (
  context: ExchangeContext,
  key: PhaseKey,
  payload: object,
  deadlineMs: number,
): Promise<ExchangeResult> => {
  const { clock, wakeup } = context;
  context.own.update({ contribution: { ...key, payload: { ...payload }, ahead: [] } });
  const beganMs = clock.now();
  context.own.flush();
  // Root will need about as long to write its decision as this master needed to write its message,
  // so wait that long before the first poll.
  const writeMs = Math.min(clock.now() - beganMs, WRITE_MS_MAX);
  if (context.sleepFraction === undefined && writeMs > QUICK_POLL_MS)
    await wakeup.idle(Math.min(deadlineMs, clock.now() + writeMs));
  const root = context.peers.get(0);
  const found = await pollUntil<ExchangeResult>(context, deadlineMs, () => {
    const decision = decisionOf(root.poll(), key, context.size);
    if (decision === null) {
      return checkForFailure(context, 0);
    }
    if (decision.kind === 'failed')
      return failedDecision(context, decision.error, decision.failureKind);
    if (decision.kind === 'records') return { ok: true, payloads: decision.records };
    const records = readPayloadFile(context, decision.digest);
    return records === null ? null : { ok: true, payloads: records };
  });
  return found ?? timedOut(TIMEOUT_TEXT_OF_PEER);
};

/**
 * Creates an exchange, bound to a token that identifies its proof and view, and to an absolute
 * deadline on this master's monotonic clock.
 */
export const createExchange =
  (context: ExchangeContext, token: string, deadlineMs: number): Exchange =>
  (phase, payload) =>
    (context.rank === 0 ? exchangeAsRoot : exchangeAsPeer)(
      context,
      { token, phase },
      payload,
      deadlineMs,
    );

/** Wraps an exchange so that a callback sees the result of each phase. */
export const observedExchange =
  (exchange: Exchange, onResult: (result: ExchangeResult) => void): Exchange =>
  async (phase, payload) => {
    const result = await exchange(phase, payload);
    onResult(result);
    return result;
  };
