/**
 * The pure logic of the lock proof's phases: which masters hold which locks, which messages are
 * valid, and whether a phase has passed.
 *
 * One master on each client, its representative, holds a lock of its own. All these locks are held
 * at the same time, and every other master must find them held [P-41]. Each holder writes a random
 * nonce to its nonce file and releases its lock. A master on another client then takes the lock,
 * and must read that nonce [P-42]. Each phase ends with an exchange, a barrier at which the masters
 * send each other their results, and the number of phases is constant [P-47]. A phase's outcome
 * depends only on those messages, so all masters reach the same outcome with the same error text.
 *
 * Guarantee: the reported numbers of lock checks come from messages that were actually exchanged,
 * and a phase that fails on any master ends the proof. This assumes that a message cannot be read
 * before it is written. Nothing is guaranteed about the lock between two proofs.
 */
import {
  isPayloadMembership,
  type PayloadMembership,
} from '../../../base/records/generated/payload-membership.ts';
import {
  isPayloadPhase,
  type PayloadPhase,
} from '../../../base/records/generated/payload-phase.ts';
import {
  isPayloadTranscript,
  type PayloadTranscript,
} from '../../../base/records/generated/payload-transcript.ts';
import type { Generation } from './digest.ts';
import { INCOMPLETE_RESPONSE } from '../../members/rules/exchange.ts';
import type { Hex256 } from '../../../base/records/ids.ts';
import { LOCK_HOLDERS_MAX } from '../../../base/records/limits.ts';
import { boundedText } from '../../../base/strings/error-text.ts';
import type { LockKind } from '../../../base/records/lock-kinds.ts';
import { phaseFailure } from '../../../base/records/lock-texts.ts';
import { NAME_WON_TWICE } from './messages.ts';
import type { Reach } from '../../../base/ports/reach.ts';
import {
  isUnanswered,
  OTHER_CAUSE,
  type FailureCause,
  type ProofFailure,
} from '../../../base/errors/failure-kinds.ts';

/**
 * Methods of reading another client's write: reopen a known name, or find a fresh name by listing.
 */
export type ReadMethod = PayloadPhase['ways'][number];
export const READ_METHODS: readonly ReadMethod[] = ['reopen', 'fresh-name'];

export interface ProofMember {
  readonly rank: number;
  /** Client identity; empty only for a member that reports a local failure. */
  readonly client: string;
  /**
   * True if the client identity is fake. Tests use this to simulate several clients on one host.
   */
  readonly synthetic: boolean;
}

/** How the members of a proof are distributed over clients. */
export interface Topology {
  /** In rank order. */
  readonly members: readonly ProofMember[];
  /** Lowest rank of each client, in order of first appearance. */
  readonly representatives: readonly number[];
  /** True if any member has a fake client identity. */
  readonly syntheticTopology: boolean;
}

/** Members must already be in rank order. */
export const topologyOf = (members: readonly ProofMember[]): Topology => {
  const firstOfClient = new Map<string, number>();
  for (const { rank, client } of members)
    if (!firstOfClient.has(client)) firstOfClient.set(client, rank);
  return {
    members,
    representatives: [...firstOfClient.values()],
    syntheticTopology: members.some(({ synthetic }) => synthetic),
  };
};

/** True if the ranks ascend strictly and contain the local one. */
export const areValidRanks = (ranks: readonly number[], localRank: number): boolean =>
  ranks.length > 0 &&
  ranks.every((rank, index) => {
    const prior = index === 0 ? -1 : (ranks[index - 1] as number);
    return Number.isSafeInteger(rank) && rank > prior;
  }) &&
  ranks.includes(localRank);

/** One of the locks in a proof. Each has its own file, and all are held at the same time. */
export interface ProofLock {
  /** The file's number: the index of the representative that creates it. */
  readonly file: number;
  readonly holder: number;
  /** The next client's representative, which takes the lock after its release. */
  readonly successor: number;
}

/**
 * Decides which representative holds which lock file in one proof, and returns the locks in holder
 * order. `generation` is the proof's number within the view.
 *
 * A faulty client may grant some locks without asking the server, for example those on files that
 * it created. That shows only when the client tries to take such a lock while another client holds
 * it. So no master holds the file that it created, and the assignment rotates with the generation
 * [P-86]. For example, with clients A, B and C, the file that A created is held by B in generation
 * 0, by C in generation 1, and then by B again. With only A and B, it is always held by B.
 *
 * With more than `LOCK_HOLDERS_MAX` clients, the holders are divided into groups, and each renewal
 * tests one group's locks. `isWhole` makes it test all locks, as the first proof does [P-87].
 */
