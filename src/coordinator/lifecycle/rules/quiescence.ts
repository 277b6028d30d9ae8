/**
 * Quiescence: a two-phase commit by which the masters agree that no work is left [P-60 to P-65].
 *
 * Root opens a ballot when every master reports that it is idle and all have the same ledger
 * positions (the highest transaction number in each shard). Each peer then freezes, that is, stops
 * writing transactions, and votes with the digest of its positions [P-69]. Root commits only if
 * every vote is "yes" and matches root's digest. This proves that no master has written beyond
 * those positions, and that each shard's owner has read up to them and found no unfinished item.
 * Any "no" aborts the ballot and unfreezes the masters. A commit is irreversible, so retracting a
 * vote afterwards is a fatal error.
 *
 * Nothing here depends on a directory listing: positions come from the masters' registers (their
 * state files) and from transactions. The functions are pure; the caller applies their effects.
 */
import { check } from '../../../base/errors/assert.ts';
import type { Frame } from '../../../base/records/record-kinds.ts';

/** Stored in root's register under the key `probe`. */
export type Ballot = NonNullable<Frame['probe']>;
/** A peer's answer to a ballot. It counts as "yes" if `idle` is true. */
export type Vote = NonNullable<Frame['vote']>;

/** This master's own state. */
export interface OwnState {
  /**
   * True if nothing is running or queued, all inputs have been added, and the shards that this
   * master owns have no unfinished item.
   */
  readonly idle: boolean;
  /** Digest of the highest known position in each shard. Equal digests mean equal transactions. */
  readonly ledger: string;
}

export interface PeerState extends OwnState {
  readonly rank: number;
  readonly vote: Vote | null;
}

/**
 * Root's state in the protocol:
 * - `open`: there is no ballot, and root is free to work.
 * - `preparing`: root is frozen and is collecting votes.
 * - `committing`: all votes were "yes", and root is waiting for the peers to confirm the commit.
 * - `done`: all peers have confirmed it.
 * - `conflict`: a peer retracted its vote after the commit. `text` is the error message.
 *
 * `token` identifies the ballot, and `ledger` is the digest of the positions being voted on.
 */
export type RootBallotState =
  | { readonly state: 'open' }
  | { readonly state: 'preparing'; readonly token: string; readonly ledger: string }
  | { readonly state: 'committing'; readonly token: string; readonly ledger: string }
  | { readonly state: 'done'; readonly token: string; readonly ledger: string }
  | { readonly state: 'conflict'; readonly text: string };

export interface RootStep {
  readonly gate: RootBallotState;
  /** The ballot to write to root's register; undefined leaves it unchanged. */
  readonly ballot?: Ballot;
  /** True to freeze this master and false to unfreeze it; undefined leaves it unchanged. */
  readonly freeze?: boolean;
}

/**
 * Advances root's state machine. `newToken` is 32 fresh random bytes, used to identify the ballot
 * if one is opened.
 */
export const stepRoot = (
  gate: RootBallotState,
  self: OwnState,
  peers: readonly PeerState[],
  newToken: string,
): RootStep => {
  switch (gate.state) {
    case 'open':
      return openBallot(gate, self, peers, newToken);
    case 'preparing':
      return countVotes(gate, self, peers);
    case 'committing':
      return countCommits(gate, peers);
    case 'done':
    case 'conflict':
      return { gate };
  }
};

const openBallot = (
  gate: RootBallotState,
  self: OwnState,
  peers: readonly PeerState[],
  token: string,
): RootStep => {
  const quiet = self.idle && peers.every((peer) => peer.idle && peer.ledger === self.ledger);
  if (!quiet) return { gate };
  return {
    gate: { state: 'preparing', token, ledger: self.ledger },
    ballot: { token, verdict: 'prepare' },
    freeze: true,
  };
};

const countVotes = (
  gate: Extract<RootBallotState, { state: 'preparing' }>,
  self: OwnState,
  peers: readonly PeerState[],
): RootStep => {
  const votes = peers.map((peer) => (peer.vote?.token === gate.token ? peer.vote : null));
  const refused = votes.some(
    (vote) => vote !== null && (!vote.idle || vote.ledger !== gate.ledger),
  );
  if (refused || !self.idle || self.ledger !== gate.ledger)
    return {
      gate: { state: 'open' },
      ballot: { token: gate.token, verdict: 'abort' },
      freeze: false,
    };
  if (votes.includes(null)) return { gate };
  return {
    gate: { ...gate, state: 'committing' },
    ballot: { token: gate.token, verdict: 'commit' },
  };
};

const countCommits = (
  gate: Extract<RootBallotState, { state: 'committing' }>,
  peers: readonly PeerState[],
): RootStep => {
  const retracted = peers.find(({ vote }) => vote?.token !== gate.token || !vote.idle);
  if (retracted !== undefined) {
    const text =
      `items may be unfinished: master ${retracted.rank} reported more work after all masters ` +
      'had agreed that the run was finished';
    return { gate: { state: 'conflict', text } };
  }
  if (!peers.every((peer) => peer.vote?.committed === true)) return { gate };
  return { gate: { ...gate, state: 'done' } };
};

/**
 * A peer's state in the protocol:
 * - `open`: the peer is free to work. `answered` is the token of the last ballot that it voted in,
 *   so that it does not vote twice.
 * - `prepared`: it has voted "yes" and is frozen.
 * - `committed`: it has confirmed root's commit.
 */
export type PeerBallotState =
  | { readonly state: 'open'; readonly answered: string }
  | { readonly state: 'prepared'; readonly token: string; readonly ledger: string }
  | { readonly state: 'committed'; readonly token: string; readonly ledger: string };

export const INITIAL_PEER_STATE: PeerBallotState = { state: 'open', answered: '' };

export interface PeerStep {
  readonly gate: PeerBallotState;
  /** The vote to write to the peer's register; undefined leaves it unchanged. */
  readonly vote?: Vote;
  /** See `RootStep.freeze`. */
  readonly freeze?: boolean;
}

/** Advances a peer's state machine, given the ballot in root's register. */
export const stepPeer = (
  gate: PeerBallotState,
  ballot: Ballot | null,
  self: OwnState,
): PeerStep => {
  if (ballot === null || gate.state === 'committed') return { gate };
  if (gate.state === 'prepared') return stepPrepared(gate, ballot, self);
  if (ballot.verdict !== 'prepare' || ballot.token === gate.answered) return { gate };
  const vote = { token: ballot.token, idle: self.idle, ledger: self.ledger, committed: false };
  if (!self.idle) return { gate: { state: 'open', answered: ballot.token }, vote };
  return {
    gate: { state: 'prepared', token: ballot.token, ledger: self.ledger },
    vote,
    freeze: true,
  };
};

const stepPrepared = (
  gate: Extract<PeerBallotState, { state: 'prepared' }>,
  ballot: Ballot,
  self: OwnState,
): PeerStep => {
  if (ballot.token !== gate.token) {
    // Root opened another ballot, and overwrote the abort of the previous one before this peer read
    // it.
    const thawed: PeerBallotState = { state: 'open', answered: gate.token };
    return { freeze: false, ...stepPeer(thawed, ballot, self) };
  }
  if (ballot.verdict === 'abort')
    return { gate: { state: 'open', answered: gate.token }, freeze: false };
  if (ballot.verdict === 'prepare') return { gate };
  check(
    self.ledger === gate.ledger,
    'a master must not write to the ledger after agreeing to finish',
  );
  return {
    gate: { ...gate, state: 'committed' },
    vote: { token: gate.token, idle: true, ledger: gate.ledger, committed: true },
  };
};
