/**
 * Provides the text of `why`. For each cause that jobs/reader/rules/why.ts can diagnose, it
 * describes what was observed and what to do.
 */
import { decodeFinalMessage } from '../../base/records/items/item.ts';
import {
  isFatal,
  type AbsentHost,
  type WhyCause,
  type FailedProof,
  type MasterFacts,
  type NoteFacts,
} from '../../jobs/reader/rules/why.ts';
import { ERRORS, knownCode } from '../../base/errors/errors.ts';
import { formatTimeLeft } from '../../runner/master/rules/time-left.ts';
import { durationText, plural, shellWords } from '../../base/strings/words.ts';
import { groupText, interruptionText } from './group.ts';
import { abridgeList } from './format.ts';
import { compact } from '../../base/records/collections.ts';
import { decodeProofFailure, causeOfRenewalFailure } from '../../base/records/proof-failure.ts';
import { isLocalOrMissing } from '../../base/errors/failure-kinds.ts';
import { describeOutage } from './outages.ts';

interface CauseText {
  readonly text: string;
  /** '' if no action is needed. */
  readonly remedy: string;
}

type CauseOfKind<K extends WhyCause['kind']> = WhyCause & { readonly kind: K };

const nameOf = ({ rank, host, pid }: MasterFacts): string =>
  `Master ${rank} on ${host} (pid ${pid})`;

/**
 * Says when other masters will take over a silent master's items. `backMs` is the time until then,
 * or null if it is unknown.
 */
const whenReassigned = (backMs: number | null): string => {
  if (backMs === null) return 'when --member-ttl expires';
  return backMs === 0
    ? 'shortly (within 2 minutes if they have just recovered from an outage)'
    : `in about ${durationText(backMs)}, when --member-ttl expires`;
};

const describeWait = (awaitedMs: number, held: number): string =>
  `The other masters are waiting for it, for up to ${durationText(awaitedMs)} more.` +
  (held === 0 ? '' : ` Then they will take over its ${plural(held, 'item')}.`);

/** How long a master has been silent, and what that means for its items. */
const describeSilence = ({
  master,
  backMs,
}: Pick<CauseOfKind<'dead-master'>, 'master' | 'backMs'>): string => {
  const { silentMs, locks, held, awaitedMs } = master;
  const items =
    held === 0
      ? 'It holds no items.'
      : `It has ${plural(held, 'item')}, which other masters will take over ${whenReassigned(backMs)}.`;
  const effect = awaitedMs === undefined ? items : describeWait(awaitedMs, held);
  const lock =
    locks === null
      ? ''
      : `A lock taken by this master is still held, which may delay the others (${locks}).`;
  const silence = `Its last heartbeat was ${durationText(silentMs)} ago.`;
  return [silence, effect, lock].filter((part) => part !== '').join(' ');
};

/** Quotes a note: a problem that a master has recorded, such as a hanging file operation. */
const describeNote = ({ rank, host, agoMs, text }: NoteFacts): string =>
  `Master ${rank} on ${host} reported ${durationText(agoMs)} ago: ${text}`;

/** Describes masters whose processes have disappeared without recording an exit. */
const vanishedMastersText = ([first, ...others]: readonly MasterFacts[]): string => {
  if (first === undefined) return '';
  const more =
    others.length === 0 ? '' : ` ${plural(others.length, 'other master')} exited the same way.`;
  return (
    `${nameOf(first)} exited without recording why and was probably killed: its process is gone. ` +
    `Its last heartbeat was ${durationText(first.silentMs)} ago.${more}`
  );
};

const HOSTS_NAMED = 8;

const shortList = (names: readonly string[]): string => abridgeList(names, HOSTS_NAMED).join(', ');

const hostList = (hosts: readonly AbsentHost[]): string =>
  shortList(hosts.map((it) => `${it.host} (pid ${it.pid}, ${durationText(it.agoMs)} ago)`));

