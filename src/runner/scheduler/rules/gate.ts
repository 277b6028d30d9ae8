/**
 * Says when a master may claim items, start commands and write to the ledger, as a pure state
 * machine. The state is a phase, a set of holds and the state of the claim.
 *
 *                      claim   start   write
 *   running, no hold   yes     yes     yes
 *   draining           no      no      yes
 *   hold `view`        no      no      no
 *   hold `ballot`      no      no      no
 *   hold `requests`    no      no      yes
 *   hold `user`        no      no      yes
 *
 * Running commands continue in every state. Guarantee: draining never ends, each hold is lifted only
 * by its own event, and at most one claim is in flight.
 */
import { check } from '../../../base/errors/assert.ts';
import { merged } from '../../../base/errors/merged.ts';

export type Hold =
  /** The ledger has not been read, or this master may have been evicted from its view. */
  | 'view'
  /** This master has voted that it is idle, in a quiescence ballot. */
  | 'ballot'
  /** Stored requests may exist that this master has not followed. */
  | 'requests'
  /** A user has paused the job. */
  | 'user';

export interface Gate {
  readonly phase: 'running' | 'draining';
  readonly holds: ReadonlySet<Hold>;
  readonly claim: 'none' | 'in-flight';
  /**
   * `alone` after the claim of an item that was lost repeatedly with its masters. The master then
   * takes no other lease, so another death can be blamed on this item.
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

/** Whether new changes of the ledger may begin. Those of attempts in progress wait in the ledger. */
export const mayWrite = ({ holds }: Gate): boolean => !holds.has('view') && !holds.has('ballot');

/** Whether new items and leases are accepted or exchanged. */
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
