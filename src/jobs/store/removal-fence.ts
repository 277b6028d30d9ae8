/**
 * A run's half of the fence against `gc --replaced` and `gc --files`. jobs/gc/removal.ts explains
 * both.
 */
import { openForReading } from '../../host/fs/open.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/limits.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { listedPosition, readAt, type LogPorts } from '../../runner/steering/log.ts';
import { existsNow } from '../../host/fs/file-stamp.ts';

const PAUSE_MS = 20;

/**
 * The names under which `gc` puts something into its bin. They are fixed, because a listing may be
 * stale.
 */
export const IN_BIN = { file: 'file', list: 'list', folder: 'folder' } as const;

/** Removes the bin. A rename would not do: another client could still reach the bin by its handle. */
export const endRemoval = async (
  output: SharedDirectory,
  clock: Clock,
  removal: string | undefined,
): Promise<void> => {
  if (removal === undefined) return;
  const bin = outputLayout.bin(removal);
  // This clears the client's cached absence of the bin.
  existsNow(output.hostPath(bin));
  for (const untilMs = clock.now() + VISIBILITY_TIMEOUT_MS; clock.now() < untilMs;) {
    // NFS renames a removed file that is still open. Only another client can remove that name.
    for (const name of output.listFresh(bin) ?? [])
      if (name.startsWith('.')) await output.remove(`${bin}/${name}`).catch(ignoreFailure);
    await output.remove(`${bin}/${IN_BIN.file}`);
    await output.remove(`${bin}/${IN_BIN.list}`);
    await output.removeDirectory(`${bin}/${IN_BIN.folder}`);
    if (await output.removeDirectory(bin)) return;
    await clock.sleep(PAUSE_MS);
  }
  throw new FlockstepError(
    'E_IN_USE',
    `${output.hostPath(bin)} cannot be removed: gc still uses it, or a program has a freed file open (see lsof +D)`,
  );
};

/** For a process that stores files before a master has opened a view. */
export const endRemovals = async (ports: LogPorts, output: string): Promise<void> => {
  const { state } = await readAt(ports, await listedPosition(ports.directory));
  await endRemoval(openForReading(output), ports.clock, state.removal);
};
