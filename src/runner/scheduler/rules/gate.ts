/**
 * The gate: a pure state machine that decides when a master may claim items, start commands and
 * write to the ledger. Its state consists of a phase, a set of holds (reasons to suspend work), and
 * whether a claim is in flight.
 *
 * - Running without a hold: the master may claim, start and write.
 * - Draining (shutting down), or under a `requests`, `rejoining` or `user` hold: it may only write.
 * - Under a `view` or `ballot` hold: it may do none of these.
 *
 * Running commands continue in every state. Guarantee: draining is irreversible, each hold is
 * lifted only by its own event, and at most one claim is in flight.
 */
import { check } from '../../../base/errors/assert.ts';
import { merged } from '../../../base/errors/merged.ts';

export type Hold =
  /** The ledger has not been read, or this master may have been evicted from its view. */
  | 'view'
  /** This master has declared itself idle in a vote on ending the job. */
  | 'ballot'
  /** The request log may contain requests that this master has not yet acted on. */
  | 'requests'
  /** This master has rejoined, and has yet to take back the leases of its suspended commands. */
  | 'rejoining'
  /** A user has paused the job. */
  | 'user';

export interface Gate {
  readonly phase: 'running' | 'draining';
  readonly holds: ReadonlySet<Hold>;
  readonly claim: 'none' | 'in-flight';
  /**
   * Normally `shared`: the master may hold several leases at once. It is `alone` after claiming an
   * item whose previous masters repeatedly died while holding it. This master then takes no other
   * lease, so that another crash can be attributed to the item.
   */
  readonly leases: 'shared' | 'alone';
}

export type GateEvent =
  | { readonly kind: 'hold' | 'lift'; readonly hold: Hold }
  | { readonly kind: 'drain' }
  | { readonly kind: 'claim-began'; readonly leases: Gate['leases'] }
  | { readonly kind: 'claim-ended' };

export const CLOSED_GATE: Gate = {
  phase: 'running',
  holds: new Set(['view']),
  claim: 'none',
  leases: 'shared',
};

export const isDraining = ({ phase }: Gate): boolean => phase === 'draining';

export const isClaiming = ({ claim }: Gate): boolean => claim === 'in-flight';

/**
 * Whether new ledger changes may start. Attempts already in progress need not check this, because
 * the ledger itself queues their changes.
 */
export const mayWrite = ({ holds }: Gate): boolean => !holds.has('view') && !holds.has('ballot');

/** Whether the master may accept new items and leases, or hand leases over to other masters. */
export const mayTakeWork = (gate: Gate): boolean => mayWrite(gate) && !isDraining(gate);

export const mayStart = (gate: Gate): boolean => !isDraining(gate) && gate.holds.size === 0;

/** `inProgress` counts the leases that the master holds, and its unfinished operations. */
export const mayClaim = (gate: Gate, inProgress: number): boolean =>
  mayStart(gate) && !isClaiming(gate) && (gate.leases === 'shared' || inProgress === 0);

export const stepGate = (gate: Gate, event: GateEvent): Gate => {
  switch (event.kind) {
    case 'hold':
      return merged(gate, { holds: new Set([...gate.holds, event.hold]) });
    case 'lift':
      return merged(gate, {
        holds: new Set([...gate.holds].filter((hold) => hold !== event.hold)),
      });
    case 'drain':
      return merged(gate, { phase: 'draining' });
    case 'claim-began':
      check(mayClaim(gate, 0), 'a claim begins only while the gate allows it');
      return merged(gate, { claim: 'in-flight', leases: event.leases });
    case 'claim-ended':
      check(isClaiming(gate), 'only a claim in flight ends');
      return merged(gate, { claim: 'none' });
  }
};
