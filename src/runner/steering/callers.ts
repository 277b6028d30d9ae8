/** The checks that a CLI command performs on the job's masters before it stores a request. */
import type { ClusterKey } from '../../base/records/cluster-key.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import type { View } from '../../base/records/record-kinds.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { readMemberRoster } from '../../coordinator/members/stored-view.ts';
import { keyFingerprint } from '../../coordinator/rpc/index.ts';
import { MemberWatch, type WatchPorts } from './member-watch.ts';

const POLL_MS = 250;

/**
 * Returns the cluster key to use for calls to the job's masters. Masters silently ignore a call
 * with the wrong key, because the caller could not authenticate their reply. To give the user a
 * clear error, `given` is first compared with the key fingerprint that they recorded at startup.
 * Throws E_USAGE on a mismatch.
 */
export const resolveClusterKey = (
  directory: SharedDirectory,
  view: View,
  given: ClusterKey,
): ClusterKey => {
  const clusterKey = readMemberRoster(directory, view)?.clusterKey;
  if (clusterKey === '') return null;
  if (clusterKey === undefined || clusterKey === keyFingerprint(given)) return given;
  const why =
    given === null
      ? 'pass it with --cluster-key'
      : 'the key passed to --cluster-key does not match';
  refuseUsage(`the masters of this job use a cluster key; ${why}`);
};

/**
 * Resolves to true once a member of `view` writes a heartbeat, and to false if all have exited or
 * are presumed dead, or if `signal` aborts first.
 */
export const hasLiveMembers = async (
  ports: WatchPorts,
  view: View,
  signal: AbortSignal,
): Promise<boolean> => {
  const watch = new MemberWatch(ports);
  while (!watch.isOver(view) && !signal.aborted) {
    if (watch.hasSeenHeartbeat) return true;
    await ports.clock.sleep(POLL_MS, signal);
  }
  return false;
};
