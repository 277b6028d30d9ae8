/** The part of `why` that tells of the ranks of flockstep.mpi, whose masters are a group. */
import type { MpiRanks } from '../../../base/records/generated/mpi-ranks.ts';
import type { Why } from '../../../base/records/generated/why.ts';
import { printable } from '../../../base/strings/words.ts';

const LINES_MAX = 20;
const LINE_CHARACTERS_MAX = 180;

const shown = (line: string): string => printable(line).slice(0, LINE_CHARACTERS_MAX);

const listed = (lines: readonly string[]): string => {
  const more = lines.length > LINES_MAX ? [`and ${lines.length - LINES_MAX} more lines`] : [];
  return [...lines.slice(0, LINES_MAX), ...more].map((line) => `\n  ${shown(line)}`).join('');
};

/** What `why` has found out about the group concerns the masters, so only its faults are kept. */
export const whyWithRanks = (why: Why, records: readonly MpiRanks[]): Why => {
  if (records.length === 0) return why;
  const failure = records.find(({ hasFailed }) => hasFailed)?.lines[0];
  const ranks = listed(records.flatMap(({ hasFailed, lines }) => lines.slice(Number(hasFailed))));
  const common = { remedy: '', master: null, item: null };
  if (failure !== undefined) {
    const text = `The run has failed: ${shown(failure)}. Shortly before, this was so:${ranks}`;
    return { ...why, exitCode: 1, causes: [{ ...common, cause: 'interrupted-group', text }] };
  }
  // Masters of protocol 1 look idle while their ranks compute. All masters end a real deadlock themselves.
  const faults = why.exitCode === 0 ? [] : why.causes.filter(({ cause }) => cause !== 'deadlock');
  const exitCode = faults.length === 0 ? 0 : why.exitCode;
  const text = `The ranks of the MPI program:${ranks}`;
  return { ...why, exitCode, causes: [...faults, { ...common, cause: 'working-group', text }] };
};
