/**
 * Performs the I/O for quiescence (rules/quiescence.ts), the two-phase commit by which the masters
 * agree that no work is left. Root opens a ballot and its peers vote, each through its register
 * (its state file). While a ballot is open, a master is frozen: it writes no ledger transactions.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import {
  INITIAL_PEER_STATE,
  stepPeer,
  stepRoot,
  type PeerBallotState,
  type RootBallotState,
  type OwnState,
} from './rules/quiescence.ts';
import type { QuiescenceProof } from '../members/events.ts';
import type { ViewMembership } from '../members/membership.ts';

/** The job runner's state and controls that a ballot uses. */
export interface BallotWork {
  /** The highest known transaction number in each shard. */
  readonly positions: () => readonly number[];
  /** True if the member with this rank reports having read its shards up to `positions`. */
  readonly hasRead: (rank: number) => boolean;
  /** Digest of the positions. */
  readonly ledger: () => string;
  /** True if this master has no work left. */
  readonly idle: () => boolean;
  readonly setFrozen: (frozen: boolean) => void;
}

type QuiescenceContext = BallotWork & Pick<ViewMembership, 'rank' | 'own' | 'peers' | 'ports'>;

export class Quiescence {
  private readonly context: QuiescenceContext;
  /**
   * Root's state in the protocol. Like `peer`, it is `open` (open for work) while there is no
   * ballot.
   */
  private root: RootBallotState = { state: 'open' };
  private peer: PeerBallotState = INITIAL_PEER_STATE;

  constructor(context: QuiescenceContext) {
    this.context = context;
  }

  /**
   * True while this master is taking part in a ballot. No renewal may start and no input may be
   * added in that time.
   */
  get isInBallot(): boolean {
    return this.root.state !== 'open' || this.peer.state !== 'open';
  }

  /** Root only: aborts an uncommitted ballot because the job is stopping. */
  cancel(): void {
    if (this.root.state !== 'preparing') return;
    this.context.own.publish({ probe: { token: this.root.token, verdict: 'abort' } });
    this.root = { state: 'open' };
    this.context.setFrozen(false);
  }

  /** Discards the ballot of a view that has ended [P-176]. */
  release(): void {
    if (!this.isInBallot) return;
    this.root = { state: 'open' };
    this.peer = INITIAL_PEER_STATE;
    this.context.setFrozen(false);
  }

  /**
   * Advances the ballot. Returns the record of the agreement once all masters have committed, and
   * null until then. Throws E_CONTROL if a master retracts its vote.
   */
  step(): QuiescenceProof | null {
    const idle = this.context.idle();
    // Fast path: a busy master with no ballot to answer has nothing to do. Root publishes its
    // ballot in the `probe` field.
    const hasRootBallot = this.context.rank !== 0 && this.context.peers.frame(0)?.probe !== null;
    if (!idle && !this.isInBallot && !hasRootBallot) return null;
    const self: OwnState = { idle, ledger: this.context.ledger() };
    return this.context.rank === 0 ? this.stepAsRoot(self) : this.stepAsPeer(self);
  }

  /** Steps until the state stops changing, so that a root without peers finishes in one call. */
  private stepAsRoot(self: OwnState): QuiescenceProof | null {
    const { own, peers, ports } = this.context;
    // A peer's reported state is only a hint that a ballot may succeed; its vote decides.
    const peerStates = peers.ranks.map((rank) => ({
      rank,
      idle: peers.frame(rank)?.work?.idle ?? false,
      ledger: this.context.hasRead(rank) ? self.ledger : '',
      vote: peers.frame(rank)?.vote ?? null,
    }));
    let before: RootBallotState['state'];
    do {
      before = this.root.state;
      const step = stepRoot(this.root, self, peerStates, ports.random.hex(32));
      this.root = step.gate;
      if (step.freeze !== undefined) this.context.setFrozen(step.freeze);
      if (step.ballot !== undefined) own.publish({ probe: step.ballot });
      if (step.gate.state === 'conflict') throw new FlockstepError('E_CONTROL', step.gate.text);
      if (step.gate.state === 'done') return this.buildProof(step.gate);
    } while (this.root.state !== before && this.root.state !== 'open');
    return null;
  }

  private stepAsPeer(self: OwnState): QuiescenceProof | null {
    const { own, peers } = this.context;
    const step = stepPeer(this.peer, peers.frame(0)?.probe ?? null, self);
    this.peer = step.gate;
    if (step.freeze !== undefined) this.context.setFrozen(step.freeze);
    if (step.vote !== undefined) own.publish({ vote: step.vote });
    return step.gate.state === 'committed' ? this.buildProof(step.gate) : null;
  }

  private buildProof(gate: { token: string; ledger: string }): QuiescenceProof {
    return {
      token: gate.token,
      ledger: gate.ledger,
      positions: [...this.context.positions()],
      votes: this.context.peers.ranks.length + 1,
    };
  }
}
