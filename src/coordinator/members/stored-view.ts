/** Reads information about a view from outside, without being a member. */
import { layout } from '../../base/records/layout.ts';
import { MEMBERSHIP_DEFAULTS } from './options.ts';
import { ROSTER, VIEW, type Roster, type View } from '../../base/records/record-kinds.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import {
  readRecord,
  readRecordOnce,
  type ReadPorts,
  type RecordWaitOptions,
} from '../../base/async/record-reader.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { isRetirement, latestViewNumber } from './rules/view.ts';

type Members = Pick<View, 'run' | 'members'>;

/**
 * Reads the first available roster record, the file in which a member announced its options. Any
 * member's will do, because all agree on the release, cluster key and timing.
 */
export const readMemberRoster = (
  directory: SharedDirectory,
  { run, members }: Members,
): Roster | null => {
  for (const { incarnation } of members) {
    const roster = readRecordOnce(directory, layout.rosterRecord(run, incarnation), ROSTER);
    if (roster.ok) return roster.value;
  }
  return null;
};

/**
 * The longest TTL among these members. Storage formats 1 to 4 did not record it, so the default is
 * assumed for them.
 */
export const readMemberTtl = (directory: SharedDirectory, { run, members }: Members): number =>
  Math.max(
    ...members.map(
      (member) =>
        readMemberRoster(directory, { run, members: [member] })?.memberTtlMs ??
        MEMBERSHIP_DEFAULTS.memberTtlMs,
    ),
  );

/** Reads the latest view. Returns null if there is none, or if it marks the job as retired. */
export const latestView = async (
  ports: ReadPorts,
  waiting?: RecordWaitOptions,
): Promise<View | null> => {
  const { directory } = ports;
  const names = await withRetry(directory, () => directory.listFresh(layout.views));
  const latest = latestViewNumber(names ?? []);
  const view = latest === 0 ? null : await readRecord(ports, layout.view(latest), VIEW, waiting);
  return view === null || isRetirement(view) ? null : view;
};
