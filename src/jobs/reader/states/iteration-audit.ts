/** The part of `verify` that checks the stored states of `iterate`. */
import { statSync } from 'node:fs';
import { readRecordOrReason } from '../../../base/async/record-reader.ts';
import { ITERATION } from '../../../base/records/generated/iteration.ts';
import type { InspectionFinding } from '../../../base/records/inspection.ts';
import { layout } from '../../../base/records/layout.ts';
import {
  listIterations,
  RETAINED_STATES,
  type State,
} from '../../../coordinator/group/iterate/records.ts';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import { hashFile } from '../../../host/fs/content.ts';
import { MISSING } from '../../store/damage.ts';

interface StateFile {
  readonly path: string;
  readonly round: number;
  readonly bytes: number;
  readonly sha256: string;
}

/**
 * Returns findings for the damaged records, and the state files from which a computation could
 * resume.
 */
const readRecords = (directory: RealDirectory, epoch: string) => {
  const findings: InspectionFinding[] = [];
  const files: StateFile[] = [];
  for (const [key, { numbers }] of listIterations(directory, epoch)) {
    const states: State[] = [];
    for (const number of numbers) {
      const path = layout.iteration(epoch, key, number);
      const record = readRecordOrReason(directory, path, ITERATION);
      if (typeof record === 'string') findings.push({ path, text: record });
      else if (record !== null && record.state.round < (states.at(-1)?.round ?? Infinity))
        states.push(record.state);
    }
    for (const { round, value } of states.slice(0, RETAINED_STATES))
      if (value !== undefined && 'file' in value)
        files.push({ ...value, round, path: layout.iterationValue(epoch, key, value.file) });
  }
  return { findings, files };
};

const checkStateFile = async (
  path: string,
  file: StateFile,
  checksContents: boolean,
): Promise<string | null> => {
  const size = statSync(path, { throwIfNoEntry: false })?.size;
  if (size === undefined) return MISSING.text;
  if (size !== file.bytes) return `is damaged (${size} bytes instead of ${file.bytes})`;
  if (!checksContents) return null;
  const found = await hashFile(path, { maxBytes: size, follow: true });
  if (found.kind === 'absent') return MISSING.text;
  if (found.kind !== 'content') return found.text;
  return found.sha256 === file.sha256 ? null : 'is damaged';
};

/**
 * Checks the records and state files. With `checksContents`, the files are hashed; otherwise only
 * their sizes are checked.
 */
export const auditIterations = async (
  directory: RealDirectory,
  epoch: string,
  checksContents: boolean,
): Promise<{ readonly files: number; readonly findings: InspectionFinding[] }> => {
  const { files, findings } = readRecords(directory, epoch);
  for (const file of files) {
    const { path, round } = file;
    const problem = await checkStateFile(directory.hostPath(path), file, checksContents);
    // Recheck that the state is still needed, because a running computation removes old states as
    // it stores new ones.
    if (problem !== null && readRecords(directory, epoch).files.some((kept) => kept.path === path))
      findings.push({
        path,
        text:
          `the state of round ${round} ${problem}; iterate keeps its two latest states, and ` +
          'can resume if the other is intact',
      });
  }
  return { files: files.length, findings };
};
