/**
 * Repairs `--makes` paths that an evicted master's commands may have damaged [P-334]. For example:
 *
 * 1. During an outage, a command on this master hangs in open(O_TRUNC) of X, and is suspended.
 * 2. Another master takes over the item and writes X.
 * 3. The server becomes reachable again, and the delayed request truncates X.
 * 4. The suspended command is killed.
 *
 * No signal can cancel a request that the kernel has already sent. So the master remembers such
 * items, and reruns each after rejoining, unless the other attempt had already finished and its
 * paths are unchanged.
 */
import { DESPITE_QUIET } from '../../base/ports/log.ts';
import type { MasterPorts } from '../../base/ports/master.ts';
import { inputOf, type ItemInput } from '../../base/records/items/item-input.ts';
import type { AttemptResult } from '../../base/records/items/item.ts';
import { listFirstNames } from '../../base/strings/words.ts';
import { shellLine } from '../../base/template/expansion.ts';
import { visitFinishedItems } from '../ledger/finished-items.ts';
import type { Ledger } from '../ledger/ledger.ts';
import type { NewItem } from '../ledger/rules/requests.ts';

const POLL_MS = 2_000;
/**
 * Allows for clock skew between hosts, and for the delay between a command's exit and the recording
 * of its paths' sizes and mtimes.
 */
const MARGIN_MS = 5_000;

type Ports = Pick<MasterPorts, 'directory' | 'clock' | 'log' | 'outages' | 'versions'>;

/** An item whose output may have been damaged by a delayed write from a command on this master. */
interface Suspect {
  readonly input: NewItem;
  /** When this host reached the server again, in Unix milliseconds. */
  readonly reconnectedAt: number;
  /** The token of the other master's attempt, once the ledger has been read. */
  token: number | null;
}

const nameOf = ({ input }: Suspect): string => input.name ?? input.item.slice(0, 12);

export class LateWrites {
  private readonly ports: Ports;
  private readonly suspects = new Map<string, Suspect>();

  constructor(ports: Ports) {
    this.ports = ports;
  }

  get isPending(): boolean {
    return this.suspects.size > 0;
  }

  /** Remembers an item whose command was killed with a write possibly still in flight. */
  add(item: string, input: ItemInput): void {
    const { clock, outages } = this.ports;
    const reconnectedAt = clock.wall() - (outages?.sinceLastMs ?? Infinity);
    this.suspects.set(item, { input: { item, ...inputOf(input) }, reconnectedAt, token: null });
  }

  /**
   * Resolves when every item has been checked, which may mean waiting for another master's command,
   * or when `shouldStop` returns true. `ports` must belong to the rejoined master that owns
   * `ledger`.
   */
  async repair(
    ledger: Ledger,
    ports: Ports & Pick<MasterPorts, 'incarnation'>,
    shouldStop: () => boolean,
  ): Promise<void> {
    while (this.isPending && !shouldStop()) {
      const items = [...this.suspects.keys()];
      const isFirstRead = [...this.suspects.values()].some(({ token }) => token === null);
      await ledger.readShards(
        (shard) => isFirstRead || items.some((item) => shard.items.has(item)),
      );
      const intact = isFirstRead ? await this.findIntact(ledger, ports) : null;
      for (const [item, suspect] of this.suspects) {
        if (shouldStop()) return;
        if (
          intact?.has(item) === true ||
          (await this.rerunIfAffected(suspect, ledger, ports.incarnation))
        )
          this.suspects.delete(item);
      }
      if (this.isPending) await ports.clock.sleep(POLL_MS);
    }
  }

  /** Call this if the master exits before it has checked the items. */
  warnOfUnchecked(): void {
    if (!this.isPending) return;
    const names = [...this.suspects.values()].map(nameOf);
    const only = shellLine(names.map((name) => `--only=${name}`));
    this.ports.log.warn(
      DESPITE_QUIET,
      `a write delayed by the file system outage may have changed the output of ` +
        `${listFirstNames(names)}. To be safe, repeat the run with --rerun all ${only}`,
    );
  }

  /**
   * Reruns the item if the other master's attempt succeeded, because its output may be damaged.
   * Returns false if that attempt is still running, so the item must be checked again later.
   */
  private async rerunIfAffected(
    suspect: Suspect,
    ledger: Ledger,
    incarnation: string,
  ): Promise<boolean> {
    const state = ledger.item(suspect.input.item);
    if (state === null || state.owner === incarnation) return true;
    suspect.token ??= state.grants;
    // Any later attempt started after the killed command's last write, so it is unaffected.
    if (state.grants !== suspect.token) return true;
    if (state.phase === 'leased' || state.phase === 'committing') return false;
    if (state.phase !== 'done') return true;
    const text =
      `${nameOf(suspect)} will run again, because a write delayed by the file system outage ` +
      'may have changed its output';
    this.ports.log.warn(DESPITE_QUIET, text);
    await ledger.selector.repeat(suspect.input);
    return true;
  }

  /** Returns the suspects that are done, and whose output is known to be undamaged. */
  private async findIntact(ledger: Ledger, ports: Ports): Promise<Set<string>> {
    const intact = new Set<string>();
    await visitFinishedItems(
      ports,
      ledger.states(),
      async ({ ending: { item, result }, state }) => {
        const suspect = this.suspects.get(item);
        if (suspect && state?.phase === 'done' && (await this.isIntact(suspect, result)))
          intact.add(item);
      },
    );
    return intact;
  }

  private async isIntact({ reconnectedAt }: Suspect, result: AttemptResult): Promise<boolean> {
    const { startedAt = Infinity, durationMs, made = [] } = result;
    // The attempt must have ended before this host reconnected. Otherwise the sizes and mtimes of
    // its paths may have been recorded after the late write, and comparing them with the current
    // ones would not reveal the damage.
    if (startedAt + durationMs + MARGIN_MS > reconnectedAt) return false;
    for (const path of made)
      if ((await this.ports.versions?.faultOfMade(path)) !== null) return false;
    return true;
  }
}
