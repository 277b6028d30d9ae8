/**
 * The checks that a CLI command performs before it stores a request. The command must have the
 * right cluster key, and the masters' release must support stored requests.
 */
import type { ClusterKey } from '../../base/records/cluster-key.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import { ROSTER, type View } from '../../base/records/record-kinds.ts';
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
 * Waits until every member of `view` has exited or is presumed dead. Resolves to false if `signal`
 * aborts or `givesUp` returns true first.
 */
export const awaitMembersGone = async (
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
 * True if the members of `view` run an old release (job formats 1 to 4) that does not read stored
 * requests. Returns false even for such members if they all turn out to have exited or died before
 * `signal` aborts.
 */
export const hasLegacyMasters = async (
  ports: WatchPorts,
  view: View,
  signal: AbortSignal,
): Promise<boolean> => {
  if ((readMemberRoster(ports.directory, view)?.schema ?? ROSTER.schema) === ROSTER.schema)
    return false;
  return !(await awaitMembersGone(ports, view, signal, (watch) => watch.hasSeenHeartbeat));
};
