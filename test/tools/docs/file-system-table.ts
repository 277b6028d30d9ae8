/** The generated parts of the pages on file systems, from the runs in docs/evidence. */
import { table } from '../../../bench/page.ts';
import { rigNamed, RIGS } from '../../rig/catalogue.ts';
import { outcomeOf } from '../../rig/faults.ts';
import type { OutageResult } from '../../rig/outages/scenarios.ts';
import { readRecord, type RunRecord } from '../../rig/records.ts';

const ABSENT = '–';

const LOCK_COLUMNS = ['auto', 'flock', 'fcntl', 'names'] as const;

const rounded = (value: number | undefined): string => value?.toFixed(0) ?? ABSENT;

const verdictRow = ({ rig, qualification, latency, bag }: RunRecord): string[] => [
  rig,
  qualification?.verified === true ? 'verified' : 'not verified',
  rounded(latency?.exchange.medianMs),
  rounded(latency?.call.medianMs),
  rounded(bag && bag.items / (bag.workSeconds ?? bag.seconds)),
];

/**
 * Long network partitions are matched loosely, because their duration depends on the file system's
 * lease time.
 */
const FAULT_ROWS: Readonly<Record<string, RegExp>> = {
  'server paused for 5 s': /^server paused for 5 s$/,
  'server paused for 45 s': /^server paused for 45 s$/,
  'server restarted': /^server restarted$/,
  'client cut off for 3 s': /^partition of 3 s$/,
  'client cut off for 1 to 3 min': /^partition of \d{2,} s$/,
  'client killed': /^client killed$/,
  'disk full': /^disk full$/,
  'disk read-only': /^read-only$/,
};

const faultTable = (records: readonly RunRecord[]): string =>
  table(
    ['fault', ...records.map(({ rig }) => rig)],
    Object.entries(FAULT_ROWS).map(([title, pattern]) => [
      title,
      ...records.map(({ faults }) => {
        const fault = faults?.findLast(({ name }) => pattern.test(name));
        if (fault === undefined) return ABSENT;
        return fault.date === undefined ? `${outcomeOf(fault)}†` : outcomeOf(fault);
      }),
    ]),
  );

const FAILOVER_ROWS: readonly {
  readonly name: string;
  readonly title: string;
  readonly describe: (seconds: OutageResult['seconds']) => string;
}[] = [
  {
    name: 'restart',
    title: 'the server restarts',
    describe: (seconds) => `survived ${seconds['a locks']} s without locks`,
  },
  {
    name: 'late-client',
    title: 'the server pauses, and one client returns late',
    describe: (seconds) => `survived ${seconds['b writes']} s and ${seconds['a writes']} s`,
  },
  {
    name: 'takeover',
    title: 'one client loses the server',
    describe: (seconds) => `taken over after ${seconds['b takes over']} s`,
  },
];

const failoverTable = (records: readonly RunRecord[]): string =>
  table(
    ['outage', ...records.map(({ rig }) => rig)],
    FAILOVER_ROWS.map(({ name, title, describe }) => [
      title,
      ...records.map(({ failovers }) => {
        const result = failovers?.[name];
        if (result === undefined) return ABSENT;
        return result.violations.length > 0 ? 'failed' : describe(result.seconds);
      }),
    ]),
  );

export const fileSystemBlocks = (evidenceDirectory: string): Record<string, string> => {
  const records = RIGS.flatMap(({ name }) => readRecord(evidenceDirectory, name) ?? []);
  return {
    verdicts: table(
      ['file system', 'lock', 'exchange, ms', 'call, ms', 'items/s'],
      records.filter(({ qualification }) => qualification !== undefined).map(verdictRow),
    ),
    faults: faultTable(records.filter(({ faults }) => faults !== undefined)),
    failovers: failoverTable(records.filter(({ failovers }) => failovers !== undefined)),
    locks: table(
      ['file system', ...LOCK_COLUMNS],
      records.flatMap(({ rig, locks }) =>
        locks ? [[rig, ...LOCK_COLUMNS.map((key) => locks[key])]] : [],
      ),
    ),
    refusals: records
      .filter(({ rig }) => rigNamed(rig)?.expected.kind === 'refused')
      .flatMap(({ title, refusal }) => (refusal ? [`- ${title}: exit ${refusal.status}`] : []))
      .join('\n'),
  };
};
