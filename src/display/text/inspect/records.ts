/**
 * Defines how `inspect` describes each kind of record in the coordination and output directories.
 * Each record is checked in isolation; `verify` checks them against each other.
 *
 * A register is the file in which a master publishes its current state. Each write is called a
 * frame, and frames alternate between the register's two lines.
 */
import { COVERAGE_BYTES_MAX } from '../../../runner/findings/entry.ts';
import { verifyEvidence } from '../../../coordinator/proof/rules/evidence.ts';
import {
  capacityOf,
  chooseNewestLine,
  decodeLine,
  parseLatestRecord,
} from '../../../coordinator/members/rules/register.ts';
import type { LineReading } from '../../../base/ports/directory.ts';
import {
  OVERVIEW,
  PROOF,
  type Frame,
  type Transaction,
  ROSTER,
  VIEW,
  ABORT,
  JOB,
  REVISION,
  SOURCES,
  STORED_REQUEST,
  ADDITION,
  RENEWAL_MANIFEST,
  TRANSACTION,
  ENDINGS,
  EVIDENCE,
} from '../../../base/records/record-kinds.ts';
import { ITERATION } from '../../../base/records/generated/iteration.ts';
import { NONCE } from '../../../base/records/generated/nonce.ts';
import { DECLARED_OUTPUT } from '../../../base/records/generated/declared-output.ts';
import { PROOF_DELAYS } from '../../../base/records/generated/proof-delays.ts';
import { type Result, RESULT, RESULT_BYTES_MAX } from '../../../base/records/result.ts';
import { validateView } from '../../../coordinator/members/rules/view.ts';
import { announcementFacts } from '../../../coordinator/rpc/index.ts';
import {
  fact,
  short,
  tally,
  moreFact,
  numberInName,
  type InspectContext,
  type Description,
  type OptionalFact,
} from '../../../base/records/inspection.ts';
import { durationText, plural } from '../../../base/strings/words.ts';
import { withKind } from '../../../base/records/lock-kinds.ts';
import { INPUT_LISTS } from '../../../base/records/generated/input-lists.ts';
import { MEMBER_PROGRAM } from '../../../base/records/generated/member-program.ts';
import { FIRST_MATCHES } from '../../../base/records/generated/first-matches.ts';
import { LAST_LIST } from '../../../base/records/generated/last-list.ts';
import { COMMAND_LINE } from '../../../base/records/generated/command-line.ts';
import { RETIRED_RESULTS } from '../../../base/records/generated/retired-results.ts';
import {
  RECORD_BYTES_MAX,
  SOURCES_BYTES_MAX,
  TRANSACTION_BYTES_MAX,
  EVIDENCE_BYTES_MAX,
} from '../../../base/records/limits.ts';
import { INSPECT_BYTES_MAX, sealedRecordRow, type InspectorRow } from './rows.ts';
import { COVERAGE } from '../../../base/records/generated/coverage.ts';

const rankText = (rank: number | null): string => (rank === null ? 'no rank yet' : `rank ${rank}`);

const LIFECYCLES: Readonly<Record<Frame['lifecycle'], string>> = {
  joining: 'is joining',
  qualifying: 'is testing the lock',
  running: 'is running',
  suspended: 'is waiting for a new lock proof',
  draining: 'has been asked to stop',
  leaving: 'is leaving',
  stopping: 'is stopping',
  left: 'has left',
  failed: 'has failed',
};

const frameHeadline = ({ rank, run, lifecycle, sequence }: Frame): string =>
  `${rank === null ? 'a new master' : `master ${rank}`} of run "${run}" ` +
  `${LIFECYCLES[lifecycle]} (update ${sequence})`;

const WRITE_MODES = {
  'in-place': 'heartbeats overwrite one file',
  'fresh-name': 'each heartbeat is a new file',
  both: 'each heartbeat both overwrites a file and creates a new one',
} as const;

const VISIBLE_WRITES = {
  unknown: 'flockstep is still finding out which method suits this file system',
  either: 'this host sees both overwritten and new files promptly',
  'in-place': 'this host sees overwritten files promptly, but not new ones',
  'fresh-name': 'this host sees new files promptly, but not overwritten ones',
} as const;

