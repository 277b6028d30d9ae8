/**
 * Builds the output of `doctor`: the JSON record (flockstep-doctor-v1), and the text, which starts
 * with the overall conclusion (`verdict`).
 *
 * Guarantee: the record matches its schema. The most severe diagnosis alone determines the
 * conclusion and the exit status.
 */
import { serverOf } from '../../coordinator/proof/rules/evidence.ts';
import { type HostFacts, optionsThatMatter, versionOf } from '../../base/mounts/mount-diagnoses.ts';
import {
  DIAGNOSES,
  STATUS_OF_SEVERITY,
  severityOf,
  worstSeverity,
  type Diagnosis,
  type Severity,
} from '../../base/mounts/diagnoses.ts';
import { assertValid } from '../../base/records/envelope.ts';
import { DOCTOR, type Doctor } from '../../base/records/generated/doctor.ts';
import { boundedText } from '../../base/strings/error-text.ts';
import { paint } from './format.ts';
import { durationText, printable } from '../../base/strings/words.ts';
import {
  isConfirmedByPeer,
  lacksOnlyLocks,
  LEADS_TO_FCNTL,
  lockToUse,
} from '../../base/mounts/lock-advice.ts';
import type { LockKind } from '../../base/records/lock-kinds.ts';

type MountFacts = HostFacts['mount'] & { readonly mountPoint: string };

/** What `doctor` has found out about a directory. */
export interface DoctorSources {
  readonly directory: string;
  /** The same directory on a second mount (`--peer-dir`), if one was given. */
  readonly peerDirectory: string | null;
  readonly host: string;
  readonly kernel: string;
  readonly mount: MountFacts | null;
  readonly peerMount: MountFacts | null;
  /** The outcome of each probe: a single test of the file system. */
  readonly readings: Doctor['probes'];
  readonly diagnoses: readonly Diagnosis[];
  readonly elapsedMs: number;
}

const OPTIONS_CHARACTERS_MAX = 4096;
const OPTIONS_LISTED_MAX = 200;

/**
 * Converts a mount for the record. `telling` lists the options that affect sharing between hosts.
 */
const mountOf = (mount: MountFacts | null): Doctor['mount'] => {
  if (mount === null) return null;
  const { type, source, mountPoint, options } = mount;
  return {
    type,
    source,
    server: serverOf(mount),
    version: versionOf(mount),
    mountPoint,
    options: options.slice(0, OPTIONS_CHARACTERS_MAX),
    telling: optionsThatMatter(mount).slice(0, OPTIONS_LISTED_MAX),
  };
};

/** Keeps the first diagnosis of each code, and sorts the most severe first. */
const distinctFindings = (
  diagnoses: readonly Diagnosis[],
  lock: LockKind | null,
): Doctor['findings'] => {
  const order: readonly Severity[] = ['unusable', 'unfit', 'remark', 'note'];
  return diagnoses
    .filter(({ code }, at) => diagnoses.findIndex((first) => first.code === code) === at)
    .map(({ code, detail }) => ({
      code,
      ...DIAGNOSES[code],
      severity: severityWith(lock, code),
      detail: boundedText(detail),
    }))
    .toSorted((a, b) => order.indexOf(a.severity) - order.indexOf(b.severity));
};

/**
 * If `--lock auto` would fall back to fcntl, problems with flock do not stop a job, so they are
 * downgraded to remarks.
 */
const severityWith = (lock: LockKind | null, code: Diagnosis['code']): Severity =>
  lock === 'fcntl' && LEADS_TO_FCNTL.has(code) ? 'remark' : severityOf(code);

const worstOf = (diagnoses: readonly Diagnosis[], lock: LockKind | null): Severity =>
  worstSeverity(diagnoses, (code) => severityWith(lock, code));

/**
 * Adds the `lock-unproven` diagnosis unless a second client has confirmed the lock. A lock that
 * works within one host may not work across hosts.
 */
const diagnoseUnprovenLock = (sources: DoctorSources, lock: LockKind | null): Diagnosis[] => {
  const isUnsuitable = STATUS_OF_SEVERITY[worstOf(sources.diagnoses, lock)] > 1;
  if (lock === null || isUnsuitable || isConfirmedByPeer(sources, lock)) return [];
  return [{ code: 'lock-unproven', detail: 'tested from one client only' }];
};

const VERDICTS = { unusable: 'unusable', unfit: 'unfit', remark: 'remarks', note: 'fit' } as const;

export const buildDoctorRecord = (sources: DoctorSources): Doctor => {
  const lock = lockToUse(sources);
  const diagnoses = [...sources.diagnoses, ...diagnoseUnprovenLock(sources, lock)];
  const worst = worstOf(diagnoses, lock);
  const record: Doctor = {
    schema: 'flockstep-doctor-v1',
    exitCode: STATUS_OF_SEVERITY[worst],
    verdict: VERDICTS[worst],
    directory: sources.directory,
    peerDirectory: sources.peerDirectory,
    host: sources.host,
    kernel: sources.kernel,
    mount: mountOf(sources.mount),
    peerMount: mountOf(sources.peerMount),
    probes: sources.readings.map((reading) => ({ ...reading })),
    lock,
    findings: distinctFindings(diagnoses, lock),
    elapsedMs: sources.elapsedMs,
  };
  assertValid(record, DOCTOR);
  return record;
};