export const locksOf = (
  representatives: readonly number[],
  generation: Generation,
  isWhole: boolean,
): ProofLock[] => {
  const { length } = representatives;
  if (length < 2) return [];
  const rotation = 1 + Number(generation % BigInt(length - 1));
  const groupCount = isWhole || generation === 0n ? 1 : Math.ceil(length / LOCK_HOLDERS_MAX);
  const activeGroup = Number(generation % BigInt(groupCount));
  return representatives
    .map((holder, index) => ({
      file: (index + length - rotation) % length,
      holder,
      successor: representatives[(index + 1) % length] as number,
    }))
    .filter((_, index) => index % groupCount === activeGroup);
};

/**
 * True if `holders` are either all representatives or exactly those whose turn it is in this
 * generation.
 */
export const areHoldersOf = (
  holders: readonly number[],
  representatives: readonly number[],
  generation: Generation,
): boolean =>
  [true, false].some((isWhole) => {
    const locks = locksOf(representatives, generation, isWhole);
    return String(locks.map(({ holder }) => holder)) === String(holders);
  });

/**
 * Returns the masters for which the representative `rank` must prepare a free lock.
 *
 * Each master has a free lock: a lock that nobody else tries to take. By taking it, the master
 * shows that it is not simply refused every lock. The lock's file must also be open on a second
 * client, or the lock might be granted without asking the server [P-85].
 *
 * Each representative therefore creates these files, and keeps them open, for all masters on the
 * previous client in the list. With clients A, B and C, B does so for A, C for B, and A for C.
 */
export const freeLockOwnersOf = (
  { members, representatives }: Topology,
  rank: number,
): number[] => {
  const index = representatives.indexOf(rank);
  if (index < 0) return [];
  const previousRank = representatives.at(index - 1);
  const client = members.find((member) => member.rank === previousRank)?.client;
  return members.filter((member) => member.client === client).map((member) => member.rank);
};

export const LOCK_PHASES = [
  /** Open the job's state directory, create the lock files and announce the nonce files. */
  'prepare',
  /** Every master opens all lock files before any is locked [P-66]. */
  'open',
  /** Each holder takes its lock. */
  'held',
  /** Every master checks that it is refused the locks that other masters hold. */
  'excluded',
  /** Each holder writes a nonce and releases its lock. */
  'released',
  /** A master on another client takes each lock, and reads the previous holder's nonce. */
  'reacquired',
  /** Every master checks that the paths still lead to the files that were tested. */
  'namespace-identity-closed',
] as const;
/**
 * An extra phase that runs if a master obtained a lock that another should have been holding. A
 * process that dies releases its locks, so locking counts as broken only if every holder still
 * answers in this phase [P-39].
 */
export const ATTESTATION = 'attested';
/**
 * The phase that takes the place of `open` when `--lock names` is used: all masters race to create
 * the same name [P-105].
 */
const RACE = 'raced';
export type ProofPhase = (typeof LOCK_PHASES)[number] | typeof ATTESTATION | typeof RACE;

export const lockPhasesOf = (kind?: LockKind): readonly ProofPhase[] =>
  LOCK_PHASES.map((phase) => (kind === 'names' && phase === 'open' ? RACE : phase));

/** The first phase, in which the masters report their clients and any local failures. */
export const MEMBERSHIP = 'membership';
/** The last phase, in which the masters compare their digests of the proof. */
export const TRANSCRIPT_COMMIT = 'qualification-transcript-commit';

/** The phases of a complete proof, in order. Each is one exchange. */
export const phaseNamesOf = (kind?: LockKind): readonly string[] => [
  MEMBERSHIP,
  ...lockPhasesOf(kind),
  TRANSCRIPT_COMMIT,
];
export const PHASE_NAMES = phaseNamesOf('flock');

/** File system calls per master: for each lock (open, read, try, close) and for each exchange. */
const FILE_CALLS_PER = { lock: 4, exchange: 6 };
/** Safety factor, because all masters use the same server at the same time. */
const LOAD_FACTOR = 4;

/** At each barrier, root reads every master's state file. This many reads run concurrently. */
const READS_AT_ONCE = 4;

/** The time that a proof may need if a file system call takes `roundTripMs` [P-88]. */
export const proofMs = (
  { locks, masters }: { readonly locks: number; readonly masters: number },
  roundTripMs: number,
): number => {
  const exchange = FILE_CALLS_PER.exchange + Math.floor(masters / READS_AT_ONCE);
  return LOAD_FACTOR * roundTripMs * (FILE_CALLS_PER.lock * locks + exchange * PHASE_NAMES.length);
};

export interface Counts {
  /** Locks that were held, released and taken again. */
  readonly rounds: number;
  /** Attempts on a held lock that were correctly refused. */
  readonly contentionChecks: number;
  /** Released locks that another client was able to take. */
  readonly releaseChecks: number;
  /**
   * The number of locks whose next holder read the previous holder's nonce, by at least one read
   * method.
   */
  readonly visibilityChecks: number;
  /** Masters that confirmed at the end that the tested files were not replaced. */
  readonly identityChecks: number;
}