/** Introduces the command that runs the items that a `--touch` or `--only` run left unfinished. */
export const resumeText = (restriction: '--touch' | '--only'): string =>
  `Run the items that ${restriction} left unfinished.`;

const lastMessage = (reported: string, code: string): string =>
  reported === ''
    ? 'No master recorded a reason.'
    : `The last run ended with this message: ${reported}${code === '' ? '' : ` [${code}]`}.`;

/** The arguments that identify the job in suggested commands. */
export interface JobArguments {
  /** The arguments as the user typed them. */
  readonly typed: readonly string[];
  /** The coordination directory, for commands to run on other hosts. */
  readonly dir: string;
}

const inlineCommand = (...words: readonly string[]): string =>
  `\`${shellWords(['flockstep', ...words])}\``;

/** A command on a line of its own, which is not wrapped. */
const commandOnOwnLine = (...words: readonly string[]): string =>
  `\n  ${shellWords(['flockstep', ...words])}\n`;

/**
 * Advice after a failed proof of the lock. `reported` is the failure message that a master
 * recorded, and `dir` is the job's coordination directory.
 */
const proofRemedy = (
  { hosts, lock, evidence }: FailedProof,
  reported: string,
  dir: string,
): string => {
  // Suggest running `qualify` in a subdirectory, so that it does not hide the job's failure. A
  // failure is recorded with the view in which it occurred, and is no longer reported once a newer
  // view exists. Running `qualify` in the job's own directory would create such a view.
  const qualifyOptions = ['--create', '--dir', `${dir}/.qualify`];
  const size = String(Math.max(2, hosts.length));
  const where =
    hosts.length > 1
      ? `each of the hosts (${shortList(hosts)})`
      : 'two hosts or through two mounts';
  const isLockLocalOrMissing = isLocalOrMissing(decodeProofFailure(reported));
  return [
    '(1) Ask your administrator to investigate the failure. For details to give them, run:',
    commandOnOwnLine('inspect', evidence).trimEnd(),
    isLockLocalOrMissing ? '\n' : commandOnOwnLine('doctor', dir),
    `(2) Test the lock by running this at the same time on ${where}:`,
    commandOnOwnLine('qualify', ...qualifyOptions, '--size', size, '--lock', lock),
    '(3) When the test passes, start the masters again; finished items are kept. ',
    ...(isLockLocalOrMissing && lock !== 'names'
      ? [
          'If locking cannot be fixed, try --lock names, which needs no kernel locks. ',
          "Test it as in (2), then give every master that option (lock: 'names' in a program).",
        ]
      : []),
  ]
    .join('')
    .trimEnd();
};

/**
 * The cause and remedy for a run that ended in failure. `code` and `said` are the error code and
 * message that a master recorded. Returns null if the job only needs to be resumed.
 */
const describeFailure = (
  { code, said, failedProof, exception }: CauseOfKind<'nobody-works'>,
  { dir }: JobArguments,
): CauseText | null => {
  if (failedProof === undefined && exception !== undefined)
    return {
      text: `The computation failed in \`iterate\`: ${exception}.`,
      remedy:
        'Fix the cause and run the program again. If you edit the step function, keep the ' +
        'completed rounds by passing compareCode: false to `iterate` ' +
        '(in Python, compare_code=False).',
    };
  if (failedProof === undefined && !isFatal(code)) return null;
  const { exitCode, remedy } = ERRORS[knownCode(code)];
  if (failedProof === undefined)
    return { text: `A master exited with status ${exitCode}: ${said} [${code}].`, remedy };
  const { generation } = failedProof;
  const when = generation === '0' ? 'at startup' : `during the run (renewal ${generation})`;
  const cause = causeOfRenewalFailure(said);
  return {
    text:
      `The run ended with exit status ${exitCode}, because the proof of the lock failed ` +
      `${when}, so locks in this directory cannot be trusted. Details: ${cause} [${code}].`,
    remedy: proofRemedy(failedProof, said, dir),
  };
};

