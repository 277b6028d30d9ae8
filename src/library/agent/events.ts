/** Converts a master's events into the messages that an agent sends to its client program. */
import { boundedText } from '../../base/errors/errors.ts';
import { assertNever } from '../../base/errors/assert.ts';
import { memberBackText, silentMemberText } from '../../base/strings/outage-text.ts';
import { printable } from '../../base/strings/words.ts';
import type { Roster } from '../../coordinator/group/rosters.ts';
import type { MasterEvent, MasterOutcome } from '../../coordinator/members/events.ts';
import {
  FAIL_FAST,
  type AgentMessage,
  type AgentMessageOf,
} from '../../coordinator/wire/messages.ts';

/**
 * Builds the `failedRenewal` field of the `ended` message, if the master's last lock proof failed.
 */
export const failedRenewalOf = ({
  summary,
}: MasterOutcome): Pick<AgentMessageOf<'ended'>, 'failedRenewal'> => {
  const renewals = summary?.renewals ?? null;
  if (renewals === null || renewals.failures === 0) return {};
  const { generation, attempts, successes, failures } = renewals;
  return { failedRenewal: { generation, attempts, successes, failures } };
};

const notice = (
  kind: AgentMessageOf<'notice'>['kind'],
  text: string,
): AgentMessageOf<'notice'> => ({
  type: 'notice',
  kind,
  text: boundedText(text),
});

export const ranksMessageOf = ({ view, ids }: Roster, ownId: string): AgentMessageOf<'ranks'> => ({
  type: 'ranks',
  rank: ids.indexOf(ownId),
  size: ids.length,
  view,
  members: [...ids],
});

/** Names a member without its rank, which could be mistaken for that of an MPI process. */
const masterOn = (host: string): string => `the master on ${printable(host)}`;

/** Explains why fail-fast terminated this member. Returns null if it exited for another reason. */
export const failFastNoticeOf = (
  error: MasterOutcome['error'],
  hasOtherFinished: boolean,
): AgentMessageOf<'notice'> | null => {
  const ended = 'fail-fast mode stopped this member';
  if (hasOtherFinished)
    return notice(
      FAIL_FAST.finished,
      `${ended}, because another member's program finished first; ` +
        'to let members leave at different times, turn fail-fast off',
    );
  if (error?.code === 'E_MEMBER_LOST') return notice(FAIL_FAST.lost, `${ended}: ${error.message}`);
  if (error?.code !== 'E_INTERRUPTED') return null;
  return notice(
    FAIL_FAST.lost,
    `${ended}, because another member's program died or was stopped; ` +
      "check the other members' output",
  );
};

/**
 * Converts a master's event to a message for the client. Returns null for events that clients do
 * not get. `members` are the ids of the current view.
 */
export const messageOfEvent = (
  event: MasterEvent,
  members: readonly string[],
): AgentMessage | null => {
  switch (event.kind) {
    case 'waiting':
      return { type: 'waiting', why: boundedText(event.why) };
    case 'joined': {
      const { rank, size, view, epoch, resumed } = event;
      return { type: 'joined', rank, size, view, epoch, resumed, members: [...members] };
    }
    case 'view': {
      const { rank, size, view } = event;
      return { type: 'view', rank, size, view, members: [...members] };
    }
    case 'qualified': {
      const { verified, clients, generation, lock = 'flock' } = event;
      return { type: 'qualified', verified, clients, generation, lock };
    }
    case 'renewed':
      return { type: 'renewed', verified: event.verified, generation: event.generation };
    case 'progress': {
      const { items, done, failed, pending, leased } = event;
      return { type: 'progress', items, done, failed, pending, leased };
    }
    case 'draining':
      return { type: 'stopping', why: boundedText(event.why) };
    case 'refused-input':
      return notice(event.kind, `${event.name}: ${event.text}`);
    case 'attempt-failed':
      return notice(event.kind, `${event.name ?? event.item}: ${event.reason}`);
    case 'resting':
      return notice(
        event.kind,
        `${event.failures} items in a row failed on this member: ${event.reason}`,
      );
    case 'member-silent':
      return notice(event.kind, silentMemberText(masterOn(event.member.host), event));
    case 'member-back':
      return notice(event.kind, memberBackText(masterOn(event.member.host), event.silentMs));
    case 'outage':
    case 'recovered':
    case 'imported':
    case 'new-bugs':
    case 'command-changed':
    case 'quiescent':
    case 'renewals':
      return null;
    default:
      return assertNever(event, 'event');
  }
};
