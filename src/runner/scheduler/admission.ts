/**
 * Admits items according to their individual CPU, memory and GPU requirements [P-168].
 *
 * A master claims items in order, skipping any that exceed its total capacity. It stops at the
 * first item that must wait for running commands to free resources. Smaller items do not overtake
 * that item, so it cannot starve. It also stays unclaimed, so any master that has room sooner can
 * take it.
 *
 * An item that is too large for every member stays pending while other commands run, because a
 * larger host may still join. After that, it fails.
 */
import type { ClaimLimits } from '../ledger/claims.ts';
import { loadOf, takeDevices } from './rules/device-shares.ts';
import type { ItemState, Lease, Parameters } from '../../base/records/items/item.ts';
import {
  NO_RESOURCES,
  RESOURCES,
  fitsCapacity,
  largestOf,
  raisedNeeds,
  subtractResources,
  type ItemNeeds,
  type Needs,
  type Resources,
} from '../../base/records/items/needs.ts';
import { plural, sizeText } from '../../base/strings/words.ts';
import type { AttemptOutcome } from './attempt-outcome.ts';
import type { WorkContext } from './context.ts';

type Item = Pick<Lease, 'parameters' | 'exhausted'>;

const NO_VALUES: Parameters = [];

/**
 * How long a master with no free resources waits before checking again, unless a command finishes
 * first.
 */
const NO_ROOM_MS = 1_000;
/** How often to search for items that are too large for every member. */
const SEARCH_MS = 250;
/** The maximum number of oversized items that are claimed and failed in one batch. */
const FAIL_BATCH_SIZE = 256;

const amountsText = (amounts: Resources, shown: readonly (keyof Resources)[]): string => {
  const texts = {
    cpus: plural(amounts.cpus, 'processor'),
    memoryBytes: `${sizeText(amounts.memoryBytes)} of memory`,
    gpus: plural(amounts.gpus, 'device'),
  };
  return shown.map((resource) => texts[resource]).join(' and ');
};

export class ResourceAdmission implements ClaimLimits {
  readonly capacity: Resources;
  private readonly context: Pick<WorkContext, 'clock' | 'ledger' | 'warn' | 'stop'>;
  private readonly readNeeds: ItemNeeds['of'];
  private readonly needsCache = new WeakMap<Parameters, Needs>();
  /** The leases whose commands are starting or running, with the indexes of their GPUs. */
  private readonly admitted = new Map<Lease, readonly number[]>();
  /** The load on each GPU. A total would not show whether a whole GPU is free. */
  private readonly loads: number[];
  /**
   * The most that running commands may use: `capacity`, with only this master's share of the CPUs.
   */
  private readonly share: Resources;
  /** The part of `share` that is free. */
  private room: Resources;
  private fullUntilMs = Number.NEGATIVE_INFINITY;
  private searchedAtMs = Number.NEGATIVE_INFINITY;
  /** The largest capacities of all members seen so far, including those that have left. */
  private seenCapacities: readonly Resources[];
  private hasWarned = false;

  constructor(
    context: ResourceAdmission['context'],
    { of: read, capacity = NO_RESOURCES, cpuShare = capacity.cpus }: ItemNeeds,
  ) {
    this.context = context;
    this.readNeeds = read;
    this.capacity = capacity;
    this.share = { ...capacity, cpus: cpuShare };
    this.room = this.share;
    this.loads = Array.from({ length: capacity.gpus }, () => 0);
    this.seenCapacities = [capacity];
  }

  /**
   * An item with an invalid resource value needs no resources, because it fails without running a
   * command.
   */
  needsOf({ parameters = NO_VALUES, exhausted }: Item): Resources {
    let needs = this.needsCache.get(parameters);
    if (needs === undefined) {
      const found = this.readNeeds(parameters);
      needs = 'refusal' in found ? NO_RESOURCES : found;
      this.needsCache.set(parameters, needs);
    }
    return raisedNeeds(needs, exhausted?.memory);
  }

