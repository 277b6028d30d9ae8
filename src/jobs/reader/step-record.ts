/**
 * Reads and writes step records, which list the upstream jobs of a pipeline step. Records are
 * numbered, and the highest number is current. Once the step has read all upstream results, it
 * stores a record with an `end` field, which holds the state of those jobs and any problems that it
 * found.
 */
import { realpathSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { openCoordinationForReading } from '../../host/fs/open.ts';
import { RealClock } from '../../host/process/clock.ts';
import { listNamesSync } from '../../host/fs/read.ts';
import { lastSelection } from '../../runner/ledger/selection/selections.ts';
import { latestView } from '../../coordinator/members/stored-view.ts';
import { readRecord } from '../../base/async/record-reader.ts';
import { capabilityMark } from '../../base/records/capabilities.ts';
import { sealRecord } from '../../base/records/envelope.ts';
import { PIPELINE_STEP, type PipelineStep } from '../../base/records/generated/pipeline-step.ts';
import { layout } from '../../base/records/layout.ts';
import { highestNumber } from '../../base/records/segment.ts';
import { isCoordination } from './locate.ts';
import { createMark } from '../../base/async/marks.ts';
import { isHex256 } from '../../base/records/ids.ts';

export type StepRecord = Omit<PipelineStep, 'schema' | 'digest'>;
export type StepEnd = NonNullable<StepRecord['end']>;
export type Problem = StepEnd['problems'][number];
/** A reference to an upstream job, given with `--from` or `--with`. */
export type Link = StepRecord['from'][number];
/** A reference to a file, directory or upstream job given with `--with`. */
export type SharedLink = NonNullable<StepRecord['with']>[number];

const lastNumberIn = (directory: RealDirectory, recordsPath: string): number =>
  highestNumber(directory.listFresh(recordsPath) ?? [], /^[1-9][0-9]{0,14}\.json$/);

export const readStepIn = async (
  directory: RealDirectory,
  recordsPath: string,
): Promise<StepRecord | null> => {
  const number = lastNumberIn(directory, recordsPath);
  if (number === 0) return null;
  const ports = { directory, clock: new RealClock() };
  return readRecord(ports, `${recordsPath}/${number}.json`, PIPELINE_STEP);
};

/**
 * Stores a step record, in one of two ways:
 *
 * - Normally it gets the next free number, and so becomes the current record.
 * - With `isFirst`, it is stored as number 1, or dropped if that number is taken.
 *
 * A record without `end` uses `isFirst` by default. Otherwise a master that starts late could
 * replace the step's final record with one that lacks `end`.
 */
export const storeStep = async (
  directory: RealDirectory,
  recordsPath: string,
  step: StepRecord,
  isFirst = step.end === undefined,
): Promise<void> => {
  if ((step.with ?? step.nameTemplate ?? step.multiplies) !== undefined)
    await createMark(directory, capabilityMark('sources'));
  await createMark(directory, capabilityMark('pipelines'));
  await directory.makeDirectory(recordsPath);
  const bytes = sealRecord({ schema: PIPELINE_STEP.schema, ...step });
  for (let number = isFirst ? 1 : lastNumberIn(directory, recordsPath); ; number += 1) {
    const { outcome } = await directory.createOnce(
      `${recordsPath}/${Math.max(1, number)}.json`,
      bytes,
    );
    if (outcome === 'created' || isFirst) return;
  }
};

/**
 * Stores the record unless another master has already stored one. Resolves to whichever was stored
 * first.
 */
export const storeFirstStep = async (
  directory: RealDirectory,
  recordsPath: string,
  step: StepRecord,
): Promise<StepRecord> => {
  await storeStep(directory, recordsPath, step, true);
  return readRecord({ directory, clock: new RealClock() }, `${recordsPath}/1.json`, PIPELINE_STEP);
};

/** A step's run creates this mark, but a copy of a job from 0.6.0 or earlier may lack it. */
export const hasStepMark = (directory: RealDirectory): boolean =>
  listNamesSync(directory.root)?.includes(capabilityMark('pipelines')) === true;

/** A quick check: false if no pipeline step has ever used this coordination directory. */
export const mayBeStep = (directory: RealDirectory): boolean => {
  if (hasStepMark(directory)) return true;
  return (directory.listFresh(layout.epochs) ?? [])
    .filter(isHex256)
    .some((epoch) => directory.listFresh(layout.state(epoch))?.includes('steps') === true);
};

/** The step record of the job's last selection. Null if that selection was not a pipeline step. */
export const readStep = async (directory: RealDirectory): Promise<StepRecord | null> => {
  const view = mayBeStep(directory)
    ? await latestView({ directory, clock: new RealClock() })
    : null;
  if (view === null) return null;
  const { selection } = await lastSelection(directory, view.epoch);
  // List the parent directory to invalidate this client's negative lookup cache.
  directory.listFresh(layout.state(view.epoch));
  if (directory.listFresh(layout.steps(view.epoch))?.includes(`${selection}`) !== true) return null;
  return readStepIn(directory, layout.step(view.epoch, selection));
};

/**
 * Returns the absolute and relative paths by which the job in `own` refers to the job in `other`.
 * Both must be existing coordination directories.
 */
export const linkBetween = (own: string, other: string): Omit<Link, 'name'> => {
  const path = realpathSync(other);
  return { path, relative: relative(realpathSync(own), path) };
};

/**
 * Opens the linked job's coordination directory, or returns null if it is gone. Tries the relative
 * path first, so that a pipeline can be copied, moved or mounted elsewhere.
 */
export const followLink = (own: RealDirectory, link: Omit<Link, 'name'>): RealDirectory | null => {
  const dir = [resolve(realpathSync(own.root), link.relative), link.path].find(isCoordination);
  return dir === undefined ? null : openCoordinationForReading(realpathSync(dir));
};
