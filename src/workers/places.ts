/**
 * Places for each worker of the host: one for the command that runs, and, while commands are quick, some for
 * the next ones, which begin without a word from the master. All are workers to whoever gives out work.
 *
 * Guarantee: a worker that runs nothing has one free place, whatever commands take. What waits behind a
 * command that takes long after all is given back by the host.
 */

/** Commands for so long wait behind the one that runs: then master and host speak of many at a time. */
const AHEAD_MS = 25;
const PLACES_MAX = 16;

export class Places {
  private readonly size: number;
  /** Those that are not free. Worker w has the places w, w + size, w + 2 size … */
  private readonly used = new Map<number, 'offered' | 'taken'>();
  private averageMs = 1_000;

  constructor(size: number) {
    this.size = size;
  }

  workerOf(place: number): number {
    return ((place - 1) % this.size) + 1;
  }

  isOffered(place: number): boolean {
    return this.used.get(place) === 'offered';
  }

  take(place: number): void {
    this.used.set(place, 'taken');
  }

  leave(place: number, durationMs: number | null): void {
    this.used.delete(place);
    // Given back: the command before it takes long.
    if (durationMs === null) this.averageMs = Math.max(this.averageMs, 4 * AHEAD_MS);
    else this.averageMs += (durationMs - this.averageMs) / 8;
  }

  /** A place of this worker that may be given work now, and was not told to be. */
  offer(worker: number): number | null {
    const free: number[] = [];
    for (let place = worker; place <= PLACES_MAX * this.size; place += this.size)
      if (!this.used.has(place)) free.push(place);
    const [place] = free;
    const used = PLACES_MAX - free.length;
    if (place === undefined || used * this.averageMs >= AHEAD_MS) return null;
    this.used.set(place, 'offered');
    return place;
  }
}