const END_CHECKS = {
  prepare: 'this master is asking whether all masters are idle, so that the run can end',
  commit: 'all masters reported that they are idle',
  abort: 'not all masters confirmed that they are idle, so the run continues',
} as const;

const PROOF_OUTCOMES = {
  proved: 'passed all phases, including the final',
  refused: 'failed in',
  attest: 'failed (to be confirmed by the other masters) in',
  unheard: 'was inconclusive, because some masters did not respond in',
} as const;

const proofName = (view: number, generation: number | string): string =>
  `${String(generation) === '0' ? 'initial proof' : `renewal ${generation}`} in view ${view}`;

const REQUEST_EFFECTS = {
  stop: 'asks to stop the run',
  pause: 'asks to pause the job',
  resume: 'asks to resume the job',
  cancel: 'asks to cancel items',
  add: 'asks to add items',
  retry: 'asks to retry the failed items',
  open: 'confirms that the root master has read all earlier entries',
  retire: 'announces that `flockstep gc` is about to retire the job',
} as const;

const OPERATION_EFFECTS = {
  claim: 'is leased to a master',
  complete: 'is done, with no result to store',
  commit: 'succeeded, and its result is being stored',
  finish: 'is done, and its result is stored',
  add: 'is part of the job',
  again: 'will run again',
  withdraw: 'is obsolete, because its input has changed (the new content is a separate item)',
  miss: 'could not run, because the master did not find its input',
  fail: 'had a failed attempt',
  release: 'was released unfinished by its master and is pending again',
  revoke: 'was taken from its master and is pending again',
  select: 'is in the current selection',
  cancel: 'was cancelled and counts as failed',
} as const;

const ITEMS_SHOWN = 8;

const OUTPUT_ORIGINS = {
  created: 'was created by this job',
  foreign: 'existed before this job wrote to it',
  unknown: 'may have existed before this job wrote to it',
  mixed: 'has files that this job did not create',
} as const;

const operationText = (operation: Transaction['operations'][number]): string => {
  if (operation.kind === 'view')
    return `the run now has ${plural(operation.members.length, 'master')}`;
  if (operation.kind === 'roll')
    return `later ledger updates go in a new directory (segment ${operation.segment})`;
  if (operation.kind === 'keep') {
    const { from, share, except } = operation;
    const part =
      share === undefined
        ? ''
        : ` (applies only to the items assigned to rank ${share.rank} of ${share.size})`;
    const phases = operation.pending === true ? 'finished or pending' : 'finished';
    return (
      `items that were ${phases} in version ${from} of the job's selection remain current` +
      (except.length === 0 ? '' : `, except for ${except.length} listed in this update`) +
      part
    );
  }
  if (operation.kind === 'applied')
    return `this shard has processed the request log up to entry ${operation.position}`;
  const token = 'token' in operation ? ` (token ${operation.token})` : '';
  return `item ${short(operation.item)} ${OPERATION_EFFECTS[operation.kind]}${token}`;
};

const exitText = ({ exitStatus, signal, timedOut }: Result): string => {
  if (timedOut) return 'timed out';
  return signal === null ? `exited with status ${exitStatus}` : `was killed by ${signal}`;
};

const lineText = (line: LineReading): string => {
  if (line.kind === 'frame') return `update ${line.frame.sequence}`;
  return line.kind === 'blank'
    ? 'not written yet (normal at first, because heartbeats alternate between two copies)'
    : `damaged: ${line.reason}`;
};

/**
 * Lists what a frame says about its master. The less obvious fields are:
 * - `contribution`: the master's message at the current file barrier.
 * - `decision`: the outcome of a barrier, which the root master publishes.
 * - `probe` and `vote`: root's question whether all masters are idle, and a master's answer.
 */
