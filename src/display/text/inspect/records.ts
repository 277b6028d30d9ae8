/**
 * Describes the records of the coordination and output directories, with one function per kind.
 * Each record is checked in isolation; `verify` checks them against each other.
 */
import type { CoverageEntry } from '../../../base/records/exploration/entry.ts';
import { verifyEvidence } from '../../../coordinator/proof/rules/evidence.ts';
import {
  capacityOf,
  choose,
  decodeLine,
  latestIn,
} from '../../../coordinator/members/rules/register.ts';
import type { LineReading } from '../../../base/ports/directory.ts';
import {
  OVERVIEW,
  PROOF,
  type Abort,
  type Addition,
  type StoredRequest,
  type Endings,
  type Evidence,
  type Frame,
  type Job,
  type RenewalManifest,
  type Roster,
  type Revision,
  type Sources,
  type Transaction,
  type View,
} from '../../../base/records/record-kinds.ts';
import type { Iteration } from '../../../base/records/generated/iteration.ts';
import type { Nonce } from '../../../base/records/generated/nonce.ts';
import type { DeclaredOutput } from '../../../base/records/generated/declared-output.ts';
import type { ProofDelays } from '../../../base/records/generated/proof-delays.ts';
import type { Result } from '../../../base/records/result.ts';
import { viewFault } from '../../../coordinator/members/rules/view.ts';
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
import type { InputLists } from '../../../base/records/generated/input-lists.ts';
import type { LastList } from '../../../base/records/generated/last-list.ts';
import type { CommandLine } from '../../../base/records/generated/command-line.ts';
import type { RetiredResults } from '../../../base/records/generated/retired-results.ts';

const description = (
  headline: string,
  facts: readonly OptionalFact[],
  findings: readonly string[] = [],
): Description => ({ headline, facts, findings });

const rankText = (rank: number | null): string => (rank === null ? 'no rank yet' : `rank ${rank}`);

export const describeRoster = (roster: Roster): Description =>
  description(
    `a master of run ${roster.run} arrived on ${roster.host}, ${rankText(roster.rank)} of ${roster.size}`,
    [
      fact('incarnation', roster.incarnation),
      fact('process', `${roster.pid} on ${roster.host}`),
      fact('job', roster.epoch === '' ? 'whatever the directory holds' : roster.epoch),
      fact('options', `digest ${short(roster.configuration)}`),
      fact('register', `lines of ${roster.capacity} bytes`),
      roster.clusterKey !== '' && fact('cluster key', `fingerprint ${short(roster.clusterKey)}`),
    ],
  );

export const describeView = (view: View, context: InspectContext): Description => {
  const fault = viewFault(view, numberInName(context) ?? view.view);
  return description(
    `number ${view.view} of run ${view.run}: ${plural(view.members.length, 'master')}`,
    [
      fact('job', view.epoch),
      fact(
        'previous',
        view.previous === '' ? 'none: the first view' : `view of digest ${short(view.previous)}`,
      ),
      ...view.members.map((member) =>
        fact(
          `rank ${member.rank}`,
          `${member.incarnation}, process ${member.pid} on ${member.host}`,
        ),
      ),
    ],
    fault === '' ? [] : [fault],
  );
};

export const describeAbort = (abort: Abort): Description => ({
  ...description(`view ${abort.view} was stopped by rank ${abort.rank}: ${abort.code}`, [
    fact('cause', abort.text),
    fact('job', abort.epoch),
    fact('master', abort.incarnation),
    abort.failedGeneration !== '0' && fact('proof', `renewal ${abort.failedGeneration} failed`),
    fact('more', `flockstep explain ${abort.code}`),
  ]),
  verdict: 'the record is intact: the run FAILED',
});

export const describeJob = (job: Job): Description =>
  description(`${short(job.epoch)}, a ledger of ${plural(job.shards, 'shard')}`, [
    fact('job', job.epoch),
    fact('options', `digest ${short(job.configuration)}`),
    fact('begun by', job.incarnation),
    fact('an item is', job.items === 'named' ? 'a name and its content' : 'a content'),
  ]);

export const describeCoverage = ({
  number,
  inputs,
  totals,
  incarnation,
}: CoverageEntry): Description =>
  description(`number ${number}: ${plural(inputs.length, 'file')} kept`, [
    fact('written by', incarnation),
    fact(
      'campaign',
      `${plural(totals.edges, 'edge')}, ${totals.kept} kept, ${totals.discarded} discarded`,
    ),
    ...inputs.slice(0, ITEMS_SHOWN).map(({ source, content, name, rank, finding }) => {
      const verdict = finding?.kind ?? (rank === undefined ? 'measured' : `rank ${rank}`);
      return fact(source, `${short(content)} ${name}: ${verdict}`);
    }),
  ]);

