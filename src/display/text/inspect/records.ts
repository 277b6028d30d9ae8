/**
 * Defines how `inspect` describes each kind of record in the coordination and output directories.
 * Each record is checked in isolation; `verify` checks them against each other.
 *
 * A register is the file in which a master publishes its current state. Each write is called a
 * frame, and frames alternate between the register's two lines.
 */
import { COVERAGE_BYTES_MAX } from '../../../base/records/exploration/entry.ts';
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
import { duration, plural } from '../../../base/strings/words.ts';
import { withKind } from '../../../base/records/lock-kinds.ts';
import { INPUT_LISTS } from '../../../base/records/generated/input-lists.ts';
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

const ITEMS_SHOWN = 8;

const operationText = (operation: Transaction['operations'][number]): string => {
  if (operation.kind === 'view') return plural(operation.members.length, 'member');
  if (operation.kind === 'roll') return `the ledger continues in segment ${operation.segment}`;
  if (operation.kind === 'keep') {
    const { from, share, except } = operation;
    const part = share === undefined ? '' : ` in partition ${share.rank} of ${share.size}`;
    const phases = operation.pending === true ? 'finished and pending' : 'finished';
    return `carries over the ${phases} items of selection ${from}${part}, with ${plural(except.length, 'exception')}`;
  }
  if (operation.kind === 'applied') return `the requests up to number ${operation.position}`;
  return `${short(operation.item)}${'token' in operation ? `, token ${operation.token}` : ''}`;
};

const endOf = ({ exitStatus, signal, timedOut }: Result): string => {
  if (timedOut) return 'timed out';
  return signal === null ? `exit status ${exitStatus}` : `killed by ${signal}`;
};

const lineText = (line: LineReading): string => {
  if (line.kind === 'frame') return `update ${line.frame.sequence}`;
  return line.kind === 'blank' ? 'not written yet' : `damaged: ${line.reason}`;
};

/**
 * Lists what a frame says about its master. `contribution` is the master's message at the current
 * file barrier, and `decision` is the root master's outcome for a phase of it. `probe` and `vote`
 * belong to the check that no work remains.
 */
const frameFacts = (frame: Frame, context: InspectContext): OptionalFact[] => {
  const { contribution: word, decision, work, probe, vote, renewal, stop, failure } = frame;
  return [
    fact('incarnation', frame.incarnation),
    fact('job', frame.epoch === '' ? 'not known yet' : `${frame.epoch}, view ${frame.view}`),
    fact('heartbeat', String(frame.heartbeat)),
    fact(
      'carrier',
      `write mode: ${frame.carrier.uses}; visibility of other masters' writes: ${frame.carrier.sees}`,
    ),
    word &&
      fact('its word', `this master reached phase ${word.phase} of barrier ${short(word.token)}`),
    decision &&
      fact(
        'decision',
        `phase ${decision.phase}: ${decision.ok ? 'agreed' : `failed, ${decision.error}`}`,
      ),
    work &&
      fact(
        'work',
        `${work.idle ? 'idle' : `${work.active} in progress`}, ` +
          `${work.attempts} attempts, ${work.published} published, ${work.failed} failed`,
      ),
    probe && fact('end', `the root master's check for remaining work: ${probe.verdict}`),
    vote && fact('vote', `${vote.idle ? 'idle' : 'busy'}${vote.committed ? ', committed' : ''}`),
    renewal && fact('renewal', 'requested'),
    stop && fact('stop', `asked to ${stop.kind}`),
    failure && fact('failure', `${failure.code}: ${failure.text}`),
    ...announcementFacts(frame, context),
  ];
};