const frameFacts = (frame: Frame, context: InspectContext): OptionalFact[] => {
  const {
    contribution: barrierMessage,
    decision,
    work,
    probe,
    vote,
    renewal,
    stop,
    failure,
  } = frame;
  return [
    fact('incarnation', frame.incarnation),
    fact('job', frame.epoch === '' ? 'not known yet' : `${frame.epoch}, view ${frame.view}`),
    fact('heartbeat', String(frame.heartbeat)),
    fact('carrier', `${WRITE_MODES[frame.carrier.uses]}; ${VISIBLE_WRITES[frame.carrier.sees]}`),
    barrierMessage &&
      fact(
        'its word',
        `this master reached the "${barrierMessage.phase}" phase of the lock proof ` +
          `(barrier ID ${short(barrierMessage.token)})`,
      ),
    decision &&
      fact(
        'decision',
        `phase "${decision.phase}" ${decision.ok ? 'passed' : `failed: ${decision.error}`}`,
      ),
    work &&
      fact(
        'work',
        `${work.idle ? 'idle' : `${plural(work.active, 'item')} in progress`}; ` +
          `so far ${plural(work.attempts, 'attempt')}, ` +
          `${plural(work.published, 'result')} stored, ` +
          `${work.failed} failed`,
      ),
    probe && fact('end', END_CHECKS[probe.verdict]),
    vote &&
      fact(
        'vote',
        (vote.idle ? 'no' : 'yes') +
          (vote.committed ? '; this master has agreed to end the run' : ''),
      ),
    renewal && fact('renewal', 'this master has asked to repeat the lock proof'),
    stop && fact('stop', stop.kind === 'now' ? 'immediately' : 'after the running commands finish'),
    failure && fact('failure', `${failure.text} [${failure.code}]`),
    ...announcementFacts(frame, context),
  ];
};

/** Describes a frame that is stored in a file of its own. */
const describeFrame = (frame: Frame, context: InspectContext): Description => {
  const matchesName =
    !/^[0-9]+\.json$/.test(context.name) || context.name === `${frame.sequence}.json`;
  return {
    headline: frameHeadline(frame),
    facts: frameFacts(frame, context),
    findings: matchesName ? [] : ['its file name does not match its update number'],
  };
};

/**
 * Describes both lines of a register. A single damaged line is not an error, because the file may
 * have been read during a write.
 */
export const describeRegister = (
  bytes: Uint8Array,
  context: InspectContext,
): Description | string => {
  const singleFrame = decodeLine(bytes);
  if (singleFrame.kind === 'frame') return describeFrame(singleFrame.frame, context);
  const lineBytes = capacityOf(bytes.length);
  if (lineBytes === 0) return `the file is truncated (only ${bytes.length} bytes)`;
  const lines = [0, 1].map((index) =>
    decodeLine(bytes.subarray(index * lineBytes, (index + 1) * lineBytes)),
  ) as [LineReading, LineReading];
  const current = chooseNewestLine(...lines);
  if (current.kind === 'damaged') return `no heartbeat in the file is readable (${current.reason})`;
  const lineFacts = lines.map((line, index) =>
    fact(
      `line ${index}`,
      `${lineText(line)}${line.kind === 'frame' && line === current ? ' (the latest)' : ''}`,
    ),
  );
  if (current.kind === 'blank')
    return { headline: 'its master has not written a heartbeat yet', facts: lineFacts };
  const { frame } = current;
  const matchesName =
    !/^[0-9a-f]{32}\.json$/.test(context.name) || context.name === `${frame.incarnation}.json`;
  return {
    headline: frameHeadline(frame),
    facts: [...lineFacts, ...frameFacts(frame, context)],
    findings: [
      ...(matchesName ? [] : ['its file name does not match the ID of the master that wrote it']),
      ...(lines[frame.sequence % 2] === current
        ? []
        : [
            'this file is corrupt (heartbeats alternate between two copies, and the latest ' +
              'is in the wrong one)',
          ]),
    ],
  };
};

