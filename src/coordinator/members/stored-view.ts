/** What a process that is no member can read about a view. */
import { layout } from '../../base/records/layout.ts';
import { MEMBERSHIP_DEFAULTS } from './options.ts';
import { ROSTER, VIEW, type Roster, type View } from '../../base/records/record-kinds.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import {
  readRecord,
  readRecordOnce,
  type ReadPorts,
  type WaitOptions,
} from '../../base/async/record-reader.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { isRetirement, latestViewNumber } from './rules/view.ts';

type Members = Pick<View, 'run' | 'members'>;

/** The first readable roster record of a member. All members agree on release, key and timing. */
export const rosterOf = (directory: SharedDirectory, { run, members }: Members): Roster | null => {
  for (const { incarnation } of members) {
    const roster = readRecordOnce(directory, layout.rosterRecord(run, incarnation), ROSTER);
    if (roster.ok) return roster.value;
  }
  return null;
};

/** The longest TTL of these members. The default stands in for formats 1 to 4, which did not store it. */
export const memberTtlOf = (directory: SharedDirectory, { run, members }: Members): number =>
  Math.max(
    ...members.map(
      (member) =>
        rosterOf(directory, { run, members: [member] })?.memberTtlMs ??
        MEMBERSHIP_DEFAULTS.memberTtlMs,
    ),
  );

/** Null if there is no view, or the latest one has retired its job. */
export const latestView = async (ports: ReadPorts, waiting?: WaitOptions): Promise<View | null> => {
  const { directory } = ports;
  const names = await withRetry(directory, () => directory.listFresh(layout.views));
  const latest = latestViewNumber(names ?? []);
  const view = latest === 0 ? null : await readRecord(ports, layout.view(latest), VIEW, waiting);
  return view === null || isRetirement(view) ? null : view;
};