export const NO_COUNTS: Counts = {
  rounds: 0,
  contentionChecks: 0,
  releaseChecks: 0,
  visibilityChecks: 0,
  identityChecks: 0,
};

/** The counts of a complete proof [P-43]. */
export const expectedCounts = (masters: number, holders: number): Counts => ({
  rounds: holders,
  contentionChecks: holders * (masters - 1),
  releaseChecks: holders,
  visibilityChecks: holders,
  identityChecks: masters,
});

/** The state of a proof after the phases that have passed so far. */
export interface ProofProgress {
  readonly topology: Topology;
  readonly locks: readonly ProofLock[];
  readonly counts: Counts;
  /** The read methods that returned current data under every lock. */
  readonly ways: readonly ReadMethod[];
  /** Nonce file of each representative, by rank. */
  readonly nonceFiles: ReadonlyMap<number, string>;
  /** The nonce that each holder wrote before its release, by rank. */
  readonly nonces: ReadonlyMap<number, string>;
}

export type Refusal = {
  readonly ok: false;
  readonly error: string;
  readonly failure: ProofFailure;
};
export type PhaseEvaluation<T> = ({ readonly ok: true } & T) | Refusal;

export const refuse = (error: string, failure: ProofFailure = OTHER_CAUSE): Refusal => ({
  ok: false,
  error: boundedText(error),
  failure,
});
const failureOfMaster = (
  rank: number,
  phase: string,
  error: string,
  cause: FailureCause,
): Refusal =>
  refuse(phaseFailure(rank, phase, error === '' ? 'no reason given' : error), {
    ...cause,
    origin: { rank, phase },
  });
const malformed = (rank: number): Refusal =>
  refuse(`malformed cluster exchange from master ${rank}`);

const isMembershipOf = (payload: unknown, rank: number): payload is PayloadMembership =>
  isPayloadMembership(payload) &&
  payload.rank === rank &&
  // Only a master that failed locally may lack a client identity.
  (payload.client !== '' || !payload.localProbeOk);

/**
 * Evaluates the membership phase. A local failure on any master ends the proof for all, in which
 * case the result lists the members that are known.
 */
export const evaluateMembership = (
  ranks: readonly number[],
  payloads: readonly unknown[],
  { generation, isWhole }: { readonly generation: Generation; readonly isWhole: boolean },
):
  | { readonly ok: true; readonly progress: ProofProgress }
  | (Refusal & { readonly members: readonly ProofMember[] }) => {
  if (payloads.length !== ranks.length) return { ...refuse(INCOMPLETE_RESPONSE), members: [] };
  const records: PayloadMembership[] = [];
  for (const [index, rank] of ranks.entries()) {
    const payload = payloads[index];
    if (!isMembershipOf(payload, rank)) return { ...malformed(rank), members: [] };
    records.push(payload);
  }
  const members = records.map(({ rank, client, synthetic }) => ({ rank, client, synthetic }));
  const failed = records.find(({ localProbeOk }) => !localProbeOk);
  if (failed !== undefined) {
    const { rank, localError, cause = { kind: 'other' } } = failed;
    return { ...failureOfMaster(rank, 'local probe', localError, cause), members };
  }
  const topology = topologyOf(members);
  const locks = locksOf(topology.representatives, generation, isWhole);
  const initialProgress = {
    counts: NO_COUNTS,
    ways: READ_METHODS,
    nonceFiles: new Map(),
    nonces: new Map(),
  };
  return { ok: true, progress: { topology, locks, ...initialProgress } };
};

const causeOf = ({ failureKind = 'other' }: PayloadPhase): FailureCause => ({ kind: failureKind });

/**
 * Evaluates a phase. A malformed message is reported first, then the lowest rank's failure.
 * Timeouts come last, so that a hung call on one master cannot hide a real lock failure on another.
 */
