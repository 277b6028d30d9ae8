/**
 * Saves and loads the results for each rig (a test file system; see rig.ts). Each rig has one
 * results file, alongside a copy of flockstep's own lock proof record.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Qualification } from '../../src/base/records/generated/qualification.ts';
import type { FaultRecord } from './faults.ts';
import type {
  DoctorRecord,
  DurableCalls,
  JobRecord,
  KillRecord,
  Latency,
  Refusal,
} from './scenarios.ts';
import type { LargeGroupRecord } from './large-group.ts';
import type { LockKindsRecord } from './lock-kinds.ts';
import type { MemberCounts } from './operations-member.ts';
import type { OutageResult } from './outages/scenarios.ts';

/**
 * The contents of docs/evidence/NAME.run.json. Parts that a run does not measure keep their
 * previous values.
 */
export interface RunRecord {
  readonly rig: string;
  readonly title: string;
  readonly reproduce: string;
  readonly note: string;
  readonly upSeconds: number;
  readonly date: string;
  readonly packages: Readonly<Record<string, string>>;
  readonly kernel: string;
  readonly clientKernel: string;
  readonly node: string;
  readonly machine: string;
  readonly mount: string;
  /** The machine's one-minute load average before the tests started. */
  readonly load?: number;
  readonly qualification?: Qualification;
  readonly demo?: JobRecord;
  /** The small job that `--short` runs. */
  readonly tree?: JobRecord;
  readonly bag?: JobRecord;
  readonly kill?: KillRecord;
  readonly latency?: Latency;
  /** The load average in the run that measured `latency`. */
  readonly latencyLoad?: number;
  readonly calls?: DurableCalls;
  readonly callsLoad?: number;
  readonly locks?: LockKindsRecord;
  readonly refusal?: Refusal;
  readonly doctor?: DoctorRecord;
  readonly faults?: readonly FaultRecord[];
  /** The date of the run that tested `faults`. */
  readonly faultsDate?: string;
  readonly faultsLoad?: number;
  /** Results by scenario name. */
  readonly failovers?: Readonly<Record<string, OutageResult & Pick<RunRecord, 'date' | 'load'>>>;
}

/**
 * The results of one launch of a rig: the parts that it measured, or the reason for its failure.
 */
export interface Found extends Partial<RunRecord> {
  readonly failed?: string;
  readonly pause?: OutageResult;
  readonly operations?: readonly MemberCounts[];
  readonly largeGroup?: LargeGroupRecord;
  /** An exact copy of flockstep's latest lock proof record. */
  readonly evidence?: string;
}

const NOTE =
  'One machine; two real clients (mounts or kernels) of one server on it. Times were taken on whatever load it had.';

const readJson = (path: string): unknown =>
  existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : null;

const write = (path: string, value: unknown): void =>
  writeFileSync(path, `${JSON.stringify(value, null, 2)}\n`);

export const saveRecord = (directory: string, name: string, found: Found): void => {
  if (found.failed !== undefined) return;
  mkdirSync(directory, { recursive: true });
  const { evidence, ...record } = found;
  // Save the record unmodified, so that its digest can be verified.
  if (evidence !== undefined) writeFileSync(join(directory, `${name}.json`), evidence);
  const path = join(directory, `${name}.run.json`);
  const before = (readJson(path) ?? {}) as Partial<RunRecord>;
  const dated = (record.faults ?? []).map((fault) => ({ ...fault, date: record.date }));
  // If a fault was tested again, keep only the newer record.
  const faults = [...(before.faults ?? []), ...dated].filter(
    ({ name }, index, all) => all.findLastIndex((other) => other.name === name) === index,
  );
  // The recorded environment describes the run that proved the lock. A run that tested only faults
  // adds its date and load separately.
  const isMore = record.qualification === undefined && before.qualification !== undefined;
  const ofFaults = { faultsDate: record.date, faultsLoad: record.load };
  const failovers = { ...before.failovers, ...record.failovers };
  const hasFailovers = Object.keys(failovers).length > 0;
  const kept = {
    note: NOTE,
    reproduce: `npm run test:rig -- --faults --save docs/evidence ${name}`,
    ...(hasFailovers
      ? {
          failovers,
          reproduceFailovers: `npm run test:rig -- --failovers --save docs/evidence ${name}`,
        }
      : {}),
  };
  write(path, {
    ...(isMore ? { ...record, ...before } : { ...before, ...record }),
    ...(record.bag === undefined ? {} : { bag: record.bag, tree: record.tree }),
    ...(faults.length === 0 ? {} : { faults }),
    ...(record.faults === undefined ? {} : ofFaults),
    ...(record.latency === undefined || record.load === undefined
      ? {}
      : { latency: record.latency, latencyLoad: record.load }),
    ...(record.calls === undefined || record.load === undefined
      ? {}
      : { calls: record.calls, callsLoad: record.load }),
    ...kept,
  });
};

export const readRecord = (directory: string, name: string): RunRecord | null =>
  readJson(join(directory, `${name}.run.json`)) as RunRecord | null;
