/**
 * Runs one side of a probation: a complete lock proof between root and a candidate (a master that
 * wants to join), before the candidate is admitted to a view [P-196].
 *
 * Guarantee: a probation shares no lock files, messages or evidence with the view's own proofs, so
 * its failure does not affect the members. It never rejects, and ends soon after `signal` aborts.
 */
import { envelopeToken, exchangeToken, lockIdentity } from './rules/digest.ts';
import { describe } from '../../base/async/containment.ts';
import type { Exchange } from '../../base/ports/exchange.ts';
import { contentDigest } from '../../base/records/content.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { createExchange, observedExchange } from '../members/exchange.ts';
import type { Invitation } from '../members/invitation.ts';
import { PeerRegister, Peers } from '../members/peers.ts';
import { exchangeFacts } from './evidence.ts';
import { NonceFiles } from './nonce-files.ts';
import { prove } from './prove.ts';
import {
  CANDIDATE,
  EXAMINER,
  mayBeRootsFault,
  decideProbation,
  type ProbationDecision,
} from './rules/probation.ts';
import { proveSomeKind } from './lock-kind.ts';
import type { ViewMembership } from '../members/membership.ts';
import { isInconclusive } from '../members/outage-policy.ts';
import { OUTAGE_MS_MIN } from '../../base/records/timing.ts';

/**
 * Polling is deliberately slow: root may run many probations at once, and each poll blocks its
 * event loop.
 */
const POLL_MS = 20;
/** The fraction of the member TTL after which root gives up on a silent candidate. */
const SILENCE_TTL_FRACTION = 1 / 2;

export interface ProbationSide extends Pick<
  ViewMembership,
  'options' | 'ports' | 'observation' | 'lock' | 'own'
> {
  /** This side's rank in the two-master proof. Root is the examiner. */
  readonly rank: typeof CANDIDATE | typeof EXAMINER;
  readonly invitation: Invitation;
  readonly view: View;
  /** The number of clients among the members. Set only on root. */
  readonly clients?: number;
  /**
   * Root only: records that the candidate's client failed, and returns the number of clients that
   * have failed so far.
   */
  readonly countFailure?: () => number;
  readonly signal: AbortSignal;
}

/** Distinguishes the lock files of a probation from those of its view. */
export const lockLabelOf = ({ view, id }: Invitation): string => `${view}.probation-${id}`;

const createProbationExchange = (side: ProbationSide, deadlineMs: number): Exchange => {
  const { rank, invitation, view, own, options, signal } = side;
  const { directory, clock } = side.ports;
  const isRoot = rank === EXAMINER;
  const other = new PeerRegister(directory, clock, isRoot ? invitation.candidate : invitation.id);
  const interrupted = (): string | null => {
    if (signal.aborted) return 'the lock test was cancelled';
    const isSilent = other.silentForMs(clock.now()) > options.memberTtlMs * SILENCE_TTL_FRACTION;
    return isRoot && isSilent ? 'the joining master is not responding' : null;
  };
  // Use a plain sleep between polls. The master's shared `Wakeup` ends a sleep early whenever a
  // command exits, which would cause needless polls.
  const sleep = (untilMs: number): Promise<void> =>
    clock.sleep(Math.max(0, untilMs - clock.now()), signal);
  const wakeup = { wait: sleep, idle: sleep, nudge: () => undefined, close: () => undefined };
  const peers = new Peers(new Map([[isRoot ? CANDIDATE : EXAMINER, other]]));
  const polling = { sleepFraction: 0, largeViewPollMs: POLL_MS };
  const token = envelopeToken(
    exchangeToken(lockIdentity(view.epoch), 0n),
    contentDigest(Buffer.from(invitation.id)),
  );
  const context = { rank, size: 2, own, peers, directory, clock, wakeup, interrupted, ...polling };
  return createExchange(context, token, deadlineMs);
};

/** Root sends the candidate the number of clients among the members. */
const exchangeClientCount = async (exchange: Exchange, { clients = 0 }: ProbationSide) => {
  const exchanged = await exchange('probation', { clients });
  return exchanged.ok ? (exchanged.payloads[EXAMINER] as { readonly clients: number }) : null;
};

/**
 * Root sends the candidate the number of clients that have failed probation. Several failures
 * suggest that root's own mount is at fault, and the rejection message then says so. The count is
 * sent after the proof, so that if two candidates fail at the same time, at least one sees both
 * failures.
 */
const exchangeFailures = async (exchange: Exchange, side: ProbationSide): Promise<number> => {
  const exchanged = await exchange('failures', { count: side.countFailure?.() ?? 0 });
  return exchanged.ok ? (exchanged.payloads[EXAMINER] as { readonly count: number }).count : 1;
};

const examine = async (side: ProbationSide): Promise<ProbationDecision> => {
  const { rank, invitation, view, options, ports, observation } = side;
  const deadlineMs = ports.clock.now() + options.clusterTimeoutMs;
  let hasExchangeFailed = false;
  const exchange = observedExchange(
    createProbationExchange(side, deadlineMs),
    ({ ok }) => (hasExchangeFailed ||= !ok),
  );
  const clientCount = await exchangeClientCount(exchange, side);
  if (clientCount === null)
    return {
      kind: 'undecided',
      why: `${rank === EXAMINER ? 'that host' : 'the root master'} did not answer`,
    };
  const hosts = await exchangeFacts(exchange, {
    rank,
    identity: observation.identity,
    lock: side.lock.preference,
  });
  const nonceFiles = new NonceFiles(ports, view.epoch, { sweeps: false });
  try {
    // If the members have already chosen a lock type, test that type. A candidate that does not
    // support it is then rejected with the actual lock error.
    const { lock: rootPreference = 'flock' } = hosts.get(EXAMINER) ?? {};
    const preference =
      rootPreference === 'auto' ? (hosts.get(CANDIDATE)?.lock ?? 'auto') : rootPreference;
    const result = await proveSomeKind(side, [preference], (attempt) =>
      prove({
        ...ports,
        generation: 0n,
        epoch: view.epoch,
        view: lockLabelOf(invitation),
        rank,
        members: [CANDIDATE, EXAMINER],
        exchange: attempt.wrapExchange(exchange),
        deadlineMs,
        lock: attempt.lock,
        observation: attempt.observation,
        nonceFiles,
      }),
    );
    const facts = { hosts, clients: clientCount.clients, preference, failedClients: 1 };
    const { failure } = result;
    const wasStalled = ports.clock.now() - deadlineMs >= OUTAGE_MS_MIN;
    const isUndecided = hasExchangeFailed || isInconclusive(failure, options, wasStalled);
    const decision = decideProbation(result, isUndecided, facts);
    if (decision.kind !== 'refused' || !mayBeRootsFault(facts, failure)) return decision;
    // The rejection stands even if this last exchange times out.
    const failedClients = await exchangeFailures(exchange, side);
    return decideProbation(result, false, { ...facts, failedClients });
  } finally {
    // The next view's first proof removes any leftover files.
    nonceFiles.close().catch(ignoreFailure);
  }
};

export const inconclusiveFromError = (error: unknown): ProbationDecision => {
  ignoreFailure(error);
  return { kind: 'undecided', why: describe(error) };
};

export const runProbation = (side: ProbationSide): Promise<ProbationDecision> =>
  examine(side).catch(inconclusiveFromError);
