/**
 * Turns a new process into a member of a view. Probes the local mount, creates the master's
 * register (the state file that its peers poll), finds the other masters (the rendezvous) and
 * starts the heartbeat. The caller supplies the code to run in the view.
 *
 * Guarantee: `enterView` never rejects, and leaves no descriptor open and no timer pending. A
 * master killed by SIGKILL cannot report its exit; its peers notice that its register is no longer
 * updated [P-84].
 */
import { FlockstepError, boundedText, hasCode, type ErrorCode } from '../../base/errors/errors.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type { ClientIdentity, LocalObservation } from '../../base/ports/identity.ts';
import type { Reach } from '../../base/ports/reach.ts';
import { layout } from '../../base/records/layout.ts';
import { timingDigest } from '../members/rules/configuration.ts';
import {
  CALL_ROOM_BYTES,
  MASTERS_INLINE_MAX,
  registerCapacityBytes,
} from '../../base/records/limits.ts';
import { HEARTBEAT_MS } from '../../base/records/timing.ts';
import { explainIsolation } from '../../base/mounts/mount-diagnoses.ts';
import { newFrameState } from '../members/rules/register.ts';
import { boundedWithSuffix } from '../../base/strings/error-text.ts';
import { WriteModeControl } from '../members/write-mode.ts';
import { Lifetime } from '../../base/async/lifetime.ts';
import { readLockKindOfView, probeAtStart, type LocalLock } from '../proof/lock-kind.ts';
import { Probationer } from '../proof/probationer.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { FirstError, type ViewMembership, publishFailure } from '../members/membership.ts';
import type { LifecycleControl } from './context.ts';
import type { MembershipOptions } from '../members/options.ts';
import { type MasterOutcome, stoppedEarly } from '../members/events.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import { FullDisk } from '../../base/async/full-disk.ts';
import { outageTimeoutOf } from '../members/outage-policy.ts';
import {
  fullDiskOf,
  RetryPolicy,
  retryingPorts,
  withRetry,
} from '../../base/async/retry-policy.ts';
import { PeerRegister, peersOf, type Peers } from '../members/peers.ts';
import { OwnRegister } from '../members/register.ts';
import { rendezvous, type Joined } from '../members/rendezvous.ts';
import { runHeartbeat } from './heartbeat.ts';
import { failedMasterOutcome } from './outcome.ts';
import { latestView } from '../members/stored-view.ts';
import { within } from '../../base/async/waiting.ts';

export interface EntryContext<O = MembershipOptions, P = ControlPorts> {
  readonly options: O;
  readonly ports: P;
  readonly control: LifecycleControl;
  /** Digest of the options that all masters of the run must share [P-24]. */
  readonly configuration: string;
  /** Fingerprint of the cluster key, or '' without one. */
  readonly clusterKey: string;
  /**
   * The error code to use if waiting for the other masters times out and the mount is the likely
   * cause. Default: E_RENDEZVOUS.
   */
  readonly isolatedCode?: ErrorCode;
  /** True if this master had the job open, was dropped, and is now rejoining. */
  readonly isReturning?: boolean;
  /** The computing time that a rejoining master would lose by exiting before it has resumed. */
  readonly carriedWorkMs?: () => number;
  /** Reads user requests, such as `stop`, while the master waits for a view. */
  readonly requests?: {
    begin(ports: ControlPorts): Promise<void>;
    refreshIfDue(ports: ControlPorts): Promise<void>;
    checkNotStopped(ports: ControlPorts): Promise<void>;
  };
  /** Called before this master creates the first view of a run. See `RendezvousContext`. */
  readonly beforeFounding?: (latest: View | null) => Promise<void>;
}

const createRetryPolicy = (
  { options, control, ports: { log }, carriedWorkMs }: EntryContext,
  clock: Clock,
  failure: FirstError,
  signal: AbortSignal,
): RetryPolicy => {
  const isStopping = (): boolean => control.now.aborted || failure.error !== null;
  const isDraining = (): boolean => control.drain.aborted;
  const fullDisk = new FullDisk({
    clock,
    log,
    timeoutMs: outageTimeoutOf(options),
    isStopping,
    isDraining,
    carriedWorkMs,
  });
  return new RetryPolicy({ clock, log, memberTtlMs: options.memberTtlMs, signal, fullDisk });
};

/**
 * Enters a view and calls `run` as its member. Afterwards, the caller must close the ports (the
 * interfaces to files, locks and timers) with `closePorts`.
 */
