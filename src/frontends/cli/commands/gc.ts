/**
 * Implements `gc`: reports a job's disk usage and the files that it no longer needs, and removes
 * those files with --yes.
 */
import { removeWithinBudget } from '../../../host/fs/collect.ts';
import { underAdministrativeLock } from '../../../host/fs/locks/administrative-lock.ts';
import { openCoordinationForReading, openForReading } from '../../../host/fs/open.ts';
import { collectGarbage, type CollectionOptions } from '../../../jobs/gc/collection.ts';
import type { CollectionPorts } from '../../../jobs/gc/plan.ts';
import { makeRoom } from '../../../jobs/gc/room.ts';
import { StoreCollection } from '../../../jobs/gc/store-collection.ts';
import { changeableDirs } from '../../../jobs/reader/locate.ts';
import { portsOf } from '../../../jobs/reader/open.ts';
import { throwIfPurged } from '../../../jobs/store/purge.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { silentLog, type Log, type LogSwitches } from '../../../base/ports/log.ts';
import { FlockstepError, isFlockstepError, refuseUsage } from '../../../base/errors/errors.ts';
import type { Collection } from '../../../base/records/generated/collection.ts';
import { layout } from '../../../base/records/layout.ts';
import { printNotice, printRecord, printWarning } from '../../terminal/output.ts';
import { formatGcReport } from '../../../display/text/collection.ts';
import { jobDirsOf } from '../job-dirs.ts';
import { openForWriting } from '../steering/requester.ts';
import { exists } from '../../../host/fs/file-stamp.ts';

const log: Log = {
  ...silentLog,
  info: ({ isForPeople }: LogSwitches, text) => void (isForPeople === true && printNotice(text)),
};

const lacksSpace = (error: unknown): boolean =>
  isFlockstepError(error) && error.code === 'E_NO_SPACE';

/**
 * Runs `gc` when the disk is full. A normal collection must create a few small files, so this first
 * frees space with the removals that need none, and then tries again. It does not take the lock
 * that excludes other `gc` commands, because creating that lock also needs an inode.
 */
const collectOnFullDisk = async (
  ports: CollectionPorts,
  options: CollectionOptions,
): Promise<Collection> => {
  const { store: _, ...optionsWithoutStore } = options;
  const swept = await collectGarbage(ports, { ...optionsWithoutStore, retire: false });
  // If the directory holds a job and none of its masters is alive, free more space by removing the
  // caches and summaries that masters can regenerate. With --retire, also remove the logs and other
  // files that no run needs.
  if (swept.live === 0 && swept.epoch !== '') await makeRoom(ports, swept.epoch, options.retire);
  return collectGarbage(ports, options).catch((error: unknown) => {
    if (!lacksSpace(error)) throw error;
    const logs = ports.directory.hostPath(`${layout.epochs}/*/logs`);
    throw new FlockstepError(
      'E_NO_SPACE',
      'the disk or quota is full, and gc needs room for up to five small files. ' +
        `Free some space, for example by deleting the logs in ${logs} ` +
        'if you no longer need them, then run gc again',
      { cause: error, details: { remedy: null } },
    );
  });
};

export const gc = async (parsed: Parsed): Promise<number> => {
  const { values, given } = parsed;
  const { replaced = false, files = false, retire = false } = values;
  const dirs = changeableDirs(jobDirsOf(parsed));
  const isDry = values.yes !== true;
  // Remove files from the output directory only if the user specified the job by that directory. If
  // the user gave a coordination directory instead, it may be an old copy, whose records no longer
  // describe the output directory.
  const isOutputNamed = !dirs.isDirNamed && dirs.output !== null;
  if ((replaced || files) && !isOutputNamed)
    refuseUsage(
      '--replaced and --files remove results, so specify the job by its output directory ' +
        'instead of its coordination directory',
    );
  if (replaced || files) await throwIfPurged(dirs.dir);
  const directory = isDry ? openCoordinationForReading(dirs.dir) : await openForWriting(dirs);
  const output =
    dirs.output !== null && (isOutputNamed || exists(dirs.output))
      ? openForReading(dirs.output)
      : null;
  const ports = {
    ...portsOf(directory),
    log,
    output: isOutputNamed ? output : null,
    removeTree: removeWithinBudget,
  };
  // Skip measuring disk usage if the user limited the work, because measuring reads every record.
  const measures = isOutputNamed && !given.has('max-files') && !given.has('max-seconds');
  const storeOptions = { isDry, replaced, files, retire, measures, warn: printWarning };
  const options: CollectionOptions = {
    isDry,
    retire,
    replaced,
    unfinished: values.unfinished ?? false,
    memberTtlMs: given.has('member-ttl') ? values['member-ttl'] : undefined,
    filesMax: values['max-files'],
    durationMsMax: values['max-seconds'],
    ...(output !== null && { store: new StoreCollection({ ...ports, output }, storeOptions) }),
  };
  if (retire && !options.unfinished) {
    const { checkResultsAreFinal } = await import('../../../jobs/gc/final-results.ts');
    await checkResultsAreFinal(directory);
  }
  const collectOnce = (): Promise<Collection> => collectGarbage(ports, options);
  const record = isDry
    ? await collectOnce()
    : await underAdministrativeLock(directory.root, collectOnce).catch((error: unknown) => {
        if (lacksSpace(error)) return collectOnFullDisk(ports, options);
        throw error;
      });
  return printRecord(record, values, formatGcReport);
};
