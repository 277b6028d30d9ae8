/** The ports of one master: everything that differs between real hosts, simulations and tests. */
import type { SharedDirectory } from './directory.ts';
import type { LockPort, RootObserver } from './locks.ts';
import type { Program } from '../records/record-kinds.ts';
import type { ChildrenPort } from './children.ts';
import type { Clock } from './clock.ts';
import type { HybridContext, HybridPort } from './hybrid.ts';
import type { Reach } from './reach.ts';
import type { Wakeup } from './wakeup.ts';
import type { Random } from './random.ts';
import type { IdentityPort } from './identity.ts';
import type { WorkerPool } from './workers.ts';
import type { JournalFiles } from './journal.ts';
import type { ClusterKey } from '../records/cluster-key.ts';
import type { DependenciesPort } from './inputs.ts';
import type { CorpusPort } from './corpus.ts';
import type { Log } from './log.ts';
import type { LockKind } from '../records/lock-kinds.ts';
import type { StorePort } from './store.ts';
import type { OutagePort } from './outages.ts';

/** The ports that a master needs to enter a view and prove the lock. */
export interface ControlPorts {
  /** 16 random bytes as hex that identify this run of the process and are never reused. */
  readonly incarnation: string;
  readonly directory: SharedDirectory;
  readonly locks: LockPort;
  readonly clock: Clock;
  readonly wakeup: Wakeup;
  readonly random: Random;
  readonly identity: IdentityPort;
  /**
   * Runs the local probes for a kind of lock, by default flock. Returns '' if all pass, and
   * otherwise the failure in one line.
   */
  readonly probes: (kind?: LockKind) => Promise<string>;
  /** Observe the state root and the publication root, which must remain the probed directories. */
  readonly roots: readonly RootObserver[];
  readonly log: Log;
  /** Called as soon as the members of the view have agreed which client each is on. */
  readonly reach?: (reach: Reach) => void;
  /** Ends helper processes that were started in advance and not used. The result is awaited. */
  readonly close?: () => unknown;
  /** Ignored. Accepted so that programs written against version 0.1.0 still compile. */
  readonly provers?: unknown;
  /** Whether a register can be read again without a round trip to a server. */
  readonly readsQuickly?: () => boolean;
  /** Returns a message if the coordination directory is nearly full, and '' otherwise. */
  readonly lacksRoom?: () => string;
  /** Without it, the master still rides out an outage, but reports no events about it. */
  readonly outages?: OutagePort;
  /** Whether the member ran on this host and its process no longer exists. */
  readonly isMissing?: (member: { readonly host: string; readonly pid: number }) => boolean;
}

/** The ports for calls between masters. */
export interface CallPorts {
  /** Null if no cluster key is in use. */
  readonly clusterKey: ClusterKey;
  /** Where the replier of an endpoint keeps its journal. */
  readonly journal: (epoch: string, endpoint: string) => JournalFiles;
  /** Where the requester of an endpoint keeps what it has posted to a peer. */
  readonly outbox: (epoch: string, endpoint: string, peer: string) => JournalFiles;
}

/** The ports of a member that answers calls. */
export interface MemberPorts extends ControlPorts {
  readonly calls: CallPorts;
  /**
   * Draws the incarnation as which a dropped master joins again. `workers` and `corpus` are then
   * called once more, and must make new objects. Without this port, a dropped master ends.
   */
  readonly nextIncarnation?: () => string;
}

/**
 * The files, locks, clock and workers of one master. `openHost` creates them, and a program passes
 * them to `runMaster` unchanged.
 */
export interface MasterPorts extends MemberPorts {
  readonly workers: (epoch: string, incarnation: string) => WorkerPool;
  readonly corpus: (epoch: string) => CorpusPort;
  /** Needed only by a job that explores. */
  readonly children?: () => ChildrenPort;
  /** Present if the exploration exchanges inputs with AFL++. */
  readonly hybrid?: (context: HybridContext) => HybridPort;
  /** The scripts and binaries that the command names, with their digests. Default: none. */
  readonly programs?: () => Promise<readonly Program[]>;
  /**
   * The port for dependencies, under its released name. Without it, changes to programs during a run
   * and to named files go unnoticed.
   */
  readonly versions?: DependenciesPort;
  /** Without it, lost results go unnoticed. */
  readonly store?: StorePort;
}
