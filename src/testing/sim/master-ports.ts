/**
 * The types of a simulated master's ports: its interfaces to files, locks, the clock and workers.
 */
import type { CorpusPort } from '../../base/ports/corpus.ts';
import type { JournalFiles } from '../../base/ports/journal.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import type { WorkerPool } from '../../base/ports/workers.ts';

/**
 * The files, locks, clock and workers of a simulated master. `runMaster` accepts them in place of
 * those of `openHost`.
 */
export interface SimulatedPorts extends ControlPorts {
  /** True if reading a file needs no request to a file server. */
  readonly readsQuickly: () => boolean;
  /** Runs the master's local file system checks. Resolves to their error, or '' if they pass. */
  readonly probes: () => Promise<string>;
  readonly workers: (epoch: string, incarnation: string) => WorkerPool;
  /** Opens the inputs and results of the job with this epoch. */
  readonly corpus: (epoch: string) => CorpusPort;
  /** Opens the journal of remote calls at `path`, relative to the shared directory. */
  readonly journalFiles: (path: string) => JournalFiles;
  /**
   * The key that authenticates remote calls, and the files that record received calls (`journal`)
   * and calls sent to `peer` (`outbox`).
   */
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
