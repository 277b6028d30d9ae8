/**
 * Builds the output of `qualify`: the JSON record (flockstep-qualification-v1) and the text.
 *
 * Guarantee: the record matches its schema, and its `verified` field agrees with the exit code. The
 * measured visibility delays are informational and do not affect the outcome.
 */
import { ERRORS, remedyOf, type ErrorCode } from '../../base/errors/errors.ts';
import { serverOf } from '../../coordinator/proof/rules/evidence.ts';
import { assertValid } from '../../base/records/envelope.ts';
import { QUALIFICATION, type Qualification } from '../../base/records/generated/qualification.ts';
import { NO_COUNTS } from '../../coordinator/proof/rules/phases.ts';
import type { QualificationOutcome } from '../../coordinator/lifecycle/qualification.ts';
import { paint } from './format.ts';
import { durationText, plural, printable } from '../../base/strings/words.ts';
import { withKind } from '../../base/records/lock-kinds.ts';

export type { Qualification };

/** Stands in for the details of a master whose host is unknown. */
const UNKNOWN_HOST = { host: '', kernel: '', mount: { type: '', source: '', options: '' } };

const membersOf = (outcome: QualificationOutcome): Qualification['members'] =>
  (outcome.summary?.result.members ?? []).map(({ rank, client, synthetic }) => {
    const { host, kernel, mount } = outcome.summary?.facts.get(rank) ?? UNKNOWN_HOST;
    const { type, source, options } = mount;
    const server = serverOf(mount);
    return { rank, client, synthetic, host, kernel, mount: { type, source, options, server } };
  });

export interface QualificationContext {
  readonly run: string;
  readonly masters: number;
  /**
   * Time since the command started. Used as a fallback if the `QualificationOutcome` has no
   * `summary`, which normally provides the elapsed time.
   */
  readonly elapsedMs: number;
}

/** Builds the record that `flockstep qualify --json` prints. */
export const qualificationOf = (
  outcome: QualificationOutcome,
  context: QualificationContext,
): Qualification => {
  const { summary, error, exitCode, rank } = outcome;
  const result = summary?.result;
  const counts = result ?? NO_COUNTS;
  const { rounds, contentionChecks, releaseChecks, visibilityChecks, identityChecks } = counts;
  const record: Qualification = {
    schema: 'flockstep-qualification-v1',
    exitCode,
    error: error === null ? null : { ...error },
    // Use the exit code rather than the proof's own result. The masters exchange messages once more
    // after the proof, and if that fails, the lock does not count as verified even though the proof
    // passed.
    verified: exitCode === 0,
    ...(result?.lock === undefined ? {} : { lock: result.lock }),
    clients: result?.clients ?? 0,
    generation: result === undefined ? '' : String(result.generation),
    transcript: result?.transcript ?? '',
    scope: exitCode > 1 ? 'none' : (result?.scope ?? 'none'),
    syntheticTopology: result?.syntheticTopology ?? false,
    rank,
    run: context.run,
    epoch: summary?.epoch ?? null,
    view: summary?.view ?? null,
    masters: context.masters,
    members: membersOf(outcome),
    representatives: [...(result?.representatives ?? [])],
    counts: { rounds, contentionChecks, releaseChecks, visibilityChecks, identityChecks },
    ways: [...(result?.ways ?? [])],
    phases: (result?.phases ?? []).map((phase) => ({ ...phase })),
    generations: (summary?.generations ?? []).map((generation) => ({ ...generation })),
    visibility: summary?.visibility ?? null,
    elapsedMs: summary?.elapsedMs ?? context.elapsedMs,
  };
  assertValid(record, QUALIFICATION);
  return record;
};

const formatConclusion = (record: Qualification, colour: boolean): string => {
  const synthetic = record.syntheticTopology
    ? ', but the hosts were simulated, so locking between real hosts was not tested'
    : '';
  const time = durationText(record.elapsedMs);
  const suffix = `(${time}, exit ${record.exitCode})`;
  const masters = plural(record.masters, 'master');
  if (record.exitCode === 0) {
    const clients = plural(record.clients, 'client');
    const text = `lock verified across ${clients}${withKind(record.lock)}${synthetic}`;
    return `${paint(text, 'green', colour)} (${masters}, ${time}, exit ${record.exitCode})`;
  }
  if (record.exitCode === 1) {
    const text = `unverified: ${masters} on one client, so locking between hosts was not tested`;
    return `${paint(text, 'yellow', colour)} ${suffix}`;
  }
  const refused = `lock NOT qualified${withKind(record.lock)}`;
  return `${paint(
    record.exitCode === 65
      ? refused
      : 'the lock proof did not finish, so locking is still untested',
    'red',
    colour,
  )} ${suffix}`;
};

