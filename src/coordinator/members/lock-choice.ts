/** Tracks the lock type that a master uses, across all its views [P-104]. */
import type { Capability } from '../../base/ports/identity.ts';
import type { LockKind, LockOption } from '../../base/records/lock-kinds.ts';

export class LockChoice {
  /**
   * The lock type that this master proposes to its peers. It stays 'auto' until a proof has
   * verified a type.
   */
  preference: LockOption;
  /** The lock type currently in use. */
  kind: LockKind;
  /**
   * The lock type that was probed at startup. A probe is a local test that the file system supports
   * the type.
   */
  readonly probedFirst: LockKind;
  /** The results of successful later probes of other lock types. */
  readonly probedLater = new Map<LockKind, Capability>();

  constructor(preference: LockOption) {
    this.preference = preference;
    this.kind = preference === 'auto' ? 'flock' : preference;
    this.probedFirst = this.kind;
  }

  /**
   * Adopts the lock type of a successful proof. A flock proof on a single client verifies nothing,
   * so in that case an 'auto' preference is kept until a second client joins.
   */
  adopt(kind: LockKind, isVerified: boolean): void {
    this.kind = kind;
    if (isVerified || kind !== 'flock') this.preference = kind;
  }
}
