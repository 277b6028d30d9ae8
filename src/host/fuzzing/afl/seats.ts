/**
 * Gives each master that runs fuzzers a seat: a number that names their directories. A master takes
 * the lowest free seat, so a later run resumes the same queues on whichever hosts it has. The lock
 * of `afl-fuzz` cannot do this, because NFS locks a directory on one host only.
 *
 * The claims of a seat are create-once files `SEAT.N`, of which the highest N counts. A claim is the
 * line `INCARNATION VIEW held`, or `INCARNATION VIEW free` once that master's fuzzers have ended.
 *
 * Guarantee: no two members of a view hold one seat.
 */
import { readFile } from 'node:fs/promises';
import { makeDirectoriesDurable } from '../../fs/durable.ts';
import { createOnceAt } from '../../fs/publish.ts';
import { asStoreError } from '../../../base/errors/errors.ts';
import { namesIn } from './names.ts';

export interface Seat {
  readonly number: number;
  readonly claim: number;
  /** The last holder has not freed the seat, so its fuzzers may still be ending. */
  readonly wasLost: boolean;
}

export interface SeatView {
  readonly view: number;
  readonly members: readonly { readonly incarnation: string }[];
}

const stateOf = (line: string, { view, members }: SeatView): 'free' | 'lost' | 'held' => {
  const [holder, since, state] = line.trim().split(' ');
  if (state === 'free') return 'free';
  const isMember = members.some(({ incarnation }) => incarnation === holder);
  // A claim from a later view may be that of a member whom this master does not know yet.
  return isMember || Number(since) >= view ? 'held' : 'lost';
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
      const seat = await this.#try(number, latest.get(number) ?? 0, view);
      if (seat !== null) return seat;
    }
    return null;
  }

  async #try(number: number, listed: number, view: SeatView): Promise<Seat | null> {
    const path = `${this.#directory}/${number}.${listed}`;
    let line: string | null = '- 0 free';
    if (listed > 0) line = await readFile(path, 'latin1').catch(asStoreError('read', path));
    // This master has made the claim, but was told of an error.
    if (line.startsWith(this.#incarnation) && line.endsWith('held\n'))
      return { number, claim: listed, wasLost: true };
    for (let claim = listed + 1; ; claim++) {
      const state = stateOf(line, view);
      if (state === 'held') return null;
      line = await this.#write(`${number}.${claim}`, view, 'held');
      if (line === null) return { number, claim, wasLost: state === 'lost' };
    }
  }

  async free({ number, claim }: Seat, view: SeatView): Promise<void> {
    await this.#write(`${number}.${claim + 1}`, view, 'free');
  }

  /** Returns the line of another master that has taken the name, or null. */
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