const mountText = ({ type, source, options }: Qualification['members'][number]['mount']): string =>
  type === '' ? 'mount unknown' : `${type} ${source} (${options})`;

const memberRows = (record: Qualification): string[] =>
  record.members.map(({ rank, host, client, kernel, mount }) => {
    const where = [host || 'host unknown', kernel, mountText(mount)].filter((part) => part !== '');
    return `  master ${rank}   ${printable(where.join(', '))}, client ${printable(client || 'unknown')}`;
  });

const milliseconds = (value: number): string => `${value.toFixed(value < 10 ? 1 : 0)} ms`;

/** Lists how long a write by one master took to become visible to another. */
const visibilityRows = ({ visibility }: Qualification): string[] => {
  if (visibility === null) return [];
  const { verdict: how, measurements, deadlineMs, error } = visibility;
  const rows = measurements.map(({ kind, writer, reader, delayMs, error: why }) => {
    const seen = delayMs === null ? `> ${deadlineMs / 1000} s` : milliseconds(delayMs);
    return `    ${kind.padEnd(16)}  ${writer} -> ${reader}  ${why === '' ? seen : printable(why)}`;
  });
  const remark = error === '' ? '' : `. Details: ${printable(error)}`;
  const outcome = {
    seen: 'every test write reached the other clients',
    late:
      `some test writes took over ${deadlineMs / 1000} s to reach other clients, ` +
      'so jobs may be slow',
    failed: 'write delays could not be measured; run the test again',
  }[how];
  return [`  visibility  ${outcome} (delays do not affect the lock result)${remark}`, ...rows];
};

/** Summarizes the lock proofs (generations), if more than one was run. */
const generationRow = ({ generations }: Qualification): string[] => {
  if (generations.length < 2) return [];
  const times = generations.map(({ elapsedMs }) => elapsedMs).toSorted((a, b) => a - b);
  const medianMs = times[Math.floor(times.length / 2)] ?? 0;
  const verified = generations.filter((generation) => generation.verified).length;
  return [
    `  renewals    ${verified} of ${generations.length} lock proofs passed, ` +
      `median ${milliseconds(medianMs)}, slowest ${milliseconds(times.at(-1) ?? 0)}`,
  ];
};

/**
 * The text that `flockstep qualify` prints. It ends with a newline. Unless `full` is set, it has
 * only the conclusion and any error.
 */
export const qualificationText = (
  record: Qualification,
  how: { readonly colour: boolean; readonly full: boolean },
): string => {
  const { error, counts } = record;
  const remedy =
    error !== null && Object.hasOwn(ERRORS, error.code)
      ? remedyOf(error.code as ErrorCode, 'qualify')
      : null;
  const errorLines = error === null ? [] : [`error: ${printable(error.message)} [${error.code}]`];
  if (remedy !== null) errorLines.push(`  ${remedy}`);
  const head = `${paint('flockstep', 'bold', how.colour)}: ${formatConclusion(record, how.colour)}`;
  if (!how.full || record.view === null) return [head, ...errorLines, ''].join('\n');
  const proof =
    record.transcript === ''
      ? []
      : [
          `  proof       generation ${record.generation}, transcript ${record.transcript.slice(0, 12)}, ` +
            `scope ${record.scope}`,
          `  counts      ${record.verified ? 'all passed: ' : ''}${counts.rounds} rounds, ` +
            `${counts.contentionChecks} contention checks, ` +
            `${counts.releaseChecks} release checks, ${counts.visibilityChecks} reads under the lock, ` +
            `${counts.identityChecks} checks for replaced lock files` +
            record.ways
              .map(
                (way) =>
                  '; lock holders read current data from ' +
                  `${way === 'reopen' ? 'existing' : 'new'} files`,
              )
              .join(''),
        ];
  return [
    head,
    ...proof,
    ...generationRow(record),
    ...memberRows(record),
    ...visibilityRows(record),
    ...errorLines,
    '',
  ].join('\n');
};
