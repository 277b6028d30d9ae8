/** What a command checks before it stores a request: the cluster key, and the masters' release. */
import type { ClusterKey } from '../../base/records/cluster-key.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import { ROSTER, type View } from '../../base/records/record-kinds.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { rosterOf } from '../../coordinator/members/stored-view.ts';
import { keyFingerprint } from '../../coordinator/rpc/index.ts';
import { MemberWatch, type WatchPorts } from './member-watch.ts';

const POLL_MS = 250;

/**
 * The key with which the job's masters are called. They would ignore another key, and their refusal
 * could not be verified, so it is compared with their roster records first. Throws E_USAGE.
 */
export const keyFor = (directory: SharedDirectory, view: View, given: ClusterKey): ClusterKey => {
  const clusterKey = rosterOf(directory, view)?.clusterKey;
  if (clusterKey === '') return null;
  if (clusterKey === undefined || clusterKey === keyFingerprint(given)) return given;
  const why =
    given === null ? 'pass it with --cluster-key' : '--cluster-key specifies a different one';
  refuseUsage(`the masters of this job have a cluster key: ${why}`);
};

/** Resolves to false if `signal` aborts, or `givesUp` is true, before every member of `view` is over. */
export const awaitEnd = async (
  ports: WatchPorts,
  view: View,
  signal: AbortSignal,
  givesUp?: (watch: MemberWatch) => boolean,
): Promise<boolean> => {
  const watch = new MemberWatch(ports);
  while (!watch.isOver(view)) {
    if (signal.aborted || givesUp?.(watch) === true) return false;
    await ports.clock.sleep(POLL_MS, signal);
  }
  return true;
};

/**
 * True if the members of `view` read no stored requests (formats 1 to 4), unless they are all over before `signal`
 * aborts.
 */
export const hasEarlierMasters = async (
  ports: WatchPorts,
  view: View,
  signal: AbortSignal,
): Promise<boolean> => {
  if ((rosterOf(ports.directory, view)?.schema ?? ROSTER.schema) === ROSTER.schema) return false;
  return !(await awaitEnd(ports, view, signal, (watch) => watch.hasSeenLife));
};
