/** Describes the calls and answers that a frame announces. */
import type { MailAnnouncement } from '../../../src/coordinator/rpc/rules/announcements.ts';
import {
  parseMailName,
  type Call,
  type Reply,
  type ReplyBody,
} from '../../../src/coordinator/rpc/rules/envelope.ts';
import { statusName } from '../../../src/coordinator/rpc/rules/status.ts';

const describeContent = ({ kind, envelope }: MailAnnouncement): string => {
  if (kind === 'call') return (envelope as Call).steps.at(-1)?.step ?? '';
  const { header, body } = envelope as Reply;
  const result = (body as ReplyBody | null)?.results.at(-1)?.result;
  return result === undefined ? statusName(header?.status ?? 0) : JSON.stringify(result);
};

/** Omits the calls that open a session, which use none of its slots. */
export const describeMail = (announcements: readonly MailAnnouncement[]): string[] =>
  announcements.flatMap((mail) => {
    const address = parseMailName(mail.name);
    if (address?.kind !== 'slot') return [];
    const place = `slot ${address.slot}, number ${address.sequence}`;
    return `${mail.kind} ${mail.name} (${place}): ${describeContent(mail)}`;
  });
