/**
 * Assigns a seat to each master that runs fuzzers. A seat is a number from which the fuzzers'
 * directory names are derived. A master takes the lowest free seat, so a later run resumes the same
 * queues even on different hosts. The directory lock of `afl-fuzz` cannot be used for this, because
 * on NFS it is local to one host.
 *
 * A seat is claimed or freed by exclusively creating the file `SEAT.N` with the next sequence
 * number N. The file with the highest N gives the seat's current state. It contains
 * `INCARNATION VIEW held`, where the incarnation is the master's random ID, or
 * `INCARNATION VIEW free` once that master's fuzzers have exited.
 *
 * Guarantee: no two members of a view hold the same seat.
 */
import { readFile } from 'node:fs/promises';
import { makeDirectoriesDurable } from '../../fs/durable.ts';
import { createOnceAt } from '../../fs/publish.ts';
import { asStoreError } from '../../../base/errors/errors.ts';
import { namesIn } from './names.ts';

export interface Seat {
  readonly number: number;
  /** The sequence number N of the file `SEAT.N` with which this master claimed the seat. */
  readonly claim: number;
  /** True if the previous holder did not free the seat, so its fuzzers may still be running. */
  readonly wasLost: boolean;
}

export interface SeatView {
  /** The number of the view, which increases with each change of membership. */
  readonly view: number;
  readonly members: readonly { readonly incarnation: string }[];
}

const stateOf = (line: string, { view, members }: SeatView): 'free' | 'lost' | 'held' => {
  const [holder, claimedInView, state] = line.trim().split(' ');
  if (state === 'free') return 'free';
  const isMember = members.some(({ incarnation }) => incarnation === holder);
  // A claim from a later view counts as held, because it may belong to a member that this master
  // has not seen yet.
  return isMember || Number(claimedInView) >= view ? 'held' : 'lost';
};

export class Seats {
  readonly #directory: string;
  readonly #incarnation: string;

  constructor(directory: string, incarnation: string) {
    this.#directory = directory;
    this.#incarnation = incarnation;
  }

  /** Takes the lowest seat that no member holds. Null if there is none below `limit`. */
  async take(view: SeatView, limit = Infinity): Promise<Seat | null> {
    await makeDirectoriesDurable(this.#directory);
    const latest = new Map<number, number>();
    for (const name of await namesIn(this.#directory)) {
      const [, seat, claim] = /^(\d+)\.(\d+)$/.exec(name) ?? [];
      if (seat !== undefined)
        latest.set(Number(seat), Math.max(Number(claim), latest.get(Number(seat)) ?? 0));
    }
    for (let number = 0; number < limit; number++) {
      const seat = await this.#tryToClaim(number, latest.get(number) ?? 0, view);
      if (seat !== null) return seat;
    }
    return null;
  }

  /**
   * Claims seat `number`, or returns null if it is held. `lastListedClaim` is the highest sequence
   * number that the directory listing showed for the seat, or 0 if it showed none.
   */
  async #tryToClaim(number: number, lastListedClaim: number, view: SeatView): Promise<Seat | null> {
    const path = `${this.#directory}/${number}.${lastListedClaim}`;
    let line: string | null = '- 0 free';
    if (lastListedClaim > 0)
      line = await readFile(path, 'latin1').catch(asStoreError('read', path));
    // The claim is our own: an earlier attempt created it but reported an error.
    if (line.startsWith(this.#incarnation) && line.endsWith('held\n'))
      return { number, claim: lastListedClaim, wasLost: true };
    for (let claim = lastListedClaim + 1; ; claim++) {
      const state = stateOf(line, view);
      if (state === 'held') return null;
      line = await this.#write(`${number}.${claim}`, view, 'held');
      if (line === null) return { number, claim, wasLost: state === 'lost' };
    }
  }

  async free({ number, claim }: Seat, view: SeatView): Promise<void> {
    await this.#write(`${number}.${claim + 1}`, view, 'free');
  }

  /**
   * Creates a claim file. Returns null on success, or the existing content if another master
   * created it first.
   */
  async #write(name: string, { view }: SeatView, state: 'held' | 'free'): Promise<string | null> {
    const made = await createOnceAt({
      temporaryDirectory: this.#directory,
      temporaryPrefix: '.',
      target: `${this.#directory}/${name}`,
      bytes: Buffer.from(`${this.#incarnation} ${view} ${state}\n`),
    });
    return made.outcome === 'created' ? null : Buffer.from(made.bytes).toString('latin1');
  }
}