export const describeSources = ({ number, roots, tables }: Sources): Description =>
  description(
    `number ${number}: ${plural(roots.length, 'input root')}, ${plural(tables.length, 'table')}`,
    [
      ...roots
        .slice(0, ITEMS_SHOWN)
        .map(({ origin, path, selection }) =>
          fact('root', `${path}, as ${origin}/, last named in selection ${selection}`),
        ),
      ...tables.slice(0, ITEMS_SHOWN).map((columns) => fact('columns', columns.join(', '))),
    ],
  );

export const describeCommandLine = ({ line }: CommandLine): Description =>
  description('for `status`', [fact('line', line.text), fact('directory', line.directory)]);

export const describeInputLists = ({ selection, files }: InputLists): Description =>
  description(
    `of selection ${selection}`,
    files.map(({ given, sha256 }) => fact('file', `${given} ${sha256}`)),
  );

export const describeLastList = ({ selection, count, list }: LastList): Description =>
  description(`of selection ${selection}, ${plural(count, 'item')}`, [fact('list', list)]);

export const describeRetiredResults = ({ epoch, current }: RetiredResults): Description =>
  description(plural(current, 'current result'), [fact('job', epoch)]);

export const describeRevision = (revision: Revision): Description =>
  description(
    `${revision.round}, ${revision.rerun === null ? 'what is left' : `${revision.rerun} items again`}`,
    [
      fact('job', revision.epoch),
      fact('command', revision.command),
      ...(revision.declared?.makes ?? []).map((path) => fact('makes', path)),
      fact('begun by', revision.incarnation),
    ],
  );

export const describeAddition = ({ epoch, items, kept }: Addition): Description =>
  description(kept === undefined ? plural(items.length, 'item') : 'calls that were done', [
    fact('job', epoch),
  ]);

export const describeRequest = ({ position, request, state }: StoredRequest): Description =>
  description(`number ${position}: ${request.kind}`, [
    fact('job', state.epoch),
    ...(request.kind === 'cancel'
      ? [fact('items', String(Math.max(request.items.length, request.held?.names.length ?? 0)))]
      : []),
    ...(request.kind === 'add' ? [fact('list', request.addition)] : []),
    fact('paused afterwards', state.paused ? 'yes' : 'no'),
  ]);

export const describeEndings = ({ epoch, shard, segment, endings }: Endings): Description => {
  const failed = endings.filter(({ reason }) => reason !== undefined).length;
  return description(`${plural(endings.length, 'attempt')} of shard ${shard}, ${failed} failed`, [
    fact('job', epoch),
    fact('segment', segment),
  ]);
};

export const describeManifest = ({
  configuration,
  fingerprint,
  epoch,
}: RenewalManifest): Description =>
  description(
    `the proof is renewed every ${configuration.intervalSeconds} s`,
    [
      fact('job', epoch),
      fact(
        'timing',
        `up to ${configuration.jitterFraction} of it later, ` +
          `at most ${configuration.maximumIntervalSeconds} s, deadline ${configuration.timeoutSeconds} s`,
      ),
      fact('fingerprint', fingerprint),
    ],
    [
      ...(fingerprint === configuration.fingerprint ? [] : ['its two fingerprints differ']),
      ...(epoch === configuration.epoch ? [] : ['its two epochs differ']),
    ],
  );

export const describeNonce = (nonce: Nonce): Description =>
  description(`number ${nonce.sequence} of a litmus`, [fact('nonce', nonce.nonce)]);

const ITEMS_SHOWN = 8;

const operationText = (operation: Transaction['operations'][number]): string => {
  if (operation.kind === 'view') return plural(operation.members.length, 'member');
  if (operation.kind === 'roll') return `continues in ${operation.segment}`;
  if (operation.kind === 'keep') {
    const { from, share, except } = operation;
    const part = share === undefined ? '' : ` in share ${share.rank} of ${share.size}`;
    const phases = operation.pending === true ? 'finished and pending' : 'finished';
    return `the ${phases} items of selection ${from}${part}, except ${except.length}`;
  }
  if (operation.kind === 'applied') return `the requests up to number ${operation.position}`;
  return `${short(operation.item)}${'token' in operation ? `, token ${operation.token}` : ''}`;
};