/** Describes the summary of the job's progress that the root master publishes. */
export const describeOverview = (bytes: Uint8Array): Description | string => {
  const latest = parseLatestRecord(bytes, OVERVIEW);
  if (latest?.ok !== true)
    return latest === null
      ? 'the file is blank (harmless if it was only just created)'
      : `the file has no readable record (${latest.reason})`;
  const { view, sequence, totals, recent, members } = latest.value;
  const { items, done, committing, failed, leased } = totals;
  return {
    headline: `written by the root master (view ${view}, update ${sequence})`,
    facts: [
      fact(
        'items',
        `${done + committing} done, ${failed} failed, ${leased} claimed, ${items} in total`,
      ),
      fact('rate', `${recent.ended} finished in the last ${Math.round(recent.ms / 1000)} s`),
      ...members.map(({ lifecycle, silentMs, held }, rank) =>
        fact(
          `master ${rank}`,
          `state "${lifecycle}", ${plural(held, 'item')} claimed, ` +
            `last heartbeat ${silentMs} ms before this update`,
        ),
      ),
    ],
  };
};

/**
 * Describes a `.proof` file: the separate register of a process that runs the lock proof on a
 * master's behalf.
 */
export const describeProof = (bytes: Uint8Array, context: InspectContext): Description | string => {
  const latest = parseLatestRecord(bytes, PROOF);
  if (latest?.ok !== true)
    return latest === null
      ? 'the file is blank (harmless if it was only just created)'
      : `the file has no readable record (${latest.reason})`;
  const { rank, view, name, sequence, token, words, verdict } = latest.value;
  const barrierMessage = words.at(-1);
  return {
    headline: `progress of master ${rank} in testing the lock (view ${view}, update ${sequence})`,
    facts: [
      fact('exchange', token === '' ? 'none yet' : short(token)),
      barrierMessage !== undefined &&
        fact('its word', `reached the "${barrierMessage.phase}" phase of the lock proof`),
      verdict &&
        fact(
          'verdict',
          `proof ${short(verdict.token)} ${PROOF_OUTCOMES[verdict.outcome]} ` +
            `phase "${verdict.phase}"` +
            (verdict.error === '' ? '' : `: ${verdict.error}`),
        ),
    ],
    findings:
      /^[0-9a-f]{32}\.proof$/.test(context.name) && context.name !== `${name}.proof`
        ? ['its file name does not match the ID of the process that wrote it']
        : [],
  };
};

/**
 * The kinds of file that consist of one sealed (digest-protected) record. The names of kinds and
 * facts appear in `--json` and must not change; inspect.ts gives some of them clearer labels for
 * the text output.
 */
