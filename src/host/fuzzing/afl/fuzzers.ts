/**
 * Runs one master's share of the host's `afl-fuzz` instances. Their directories are named after the
 * master's seat, a number that it claims exclusively (seats.ts). The first fuzzer of seat 0 is the
 * main AFL++ instance, so a master moves to that seat when it becomes vacant.
 *
 * Guarantee: at most one live `afl-fuzz` uses a directory. A watchdog kills the fuzzers of a master
 * whose heartbeats stop, and the master that takes over the seat waits until that has happened. The
 * guarantee does not hold in the first seconds after a whole host resumes from suspension.
 */
import type { HybridContext } from '../../../base/ports/hybrid.ts';
import type { CoverageBuild, HybridOptions } from '../../../runner/findings/options.ts';
import { Fuzzer } from './fuzzer.ts';
import { explorerName, fuzzerName } from './names.ts';
import { Seats, type Seat, type SeatView } from './seats.ts';
import { KILL_MS, Watchdog } from '../watchdog.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { Scratch } from '../coverage/scratch.ts';

/**
 * A safety margin on top of the watchdog's timeouts, before the seat of a lost master is reused.
 */
const MARGIN_MS = 1_000;

export interface FuzzersOptions extends HybridOptions {
  readonly build: CoverageBuild;
  readonly memberTtlMs: number;
}

export interface HostsView extends SeatView {
  readonly members: readonly { readonly incarnation: string; readonly host: string }[];
}

/**
 * The number of fuzzers that the master with ID `ownIncarnation` runs. `fuzzers` is the number per
 * host. Masters that were started together on one host (`sharesHost`) divide it among them.
 */
export const shareOfFuzzers = (
  { fuzzers, sharesHost }: Pick<HybridOptions, 'fuzzers' | 'sharesHost'>,
  { members }: HostsView,
  ownIncarnation: string,
): number => {
  if (!sharesHost) return fuzzers;
  const host = members.find(({ incarnation }) => incarnation === ownIncarnation)?.host;
  const membersOnHost = members.filter((member) => member.host === host);
  const index = membersOnHost.findIndex(({ incarnation }) => incarnation === ownIncarnation);
  return (
    Math.floor(fuzzers / membersOnHost.length) + (index < fuzzers % membersOnHost.length ? 1 : 0)
  );
};

export class Fuzzers {
  readonly watchdog: Watchdog;
  readonly #options: FuzzersOptions;
  readonly #context: HybridContext;
  /** The exploration's own subdirectory of the AFL++ sync directory. */
  readonly #explorerDirectory: string;
  readonly #seats: Seats;
  readonly #scratch = new Scratch();
  readonly #running: Fuzzer[] = [];
  #seat: (Seat & { readonly usableAtMs: number }) | null = null;
  /** The view in which this master last tried to claim a seat. */
  #view: HostsView | null = null;

  constructor(options: FuzzersOptions, context: HybridContext) {
    this.#options = options;
    this.#context = context;
    this.#explorerDirectory = `${options.sync}/${explorerName(context.epoch)}`;
    this.#seats = new Seats(`${this.#explorerDirectory}/seats`, context.incarnation);
    this.watchdog = new Watchdog(options.memberTtlMs / 2);
  }

  /**
   * Starts or stops fuzzers to match this master's current share and seat. Calls must not overlap.
   */
  async adjust(view: HostsView, isStopping: () => boolean): Promise<void> {
    const { clock, incarnation, hasValidProof, isPaused } = this.#context;
    const share = shareOfFuzzers(this.#options, view, incarnation);
    if (view !== this.#view && hasValidProof()) {
      await (share === 0 ? this.#leaveSeat() : this.#takeSeat(view));
      this.#view = view;
    }
    const seat = this.#seat;
    const isUsable = seat !== null && clock.now() >= seat.usableAtMs;
    const count = isUsable && !isPaused() && !isStopping() ? share : 0;
    while (seat !== null && this.#running.length < count)
      this.#running.push(this.#start(seat.number, this.#running.length));
    await this.#shrinkTo(count);
  }

  async #takeSeat(view: HostsView): Promise<void> {
    if (this.#seat?.number === 0) return;
    // A master that already has a seat gives it up only for seat 0.
    const seat = await this.#seats.take(view, this.#seat === null ? Infinity : 1);
    if (seat === null) return;
    const waitMs = seat.wasLost ? this.#options.memberTtlMs / 2 + KILL_MS + MARGIN_MS : 0;
    const usableAtMs = this.#context.clock.now() + waitMs;
    await this.#leaveSeat();
    this.#seat = { ...seat, usableAtMs };
  }

  async #leaveSeat(): Promise<void> {
    await this.#shrinkTo(0);
    const seat = this.#seat;
    this.#seat = null;
    // If this master took the seat from a lost master whose fuzzers may still be running, do not
    // mark it as free: the next holder must also wait for those fuzzers to be killed.
    if (seat === null || this.#view === null || this.#context.clock.now() < seat.usableAtMs) return;
    // A failure is harmless: the next holder assumes that this master was lost, and waits before
    // using the seat.
    await this.#seats.free(seat, this.#view).catch(ignoreFailure);
  }

  #start(seat: number, index: number): Fuzzer {
    const { sync, build, fuzzerOptions: options } = this.#options;
    const name = fuzzerName(this.#context.epoch, seat, index);
    const directories = {
      seeds: `${this.#explorerDirectory}/queue`,
      scratch: `${this.#scratch.path}/${index}`,
    };
    const spec = { sync, name, isMain: seat === 0 && index === 0, build, options, ...directories };
    return new Fuzzer({ ...spec, watchdog: this.watchdog }, this.#context);
  }

  async #shrinkTo(count: number): Promise<void> {
    await Promise.all(this.#running.splice(count).map((fuzzer) => fuzzer.stop()));
  }

  async close(): Promise<void> {
    await this.#leaveSeat();
    await this.watchdog.close();
    await this.#scratch.remove();
  }
}
