/**
 * Chooses the error to report when a view's first proof fails. Distinguishes a broken lock from a
 * timeout in which no master reported a failure (E_SLOW).
 *
 * A master that hangs in a lock call may be unable to report that, in which case the proof merely
 * appears slow.
 */
import {
  FlockstepError,
  boundedText,
  knownCode,
  type ErrorCode,
} from '../../base/errors/errors.ts';
import { HEARTBEAT_MS } from '../../base/records/timing.ts';
import type { ProofResult } from './rules/result.ts';
import type { ViewMembership } from '../members/membership.ts';
import { isSlow } from '../../base/errors/failure-kinds.ts';

/**
 * How long to wait after a timeout for a peer to report the real cause. A short wait is enough,
 * because all masters share one deadline.
 */
const PEER_REPORT_MS = 2 * HEARTBEAT_MS;

const slowProofError = (result: ProofResult, clusterTimeoutMs: number): FlockstepError => {
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
  const why =
    `(--cluster-timeout is ${seconds(clusterTimeoutMs)}), probably because the ` +
    `file system or a host is slow. Last error: ${result.error}`;
  const text = `the lock proof had not finished after ${seconds(result.elapsedMs)} ${why}`;
  return new FlockstepError('E_SLOW', boundedText(text));
};

export const diagnoseFailedProof = async (
  { observation, options, peers, ports, view }: ViewMembership,
  result: ProofResult,
  /** Whether a peer's failure with this code ends all masters. By default every failure does. */
  countsFailure?: (code: string) => boolean,
): Promise<FlockstepError> => {
  const { failure } = result;
  const isTimeout = isSlow(failure);
  if (isTimeout) await ports.clock.sleep(PEER_REPORT_MS);
  const polled = peers.pollWatched();
  const now = ports.clock.now();
  const isSilent = (rank: number): boolean =>
    peers.get(rank).silentForMs(now) >= options.memberTtlMs / 3;
  const peerFailure = peers.failure(countsFailure);
  const hasPeerFailed = peerFailure !== null && peerFailure.code !== 'E_SLOW';
  // A timeout is blamed on slowness only if nothing else explains it: this master's local probes
  // set no error code, no peer reports a failure, and every polled peer is still sending
  // heartbeats.
  if (isTimeout && observation.localCode === undefined && !hasPeerFailed && !polled.some(isSilent))
    return slowProofError(result, options.clusterTimeoutMs);
  const isFirstViewOfRun = view.cause.kind === 'founded';
  const startupCode = failure.kind === 'task-limit' ? 'E_LIMIT' : 'E_NOT_QUALIFIED';
  const generalCode: ErrorCode = isFirstViewOfRun ? startupCode : 'E_CONTROL';
  const proofCode = failure.kind === 'full-disk' ? 'E_NO_SPACE' : generalCode;
  // Prefer the most specific code: this master's own, then a peer's, then one derived from the
  // proof.
  const code = observation.localCode ?? (hasPeerFailed ? peerFailure.code : proofCode);
  const prefix = isFirstViewOfRun ? '' : 'proving the lock again failed: ';
  const text =
    isTimeout && hasPeerFailed
      ? `master ${peerFailure.rank} failed: ${peerFailure.text}`
      : result.error;
  return new FlockstepError(knownCode(code), `${prefix}${text}`);
};
