/**
 * Distinguishes wake-ups that need an iteration of the main loop from those caused only by RPC
 * traffic. The loop creates an instance just after reading the peers' registers (their state
 * files), and the instance compares later reads with that snapshot.
 */
import type { Wakeup } from '../../base/ports/wakeup.ts';
import type { Frame } from '../../base/records/record-kinds.ts';
import type { PeerRegister } from '../members/peers.ts';
import { differOnlyInCalls } from '../members/rules/register.ts';
import type { Partners } from '../rpc/index.ts';

/** The peers with which this master exchanges RPC messages, and a way to poll them. */
type RpcPartners = Pick<Partners, 'all' | 'changed' | 'calling' | 'read'>;

export class WakeupFilter {
  private readonly partners: RpcPartners;
  private readonly wakeup: Wakeup;
  /**
   * The count of wake-ups unrelated to RPC at the time of the snapshot. Undefined if `wakeup` does
   * not count them, in which case every wake-up needs an iteration.
   */
  private readonly wakeups: number | undefined;
  private readonly frames: ReadonlyMap<PeerRegister, Frame | null>;
  /**
   * The ranks that are making calls. A change needs an iteration, because root's main loop
   * publishes this list [P-305].
   */
  private readonly calling: string;

  constructor(partners: RpcPartners, wakeup: Wakeup) {
    this.partners = partners;
    this.wakeup = wakeup;
    this.wakeups = wakeup.otherWakeups?.();
    this.frames = new Map(partners.all.map((register) => [register, register.frame]));
    this.calling = partners.calling.join();
  }

  /**
   * Whether nothing but RPC traffic has changed since the snapshot. First rereads the registers for
   * which a change notification has arrived. The RPC layer may not have read them, because it does
   * so only while it is waiting for a message.
   */
  findsOnlyRpcTraffic(): boolean {
    const { partners, wakeups, frames } = this;
    if (wakeups === undefined || wakeups !== this.wakeup.otherWakeups?.()) return false;
    const { changed } = partners;
    if (changed.length > 0) partners.read(changed, (register) => register.poll());
    return (
      partners.all.every((each) => differOnlyInCalls(frames.get(each) ?? null, each.frame)) &&
      partners.calling.join() === this.calling
    );
  }
}
