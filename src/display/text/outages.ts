/** Describes a job's past outages, for `why` and the report. */
import { durationText, listFirstNames, printable } from '../../base/strings/words.ts';
import type { JobOutage } from '../../jobs/reader/rules/outages.ts';

export const describeOutage = ({ beganAt, endedAt, hosts, call }: JobOutage): string => {
  const length =
    endedAt === null ? 'with no recorded end' : `of ${durationText(endedAt - beganAt)}`;
  return printable(
    `file server outage ${length} on ${listFirstNames(hosts)} ` +
      `(first blocked operation: ${call})`,
  );
};
