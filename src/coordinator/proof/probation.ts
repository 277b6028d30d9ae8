/**
 * One side of a probation: a complete proof of the lock between a candidate and root, before a view
 * names the candidate [P-196].
 *
 * Guarantee: it shares no lock file, exchange or evidence with the proofs of the view, so its
 * failure says nothing about the members. It never rejects, and ends soon after `signal` aborts.
 */
import { envelopeToken, exchangeToken, lockIdentity } from './rules/digest.ts';
import { describe } from '../../base/async/containment.ts';
import type { Exchange } from '../../base/ports/exchange.ts';
import { contentDigest } from '../../base/records/content.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { makeExchange, observedExchange } from '../members/exchange.ts';
import type { Invitation } from '../members/invitation.ts';
import { PeerRegister, Peers } from '../members/peers.ts';
import { exchangeFacts } from './evidence.ts';
import { NonceFiles } from './nonce-files.ts';
import { prove } from './prove.ts';
import {
  CANDIDATE,
  EXAMINER,
  mayBeRootsFault,
  probationVerdict,
  type ProbationVerdict,
} from './rules/probation.ts';
import { proveSomeKind } from './lock-kind.ts';
import type { ViewMembership } from '../members/membership.ts';
import { decodeFailure } from '../../base/records/proof-failure.ts';
import { isInconclusive } from '../members/outage-policy.ts';
import { OUTAGE_MS_MIN } from '../../base/records/limits.ts';

/** Root may examine many candidates at once, and each poll blocks its event loop. */
const POLL_MS = 20;
/** Fraction of the member TTL after which root gives a silent candidate up. */
const SILENCE_SHARE = 1 / 2;

export interface ProbationSide extends Pick<
  ViewMembership,
  'options' | 'ports' | 'observation' | 'lock' | 'own'
> {
  readonly rank: typeof CANDIDATE | typeof EXAMINER;
  readonly invitation: Invitation;
  readonly view: View;
  /** The number of clients among the members. Only root knows it. */
  readonly clients?: number;
  /** Notes that the candidate's client has failed against root, and returns how many have. Root only. */
  readonly countFailure?: () => number;
  readonly signal: AbortSignal;
}

/** Distinguishes the lock files of a probation from those of its view. */
export const lockLabelOf = ({ view, id }: Invitation): string => `${view}.probation-${id}`;

const exchangeOf = (side: ProbationSide, deadlineMs: number): Exchange => {
  const { rank, invitation, view, own, options, signal } = side;
  const { directory, clock } = side.ports;
  const isRoot = rank === EXAMINER;
  const other = new PeerRegister(directory, clock, isRoot ? invitation.candidate : invitation.id);
  const interrupted = (): string => {
    if (signal.aborted) return 'the probation was ended';
    const isSilent = other.silentForMs(clock.now()) > options.memberTtlMs * SILENCE_SHARE;
    return isRoot && isSilent ? 'the candidate is silent' : '';
  };
  // The master's own wakeup would start a poll for each command that ends.
  const sleep = (untilMs: number): Promise<void> =>
    clock.sleep(Math.max(0, untilMs - clock.now()), signal);
  const wakeup = { wait: sleep, idle: sleep, nudge: () => undefined, close: () => undefined };
  const peers = new Peers(new Map([[isRoot ? CANDIDATE : EXAMINER, other]]));
  const pace = { sleepFraction: 0, largeViewPollMs: POLL_MS };
  const token = envelopeToken(
    exchangeToken(lockIdentity(view.epoch), 0n),
    contentDigest(Buffer.from(invitation.id)),
  );
  const context = { rank, size: 2, own, peers, directory, clock, wakeup, interrupted, ...pace };
  return makeExchange(context, token, deadlineMs);
};

/** Root tells the candidate what it must know of the members. */
const exchangeTerms = async (exchange: Exchange, { clients = 0 }: ProbationSide) => {
  const exchanged = await exchange('probation', { clients });
  return exchanged.ok ? (exchanged.payloads[EXAMINER] as { readonly clients: number }) : null;
};

/** This follows the proof, so that of two candidates that fail at once, one learns of the other. */
const exchangeFailures = async (exchange: Exchange, side: ProbationSide): Promise<number> => {
  const exchanged = await exchange('failures', { count: side.countFailure?.() ?? 0 });
  return exchanged.ok ? (exchanged.payloads[EXAMINER] as { readonly count: number }).count : 1;
};

const examine = async (side: ProbationSide): Promise<ProbationVerdict> => {
  const { rank, invitation, view, options, ports, observation } = side;
  const deadlineMs = ports.clock.now() + options.clusterTimeoutMs;
  let isSilent = false;
  const exchange = observedExchange(exchangeOf(side, deadlineMs), ({ ok }) => (isSilent ||= !ok));
  const terms = await exchangeTerms(exchange, side);
  if (terms === null) return { kind: 'undecided', why: 'the other side did not answer' };
  const hosts = await exchangeFacts(exchange, {
    rank,
    identity: observation.identity,
    lock: side.lock.wish,
  });
  const nonceFiles = new NonceFiles(ports, view.epoch, { sweeps: false });
  try {
    // The members' kind comes first, so that a candidate which lacks it is refused with the cause.
    const { lock: ofRoot = 'flock' } = hosts.get(EXAMINER) ?? {};
    const wish = ofRoot === 'auto' ? (hosts.get(CANDIDATE)?.lock ?? 'auto') : ofRoot;
    const result = await proveSomeKind(side, [wish], (attempt) =>
      prove({
        ...ports,
        generation: 0n,
        epoch: view.epoch,
        view: lockLabelOf(invitation),
        rank,
        members: [CANDIDATE, EXAMINER],
        exchange: attempt.ofAttempt(exchange),
        deadlineMs,
        lock: attempt.lock,
        observation: attempt.observation,
        nonceFiles,
      }),
    );
    const facts = { hosts, clients: terms.clients, wish, failedClients: 1 };
    const failure = decodeFailure(result.error);
    const wasStalled = ports.clock.now() - deadlineMs >= OUTAGE_MS_MIN;
    const hasNoAnswer = isSilent || isInconclusive(failure, options, wasStalled);
    const verdict = probationVerdict(result, hasNoAnswer, facts);
    if (verdict.kind !== 'refused' || !mayBeRootsFault(facts, failure)) return verdict;
    // Silence in this exchange cannot undo the refusal.
    const failedClients = await exchangeFailures(exchange, side);
    return probationVerdict(result, false, { ...facts, failedClients });
  } finally {
    // The first proof of the next view removes what is left.
    nonceFiles.close().catch(ignoreFailure);
  }
};

export const undecidedBy = (error: unknown): ProbationVerdict => {
  ignoreFailure(error);
  return { kind: 'undecided', why: describe(error) };
};

export const runProbation = (side: ProbationSide): Promise<ProbationVerdict> =>
  examine(side).catch(undecidedBy);