export const enterView = async <O extends MembershipOptions, P extends ControlPorts, T>(
  given: EntryContext<O, P>,
  run: (membership: ViewMembership & { options: O; ports: P }, failure: FirstError) => Promise<T>,
): Promise<T | (MasterOutcome & { readonly summary: null })> => {
  const { options, control, clusterKey } = given;
  const lifetime = new Lifetime();
  const clock = lifetime.clock(given.ports.clock);
  const writeMode = createWriteModeControl(given, clock);
  const failure = new FirstError();
  let own: OwnRegister | null = null;
  const heartbeatStop = new AbortController();
  const retryPolicy = createRetryPolicy(given, clock, failure, heartbeatStop.signal);
  const ports = {
    ...retryingPorts(given.ports, retryPolicy),
    clock,
    wakeup: lifetime.wakeup(given.ports.wakeup),
    reach: (reach: Reach): void => {
      given.ports.reach?.(reach);
      writeMode.setReach(reach);
    },
  };
  const entry = { ...given, ports };
  try {
    const startedAtMs = ports.clock.now();
    const { incarnation } = ports;
    await given.requests?.begin(ports);
    const { lock, observation } = await probeLocally(entry);
    own = await openRegister(entry, writeMode, failure);
    const joined = await join(entry, own, { lock, observation }).catch((error: unknown) => {
      throw withMountHint(error, observation.identity, entry.isolatedCode);
    });
    const { view, rank } = joined;
    own.update({
      epoch: view.epoch,
      view: view.view,
      rank,
      lifecycle: 'qualifying',
      decision: null,
    });
    const peers = followPeers(ports, own, view);
    for (const each of peers.ranks) peers.get(each).allowReconnection(joined.reconnectMs);
    const membership = {
      options,
      ports,
      control,
      incarnation,
      own,
      peers,
      ...joined,
      observation,
      lock,
      startedAtMs,
      clusterKey,
      isReturning: given.isReturning === true,
    };
    void runHeartbeat(membership, retryPolicy, heartbeatStop.signal);
    return await run(membership, failure);
  } catch (thrown) {
    const error = failure.set(thrown);
    // Publish the error, so that peers waiting for this master can report the cause.
    if (own !== null) publishFailure(own, error, '0', 'failed');
    return { ...failedMasterOutcome(error, control), rank: null, summary: null };
  } finally {
    heartbeatStop.abort();
    lifetime.end();
    own?.close();
  }
};

/**
 * Creates the register readers for a view's peers. Peers in `known` keep their existing readers and
 * timers. The peers are also passed to `writeModeControl`, which chooses this master's write mode.
 */
export const followPeers = (
  { directory, clock, incarnation }: ControlPorts,
  { writeModeControl }: OwnRegister,
  view: View,
  known?: Peers,
): Peers => {
  const registerOf = (peer: string): PeerRegister =>
    known?.of(peer) ?? new PeerRegister(directory, clock, peer, writeModeControl);
  const peers = peersOf(view, incarnation, registerOf);
  writeModeControl?.follow(peers);
  return peers;
};

export const closePorts = async (ports: ControlPorts): Promise<void> => {
  ports.wakeup.close();
  ports.locks.close?.();
  await ports.close?.();
};

/**
 * Creates the object that chooses how this master writes its register: in place, or as a new file
 * for each write.
 */
const createWriteModeControl = (
  { options, ports }: EntryContext,
  clock: ControlPorts['clock'],
): WriteModeControl =>
  new WriteModeControl({
    clock,
    option: options.carrier ?? 'auto',
    // Read speed influences how the register is written. Report reads as fast only on a local file
    // system, because elsewhere a fast read may have come from a stale cache [P-17].
    readsQuickly: () =>
      ports.directory.keepsOwnTime?.() !== false && (ports.readsQuickly?.() ?? true),
    isCompared: (options.rank ?? 0) <= MASTERS_INLINE_MAX,
  });

/**
 * Adds a hint to a rendezvous timeout if this mount may not show the other masters' files. The
 * error then gets the given `code`.
 */
const withMountHint = (
  error: unknown,
  identity: ClientIdentity | null,
  code: ErrorCode = 'E_RENDEZVOUS',
): unknown => {
  if (!hasCode(error, 'E_RENDEZVOUS') || identity === null) return error;
  const why = explainIsolation(identity.mount);
  if (why === null) return error;
  return new FlockstepError(code, boundedWithSuffix(error.message, `; ${why}`), { cause: error });
};

export const isAskedToStop = ({ drain, now, leave }: LifecycleControl): boolean =>
  drain.aborted || now.aborted || leave?.aborted === true;

/**
 * Waits for the local probes, which test locking on this host's mount. A stop request normally lets
 * them finish and clean up, but takes effect immediately during a file server outage, which could
 * block them indefinitely.
 */
const awaitLocalProbes = async (
  { ports, control }: EntryContext,
  probing: Promise<LocalLock>,
): Promise<LocalLock> => {
  if (ports.outages === undefined) return probing;
  for (;;) {
    const local = await within(ports.clock, HEARTBEAT_MS, probing);
    if (local !== undefined) return local;
    if (ports.outages.sinceLastMs === 0 && isAskedToStop(control)) throw stoppedEarly();
  }
};

