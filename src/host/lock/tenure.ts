/** The renames of a holder and its keeper. Each follows the name when another process changes it. */
import type { LockDirectory } from './directory.ts';
import { isSystemError, type Loss } from './failures.ts';
import { pause } from './pause.ts';
import type { Held, State } from './rules/names.ts';
import { explainMiss, heartbeat, heartbeatMs, isHeldBy } from './rules/protocol.ts';

/** `retry` means that the file system gave no usable answer. */
type Outcome = 'done' | 'retry' | 'released' | 'deleted' | 'taken';

const RENAMES_MAX = 10;
const RETRY_MS_MAX = 250;

export class Tenure {
  readonly directory: LockDirectory;
  /** The latest name that this process knows. */
  held: Held;

  constructor(directory: LockDirectory, held: Held) {
    this.directory = directory;
    this.held = held;
  }

  beat(): Promise<Outcome> {
    return this.advance(heartbeat);
  }

  /** Frees the lock, and retries through errors for one TTL. Null if it was held until now. */
  async end(free: (held: Held) => State): Promise<Loss | null> {
    const { ttlMs } = this.held.holder;
    const retryMs = Math.min(RETRY_MS_MAX, heartbeatMs(ttlMs));
    for (let waitedMs = 0; waitedMs < ttlMs; waitedMs += retryMs) {
      const outcome = await this.advance(free);
      if (outcome === 'done' || outcome === 'released') return null;
      if (outcome !== 'retry') return outcome;
      await pause(retryMs);
    }
    return 'unconfirmed';
  }

  /** Makes one transition, without retrying through errors. */
  async advance(step: (held: Held) => State): Promise<Outcome> {
    try {
      return await this.rename(step);
    } catch (error) {
      if (isSystemError(error)) return 'retry';
      throw error;
    }
  }

  private async rename(step: (held: Held) => State): Promise<Outcome> {
    let isRefreshed = false;
    for (let count = 0; count < RENAMES_MAX; count += 1) {
      const next = step(this.held);
      if (await this.directory.swap(this.held, next)) {
        if (next.kind === 'held') this.held = next;
        return 'done';
      }
      const found = await this.directory.list();
      const listed = 'token' in found ? found : null;
      const miss = explainMiss(this.held, listed);
      if (miss === 'renamed') this.held = listed as Held;
      else if (miss !== 'stale') return miss;
      else if (!isRefreshed) await this.directory.refresh();
      // The listing is current, so the directory was replaced or rolled back.
      else if (!isHeldBy(listed, this.held.holder)) return 'taken';
      else this.held = listed as Held;
      isRefreshed = miss === 'stale';
    }
    return 'retry';
  }
}
