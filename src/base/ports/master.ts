/**
 * A master's ports: its interfaces to the outside world. They cover everything that differs between
 * real hosts, simulations and tests.
 */
import type { SharedDirectory } from './directory.ts';
import type { LockPort, RootObserver } from './locks.ts';
import type { Program } from '../records/record-kinds.ts';
import type { ChildrenPort } from './children.ts';
import type { Clock } from './clock.ts';
import type { HybridContext, HybridPort } from './hybrid.ts';
import type { Reach } from './reach.ts';
import type { Wakeup } from './wakeup.ts';
import type { Random } from './random.ts';
import type { IdentityPort, LocalFailure, MemberProcess } from './identity.ts';
import type { WorkerPool } from './workers.ts';
import type { JournalFiles } from './journal.ts';
import type { ClusterKey } from '../records/cluster-key.ts';
import type { DependenciesPort } from './inputs.ts';
import type { CorpusPort } from './corpus.ts';
import type { Log } from './log.ts';
import type { LockKind } from '../records/lock-kinds.ts';
import type { StorePort } from './store.ts';
import type { OutagePort, UserFileWaits } from './outages.ts';

/** The ports that a master needs to enter a view and prove the lock. */
export interface ControlPorts {
  /** 32 hex digits that identify this run of the process and are never reused. */
  readonly incarnation: string;
  readonly directory: SharedDirectory;
  readonly locks: LockPort;
  readonly clock: Clock;
  readonly wakeup: Wakeup;
  readonly random: Random;
  readonly identity: IdentityPort;
  /**
   * Checks on this host alone that the file operations needed for a lock type (by default flock)
   * work. Returns '' if all checks pass, and otherwise the failure. A simulation gives
   * only its text.
   */
  readonly probes: (kind?: LockKind) => Promise<LocalFailure | string>;
  /**
   * Observers of the job's coordination and output directories, which must not be replaced after
   * they have been probed.
   */
  readonly roots: readonly RootObserver[];
  readonly log: Log;
  /**
   * Receives the number of members that share this master's file system client, and the number that
   * do not. Called in each view, as soon as the members have exchanged their client identities.
   */
  readonly reach?: (reach: Reach) => void;
  /** Ends helper processes that were started in advance and not used. The result is awaited. */
  readonly close?: () => unknown;
  /** Whether a peer's state file can be reread without a round trip to a server. */
  readonly readsQuickly?: () => boolean;
  /** Returns a message if the coordination directory is nearly full, and '' otherwise. */
  readonly lacksRoom?: () => string;
  /** If this is absent, the master still waits out an outage, but emits no events about it. */
  readonly outages?: OutagePort;
  /** If this is absent, a stop waits for every file call. */
  readonly userFileWaits?: UserFileWaits;
  /** Calls `listener` before each blocking file call. Returns a function that ends this. */
  readonly beforeBlockingCalls?: (listener: () => void) => () => void;
  /** Whether the member's process is known to have ended. */
  readonly isMissing?: (member: MemberProcess) => boolean;
}

/** The ports for calls between masters. */
export interface CallPorts {
  /** Null if no cluster key is in use. */
  readonly clusterKey: ClusterKey;
  /** The files of the journal in which an endpoint records the calls that it serves. */
  readonly journal: (epoch: string, endpoint: string) => JournalFiles;
  /** The files of the journal in which an endpoint records its outstanding calls to a peer. */
  readonly outbox: (epoch: string, endpoint: string, peer: string) => JournalFiles;
}

/** The ports of a member that answers calls. */
export interface MemberPorts extends ControlPorts {
  readonly calls: CallPorts;
  /**
   * Generates the new id with which a dropped master rejoins. `workers` and `corpus` are then
   * called again, and must return new objects. If this is absent, a dropped master exits.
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
   * Detects changed dependencies; the name `versions` remains because it is public. If this is
   * absent, changes to programs during a run and to named files go unnoticed.
   */
  readonly versions?: DependenciesPort;
  /** Detects lost results. If this is absent, they go unnoticed. */
  readonly store?: StorePort;
}