const slowClientText = ({
  clients,
  masters,
  areAll,
  deadlineMs,
}: CauseOfKind<'slow-client'>): CauseText => {
  const hostOf = (rank: number): string => masters[rank]?.host ?? '?';
  const each = clients.map(({ rank, ms, beforeMs }) => {
    const before = beforeMs === null ? '' : ` (up from ${beforeMs} ms)`;
    return `${ms} ms for master ${rank} on ${hostOf(rank)}${before}`;
  });
  // If all other clients appear slow (`areAll`), also suspect the host of master 0, which took the
  // measurements.
  const hosts = [
    ...new Set([...clients.map(({ rank }) => rank), ...(areAll ? [0] : [])].map(hostOf)),
  ];
  return {
    text: compact([
      `${clients.length === 1 ? 'One client is' : 'Some clients are'} ` +
        'slow to see files that others write.',
      `In the last lock proof, confirming a write took ${shortList(each)}.`,
      areAll &&
        `The cause may instead be the file server, or ${hostOf(0)}, which took the measurements.`,
      'A proof waits for several writes in turn, and delays results ' +
        `if it takes more than ${durationText(deadlineMs)} in total.`,
    ]).join(' '),
    remedy: `Check the load, the network and the mount on ${shortList(hosts)}.`,
  };
};

const deadlockRemedy = ({ group: { members, deadlock = [] } }: CauseOfKind<'deadlock'>): string => {
  const waits = members.flatMap((member) => (deadlock.includes(member.rank) ? member.waits : []));
  return waits.some(({ type }) => type === 'lock')
    ? 'Stop the program and fix it: all members must take nested locks in the same order, ' +
        'and a holder must not wait for a member that needs its lock.'
    : 'Stop the program and fix it: all members must call the collectives in the same order, ' +
        'and each receive needs a matching send that can run first.';
};

const heldUpRemedy = ({ group }: CauseOfKind<'held-up-group'>): string => {
  const stopped = group.members.find(({ state }) => state === 'stopped');
  if (stopped !== undefined)
    return (
      `Resume the program of rank ${stopped.rank} with \`fg\` or \`kill -CONT\`. ` +
      `To find its pid, run \`ps -o ppid= -p ${stopped.pid}\` on ${stopped.host}.`
    );
  const hosts = group.members.filter(({ state }) => state === 'silent').map(({ host }) => host);
  const waits = group.members.flatMap((member) => member.waits);
  const effect = waits.every(({ type }) => type === 'lock')
    ? 'its locks are released, and the others continue'
    : 'the operations that wait for it fail, and the others can recover';
  return `Check ${shortList([...new Set(hosts)])}. Once the others give up on a silent member, ${effect}.`;
};

const workingRemedy = ({ group: { members } }: CauseOfKind<'working-group'>): string => {
  const awaited = new Set(members.flatMap(({ waits }) => waits.flatMap(({ ranks }) => ranks)));
  const member = members.find(({ state, rank }) => state === 'computes' && awaited.has(rank));
  if (members.every(({ waits, locks }) => waits.length === 0 && locks === undefined))
    return (
      'If the programs should have exited, check that they call leave(). ' +
      'A TypeScript program does not exit without it.'
    );
  return member === undefined
    ? ''
    : `If rank ${member.rank} should be done by now, check its program. ` +
        `To find its pid, run \`ps -o ppid= -p ${member.pid}\` on ${member.host}.`;
};

type Describe<K extends WhyCause['kind']> = (cause: CauseOfKind<K>, job: JobArguments) => CauseText;

/**
 * For each kind of cause, the function that describes it. The fields of the causes are documented
 * in jobs/reader/rules/why.ts.
 */