  /**
   * The CPUs and memory to deduct for an item. CPUs are capped at this master's share of the host,
   * and GPUs are tracked separately in `loads`.
   */
  private chargeOf(item: Item): Resources {
    const needs = this.needsOf(item);
    return { ...needs, cpus: Math.min(needs.cpus, this.share.cpus), gpus: 0 };
  }

  /** The members' capacities. Null until all have reported, or if any has unlimited capacity. */
  private get capacities(): readonly Resources[] | null {
    const { owners } = this.context.ledger;
    return owners.masters === 1 ? [this.capacity] : (owners.viewReport?.capacities ?? null);
  }

  /** True if the item fits none of these capacities. False if they are unknown. */
  private exceeds(item: Item, capacities: readonly Resources[] | null): boolean {
    const needs = this.needsOf(item);
    return capacities?.every((capacity) => !fitsCapacity(needs, capacity)) ?? false;
  }

  /** Whether the item would fit this master if no other command were running. */
  canHold(item: ItemState, key: string): boolean {
    if (fitsCapacity(this.needsOf(item), this.capacity)) return true;
    const { ledger, warn } = this.context;
    // Each shard is assigned to one master. Warn only if the item's shard is assigned to this one,
    // so that not every master prints the same warning.
    if (!this.hasWarned && this.exceeds(item, this.capacities) && ledger.owners.ownsItem(key)) {
      this.hasWarned = true;
      const { needed, offered } = this.shortfallOf(item);
      const demand =
        item.exhausted?.memory === undefined
          ? `needs ${needed}`
          : `ran out of memory. With the next --memory-per-item value, it needs ${needed}`;
      warn?.(
        `${item.name} ${demand}, but the hosts offer at most ${offered}. ` +
          'The item will fail unless a larger host joins',
      );
    }
    return false;
  }

  /** True if the item fits no current member, nor any that has left. */
  isTooLarge(item: ItemState): boolean {
    return this.exceeds(item, this.capacities) && this.exceeds(item, this.seenCapacities);
  }

  /** Describes what the item needs and what the members offer, for the resources that they lack. */
  private shortfallOf(item: Item): { needed: string; offered: string } {
    const needs = this.needsOf(item);
    const capacities = this.capacities ?? [this.capacity];
    const lacking = RESOURCES.filter((key) => capacities.some((each) => each[key] < needs[key]));
    const offers = capacities.map((each) => amountsText(each, lacking));
    return { needed: amountsText(needs, lacking), offered: [...new Set(offers)].join(', or ') };
  }

  private describeTooLarge(item: Item): string {
    const { needed, offered } = this.shortfallOf(item);
    return (
      (item.exhausted?.memory === undefined ? '' : 'ran out of memory, and now ') +
      `fits no host: it needs ${needed}, and a master has at most ${offered}`
    );
  }

  /**
   * Returns a predicate with which one claim tests whether each further item fits. It deducts the
   * items that it accepts from a copy of the free resources; `admit` makes the actual reservation.
   */
  newBudget(): (item: ItemState) => boolean {
    let { room } = this;
    const loads = [...this.loads];
    return (item) => {
      const needs = this.chargeOf(item);
      const hasRoom =
        fitsCapacity(needs, room) && takeDevices(loads, this.needsOf(item).gpus) !== null;
      if (hasRoom) room = subtractResources(room, needs);
      else this.fullUntilMs = this.context.clock.now() + NO_ROOM_MS;
      return hasRoom;
    };
  }

  /** True while the next item is known not to fit until running commands free their resources. */
  get isFull(): boolean {
    return this.admitted.size > 0 && this.context.clock.now() < this.fullUntilMs;
  }