export const describeTransaction = (
  transaction: Transaction,
  context: InspectContext,
): Description => {
  const { shard, number, operations } = transaction;
  const named = numberInName(context) ?? number;
  return description(
    `number ${number} of shard ${shard}: ${tally(operations.map(({ kind }) => kind))}`,
    [
      fact('job', transaction.epoch),
      fact('written in', `view ${transaction.view} by ${transaction.incarnation}`),
      fact(
        'previous',
        transaction.previous === '' ? 'none: the first' : `digest ${short(transaction.previous)}`,
      ),
      ...operations
        .slice(0, ITEMS_SHOWN)
        .map((operation) => fact(operation.kind, operationText(operation))),
      moreFact(operations.length, ITEMS_SHOWN, 'operations'),
    ],
    named === number ? [] : [`is named transaction ${named}`],
  );
};

export const describeEvidence = (evidence: Evidence): Description => {
  const verdict = evidence.verified
    ? `the lock excluded across ${plural(evidence.clients, 'client')}${withKind(evidence.lock)}`
    : evidence.clean
      ? 'one client, nothing to prove'
      : 'the proof failed';
  const described = description(
    `generation ${evidence.generation} of view ${evidence.view}: ${verdict}`,
    [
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
        fact(`rank ${rank}`, `${host}, kernel ${kernel}, ${mount.type} of ${mount.source}`),
      ),
      fact('transcript', evidence.transcript === '' ? '(none)' : evidence.transcript),
    ],
    verifyEvidence(evidence),
  );
  if (evidence.clean) return described;
  return { ...described, verdict: 'the record is intact: the lock was NOT proved' };
};

export const describeDeclaredOutput = ({ path, found, left }: DeclaredOutput): Description =>
  description(
    `${path} ${found === 'foreign' ? 'has files that this job did not create' : 'was created by this job'}`,
    [fact('last attempt', left === undefined ? 'running or killed' : 'ended')],
  );

export const describeProofDelays = ({ view, generation, delays }: ProofDelays): Description =>
  description(
    `generation ${generation} of view ${view}, on the clock of rank 0`,
    delays.map(({ holder, reader, ms }) =>
      fact(`rank ${reader}`, `confirmed the write of rank ${holder} after ${ms} ms`),
    ),
  );

export const describeIteration = ({
  program,
  state,
  isLast,
  members,
  failure,
}: Iteration): Description =>
  description(`after round ${state.round} of computation ${program.position}`, [
    fact('finished', isLast ? 'yes' : 'no'),
    fact('group', plural(members, 'member')),
    failure !== undefined && fact('failure', failure),
  ]);

const endOf = ({ exitStatus, signal, timedOut }: Result): string => {
  if (timedOut) return 'timed out';
  return signal === null ? `exit status ${exitStatus}` : `ended by ${signal}`;
};

export const describeResult = (result: Result, context: InspectContext): Description =>
  description(
    `of item ${short(result.item)}${result.name === null ? '' : ` (${result.name})`}: ${endOf(result)}`,
    [
      fact('job', result.epoch),
      fact('token', String(result.token)),
      fact('took', duration(result.durationMs / 1000)),
      fact(
        'output',
        `${plural(result.stdout.bytes, 'byte')}${result.stdout.truncated ? ', its beginning kept' : ''}; ` +
          `${plural(result.stderr.bytes, 'byte')} of errors`,
      ),
      ...result.files
        .slice(0, ITEMS_SHOWN)
        .map(({ name, bytes, link }) =>
          fact('file', `${name}, ${link === true ? 'a symbolic link' : plural(bytes, 'byte')}`),
        ),
      moreFact(result.files.length, ITEMS_SHOWN, 'files'),
    ],
    /^[0-9a-f]{64}\.json$/.test(context.name) && context.name !== `${result.item}.json`
      ? ['is named as the result of another item']
      : [],
  );

const lineText = (line: LineReading): string => {
  if (line.kind === 'frame') return `sequence ${line.frame.sequence}`;
  return line.kind === 'blank' ? 'not written yet' : `damaged: ${line.reason}`;
};

const frameFacts = (frame: Frame, context: InspectContext): OptionalFact[] => {
  const { contribution: word, decision, work, probe, vote, renewal, stop, failure } = frame;
  return [
    fact('incarnation', frame.incarnation),
    fact('job', frame.epoch === '' ? 'not known yet' : `${frame.epoch}, view ${frame.view}`),
    fact('heartbeat', String(frame.heartbeat)),
    fact('carrier', `uses ${frame.carrier.uses}, sees ${frame.carrier.sees}`),
    word && fact('its word', `phase ${word.phase} of exchange ${short(word.token)}`),
    decision &&
      fact(
        'decision',
        `phase ${decision.phase}: ${decision.ok ? 'agreed' : `failed, ${decision.error}`}`,
      ),
    work &&
      fact(
        'work',
        `${work.idle ? 'idle' : `${work.active} under way`}, ` +
          `${work.attempts} attempts, ${work.published} published, ${work.failed} failed`,
      ),
    probe && fact('end', `root says ${probe.verdict}`),
    vote && fact('vote', `${vote.idle ? 'idle' : 'busy'}${vote.committed ? ', committed' : ''}`),
    renewal && fact('renewal', 'a proof is asked for'),
    stop && fact('stop', `asked to ${stop.kind}`),
    failure && fact('failure', `${failure.code}: ${failure.text}`),
    ...announcementFacts(frame, context),
  ];
};

