/**
 * The ports of one simulated master. The type repeats `MasterPorts` structurally, because this
 * folder may not import the master. A test checks that the two match.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { CorpusPort } from '../../base/ports/corpus.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { IdentityPort } from '../../base/ports/identity.ts';
import type { JournalFiles } from '../../base/ports/journal.ts';
import type { LockPort, RootObserver } from '../../base/ports/locks.ts';
import type { Log } from '../../base/ports/log.ts';
import type { Random } from '../../base/ports/random.ts';
import type { Wakeup } from '../../base/ports/wakeup.ts';
import type { WorkerPool } from '../../base/ports/workers.ts';

/**
 * The files, locks, clock and workers of a simulated master. `runMaster` accepts them in place of
 * those of `openHost`.
 */
export interface SimulatedPorts {
  readonly incarnation: string;
  readonly directory: SharedDirectory;
  readonly locks: LockPort;
  readonly clock: Clock;
  readonly wakeup: Wakeup;
  readonly random: Random;
  readonly identity: IdentityPort;
  /** Whether a register can be reread without a request to a server. */
  readonly readsQuickly: () => boolean;
  readonly probes: () => Promise<string>;
  readonly roots: readonly RootObserver[];
  readonly workers: (epoch: string, incarnation: string) => WorkerPool;
  readonly corpus: (epoch: string) => CorpusPort;
  /** Opens the journal in a directory below the shared root. */
  readonly journalFiles: (path: string) => JournalFiles;
  readonly log: Log;
  readonly calls: {
    readonly clusterKey: Uint8Array | null;
    readonly journal: (epoch: string, endpoint: string) => JournalFiles;
    readonly outbox: (epoch: string, endpoint: string, peer: string) => JournalFiles;
  };
}

/** How a simulated process ended. */
export type MasterExit<T> =
  | { readonly kind: 'returned'; readonly value: T }
  | { readonly kind: 'threw'; readonly error: unknown }
  | { readonly kind: 'killed' };

/** A line that a simulated master has logged, with its virtual time. */
export interface SimulatedLogLine {
  readonly atMs: number;
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  readonly fields: Readonly<Record<string, unknown>>;
  readonly message: string;
}