/**
 * Probes the local mount. A master that is starting a run continues after a failed probe, so that
 * the lock proof reports the cause to its peers.
 */
const probeLocally = async (entry: EntryContext): Promise<LocalLock> => {
  const { options, ports, control } = entry;
  const probing = probeAtStart(ports, options.lock ?? 'auto', () => joinsViewWithNameLocks(entry));
  const local = await awaitLocalProbes(entry, probing);
  // A signal sent to the process group may have killed the probe processes. That must not be
  // reported as a problem with the mount.
  if (isAskedToStop(control)) throw stoppedEarly();
  // A joiner normally gives up here if a probe failed. A failed lock probe is the exception: the
  // joiner goes on to its trial lock proof with root (probation), so that the members learn of the
  // failure.
  if (local.observation.localCause?.isFromLockProbe !== true)
    checkMayJoin(options, local.observation);
  return local;
};

/** Whether this master is a joiner and the latest view uses `--lock names`. */
const joinsViewWithNameLocks = async ({ options, ports }: EntryContext): Promise<boolean> => {
  if (options.join === undefined) return false;
  const view = await latestView(ports);
  return view !== null && readLockKindOfView(ports.directory, view) === 'names';
};

/**
 * A joiner whose local probes failed must not enter a view, because it would make that view's proof
 * fail.
 */
const checkMayJoin = (options: MembershipOptions, observation: LocalObservation): void => {
  if (options.join === undefined || observation.localError === '') return;
  throw new FlockstepError(observation.localCode ?? 'E_NOT_QUALIFIED', observation.localError);
};

/**
 * Every master creates these directories at startup. Looking one up before it exists could leave a
 * stale "not found" entry in the client's cache [P-2].
 */
const FIXED_DIRECTORIES = [
  layout.registers,
  layout.rosters,
  layout.views,
  layout.aborts,
  layout.payloads,
  layout.epochs,
];

const openRegister = async (
  { options, ports, control }: EntryContext,
  writeMode: WriteModeControl,
  failure: FirstError,
): Promise<OwnRegister> => {
  const { incarnation, directory } = ports;
  await directory.makeContainers(FIXED_DIRECTORIES);
  const callRoomBytes = control.calls === undefined ? 0 : CALL_ROOM_BYTES;
  const joins = options.join !== undefined;
  const masters = joins ? MASTERS_INLINE_MAX : options.size;
  const capacity = registerCapacityBytes(masters, callRoomBytes);
  const path = layout.register(incarnation);
  const writer = await withRetry(directory, () => directory.createRegister(path, capacity));
  return new OwnRegister({
    clock: ports.clock,
    beforeBlockingCalls: ports.beforeBlockingCalls,
    memberTtlMs: options.memberTtlMs,
    writer,
    fullDisk: fullDiskOf(directory),
    capacity,
    callRoomBytes,
    writeMode: {
      control: writeMode,
      openFrameFiles: () => ports.directory.createTrail(layout.trail(incarnation)),
    },
    onError: (error) => {
      failure.set(error);
      ports.wakeup.nudge();
    },
    initial: newFrameState({ run: options.run, rank: options.rank, incarnation }),
  });
};

/**
 * Runs the rendezvous: publishes this master's description (its roster record), and waits until a
 * view includes it.
 */
const join = async (
  entry: EntryContext,
  own: OwnRegister,
  { lock, observation }: LocalLock,
): Promise<Joined> => {
  const { options, ports, control, configuration, clusterKey } = entry;
  const { identity } = observation;
  const probation = new Probationer({ options, ports, observation, lock, own });
  const joining = rendezvous({
    ...ports,
    options,
    own,
    probation,
    beforeFounding: async (latest) => {
      checkMayJoin(options, observation);
      await entry.requests?.checkNotStopped(ports);
      await entry.beforeFounding?.(latest);
    },
    roster: {
      schema: 'flockstep-roster-v9',
      run: options.run,
      incarnation: ports.incarnation,
      rank: options.rank,
      size: options.size,
      epoch: options.epoch ?? '',
      configuration,
      clusterKey,
      capacity: own.capacity,
      wants: options.join === undefined ? 'found' : 'join',
      timing: timingDigest(options),
      memberTtlMs: Math.ceil(options.memberTtlMs),
      host: boundedText(identity?.host ?? ''),
      pid: identity?.pid ?? 0,
      lock: options.lock ?? 'auto',
    },
    lockOf: (view) => readLockKindOfView(ports.directory, view),
    stopped: () => isAskedToStop(control),
    onTurn: async () => entry.requests?.refreshIfDue(ports),
    mayFound: control.mayFound,
    isReturning: entry.isReturning,
    onWait: (why) => control.onEvent({ kind: 'waiting', why }),
  });
  try {
    return await joining;
  } finally {
    ports.wakeup.follow?.([], { othersToo: true });
    await probation.close();
  }
};
