/**
 * Stops a concurrent or stalled `gc --replaced` or `gc --files` from deleting files that a run is
 * about to store. `gc` deletes a file by first renaming it into a private trash directory, the bin.
 * A run removes the bin before it stores anything, so any further rename by that `gc` fails. See
 * jobs/gc/removal.ts for the full protocol.
 */
import { openForReading } from '../../host/fs/open.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/timing.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { listedPosition, readAt, type LogPorts } from '../../runner/steering/log.ts';
import { existsNow } from '../../host/fs/file-stamp.ts';

const RETRY_INTERVAL_MS = 20;

/**
 * The names that `gc` uses inside its bin. They are fixed, so that the bin can be emptied without
 * relying on a possibly stale listing.
 */
export const IN_BIN = { file: 'file', list: 'list', folder: 'folder' } as const;

/**
 * Removes the bin of the `gc` run whose ID is `removal`, and does nothing if that is undefined.
 * Renaming the bin would not be enough, because another NFS client could still reach it through its
 * file handle.
 */
export const endRemoval = async (
  output: SharedDirectory,
  clock: Clock,
  removal: string | undefined,
): Promise<void> => {
  if (removal === undefined) return;
  const bin = outputLayout.bin(removal);
  // Clear the NFS client's negative cache entry for the bin.
  existsNow(output.hostPath(bin));
  for (const untilMs = clock.now() + VISIBILITY_TIMEOUT_MS; clock.now() < untilMs;) {
    // Remove any hidden `.nfs*` files. An NFS client leaves one when it unlinks a file that it
    // still has open, and until that file is closed, only other clients can remove it.
    for (const name of output.listFresh(bin) ?? [])
      if (name.startsWith('.')) await output.remove(`${bin}/${name}`).catch(ignoreFailure);
    await output.remove(`${bin}/${IN_BIN.file}`);
    await output.remove(`${bin}/${IN_BIN.list}`);
    await output.removeDirectory(`${bin}/${IN_BIN.folder}`);
    if (await output.removeDirectory(bin)) return;
    await clock.sleep(RETRY_INTERVAL_MS);
  }
  throw new FlockstepError(
    'E_IN_USE',
    `cannot remove gc's temporary directory ${output.hostPath(bin)}, which is in use. ` +
      'If gc is no longer running, use `lsof +D` on that directory to find the program that ' +
      'has a file open there',
    { details: { remedy: null } },
  );
};

/**
 * Removes the bin of the latest `gc`. Masters already do this at the start of each view. Call this
 * only from a process that stores files before the view has started, as the Python executor does.
 */
export const endLatestRemoval = async (ports: LogPorts, output: string): Promise<void> => {
  const { state } = await readAt(ports, await listedPosition(ports.directory));
  await endRemoval(openForReading(output), ports.clock, state.removal);
};