export const RECORD_ROWS: readonly InspectorRow[] = [
  sealedRecordRow('roster record', ROSTER, RECORD_BYTES_MAX, (roster) => ({
    headline:
      `a master of run "${roster.run}" started on ${roster.host} ` +
      `(${rankText(roster.rank)}; ${plural(roster.size, 'master')} expected)`,
    facts: [
      fact('incarnation', roster.incarnation),
      fact('process', String(roster.pid)),
      fact('job', roster.epoch === '' ? 'not specified (no --epoch)' : roster.epoch),
      fact('options', short(roster.configuration)),
      fact('register', `each heartbeat can hold up to ${roster.capacity} bytes`),
      roster.clusterKey !== '' && fact('cluster key', `fingerprint ${short(roster.clusterKey)}`),
    ],
  })),
  sealedRecordRow('view', VIEW, RECORD_BYTES_MAX, (view, context) => {
    const problem = validateView(view, numberInName(context) ?? view.view);
    return {
      headline: `run "${view.run}" has ${plural(view.members.length, 'master')} in view ${view.view}`,
      facts: [
        fact('job', view.epoch),
        fact(
          'previous',
          view.previous === '' ? 'none (this is the first)' : `checksum ${short(view.previous)}`,
        ),
        ...view.members.map((member) =>
          fact(
            `rank ${member.rank}`,
            `process ${member.pid} on ${member.host}, master ID ${member.incarnation}`,
          ),
        ),
      ],
      findings: problem === null ? [] : [problem],
    };
  }),
  sealedRecordRow('abort record', ABORT, RECORD_BYTES_MAX, (abort) => ({
    headline: `master ${abort.rank} stopped the run with error ${abort.code} in view ${abort.view}`,
    facts: [
      fact('cause', abort.text),
      fact('job', abort.epoch),
      fact('master', abort.incarnation),
      abort.failedGeneration !== '0' && fact('proof', `renewal ${abort.failedGeneration} failed`),
      fact('more', `flockstep explain ${abort.code}`),
    ],
    verdict: 'the record is intact, but the run FAILED',
  })),
  sealedRecordRow('job', JOB, RECORD_BYTES_MAX, (job) => ({
    headline: `settings fixed when the job was created (${plural(job.shards, 'ledger shard')})`,
    facts: [
      fact('job', job.epoch),
      fact('options', short(job.configuration)),
      fact('begun by', job.incarnation),
      fact('an item is', job.items === 'named' ? 'name and content' : 'content'),
    ],
  })),
  sealedRecordRow('retired results', RETIRED_RESULTS, INSPECT_BYTES_MAX, ({ epoch, current }) => ({
    headline: `the job had ${plural(current, 'current result')} when \`gc --retire\` was run`,
    facts: [fact('job', epoch)],
  })),
  sealedRecordRow('input lists', INPUT_LISTS, INSPECT_BYTES_MAX, ({ selection, files }) => ({
    headline:
      `version ${selection} of the job's selection was read from ` +
      `${plural(files.length, 'file')}`,
    facts: files.map(({ given, sha256 }) => fact('file', `${given} (SHA-256 ${sha256})`)),
  })),
  sealedRecordRow('first matches', FIRST_MATCHES, INSPECT_BYTES_MAX, ({ results }) => ({
    headline:
      `records the files that wildcards and prefixes match ` +
      `for ${plural(results.length, 'result')} of an earlier release`,
    facts: [],
  })),
  sealedRecordRow('last list', LAST_LIST, RECORD_BYTES_MAX, ({ selection, count, list }) => ({
    headline:
      `records that version ${selection} of the job's selection includes all ` +
      `${plural(count, 'listed value')}, so that the job resumes faster`,
    facts: [fact('list', list)],
  })),
  sealedRecordRow('command line', COMMAND_LINE, INSPECT_BYTES_MAX, ({ line }) => ({
    headline: 'saved for display by `flockstep status`',
    facts: [fact('line', line.text), fact('directory', line.directory)],
  })),
  sealedRecordRow('round of a job', REVISION, RECORD_BYTES_MAX, (revision) => ({
    headline:
      `revision ${revision.round} of the job's command, which applies to unfinished items` +
      (revision.rerun === null ? '' : ` and to those rerun by --rerun ${revision.rerun}`),
    facts: [
      fact('job', revision.epoch),
      fact('command', revision.command),
      ...(revision.declared?.makes ?? []).map((path) => fact('makes', path)),
      fact('begun by', revision.incarnation),
    ],
  })),
  sealedRecordRow('sources of a job', SOURCES, SOURCES_BYTES_MAX, ({ number, roots, tables }) => ({
    headline:
      `the job has read inputs from ${roots.length} ` +
      `${roots.length === 1 ? 'directory' : 'directories'} ` +
      `and ${plural(tables.length, 'table')} (version ${number} of this list)`,
    facts: [
      ...roots
        .slice(0, ITEMS_SHOWN)
        .map(({ origin, path, selection }) =>
          fact(
            'root',
            `${path} (shown as ${origin}/ in results), last read for version ${selection} ` +
              "of the job's selection",
          ),
        ),
      ...tables.slice(0, ITEMS_SHOWN).map((columns) => fact('columns', columns.join(', '))),
    ],
  })),
  sealedRecordRow('entry of the coverage log', COVERAGE, COVERAGE_BYTES_MAX, (record) => {
    const { number, inputs, totals, incarnation } = record;
    return {
      headline: `entry ${number} records ${plural(inputs.length, 'input')} kept by the exploration`,
      facts: [
        fact('written by', incarnation),
        fact(
          'campaign',
          `${plural(totals.edges, 'edge')} reached, ${plural(totals.kept, 'input')} kept, ` +
            `${totals.discarded} discarded`,
        ),
        ...inputs.slice(0, ITEMS_SHOWN).map(({ source, content, name, rank, finding }) => {
          const verdict =
            finding === undefined
              ? rank === undefined
                ? 'coverage measured'
                : `kept and queued with priority ${rank} (lower numbers run first)`
              : `causes a ${finding.kind}`;
          return fact(source, `input '${name}' (SHA-256 ${short(content)}): ${verdict}`);
        }),
      ],
    };
  }),
  sealedRecordRow(
    'request of a user',
    STORED_REQUEST,
    INSPECT_BYTES_MAX,
    ({ position, request, state }) => ({
      headline: `entry ${position} ${REQUEST_EFFECTS[request.kind]}`,
      facts: [
        fact('job', state.epoch),
        request.kind === 'cancel' &&
          fact('items', String(Math.max(request.items.length, request.held?.names.length ?? 0))),
        request.kind === 'add' && fact('list', request.addition),
        fact('paused afterwards', state.paused ? 'yes' : 'no'),
      ],
    }),
  ),
  sealedRecordRow('addition to a job', ADDITION, INSPECT_BYTES_MAX, ({ epoch, items, kept }) => ({
    headline:
      kept === undefined
        ? `${plural(items.length, 'item')} to add to the job`
        : 'lists resubmitted Python calls whose stored results are reused',
    facts: [fact('job', epoch)],
  })),
  sealedRecordRow('renewal manifest', RENEWAL_MANIFEST, RECORD_BYTES_MAX, (record) => {
    const { configuration, fingerprint, epoch } = record;
    return {
      headline: `the proof is renewed every ${configuration.intervalSeconds} s`,
      facts: [
        fact('job', epoch),
        fact(
          'timing',
          `renewals are ${configuration.intervalSeconds} to ` +
            `${configuration.maximumIntervalSeconds} s apart, and each times out after ` +
            `${configuration.timeoutSeconds} s`,
        ),
        fact('fingerprint', fingerprint),
      ],
      findings: [
        ...(fingerprint === configuration.fingerprint
          ? []
          : ['its checksum does not match its settings']),
        ...(epoch === configuration.epoch ? [] : ['it contains two different job IDs']),
      ],
    };
  }),
  sealedRecordRow('nonce', NONCE, RECORD_BYTES_MAX, (nonce) => ({
    headline: `written by one lock holder for the next to read back (update ${nonce.sequence})`,
    facts: [fact('nonce', nonce.nonce)],
  })),
  sealedRecordRow('transaction', TRANSACTION, TRANSACTION_BYTES_MAX, (transaction, context) => {
    const { shard, number, operations } = transaction;
    const numberFromName = numberInName(context) ?? number;
    return {
      headline:
        `update ${number} of shard ${shard} contains ${plural(operations.length, 'operation')} ` +
        `(${tally(operations.map(({ kind }) => `"${kind}"`))})`,
      facts: [
        fact('job', transaction.epoch),
        fact('written in', `view ${transaction.view} by master ${transaction.incarnation}`),
        fact(
          'previous',
          transaction.previous === ''
            ? 'none (this is the first)'
            : `checksum ${short(transaction.previous)}`,
        ),
        ...operations
          .slice(0, ITEMS_SHOWN)
          .map((operation) => fact(operation.kind, operationText(operation))),
        moreFact(operations.length, ITEMS_SHOWN, 'operations'),
      ],
      findings:
        numberFromName === number
          ? []
          : [`the file is named for update ${numberFromName}, but contains update ${number}`],
    };
  }),
  sealedRecordRow('endings of a ledger segment', ENDINGS, TRANSACTION_BYTES_MAX, (record) => {
    const { epoch, shard, segment, endings } = record;
    const failed = endings.filter(({ reason }) => reason !== undefined).length;
    return {
      headline:
        `outcomes of ${plural(endings.length, 'attempt')} in shard ${shard}, ` +
        `of which ${failed} failed`,
      facts: [fact('job', epoch), fact('segment', segment)],
    };
  }),
  sealedRecordRow('evidence', EVIDENCE, EVIDENCE_BYTES_MAX, (evidence) => {
    const verdict = evidence.verified
      ? `the lock was verified across ${plural(evidence.clients, 'client')}${withKind(evidence.lock)}`
      : evidence.clean
        ? 'the lock needed no test across hosts, because all masters use the same client'
        : 'failed';
    const described = {
      headline: `${verdict} (${proofName(evidence.view, evidence.generation)})`,
      facts: [
        evidence.error !== '' && fact('error', evidence.error),
        fact('job', evidence.epoch),
        fact('lock', evidence.lock ?? 'flock'),
        fact(
          'counted',
          `${plural(evidence.counts.rounds, 'round')} of locking, ` +
            `${plural(evidence.counts.contentionChecks, 'contention check')}, ` +
            `${plural(evidence.counts.releaseChecks, 'release check')}, ` +
            `${plural(evidence.counts.visibilityChecks, 'data visibility check')}, ` +
            `${plural(evidence.counts.identityChecks, 'lock file identity check')}`,
        ),
        fact('took', durationText(evidence.elapsedMs)),
        ...evidence.members.map(({ rank, host, kernel, mount }) =>
          fact(`rank ${rank}`, `${host}, kernel ${kernel}, ${mount.type} mount of ${mount.source}`),
        ),
        fact('transcript', evidence.transcript === '' ? '(none)' : evidence.transcript),
      ],
      findings: verifyEvidence(evidence),
    };
    if (evidence.clean) return described;
    return { ...described, verdict: 'the record is intact, but the lock was NOT proved' };
  }),
  sealedRecordRow(
    'delays of a proof',
    PROOF_DELAYS,
    RECORD_BYTES_MAX,
    ({ view, generation, delays }) => ({
      headline:
        'how long writes took to reach other hosts during ' +
        `${generation === '0' ? 'the ' : ''}${proofName(view, generation)}`,
      facts: delays.map(({ holder, reader, ms }) =>
        fact(`rank ${reader}`, `saw the data written by rank ${holder} after ${ms} ms`),
      ),
    }),
  ),
  sealedRecordRow(
    'declared output',
    DECLARED_OUTPUT,
    RECORD_BYTES_MAX,
    ({ path, origin, found, left }) => ({
      headline: `${path} ${OUTPUT_ORIGINS[origin ?? (found === 'foreign' ? 'mixed' : 'created')]}`,
      facts: [
        fact(
          'last attempt',
          left !== undefined
            ? 'has ended'
            : found === undefined
              ? 'not recorded here; see `flockstep results`'
              : 'is still running, or was killed',
        ),
      ],
    }),
  ),
  sealedRecordRow('member program', MEMBER_PROGRAM, RECORD_BYTES_MAX, ({ used }) => ({
    headline: "identifies the programs that compute the job's items, or the calls of one map",
    facts: used.map(({ name, digest }) => fact('digest', `${digest} of ${name}`)),
  })),
  sealedRecordRow('state of iterate', ITERATION, RECORD_BYTES_MAX, (record) => {
    const { program, state, isLast, members, failure } = record;
    return {
      headline:
        `state saved after round ${state.round} of the program's \`iterate\` call number ` +
        `${program.position}`,
      facts: [
        fact('finished', isLast ? 'yes' : 'no'),
        fact('group', plural(members, 'member')),
        failure !== undefined && fact('failure', failure),
      ],
    };
  }),
  sealedRecordRow('result', RESULT, RESULT_BYTES_MAX, (result, context) => ({
    headline:
      `the command for item ${short(result.item)}` +
      `${result.name === null ? '' : ` (${result.name})`} ` +
      exitText(result),
    facts: [
      fact('job', result.epoch),
      fact('token', String(result.token)),
      fact('took', durationText(result.durationMs)),
      fact(
        'output',
        `${plural(result.stdout.bytes, 'byte')} of stdout` +
          `${result.stdout.truncated ? ' (truncated in this record)' : ''}, ` +
          `${plural(result.stderr.bytes, 'byte')} of stderr`,
      ),
      ...result.files
        .slice(0, ITEMS_SHOWN)
        .map(({ name, bytes, link }) =>
          fact('file', `${name}, ${link === true ? 'a symbolic link' : plural(bytes, 'byte')}`),
        ),
      moreFact(result.files.length, ITEMS_SHOWN, 'files'),
    ],
    findings:
      /^[0-9a-f]{64}\.json$/.test(context.name) && context.name !== `${result.item}.json`
        ? ['its file name does not match the ID of its item']
        : [],
  })),
];