  /**
   * Reserves resources for a lease. Returns false if they are unavailable. Claims are limited to
   * items that fit, but a concurrent ledger request can cause a claim to return different items
   * than expected.
   */
  admit(lease: Lease): boolean {
    const needs = this.chargeOf(lease);
    const devices = fitsCapacity(needs, this.room)
      ? takeDevices(this.loads, this.needsOf(lease).gpus)
      : null;
    if (devices === null) {
      // Pause claiming. Otherwise the next claim could take the same item again as soon as this
      // lease is released.
      this.fullUntilMs = this.context.clock.now() + NO_ROOM_MS;
      return false;
    }
    this.room = subtractResources(this.room, needs);
    this.admitted.set(lease, devices);
    return true;
  }

  /** Reserves the resources of a command that was started before this master rejoined. */
  readmit(lease: Lease, devices: readonly number[]): void {
    for (const position of devices)
      this.loads[position] = (this.loads[position] ?? 0) + loadOf(this.needsOf(lease).gpus);
    this.room = subtractResources(this.room, this.chargeOf(lease));
    this.admitted.set(lease, devices);
  }

  devicesOf(lease: Lease): readonly number[] {
    return this.admitted.get(lease) ?? [];
  }

  /** Frees the resources that `admit` reserved for a lease. */
  freeResources(lease: Lease): void {
    for (const position of this.devicesOf(lease))
      this.loads[position] = (this.loads[position] ?? 0) - loadOf(this.needsOf(lease).gpus);
    if (!this.admitted.delete(lease)) return;
    this.room = [...this.admitted.keys()].reduce(
      (room, each) => subtractResources(room, this.chargeOf(each)),
      this.share,
    );
    this.fullUntilMs = Number.NEGATIVE_INFINITY;
  }

  /** Records the members' capacities, in order to detect later that a large host has left. */
  recordCapacities(): void {
    this.seenCapacities = largestOf([...this.seenCapacities, ...(this.capacities ?? [])]);
  }

  /**
   * Call this when the master has no work. Returns true if items must be failed as too large. If
   * the remaining items fit only a host that has left, it stops the job instead, because the next
   * run may have that host again.
   */
  hasItemsToFail(): boolean {
    const { clock, ledger, warn, stop } = this.context;
    const { pending, leased } = ledger.counts();
    if (pending === 0 || leased > 0 || clock.now() - this.searchedAtMs < SEARCH_MS) return false;
    this.searchedAtMs = clock.now();
    const { capacities } = this;
    let strandedCount = 0;
    for (const item of this.pendingItems()) {
      if (!this.exceeds(item, capacities)) return false;
      if (!this.isTooLarge(item)) strandedCount += 1;
    }
    if (strandedCount < pending) return true;
    warn?.(
      `the run is stopping, because no remaining host has enough CPUs, GPUs or memory for the ` +
        `last ${plural(strandedCount, 'item')}; resume the job on a larger host`,
    );
    stop();
    return false;
  }

  /** True if every pending item is too large for all the hosts seen so far. */
  areAllTooLarge(): boolean {
    let count = 0;
    for (const item of this.pendingItems()) {
      if (!this.isTooLarge(item)) return false;
      count += 1;
    }
    return count >= this.context.ledger.counts().pending;
  }

  /**
   * Skips the shards that their owners report as empty, because this master may not have read them.
   */
  private *pendingItems(): Generator<ItemState> {
    const { owners } = this.context.ledger;
    for (const log of owners.inOrder) {
      if (owners.hintOf(log)?.hasPending === false) continue;
      for (const key of log.state.pending) yield log.state.items.get(key) as ItemState;
    }
  }

  async failTooLarge(outcome: Pick<AttemptOutcome, 'fail'>): Promise<void> {
    const leases = await this.context.ledger.claim(FAIL_BATCH_SIZE, 'too-large');
    if (leases.length > 0) this.searchedAtMs = Number.NEGATIVE_INFINITY;
    await Promise.all(
      leases.map((lease) => outcome.fail(lease, this.describeTooLarge(lease), { final: true })),
    );
  }
}
