/**
 * The fuzzers of one master: as many as its share of the host's, in the directories of its seat. The
 * first fuzzer of seat 0 is the campaign's main, so a master moves there when that seat is vacant.
 *
 * Guarantee: a directory has one live `afl-fuzz`. The watchdog ends the fuzzers of a silent master,
 * and the master that takes its seat waits until that has happened. Not guaranteed: anything in
 * the first seconds after a whole host wakes from suspension.
 */
import type { HybridContext } from '../../../base/ports/hybrid.ts';
import type { CoverageBuild, HybridOptions } from '../../../base/records/exploration/options.ts';
import { Fuzzer } from './fuzzer.ts';
import { explorerName, fuzzerName } from './names.ts';
import { Seats, type Seat, type SeatView } from './seats.ts';
import { KILL_MS, Watchdog } from '../watchdog.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { Scratch } from '../coverage/scratch.ts';

/** Added to the watchdog's times before a lost seat is used. */
const MARGIN_MS = 1_000;

export interface FuzzersOptions extends HybridOptions {
  readonly build: CoverageBuild;
  readonly memberTtlMs: number;
}

export interface HostsView extends SeatView {
  readonly members: readonly { readonly incarnation: string; readonly host: string }[];
}

/** Masters that were started together on a host divide its fuzzers. */
export const shareOfFuzzers = (
  { fuzzers, sharesHost }: Pick<HybridOptions, 'fuzzers' | 'sharesHost'>,
  { members }: HostsView,
  own: string,
): number => {
  if (!sharesHost) return fuzzers;
  const host = members.find(({ incarnation }) => incarnation === own)?.host;
  const here = members.filter((member) => member.host === host);
  const index = here.findIndex(({ incarnation }) => incarnation === own);
  return Math.floor(fuzzers / here.length) + (index < fuzzers % here.length ? 1 : 0);
};

export class Fuzzers {
  readonly watchdog: Watchdog;
  readonly #options: FuzzersOptions;
  readonly #context: HybridContext;
  readonly #home: string;
  readonly #seats: Seats;
  readonly #scratch = new Scratch();
  readonly #running: Fuzzer[] = [];
  #seat: (Seat & { readonly usableAtMs: number }) | null = null;
  /** The view in which this master has last looked for a seat. */
  #view: HostsView | null = null;

  constructor(options: FuzzersOptions, context: HybridContext) {
    this.#options = options;
    this.#context = context;
    this.#home = `${options.sync}/${explorerName(context.epoch)}`;
    this.#seats = new Seats(`${this.#home}/seats`, context.incarnation);
    this.watchdog = new Watchdog(options.memberTtlMs / 2);
  }

  /** Starts and stops fuzzers until the right ones run. Calls must not overlap. */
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
    await this.#keep(count);
  }

  async #takeSeat(view: HostsView): Promise<void> {
    if (this.#seat?.number === 0) return;
    const seat = await this.#seats.take(view, this.#seat === null ? Infinity : 1);
    if (seat === null) return;
    const waitMs = seat.wasLost ? this.#options.memberTtlMs / 2 + KILL_MS + MARGIN_MS : 0;
    const usableAtMs = this.#context.clock.now() + waitMs;
    await this.#leaveSeat();
    this.#seat = { ...seat, usableAtMs };
  }

  async #leaveSeat(): Promise<void> {
    await this.#keep(0);
    const seat = this.#seat;
    this.#seat = null;
    // The next master must also wait for the fuzzers of a lost holder.
    if (seat === null || this.#view === null || this.#context.clock.now() < seat.usableAtMs) return;
    // A seat that is not freed costs its next holder only that wait.
    await this.#seats.free(seat, this.#view).catch(ignoreFailure);
  }

  #start(seat: number, index: number): Fuzzer {
    const { sync, build, fuzzerOptions: options } = this.#options;
    const name = fuzzerName(this.#context.epoch, seat, index);
    const places = { seeds: `${this.#home}/queue`, scratch: `${this.#scratch.path}/${index}` };
    const spec = { sync, name, isMain: seat === 0 && index === 0, build, options, ...places };
    return new Fuzzer({ ...spec, watchdog: this.watchdog }, this.#context);
  }

  async #keep(count: number): Promise<void> {
    await Promise.all(this.#running.splice(count).map((fuzzer) => fuzzer.stop()));
  }

  async close(): Promise<void> {
    await this.#leaveSeat();
    await this.watchdog.close();
    await this.#scratch.remove();
  }
}
