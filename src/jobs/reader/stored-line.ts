/** Reads the last command line of a job, which library/api/status/command-line.ts stores. */
import { relative, resolve } from 'node:path';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { readOptionalRecord } from '../../host/fs/optional-record.ts';
import type { RecordKind } from '../../base/records/envelope.ts';
import { COMMAND_LINE, type CommandLine } from '../../base/records/generated/command-line.ts';
import { layout } from '../../base/records/layout.ts';
import { highestNumber } from '../../base/records/segment.ts';
import type { JobReader } from './open.ts';
import { exists } from '../../host/fs/file-stamp.ts';

/**
 * The size limit for a stored command line. Linux allows up to 6 MiB of arguments, and quoting
 * makes them longer.
 */
const BYTES_MAX = 64 * 2 ** 20;

export const readHint = <T extends { digest: string }>(
  directory: RealDirectory,
  path: string,
  kind: RecordKind<T>,
): T | null => readOptionalRecord(directory.hostPath(path), BYTES_MAX, kind);

const readCommandLineIn = (directory: RealDirectory, parent: string): CommandLine | null =>
  readHint(directory, layout.commandLine(parent), COMMAND_LINE);

/**
 * Returns the command line of the job's latest `run` or `submit`, whichever came last. `submission`
 * is the number of the job's last `submit`, or 0 if there was none.
 */
export const readStoredLine = (
  directory: RealDirectory,
  epoch: string | null,
  submission = highestNumber(directory.listFresh(layout.submissions) ?? [], /^[0-9]{1,10}$/),
): CommandLine | null => {
  const ofRun = epoch === null ? null : readCommandLineIn(directory, layout.state(epoch));
  // Search backwards, because a submission that flockstep created to continue an earlier one has no
  // command line of its own.
  for (let number = submission; number > (ofRun?.submission ?? 0); number--) {
    const submitted = readCommandLineIn(directory, layout.submission(number));
    if (submitted !== null) return submitted;
  }
  return ofRun;
};

/**
 * The directory in which the job's commands ran, adjusted if the project was moved. Null if it is
 * unknown or does not exist on this host.
 */
export const workingDirectoryOfJob = ({ directory, view }: JobReader): string | null => {
  const line = readStoredLine(directory, view.epoch)?.line;
  if (line === undefined) return null;
  // The user may have moved the working directory with the job inside it. Assume so if the job's
  // path still ends in the same relative path. For example, a job that ran in /old with its files
  // in /old/out/.flockstep, and is now at /new/out/.flockstep, has the working directory /new.
  const hasSameRelativePath = directory.root.endsWith(`/${relative(line.directory, line.job)}`);
  const path = hasSameRelativePath
    ? resolve(directory.root, relative(line.job, line.directory))
    : line.directory;
  return exists(path) ? path : null;
};
