/** Describes each kind of collective, so that no other code needs to know the kinds by name. */

export type CollectiveKind =
  'barrier' | 'exchange' | 'allreduce' | 'broadcast' | 'scatter' | 'gather';

interface CollectiveTraits {
  /** Who receives which values. Every flow but `all-to-all` has a root. */
  readonly flow: 'all-to-all' | 'to-root' | 'from-root' | 'shares-from-root';
  /** `reduced` values come with the digest of a reducer, and `optional` ones are usually absent. */
  readonly values: 'plain' | 'reduced' | 'optional';
}

const COLLECTIVES: Readonly<Record<CollectiveKind, CollectiveTraits>> = {
  barrier: { flow: 'all-to-all', values: 'optional' },
  exchange: { flow: 'all-to-all', values: 'plain' },
  allreduce: { flow: 'all-to-all', values: 'reduced' },
  broadcast: { flow: 'from-root', values: 'plain' },
  scatter: { flow: 'shares-from-root', values: 'plain' },
  gather: { flow: 'to-root', values: 'plain' },
};

/** A program may give an exchange a kind of its own, which all members must then use. */
export const traitsOf = (kind: string): CollectiveTraits =>
  COLLECTIVES[Object.hasOwn(COLLECTIVES, kind) ? (kind as CollectiveKind) : 'exchange'];
