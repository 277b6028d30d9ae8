/** The kind of lock of one master, through all its views [P-104]. */
import type { Capability } from '../../base/ports/identity.ts';
import type { LockKind, LockOption } from '../../base/records/lock-kinds.ts';

export class LockChoice {
  /** What this master asks its peers for. It stays 'auto' until a proof has verified a kind. */
  wish: LockOption;
  /** The kind that this master's locks have now. */
  kind: LockKind;
  /** The kind for which the local probes ran at the start. */
  readonly probedFirst: LockKind;
  /** The results of the probes that passed later, for other kinds. */
  readonly probedLater = new Map<LockKind, Capability>();

  constructor(wish: LockOption) {
    this.wish = wish;
    this.kind = wish === 'auto' ? 'flock' : wish;
    this.probedFirst = this.kind;
  }

  /**
   * Adopts the kind of a clean proof. One client verifies nothing, so `auto` stays open until a
   * second client joins.
   */
  adopt(kind: LockKind, isVerified: boolean): void {
    this.kind = kind;
    if (isVerified || kind !== 'flock') this.wish = kind;
  }
}