/** Describes a frame that is stored in a file of its own. */
const describeFrame = (frame: Frame, context: InspectContext): Description => {
  const matchesName =
    !/^[0-9]+\.json$/.test(context.name) || context.name === `${frame.sequence}.json`;
  return description(
    `${rankText(frame.rank)} of run ${frame.run} is ${frame.lifecycle}, sequence ${frame.sequence}`,
    frameFacts(frame, context),
    matchesName ? [] : ['is named by another sequence'],
  );
};

/** Describes both lines. One damaged line is no finding: a reader may catch a write in progress. */
export const describeRegister = (
  bytes: Uint8Array,
  context: InspectContext,
): Description | string => {
  const alone = decodeLine(bytes);
  if (alone.kind === 'frame') return describeFrame(alone.frame, context);
  const capacity = capacityOf(bytes.length);
  if (capacity === 0) return `truncated to ${bytes.length} bytes: a register has two whole lines`;
  const lines = [0, 1].map((index) =>
    decodeLine(bytes.subarray(index * capacity, (index + 1) * capacity)),
  ) as [LineReading, LineReading];
  const current = choose(...lines);
  if (current.kind === 'damaged') return `neither line is whole: ${current.reason}`;
  const lineFacts = lines.map((line, index) =>
    fact(
      `line ${index}`,
      `${lineText(line)}${line.kind === 'frame' && line === current ? ', the current one' : ''}`,
    ),
  );
  if (current.kind === 'blank')
    return description('a register that nobody has written yet', lineFacts);
  const { frame } = current;
  const matchesName =
    !/^[0-9a-f]{32}\.json$/.test(context.name) || context.name === `${frame.incarnation}.json`;
  return description(
    `${rankText(frame.rank)} of run ${frame.run} is ${frame.lifecycle}, sequence ${frame.sequence}`,
    [...lineFacts, ...frameFacts(frame, context)],
    [
      ...(matchesName ? [] : ['is named as the register of another master']),
      ...(lines[frame.sequence % 2] === current ? [] : ['its current frame is in the wrong line']),
    ],
  );
};

export const describeOverview = (bytes: Uint8Array): Description | string => {
  const latest = latestIn(bytes, OVERVIEW);
  if (latest?.ok !== true) return `neither line is whole: ${latest?.reason ?? 'not written yet'}`;
  const { view, sequence, totals, recent, members } = latest.value;
  const { items, done, committing, failed, leased } = totals;
  return description(`view ${view} as its root sees it, sequence ${sequence}`, [
    fact('items', `${done + committing} done, ${failed} failed, ${leased} taken of ${items}`),
    fact('rate', `${recent.ended} in the last ${Math.round(recent.ms / 1000)} s`),
    ...members.map(({ lifecycle, silentMs, held }, rank) =>
      fact(`master ${rank}`, `${lifecycle}, has ${held}, silent for ${silentMs} ms`),
    ),
  ]);
};

/** Describes the register of a process that proves the lock. */
export const describeProof = (bytes: Uint8Array, context: InspectContext): Description | string => {
  const latest = latestIn(bytes, PROOF);
  if (latest?.ok !== true) return `neither line is whole: ${latest?.reason ?? 'not written yet'}`;
  const { rank, view, name, sequence, token, words, verdict } = latest.value;
  const word = words.at(-1);
  return description(
    `the process that proves the lock for ${rankText(rank)} in view ${view}, sequence ${sequence}`,
    [
      fact('exchange', token === '' ? 'none yet' : short(token)),
      word !== undefined && fact('its word', `up to phase ${word.phase}`),
      verdict &&
        fact(
          'verdict',
          `${verdict.outcome} at ${verdict.phase} of exchange ${short(verdict.token)}` +
            (verdict.error === '' ? '' : `: ${verdict.error}`),
        ),
    ],
    /^[0-9a-f]{32}\.proof$/.test(context.name) && context.name !== `${name}.proof`
      ? ['is named as the register of another process']
      : [],
  );
};