export const evaluatePhase = (
  progress: ProofProgress,
  phase: ProofPhase,
  payloads: readonly unknown[],
): PhaseEvaluation<{ readonly progress: ProofProgress }> => {
  const { topology, locks } = progress;
  if (payloads.length !== topology.members.length) return refuse(INCOMPLETE_RESPONSE);
  // In each phase, only certain masters announce a value in `nonce`, or report read methods in
  // `ways`. Their success messages must fill in that field, and all others must leave it empty.
  const announcingRanks = new Set(phase === 'prepare' ? topology.representatives : []);
  if (phase === 'released') for (const { holder } of locks) announcingRanks.add(holder);
  if (phase === RACE) for (const { rank } of topology.members) announcingRanks.add(rank);
  const readingRanks = new Set(
    phase === 'reacquired' ? locks.map(({ successor }) => successor) : [],
  );
  const messages: PayloadPhase[] = [];
  for (const [index, { rank }] of topology.members.entries()) {
    const message = payloads[index];
    if (!isPayloadPhase(message) || message.rank !== rank) return malformed(rank);
    if (new Set(message.ways).size !== message.ways.length) return malformed(rank);
    if ((message.nonce !== '') !== (message.ok && announcingRanks.has(rank)))
      return malformed(rank);
    if (message.ways.length > 0 !== (message.ok && readingRanks.has(rank))) return malformed(rank);
    messages.push(message);
  }
  const failures = messages.filter(({ ok }) => !ok);
  const failed = failures.find((message) => !isUnanswered(causeOf(message))) ?? failures[0];
  if (failed !== undefined)
    return failureOfMaster(failed.rank, phase, failed.error, causeOf(failed));
  return advance(progress, phase, messages);
};

/** The state after a phase that every master passed. */
const advance = (
  progress: ProofProgress,
  phase: ProofPhase,
  messages: readonly PayloadPhase[],
): PhaseEvaluation<{ readonly progress: ProofProgress }> => {
  const { counts, locks } = progress;
  const passWith = (change: Partial<ProofProgress>): { ok: true; progress: ProofProgress } => ({
    ok: true,
    progress: { ...progress, ...change },
  });
  const announced = new Map(
    messages.filter(({ nonce }) => nonce !== '').map(({ rank, nonce }) => [rank, nonce]),
  );
  switch (phase) {
    case 'prepare':
      return new Set(announced.values()).size === announced.size
        ? passWith({ nonceFiles: announced })
        : refuse('two masters announced the same nonce file');
    case RACE: {
      // In this phase, a message's `nonce` field holds the rank that its sender saw win the race.
      // All masters must have seen the same winner.
      const winners = new Set(announced.values()).size;
      return winners === 1
        ? passWith({})
        : refuse(`${NAME_WON_TWICE}: ${winners} masters won the race`);
    }
    case 'excluded': {
      // Each lock was tried by every master except its holder.
      const contentionChecks = locks.length * messages.length - locks.length;
      return passWith({ counts: { ...counts, contentionChecks } });
    }
    case 'released':
      return passWith({ nonces: announced });
    case 'reacquired': {
      const readerMessages = messages.filter((message) => message.ways.length > 0);
      const ways = READ_METHODS.filter((way) =>
        readerMessages.every((message) => message.ways.includes(way)),
      );
      if (ways.length === 0) return refuse('no way of reading was current under every lock');
      const { length } = readerMessages;
      const taken = { rounds: length, releaseChecks: length, visibilityChecks: length };
      return passWith({ ways, counts: { ...counts, ...taken } });
    }
    case 'namespace-identity-closed':
      return passWith({ counts: { ...counts, identityChecks: messages.length } });
    case 'open':
    case 'held':
    case 'attested':
      return passWith({});
  }
};

/**
 * Evaluates the last phase: all masters must report the same generation and transcript (the proof's
 * digest) [P-44].
 */
export const evaluateTranscripts = (
  topology: Topology,
  own: { readonly generation: Generation; readonly transcript: Hex256 },
  payloads: readonly unknown[],
): PhaseEvaluation<object> => {
  if (payloads.length !== topology.members.length) return refuse(INCOMPLETE_RESPONSE);
  const records: PayloadTranscript[] = [];
  for (const [index, { rank }] of topology.members.entries()) {
    const payload = payloads[index];
    if (!isPayloadTranscript(payload) || payload.rank !== rank) return malformed(rank);
    if (payload.ok !== (payload.transcript !== '')) return malformed(rank);
    records.push(payload);
  }
  const failed = records.find(({ ok }) => !ok);
  if (failed !== undefined)
    return failureOfMaster(failed.rank, TRANSCRIPT_COMMIT, failed.error, OTHER_CAUSE);
  const generation = own.generation.toString();
  const agreed = records.every(
    (record) => record.generation === generation && record.transcript === own.transcript,
  );
  return agreed ? { ok: true } : refuse('cluster qualification transcript mismatch');
};

/**
 * Counts the members that share a client with this master, and those that do not. Members with
 * injected identities (in tests) count as sharing one client, because they share a kernel.
 */
export const reachOf = (members: readonly ProofMember[], rank: number): Reach => {
  const own = members.find((member) => member.rank === rank);
  const isHere = (member: ProofMember): boolean =>
    member.client === own?.client || (member.synthetic && own?.synthetic === true);
  const here = members.filter(isHere).length;
  return { here, elsewhere: members.length - here };
};
