/** The generated parts of docs/reference/filesystems.md, from the runs in docs/evidence. */
import { table } from '../../../bench/page.ts';
import { rigNamed, RIGS } from '../../rig/catalogue.ts';
import type { FaultRecord } from '../../rig/faults.ts';
import { readRecord, type RunRecord } from '../../rig/records.ts';

const ABSENT = '–';

const LOCK_COLUMNS = ['auto', 'flock', 'fcntl', 'names'] as const;

const rounded = (value: number | undefined): string => value?.toFixed(0) ?? ABSENT;

/** A record without masters is of a fault that could not be injected. */
const isSurvived = ({ masters, violations }: FaultRecord): boolean =>
  masters.length > 0 && violations.length === 0;

const verdictRow = ({ rig, qualification, latency, bag, faults }: RunRecord): string[] => [
  rig,
  qualification?.verified === true ? 'verified' : 'not verified',
  rounded(latency?.exchange.medianMs),
  rounded(latency?.call.medianMs),
  rounded(bag && bag.items / (bag.workSeconds ?? bag.seconds)),
  faults === undefined ? ABSENT : `${faults.filter(isSurvived).length}/${faults.length}`,
];

export const fileSystemBlocks = (evidenceDirectory: string): Record<string, string> => {
  const records = RIGS.flatMap(({ name }) => readRecord(evidenceDirectory, name) ?? []);
  return {
    verdicts: table(
      ['file system', 'lock', 'exchange, ms', 'call, ms', 'items/s', 'faults survived'],
      records.filter(({ qualification }) => qualification !== undefined).map(verdictRow),
    ),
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