/** Describes a frame that is stored in a file of its own. */
const describeFrame = (frame: Frame, context: InspectContext): Description => {
  const matchesName =
    !/^[0-9]+\.json$/.test(context.name) || context.name === `${frame.sequence}.json`;
  return {
    headline: `${rankText(frame.rank)} of run ${frame.run} is ${frame.lifecycle} (update ${frame.sequence})`,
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
  const alone = decodeLine(bytes);
  if (alone.kind === 'frame') return describeFrame(alone.frame, context);
  const capacity = capacityOf(bytes.length);
  if (capacity === 0) return `truncated to ${bytes.length} bytes: expected two complete lines`;
  const lines = [0, 1].map((index) =>
    decodeLine(bytes.subarray(index * capacity, (index + 1) * capacity)),
  ) as [LineReading, LineReading];
  const current = chooseNewestLine(...lines);
  if (current.kind === 'damaged')
    return `both copies of the record are unreadable: ${current.reason}`;
  const lineFacts = lines.map((line, index) =>
    fact(
      `line ${index}`,
      `${lineText(line)}${line.kind === 'frame' && line === current ? ', the current one' : ''}`,
    ),
  );
  if (current.kind === 'blank') return { headline: 'not written yet', facts: lineFacts };
  const { frame } = current;
  const matchesName =
    !/^[0-9a-f]{32}\.json$/.test(context.name) || context.name === `${frame.incarnation}.json`;
  return {
    headline: `${rankText(frame.rank)} of run ${frame.run} is ${frame.lifecycle} (update ${frame.sequence})`,
    facts: [...lineFacts, ...frameFacts(frame, context)],
    findings: [
      ...(matchesName ? [] : ['its file name belongs to another master']),
      ...(lines[frame.sequence % 2] === current
        ? []
        : ['its latest update is on the wrong line of the file']),
    ],
  };
};

/** Describes the summary of the job's progress that the root master publishes. */
export const describeOverview = (bytes: Uint8Array): Description | string => {
  const latest = parseLatestRecord(bytes, OVERVIEW);
  if (latest?.ok !== true)
    return `both copies of the record are unreadable: ${latest?.reason ?? 'not written yet'}`;
  const { view, sequence, totals, recent, members } = latest.value;
  const { items, done, committing, failed, leased } = totals;
  return {
    headline: `job progress reported by the root master (view ${view}, update ${sequence})`,
    facts: [
      fact(
        'items',
        `${done + committing} done, ${failed} failed, ${leased} claimed, ${items} in total`,
      ),
      fact('rate', `${recent.ended} finished in the last ${Math.round(recent.ms / 1000)} s`),
      ...members.map(({ lifecycle, silentMs, held }, rank) =>
        fact(
          `master ${rank}`,
          `${lifecycle}, holds ${plural(held, 'item')}, last heartbeat ${silentMs} ms ago`,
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
    return `both copies of the record are unreadable: ${latest?.reason ?? 'not written yet'}`;
  const { rank, view, name, sequence, token, words, verdict } = latest.value;
  const word = words.at(-1);
  return {
    headline: `progress of the lock proof (${rankText(rank)}, view ${view}, update ${sequence})`,
    facts: [
      fact('exchange', token === '' ? 'none yet' : short(token)),
      word !== undefined && fact('its word', `this process has reached phase ${word.phase}`),
      verdict &&
        fact(
          'verdict',
          `${verdict.outcome} at phase ${verdict.phase} of barrier ${short(verdict.token)}` +
            (verdict.error === '' ? '' : `: ${verdict.error}`),
        ),
    ],
    findings:
      /^[0-9a-f]{32}\.proof$/.test(context.name) && context.name !== `${name}.proof`
        ? ['its file name belongs to another process']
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
    headline: `a master of run ${roster.run} started on ${roster.host}, ${rankText(roster.rank)} of ${roster.size}`,
    facts: [
      fact('incarnation', roster.incarnation),
      fact('process', `${roster.pid} on ${roster.host}`),
      fact('job', roster.epoch === '' ? 'not specified (no --epoch)' : roster.epoch),
      fact('options', `digest ${short(roster.configuration)}`),
      fact('register', `${roster.capacity} bytes per line`),
      roster.clusterKey !== '' && fact('cluster key', `fingerprint ${short(roster.clusterKey)}`),
    ],
  })),
  sealedRecordRow('view', VIEW, RECORD_BYTES_MAX, (view, context) => {
    const problem = validateView(view, numberInName(context) ?? view.view);
    return {
      headline: `number ${view.view} of run ${view.run}: ${plural(view.members.length, 'master')}`,
      facts: [
        fact('job', view.epoch),
        fact(
          'previous',
          view.previous === ''
            ? 'none: the first view'
            : `view with digest ${short(view.previous)}`,
        ),
        ...view.members.map((member) =>
          fact(
            `rank ${member.rank}`,
            `${member.incarnation}, process ${member.pid} on ${member.host}`,
          ),
        ),
      ],
      findings: problem === null ? [] : [problem],
    };
  }),
  sealedRecordRow('abort record', ABORT, RECORD_BYTES_MAX, (abort) => ({
    headline: `view ${abort.view} was stopped by rank ${abort.rank}: ${abort.code}`,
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
    headline: `${short(job.epoch)}, a ledger of ${plural(job.shards, 'shard')}`,
    facts: [
      fact('job', job.epoch),
      fact('options', `digest ${short(job.configuration)}`),
      fact('begun by', job.incarnation),
      fact(
        'an item is',
        job.items === 'named' ? 'identified by name and content' : 'identified by content',
      ),
    ],
  })),
  sealedRecordRow('retired results', RETIRED_RESULTS, INSPECT_BYTES_MAX, ({ epoch, current }) => ({
    headline: plural(current, 'current result'),
    facts: [fact('job', epoch)],
  })),
  sealedRecordRow('input lists', INPUT_LISTS, INSPECT_BYTES_MAX, ({ selection, files }) => ({
    headline: `files read for selection ${selection}`,
    facts: files.map(({ given, sha256 }) => fact('file', `${given} ${sha256}`)),
  })),
  sealedRecordRow('last list', LAST_LIST, RECORD_BYTES_MAX, ({ selection, count, list }) => ({
    headline: `${plural(count, 'item')} in selection ${selection}`,
    facts: [fact('list', list)],
  })),
  sealedRecordRow('command line', COMMAND_LINE, INSPECT_BYTES_MAX, ({ line }) => ({
    headline: 'saved for display by `flockstep status`',
    facts: [fact('line', line.text), fact('directory', line.directory)],
  })),
  sealedRecordRow('round of a job', REVISION, RECORD_BYTES_MAX, (revision) => ({
    headline: `${revision.round}, ${revision.rerun === null ? 'remaining items' : `reruns ${revision.rerun} items`}`,
    facts: [
      fact('job', revision.epoch),
      fact('command', revision.command),
      ...(revision.declared?.makes ?? []).map((path) => fact('makes', path)),
      fact('begun by', revision.incarnation),
    ],
  })),
  sealedRecordRow('sources of a job', SOURCES, SOURCES_BYTES_MAX, ({ number, roots, tables }) => ({
    headline: `number ${number}: ${plural(roots.length, 'input root')}, ${plural(tables.length, 'table')}`,
    facts: [
      ...roots
        .slice(0, ITEMS_SHOWN)
        .map(({ origin, path, selection }) =>
          fact('root', `${path} (shown as ${origin}/), last used in selection ${selection}`),
        ),
      ...tables.slice(0, ITEMS_SHOWN).map((columns) => fact('columns', columns.join(', '))),
    ],
  })),
  sealedRecordRow('entry of the coverage log', COVERAGE, COVERAGE_BYTES_MAX, (record) => {
    const { number, inputs, totals, incarnation } = record;
    return {
      headline: `number ${number}: ${plural(inputs.length, 'file')} kept`,
      facts: [
        fact('written by', incarnation),
        fact(
          'campaign',
          `${plural(totals.edges, 'edge')}, ${totals.kept} kept, ${totals.discarded} discarded`,
        ),
        ...inputs.slice(0, ITEMS_SHOWN).map(({ source, content, name, rank, finding }) => {
          const verdict = finding?.kind ?? (rank === undefined ? 'measured' : `rank ${rank}`);
          return fact(source, `${short(content)} ${name}: ${verdict}`);
        }),
      ],
    };
  }),
  sealedRecordRow(
    'request of a user',
    STORED_REQUEST,
    INSPECT_BYTES_MAX,
    ({ position, request, state }) => ({
      headline: `number ${position}: ${request.kind}`,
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
        ? plural(items.length, 'item')
        : 'resubmitted Python calls that already have results',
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
          `random delay of up to ${configuration.jitterFraction} times the interval, ` +
            `longest interval ${configuration.maximumIntervalSeconds} s, timeout ${configuration.timeoutSeconds} s`,
        ),
        fact('fingerprint', fingerprint),
      ],
      findings: [
        ...(fingerprint === configuration.fingerprint
          ? []
          : ['its fingerprint does not match its configuration']),
        ...(epoch === configuration.epoch ? [] : ['its epoch does not match its configuration']),
      ],
    };
  }),
  sealedRecordRow('nonce', NONCE, RECORD_BYTES_MAX, (nonce) => ({
    headline: `random test value written during a lock proof (write number ${nonce.sequence})`,
    facts: [fact('nonce', nonce.nonce)],
  })),
  sealedRecordRow('transaction', TRANSACTION, TRANSACTION_BYTES_MAX, (transaction, context) => {
    const { shard, number, operations } = transaction;
    const named = numberInName(context) ?? number;
    return {
      headline: `number ${number} of shard ${shard}: ${tally(operations.map(({ kind }) => kind))}`,
      facts: [
        fact('job', transaction.epoch),
        fact('written in', `view ${transaction.view} by ${transaction.incarnation}`),
        fact(
          'previous',
          transaction.previous === ''
            ? 'none: the first transaction'
            : `digest ${short(transaction.previous)}`,
        ),
        ...operations
          .slice(0, ITEMS_SHOWN)
          .map((operation) => fact(operation.kind, operationText(operation))),
        moreFact(operations.length, ITEMS_SHOWN, 'operations'),
      ],
      findings: named === number ? [] : [`its file name indicates transaction ${named}`],
    };
  }),
  sealedRecordRow('endings of a ledger segment', ENDINGS, TRANSACTION_BYTES_MAX, (record) => {
    const { epoch, shard, segment, endings } = record;
    const failed = endings.filter(({ reason }) => reason !== undefined).length;
    return {
      headline: `${plural(endings.length, 'attempt')} recorded in shard ${shard}, ${failed} failed`,
      facts: [fact('job', epoch), fact('segment', segment)],
    };
  }),
  sealedRecordRow('evidence', EVIDENCE, EVIDENCE_BYTES_MAX, (evidence) => {
    const verdict = evidence.verified
      ? `the lock was verified across ${plural(evidence.clients, 'client')}${withKind(evidence.lock)}`
      : evidence.clean
        ? 'no lock proof is needed with a single client'
        : 'the proof failed';
    const described = {
      headline: `lock proof ${evidence.generation} of view ${evidence.view}: ${verdict}`,
      facts: [
        evidence.error !== '' && fact('error', evidence.error),
        fact('job', evidence.epoch),
        fact('lock', evidence.lock ?? 'flock'),
        fact(
          'counted',
          Object.entries(evidence.counts)
            .map(([name, count]) => `${name} ${count}`)
            .join(', '),
        ),
        fact('took', duration(evidence.elapsedMs / 1000)),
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
      headline: `lock proof ${generation} of view ${view}, as timed by rank 0`,
      facts: delays.map(({ holder, reader, ms }) =>
        fact(`rank ${reader}`, `saw the data written by rank ${holder} after ${ms} ms`),
      ),
    }),
  ),
  sealedRecordRow(
    'declared output',
    DECLARED_OUTPUT,
    RECORD_BYTES_MAX,
    ({ path, found, left }) => ({
      headline: `${path} ${found === 'foreign' ? 'has files that this job did not create' : 'was created by this job'}`,
      facts: [fact('last attempt', left === undefined ? 'running or killed' : 'ended')],
    }),
  ),
  sealedRecordRow('state of iterate', ITERATION, RECORD_BYTES_MAX, (record) => {
    const { program, state, isLast, members, failure } = record;
    return {
      headline: `saved after round ${state.round} of computation ${program.position}`,
      facts: [
        fact('finished', isLast ? 'yes' : 'no'),
        fact('group', plural(members, 'member')),
        failure !== undefined && fact('failure', failure),
      ],
    };
  }),
  sealedRecordRow('result', RESULT, RESULT_BYTES_MAX, (result, context) => ({
    headline: `item ${short(result.item)}${result.name === null ? '' : ` (${result.name})`}: ${endOf(result)}`,
    facts: [
      fact('job', result.epoch),
      fact('token', String(result.token)),
      fact('took', duration(result.durationMs / 1000)),
      fact(
        'output',
        `${plural(result.stdout.bytes, 'byte')}${result.stdout.truncated ? ' (truncated)' : ''}; ` +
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
        ? ['its file name belongs to another item']
        : [],
  })),
];