const DESCRIBERS: { readonly [K in WhyCause['kind']]: Describe<K> } = {
  deadlock: (cause) => ({ text: groupText(cause.group), remedy: deadlockRemedy(cause) }),
  'held-up-group': (cause) => ({ text: groupText(cause.group), remedy: heldUpRemedy(cause) }),
  'working-group': (cause) => ({ text: groupText(cause.group), remedy: workingRemedy(cause) }),
  'interrupted-group': ({ group, gone }) => ({
    text: `${interruptionText(group)} ${vanishedMastersText(gone)}`.trimEnd(),
    remedy:
      "Look for errors in each program's terminal output or batch job log, " +
      'then start the programs again.',
  }),
  finished: ({ done, failed, rounds, lacksLogs }, { typed }) => ({
    text:
      `The job is finished${done + failed === 0 ? '' : `: ${done} done, ${failed} failed`}.` +
      (rounds === undefined ? '' : ` Its last computation ran for ${plural(rounds, 'round')}.`),
    remedy:
      failed === 0
        ? ''
        : `${inlineCommand(lacksLogs ? 'results' : 'logs', '--failed', ...typed)} shows why.`,
  }),
  'disk-full': ({ path, said }) => ({
    text: [
      path === '' ? 'The disk was full.' : `The disk is full: there is no room in ${path}.`,
      ...(said === '' ? [] : [`A master reported: ${said}.`]),
    ].join(' '),
    remedy: 'Free some space. If the job has stopped, run the same command again.',
  }),
  'nobody-works': (cause, job) => {
    if (cause.isRetired === true)
      return {
        text: 'The job was retired by `flockstep gc --retire`.',
        remedy: 'Run the original command again to start a new job from scratch.',
      };
    const { left, code, said, gone, isCutShort, storedRound, hasNoItems = false } = cause;
    const failure = describeFailure(cause, job);
    const { restriction, wasNothingLeft } = decodeFinalMessage(said);
    const resume =
      restriction !== null
        ? resumeText(restriction)
        : `Run the same command again${hasNoItems ? '' : ': it resumes where it stopped'}.`;
    const isMessageIrrelevant = (said === '' && gone.length > 0) || (wasNothingLeft && left > 0);
    return {
      text: compact([
        failure !== null && failure.text,
        left === 0
          ? 'No master is working on the job.'
          : `No master is working on the job; ${plural(left, 'item')} left.`,
        storedRound !== undefined &&
          `When you run the program again, it will resume at round ${storedRound + 1} ` +
            `from the state saved after round ${storedRound}.`,
        gone.length !== 0 && vanishedMastersText(gone),
        isCutShort && 'The job was still looking for inputs, so the next run may find more.',
        !isMessageIrrelevant && failure === null && lastMessage(said, code),
      ]).join(' '),
      remedy: failure?.remedy ?? resume,
    };
  },
  'masters-missing': ({ arrived, size }) => ({
    text: `The job is waiting for masters: ${arrived} of ${size} have arrived.`,
    remedy: 'Check that the others were started with the same directory (--dir, --output).',
  }),
  'earlier-run': ({ arrived }) => ({
    text:
      `The new run (${plural(arrived, 'master')}) is waiting to confirm ` +
      "that the previous run's masters have exited.",
    remedy:
      'Wait. The new run starts automatically once the previous masters ' +
      'have been silent for --member-ttl.',
  }),
  'dead-master': (cause) => ({
    text: `${nameOf(cause.master)} is dead: there is no such process. ${describeSilence(cause)}`,
    remedy: '',
  }),
  'silent-master': (cause, { dir }) =>
    cause.master.process === 'unknown'
      ? {
          text:
            `${nameOf(cause.master)} is not sending heartbeats; ` +
            `this host cannot tell whether it is dead, stopped or disconnected. ${describeSilence(cause)}`,
          remedy: `Run ${inlineCommand('why', dir)} on ${cause.master.host}.`,
        }
      : {
          text:
            `${nameOf(cause.master)} is not sending heartbeats, though its process is running. ` +
            describeSilence(cause),
          remedy:
            `Check whether ${cause.master.host} is overloaded. If this directory is a copy of a ` +
            'running job, check the original instead: a copy receives no heartbeats.',
        },
  'sleeping-master': (cause) => ({
    text: `${nameOf(cause.master)} is suspended: its process was stopped by a signal. ${describeSilence(cause)}`,
    remedy:
      `Resume it with \`kill -CONT ${cause.master.pid}\`, ` +
      `or kill it with \`kill -KILL ${cause.master.pid}\`.`,
  }),
  'hanging-master': (cause) => ({
    text:
      `${nameOf(cause.master)} is blocked in a system call (${cause.master.waitsIn}), ` +
      `probably because a file system is not responding. ${describeSilence(cause)}`,
    remedy: `Check for an unresponsive file system on ${cause.master.host}.`,
  }),
  'hanging-call': ({ note }) => ({
    text: `A file operation is hanging. ${describeNote(note)}.`,
    remedy: `Check whether the file system responds on ${note.host}.`,
  }),
  'lock-held': ({ note }, { dir }) => ({
    text:
      'A process is holding a lock for too long, which delays the masters. ' +
      `${describeNote(note)}.`,
    remedy:
      `Use ${inlineCommand('status', dir)} to find a master with no heartbeat. ` +
      `Then run ${inlineCommand('why', dir)} on its host to see whether it is the holder ` +
      'and what to do.',
  }),
  'slow-proof': ({ proof, forMs }, { dir }) =>
    proof === null
      ? {
          text:
            `The masters are proving that the lock works` +
            `${forMs === null ? '' : ` (${durationText(forMs)} so far)`}. ` +
            `New masters start no commands until the proof succeeds.`,
          remedy: `If this takes too long, run ${inlineCommand('doctor', dir)} to diagnose the file system.`,
        }
      : {
          text:
            `The lock proof is slow: the last one took ` +
            `${durationText(proof.elapsedMs)} across ${plural(proof.clients, 'host')}. ` +
            'Commands keep running during a proof.',
          remedy:
            `Run ${inlineCommand('doctor', dir)} to look for the cause, ` +
            'or raise --renew-interval to repeat the proof less often.',
        },
  'slow-client': slowClientText,
  'failing-host': ({ master, isOnly }) => ({
    text: [
      `All commands of master ${master.rank} on ${master.host} fail immediately`,
      master.lastFailure === null ? '.' : `. The last failure was: ${master.lastFailure}.`,
      isOnly ? ' Commands succeed on other masters, which take over its items.' : '',
    ].join(''),
    remedy: `Check that the program and its dependencies are installed on ${master.host}.`,
  }),
  'lost-hosts': ({ hosts }) => ({
    text:
      `The job has lost ${plural(hosts.length, 'master')}: ${hostList(hosts)}. ` +
      "Other masters take over a lost master's items.",
    remedy:
      'If its process is still running, a lost master rejoins automatically. Otherwise, ' +
      "replace it by running `flockstep master --join` with the job's options and command.",
  }),
  'refused-hosts': ({ hosts }) => ({
    text: [
      `${hosts.length === 1 ? 'One host was' : `These ${hosts.length} hosts were`} ` +
        `not allowed to join the job: ${hostList(hosts)}.`,
      hosts[0] === undefined || hosts[0].said === ''
        ? lastMessage('', '')
        : `The master on ${hosts[0].host} reported: ${hosts[0].said.replace(/\.$/, '')}.`,
    ].join(' '),
    remedy:
      'On each host listed, correct the reported problem and start the master again. ' +
      "`flockstep status` shows each host's error and the job's command line.",
  }),
  'long-item': ({ item, others, usualMs }, { typed }) => ({
    text: compact([
      `The job is waiting for ${item.name}` +
        (others === 0
          ? ', the last item:'
          : ` and ${plural(others, 'other item')}. For ${item.name},`),
      `the command has run for ${durationText(item.runsMs)} on ${item.host} (master ${item.rank}).`,
      usualMs !== null &&
        `Half of the finished items took less than ${durationText(Math.max(usualMs, 100))}.`,
    ]).join(' '),
    remedy:
      `${inlineCommand('logs', ...typed, item.word)} shows what it printed, ` +
      `and ${inlineCommand('cancel', ...typed, item.word)} cancels it.`,
  }),
  'retry-delay': ({ item: { name, word, reason, delayMs, leftMs }, count }, { typed }) => ({
    text:
      `The job is waiting to retry ${plural(count, 'item')} (--retry-delay). ` +
      `Item ${name} failed (${reason}). Its retry delay is ${durationText(delayMs)}` +
      (leftMs === null
        ? '.'
        : leftMs === 0
          ? ' and has elapsed, so it will start when a worker is free.'
          : `, with ${durationText(leftMs)} left.`),
    remedy: `${inlineCommand('logs', ...typed, word)} shows what it printed.`,
  }),
  outage: ({ latest, count }) => ({
    text: `There was a ${describeOutage(latest)}, starting ${durationText(latest.agoMs)} ago.`,
    remedy:
      count > 1 ? `This was the most recent; \`flockstep report\` lists all ${count} outages.` : '',
  }),
  'slow-files': ({ readMs }, { dir }) => ({
    text: `The file system is slow: a small read took ${readMs.toFixed(0)} ms on this host.`,
    remedy: `Run ${inlineCommand('doctor', dir)} for detailed measurements and suggested fixes.`,
  }),
  'no-new-files': ({ done }, { typed }) => ({
    text:
      `The job is waiting for new files (--watch): ` +
      (done === 0
        ? 'none have arrived yet.'
        : `the ${plural(done, 'item')} found so far ${done === 1 ? 'has' : 'have'} finished.`),
    remedy:
      'Add files to the input directory, or stop the job with ' +
      `${inlineCommand('stop', ...typed)}. ` +
      'To make a job stop when no new files arrive, use --watch-idle.',
  }),
  'waits-for-inputs': ({ items }) => ({
    text:
      'The job is waiting for inputs: the masters are still looking for them. ' +
      (items === 0
        ? 'They have found none so far.'
        : `The ${plural(items, 'item')} found so far ${items === 1 ? 'has' : 'have'} finished.`),
    remedy:
      'If the inputs are piped to standard input, the job waits until the writing program closes the pipe.',
  }),
  paused: ({ running }, { typed }) => ({
    text:
      'The job is paused, so no new commands will start.' +
      (running === 0 ? '' : ` It is still running ${plural(running, 'command')}.`),
    remedy: `${inlineCommand('resume', ...typed)} resumes it.`,
  }),
  ending: ({ stop }, { typed }) =>
    stop === undefined
      ? {
          text:
            'All items have finished. Unless the job is waiting for more inputs from AFL++, ' +
            'the masters are about to exit.',
          remedy: '',
        }
      : {
          text:
            'The job is stopping, so no new commands will start.' +
            (stop.running === 0 ? '' : ` It is still running ${plural(stop.running, 'command')}.`),
          remedy: `${inlineCommand('stop', '--now', ...typed)} terminates running commands.`,
        },
  'goes-well': ({ left, running, perMinute, leftMs, isYoung }) => ({
    text: [
      `The job is running normally: ${plural(left, 'item')} left, ${running} of them in progress.`,
      perMinute === null || leftMs === null
        ? isYoung
          ? 'It is too early to estimate the time left.'
          : 'No item has finished recently, so the time left is not known.'
        : `At ${perMinute.toFixed(perMinute < 10 ? 1 : 0)} items per minute, ` +
          `it has ${formatTimeLeft(leftMs)}.`,
    ].join(' '),
    remedy: '',
  }),
};

export const describeCause = (cause: WhyCause, job: JobArguments): CauseText =>
  (DESCRIBERS[cause.kind] as Describe<WhyCause['kind']>)(cause, job);
