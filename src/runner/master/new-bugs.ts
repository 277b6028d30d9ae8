/** Emits an event for each entry of the coverage log that has new bugs, unless an earlier run wrote it. */
import type { OnEntry } from '../explore/log.ts';
import { campaignOf } from '../../base/records/exploration/entry.ts';
import type { Membership } from './membership.ts';

export const newBugEvents =
  ({ view, incarnation, control, ports }: Membership): OnEntry =>
  ({ incarnation: writer, totals, bugs: changed = [] }, before, isPast) => {
    // A fixed bug that returns is new too.
    const { length: count } = changed.filter(
      ({ bug, kind, kept }) =>
        kind === 'crash' && kept > 0 && (before.bugs.get(bug)?.kept ?? 0) === 0,
    );
    if (count === 0 || totals.newestBug === undefined) return;
    const bugs = { count, ...totals.newestBug };
    // Another master of this run may have found a bug before this one opened the log.
    if (isPast && !view.members.some((member) => member.incarnation === writer)) return;
    const campaign = campaignOf(totals, ports.clock.wall());
    control.onEvent({ kind: 'new-bugs', bugs, isOwn: writer === incarnation, campaign });
  };