const LOCAL_CODES = /^(local-file-system|memory-file-system|overlay)$/;

/** True if the only serious diagnosis is that the file system is local to this host. */
const isForOneHost = (record: Doctor): boolean =>
  record.findings.some(({ code }) => LOCAL_CODES.test(code)) &&
  record.findings.every(
    ({ code, severity }) =>
      severityOf(code as Diagnosis['code']) === 'note' ||
      severity === 'remark' ||
      LOCAL_CODES.test(code),
  );

const formatConclusion = (record: Doctor, colour: boolean): string => {
  const where = printable(record.directory);
  const suffix = `(${durationText(record.elapsedMs)}, exit ${record.exitCode})`;
  const isProved = !record.findings.some(({ code }) => code === 'lock-unproven');
  const how = isProved ? 'tested with two mounts' : 'tested from this host only';
  const forSeveralHosts = 'for masters on several hosts';
  if (
    record.exitCode > 1 &&
    record.lock &&
    record.lock !== 'flock' &&
    lacksOnlyLocks(record.findings)
  )
    return (
      `${where} ${paint(`needs \`--lock ${record.lock}\``, 'yellow', colour)} ` +
      `${forSeveralHosts} ${suffix}`
    );
  switch (record.verdict) {
    case 'fit':
      return `${where} ${paint('is suitable', 'green', colour)} ${forSeveralHosts}, ${how} ${suffix}`;
    case 'remarks':
      return `${where} ${paint('is suitable, with caveats', 'yellow', colour)}, ${forSeveralHosts}, ${how} ${suffix}`;
    case 'unfit': {
      const local = paint('is usable only by masters on this host', 'yellow', colour);
      return isForOneHost(record)
        ? `${where} ${local}: other hosts do not share it ${suffix}`
        : `${where} ${paint('is NOT suitable', 'red', colour)} ${forSeveralHosts} ${suffix}`;
    }
    case 'unusable':
      return `${where} ${paint('cannot be used', 'red', colour)} for jobs; see below ${suffix}`;
  }
};

const mountRows = (label: string, mount: Doctor['mount']): string[] => {
  if (mount === null) return [];
  const { type, source, server, version, mountPoint, telling } = mount;
  const parts = [
    `${type}${version === '' ? '' : ` ${version}`}`,
    source,
    `on ${mountPoint}`,
    ...(server === '' ? [] : [`server ${server}`]),
  ];
  return [
    `  ${label.padEnd(10)}${printable(parts.join(', '))}`,
    `  ${'options'.padEnd(10)}${printable(telling.join(',') || 'none relevant')}`,
  ];
};

const LOCK_ADVICE: Readonly<Record<LockKind, string>> = {
  flock: 'flock, which jobs use by default',
  fcntl:
    'fcntl (flock is unsuitable here); pass `--lock fcntl` to `flockstep qualify`, ' +
    'and to any job that does not switch automatically',
  names:
    'flock and fcntl are unusable here; enable locking on the mount, or pass `--lock names` ' +
    'to every job and to `flockstep qualify`',
};

const lockRows = ({ lock }: Doctor): string[] =>
  lock ? [`  ${'lock'.padEnd(10)}${LOCK_ADVICE[lock]}`] : [];

const diagnosisRows = ({ findings }: Doctor): string[] =>
  findings.flatMap(({ code, severity, cause, remedy, detail }) => [
    `  ${severity.padEnd(10)}${cause} [${code}: ${printable(detail)}]`,
    `  ${''.padEnd(10)}→ ${remedy}`,
  ]);

const labelOf = (probe: string): string => probe.replaceAll('_', ' ');

const MARKS = { passed: 'ok', failed: 'FAILED', skipped: '-' } as const;

const probeRows = ({ probes }: Doctor): string[] => {
  const width = Math.max(0, ...probes.map(({ probe }) => probe.length)) + 2;
  return probes.map(
    ({ probe, outcome, figure }) =>
      `    ${labelOf(probe).padEnd(width)}${MARKS[outcome].padEnd(8)}${printable(figure)}`,
  );
};

/** Ends with a newline. */
export const formatDoctorRecord = (record: Doctor, style: { readonly colour: boolean }): string =>
  [
    `${paint('flockstep', 'bold', style.colour)}: ${formatConclusion(record, style.colour)}`,
    ...mountRows('mount', record.mount),
    ...mountRows('peer', record.peerMount),
    ...lockRows(record),
    ...diagnosisRows(record),
    ...(record.probes.length === 0 ? [] : ['  probes']),
    ...probeRows(record),
    '',
  ].join('\n');
