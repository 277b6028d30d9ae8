/**
 * Builds the warning for a program that asked for a group of a fixed size, but joined a running
 * group that already had that many members.
 */
import type { AgentMessage, AgentMessageOf } from '../../coordinator/wire/messages.ts';
import type { MasterOptions } from '../../runner/master/options.ts';

export const EXTRA_MEMBER_NOTICE = 'extra-member';

export const extraMemberNotice = (
  message: AgentMessage,
  { size, join }: Pick<MasterOptions, 'size' | 'join'>,
): AgentMessageOf<'notice'> | null => {
  if (message.type !== 'joined' || join !== undefined || message.rank < size) return null;
  const text =
    `this program expected a group of ${size}, but joined a running one as rank ${message.rank} of ` +
    `${message.size}, which can make the other members' collectives fail. To keep runs apart, ` +
    'give each its own dir and output. To add members on purpose, use the join option instead ' +
    'of size.';
  return { type: 'notice', kind: EXTRA_MEMBER_NOTICE, text };
};
