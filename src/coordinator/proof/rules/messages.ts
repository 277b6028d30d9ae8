/**
 * The messages that a master sends in the phases of a lock proof, and the error messages for its
 * failures.
 */
import { check } from '../../../base/errors/assert.ts';
import type { FailureKind } from '../../../base/errors/failure-kinds.ts';
import type { LocalFailure } from '../../../base/ports/identity.ts';
import type { Generation } from './digest.ts';
import type { PayloadMembership } from '../../../base/records/generated/payload-membership.ts';
import type { PayloadPhase } from '../../../base/records/generated/payload-phase.ts';
import type { PayloadTranscript } from '../../../base/records/generated/payload-transcript.ts';
import type { Hex256 } from '../../../base/records/ids.ts';
import { boundedText } from '../../../base/strings/error-text.ts';
import { LOCK_TEXTS } from '../../../base/records/lock-texts.ts';

/**
 * Reports that this master's part of a phase succeeded. In some phases, `more` adds a value to
 * announce to the other masters (`nonce`), or the read methods that returned current data (`ways`).
 */
export const passedMessage = (
  rank: number,
  more?: { readonly nonce?: string; readonly ways?: readonly PayloadPhase['ways'][number][] },
): PayloadPhase => ({
  schema: 'flockstep-payload-phase-v1',
  rank,
  ok: true,
  error: '',
  nonce: more?.nonce ?? '',
  ways: [...(more?.ways ?? [])],
});

/** Reports that this master's part of a phase failed, which ends the proof on every master. */
export const failedMessage = (
  rank: number,
  error: string,
  failureKind: FailureKind = 'other',
): PayloadPhase => {
  check(error !== '', 'a failed lock proof must have an error message');
  return { ...passedMessage(rank), ok: false, error: boundedText(error), failureKind };
};

/**
 * The message of the first phase, which identifies this master's client. `failure` says why this
 * master cannot take part, or is null.
 */
export const membershipMessage = (
  member: Pick<PayloadMembership, 'rank' | 'client' | 'synthetic'>,
  failure: LocalFailure | null,
): PayloadMembership => ({
  schema: 'flockstep-payload-membership-v1',
  rank: member.rank,
  client: member.client,
  synthetic: member.synthetic,
  localProbeOk: failure === null,
  localError: boundedText(failure?.text ?? ''),
  ...(failure && { cause: failure.cause }),
});

/** The message of the last phase, with the proof's digest, on which all masters must agree. */
export const transcriptMessage = (
  rank: number,
  generation: Generation,
  outcome: { readonly transcript: Hex256 } | { readonly error: string },
): PayloadTranscript => ({
  schema: 'flockstep-payload-transcript-v1',
  rank,
  ok: 'transcript' in outcome,
  error: 'error' in outcome ? boundedText(outcome.error) : '',
  generation: generation.toString(),
  transcript: 'transcript' in outcome ? outcome.transcript : '',
});

export const NAME_WON_TWICE = 'the file system let several masters create one name';

/** The error messages of a proof. Those whose keys start with `name` apply to `--lock names`. */
export const LOCK_FAILURES = {
  nameTaken: (holder: number): string => `${NAME_WON_TWICE} (master ${holder} had it)`,
  nameRefused: (path: string): string => `was refused the free name ${path}`,
  nameForeign: (path: string): string => `${path} does not hold what its creator wrote`,
  /** The directory that holds the lock files was replaced during a proof. */
  root: 'cluster lock root identity changed',
  rootBetween: 'cluster lock root identity changed between generations',
  /** A lock file was replaced during a proof. */
  path: 'cluster lock path identity changed',
  pathBetween: 'cluster lock path identity changed between generations',
  /** A lock file does not have the content expected for this job. */
  record: 'cluster lock record identity mismatch',
  missing: 'cluster lock file was missing or empty between generations',
  /** This master obtained a lock while `holder` was holding it. */
  granted: (holder: number): string => `${LOCK_TEXTS.grantedToPeer} (master ${holder})`,
  /**
   * The master was refused a lock that nobody holds. The server may be allowing each client only
   * one lock at a time. In that case, being refused the locks that other masters hold does not
   * prove mutual exclusion [P-85].
   */
  second: 'was refused a free lock: the server refuses a client that has another lock',
  /** A file with other content already exists at `place`, where a lock file belongs. */
  foreign: (place: string): string => `cluster lock record identity mismatch (move ${place} away)`,
  /**
   * This message and the next three report an unexpected outcome (`state`) of an attempt to take a
   * lock. In order, they cover a holder's own lock, a lock held by another master, a lock that
   * nobody holds, and a lock that was just released.
   */
  held: (state: string): string => `holder ${LOCK_TEXTS.wrongState} ${state}`,
  contending: (state: string): string => `contending ${LOCK_TEXTS.wrongState} ${state}`,
  free: (state: string): string => `free ${LOCK_TEXTS.wrongState} ${state}`,
  released: (state: string): string => `released ${LOCK_TEXTS.wrongState} ${state}`,
  /**
   * `readings` describes what each read method returned instead of the value that the previous
   * holder wrote.
   */
  stale: (readings: Readonly<Record<string, string | null>>): string => {
    const seen = Object.entries(readings).map(([way, found]) => `${way}: ${found}`);
    return `${LOCK_TEXTS.staleData} under the reacquired lock (${seen.join(', ')})`;
  },
} as const;
