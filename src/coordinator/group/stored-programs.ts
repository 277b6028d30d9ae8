/**
 * Records which program computes a job's items, or the calls of one map, and refuses a different
 * one [P-383]. The records of each are numbered from 1, and the highest number counts.
 */
import { readRecord } from '../../base/async/record-reader.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { sealRecord } from '../../base/records/envelope.ts';
import { MEMBER_PROGRAM, type MemberProgram } from '../../base/records/generated/member-program.ts';
import { layout } from '../../base/records/layout.ts';
import { RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import type { AgentRequestOf } from '../wire/messages.ts';
import type { GroupContext } from './context.ts';
import { changedNames, changeError, type UsedValues } from './program-changes.ts';
import type { Rosters } from './rosters.ts';

type Request = AgentRequestOf<'compare'>;
type HasResults = () => Promise<boolean>;

/** The digests for the record after `last`, or null if `last` already covers this program. */
const nextDigests = async (
  last: MemberProgram,
  { map, used, compareCode = true }: Request,
  rosters: Rosters,
  hasResults: HasResults,
): Promise<UsedValues | null> => {
  const isOfEarlierRun = !rosters.hasSeen(last.incarnation);
  if (isOfEarlierRun && !(await hasResults())) return used;
  const changed = changedNames(used, last.used);
  if (changed.length === 0) return null;
  const wereStartedTogether = rosters.isFounder && rosters.first.ids.includes(last.incarnation);
  if (compareCode && !wereStartedTogether)
    throw map === undefined
      ? changeError(changed, "this job's items were last claimed", 'use a new `dir` and `output`')
      : changeError(changed, 'this map was last run', 'pass a new `version`');
  if (isOfEarlierRun && rosters.isFounder) return used;
  return [...last.used, ...used.filter(({ name }) => changed.includes(name))];
};

/** Throws E_OUTDATED unless this member's program may use and add to the stored results. */
export const admitProgram = async (
  { link: { directory, epoch, id }, clock, rosters }: GroupContext,
  request: Request,
  hasResults: HasResults,
): Promise<void> => {
  let last: MemberProgram | undefined;
  for (let number = 1; ; number += 1) {
    const path = layout.memberProgram(epoch, request.map ?? 'items', number);
    if ((await withRetry(directory, () => directory.readFresh(path, RECORD_BYTES_MAX))) === null) {
      const used = last ? await nextDigests(last, request, rosters, hasResults) : request.used;
      if (used === null) return;
      await directory.makeDirectory(layout.memberPrograms(epoch));
      const bytes = sealRecord({ schema: MEMBER_PROGRAM.schema, incarnation: id, used });
      if ((await directory.createOnce(path, bytes)).outcome === 'created') return;
    }
    last = await readRecord({ directory, clock }, path, MEMBER_PROGRAM);
  }
};
