/**
 * Rendezvous: processes that share only a directory become the members of one view [P-20 to P-29].
 *
 * Each master creates its register (its state file), and announces itself with a record in the
 * run's roster directory. It then polls until the other masters of its run are alive and the
 * previous view has ended. Rank 0, or any master if ranks are not preassigned, creates the next
 * view. A master accepts a view that lists its incarnation (its random id).
 */
import { FlockstepError, knownCode } from '../../base/errors/errors.ts';
import { sealRecord } from '../../base/records/envelope.ts';
import { MASTERS_INLINE_MAX } from '../../base/records/limits.ts';
import { OUTAGE_MS_MIN } from '../../base/records/timing.ts';
import type { Roster, View } from '../../base/records/record-kinds.ts';
import { foundedBy, rankIn, type Member } from './rules/view.ts';
import { layout } from '../../base/records/layout.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { CandidatePolling } from './candidate-polling.ts';
import { stoppedEarly } from './events.ts';
import { wakeRoot } from './wakeup-file.ts';
import {
  RosterReader,
  withHeartbeat,
  checkStopped,
  type RendezvousContext,
} from './roster-reader.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { isStopAnnounced } from './rules/register.ts';
import type { HoldUp } from './rules/rendezvous.ts';
import { removeFrameFiles } from './frame-files.ts';
import { parentOf } from '../../base/strings/paths.ts';
import { latestView } from './stored-view.ts';
import { reconnectMsOf } from './outage-policy.ts';

export interface Joined {
  readonly view: View;
  readonly rank: number;
  /** True if the epoch existed before this view. */
  readonly resumed: boolean;
  /**
   * The time that the other members still have to reconnect, if an outage occurred during the
   * rendezvous [P-333].
   */
  readonly reconnectMs: number;
}

/** Writes this master's register and its roster record. Returns the record as stored. */
const announce = async (context: RendezvousContext): Promise<Roster> => {
  const { directory, roster, own } = context;
  // Use `beat`, so that the register's very first write announces its write mode: whether later
  // updates rewrite this file or go to new files. Some clients cache a file's first contents
  // forever, and would otherwise never learn where to find the updates [P-15].
  own.beat();
  own.flush();
  await directory.makeContainers([layout.roster(roster.run)]);
  const bytes = sealRecord(roster);
  // The write is durable, because an empty record left by a crash would block later masters with
  // this run id.
  await directory.createOnce(layout.rosterRecord(roster.run, roster.incarnation), bytes);
  // In a large run, the others poll only rank 0. Its wake-up file lets them identify it from the
  // directory listing alone [P-190].
  if (roster.rank === 0 && roster.size > MASTERS_INLINE_MAX)
    await wakeRoot(directory, roster.run, roster.incarnation);
  return JSON.parse(Buffer.from(bytes).toString('utf8')) as Roster;
};

/**
 * Proposes the next view; the first proposer wins. The job's directories are created first, so that
 * they exist once the view does.
 */
const propose = async (
  context: RendezvousContext,
  { previous, retirement }: RosterReader,
  members: readonly Member[],
): Promise<void> => {
  const { directory, roster, random } = context;
  const proposedEpoch = roster.epoch === '' ? random.hex(32) : roster.epoch;
  const epoch = previous?.epoch ?? proposedEpoch;
  // `retirement` is the view with which `gc` ended the last job. Its epoch cannot be reused until
  // `gc` has removed that job.
  if (epoch === retirement?.epoch && directory.listFresh(layout.state(epoch))?.includes('job.json'))
    throw new FlockstepError(
      'E_IN_USE',
      "a run of `flockstep gc --retire` has not finished removing this directory's job " +
        `(epoch ${epoch.slice(0, 12)}). If that run was interrupted, complete it with ` +
        '`flockstep gc --yes`',
    );
  await directory.makeContainers([
    layout.litmus(epoch),
    layout.ledger(epoch),
    layout.locks(epoch),
    layout.logs(epoch),
    layout.inputs(epoch),
  ]);
  const view = ((previous ?? retirement)?.view ?? 0) + 1;
  const body = {
    schema: 'flockstep-view-v2',
    epoch,
    view,
    run: roster.run,
    previous: previous?.digest ?? '',
    configuration: roster.configuration,
    members: [...members],
    cause: foundedBy(members),
  };
  await directory.createOnce(layout.view(view), sealRecord(body));
};

/**
 * Removes the files of the previous view's members, which would otherwise pile up with every
 * resume. The register of a master that was killed while stopping is retained. It is the evidence
 * that the master's running items were interrupted by a stop, so the ledger does not count the
 * master's death against them [P-136].
 */
const sweepPrevious = async (
  directory: SharedDirectory,
  previous: View,
  reader: RosterReader,
): Promise<void> => {
  for (const { incarnation } of previous.members) {
    if (!isStopAnnounced(reader.frameOf(incarnation))) {
      await directory.remove(layout.register(incarnation));
      await removeFrameFiles(directory, incarnation);
    }
    await directory.remove(layout.rosterRecord(previous.run, incarnation));
  }
};

/**
 * Resolves when a view includes this master. Rejects with E_IN_USE, E_RENDEZVOUS, E_EPOCH, E_RECORD
 * and others.
 */
export const rendezvous = async (initialContext: RendezvousContext): Promise<Joined> => {
  const { clock, own, directory, probation, options } = initialContext;
  const anyRun = options.join?.anyRun === true;
  let deadlineMs = clock.now() + options.joinTimeoutMs;
  let reconnectUntilMs = clock.now();
  let polledAtMs = initialContext.isReturning === true ? Number.NEGATIVE_INFINITY : clock.now();
  let context = initialContext;
  if (anyRun)
    context = switchToRun(
      initialContext,
      (await latestView(initialContext, withHeartbeat(initialContext)))?.run,
    );
  let reader = new RosterReader(context, await announce(context));
  // Disable change notifications. Otherwise each write on this host would wake every waiting
  // master.
  initialContext.wakeup.follow?.([], { othersToo: false });
  const polling = new CandidatePolling(initialContext);
  let waitReason = '';
  let previous: View | null = null;
  for (;;) {
    const iterationStartMs = clock.now();
    await withRetry(directory, () => reader.poll());
    const reconnectMs = reconnectMsAfterOutage(initialContext, clock.now() - polledAtMs);
    polledAtMs = clock.now();
    if (reconnectMs > 0) {
      reader.allowReconnection(reconnectMs);
      reconnectUntilMs = polledAtMs + reconnectMs;
      deadlineMs = Math.max(deadlineMs, reconnectUntilMs + options.joinTimeoutMs);
    }
    reader.noteCheck(iterationStartMs, reconnectMs > 0);
    const latest = reader.previous;
    if (anyRun && latest !== null && latest.run !== context.roster.run) {
      context = switchToRun(initialContext, latest.run);
      reader = new RosterReader(context, await announce(context), latest.view);
      continue;
    }
    const rank = latest && rankIn(latest, own.current.incarnation);
    if (latest !== null && rank !== null) {
      // Rank 0 of the first view of a run cleans up after the previous run.
      const isFounder = rank === 0 && latest.cause.kind === 'founded';
      if (isFounder && previous !== null) await sweepPrevious(directory, previous, reader);
      const resumed = latest.previous !== '';
      return { view: latest, rank, resumed, reconnectMs: reconnectUntilMs - polledAtMs };
    }
    polling.publishSeen(reader);
    previous = latest;
    probation.follow(latest, reader.invitations);
    const otherRelease = reader.describeOtherRelease();
    if (otherRelease !== null) throw otherReleaseError(context, otherRelease);
    const decision = reader.decide();
    if (decision.kind === 'refuse')
      throw new FlockstepError(knownCode(decision.code), decision.text);
    if (decision.kind === 'propose') {
      await context.beforeFounding(previous);
      if (context.mayFound?.() === false) throw stoppedEarly();
      await propose(context, reader, decision.members);
      continue;
    }
    if (decision.why !== waitReason) context.onWait((waitReason = decision.why));
    await context.onTurn();
    checkStopped(context);
    const { holdUp } = reader;
    if (polledAtMs >= deadlineMs)
      throw timeoutError(context, waitReason + reader.startedText, adviceFor(decision, holdUp));
    await polling.sleep(reader);
    // Pause the join timeout while waiting for a silent member to time out, for the members to
    // finish a lock proof, or for a joiner's trial proof with root (probation). Each of these waits
    // has its own time limit [P-19].
    const isHeldBack = holdUp !== null && holdUp.kind !== 'stop';
    if (decision.untilGone === true || isHeldBack || probation.isAwaited)
      deadlineMs += clock.now() - iterationStartMs;
  }
};

/**
 * The extra time to give the other masters if this one has just recovered from an outage, or else 0
 * [P-333].
 */
const reconnectMsAfterOutage = (
  { options, outages }: RendezvousContext,
  sincePollMs: number,
): number => {
  // Also count an outage that ended just before the first poll, during the local probes.
  const isRecent = (outages?.sinceLastMs ?? Infinity) < OUTAGE_MS_MIN;
  const isStall = sincePollMs >= Math.min(OUTAGE_MS_MIN, options.memberTtlMs / 2);
  return isRecent || isStall ? reconnectMsOf(options) : 0;
};

const switchToRun = (context: RendezvousContext, run = context.roster.run): RendezvousContext => {
  context.own.update({ run });
  return { ...context, roster: { ...context.roster, run } };
};

const otherReleaseError = (
  { directory }: RendezvousContext,
  otherRelease: string,
): FlockstepError => {
  const path = directory.hostPath(layout.marker);
  return new FlockstepError(
    'E_IN_USE',
    `another release of flockstep is running in ${parentOf(path)}, and this release ` +
      `cannot work with it (${otherRelease})`,
  );
};

/** What to do after a join timeout, or null if masters are missing from a new run. */
const adviceFor = (
  { awaitsAdmission }: { readonly awaitsAdmission?: true },
  holdUp: HoldUp | null,
): string | null => {
  if (awaitsAdmission !== true) return null;
  return holdUp?.kind === 'stop'
    ? 'Start this master again once they have exited'
    : 'Run `flockstep why` to see what holds them up, or raise --join-timeout';
};

/**
 * The error for a join timeout. If the disk is full, the message says so, because a peer would then
 * have been unable to report its own failure.
 */
const timeoutError = (
  context: RendezvousContext,
  waitReason: string,
  advice: string | null,
): FlockstepError => {
  const { trouble } = context.probation;
  const cause =
    trouble === null
      ? ''
      : `. The lock test with the running masters was inconclusive (${trouble}), so ` +
        'check that they are responding';
  const timeoutText =
    'could not join the run within ' +
    `${Math.round(context.options.joinTimeoutMs / 1000)} s (last status: ${waitReason})${cause}`;
  const diskFullText = context.lacksRoom?.() ?? '';
  if (diskFullText !== '')
    return new FlockstepError('E_NO_SPACE', `${timeoutText}, and ${diskFullText}`);
  if (trouble !== null) return new FlockstepError('E_RENDEZVOUS', timeoutText);
  const roster = context.directory.hostPath(layout.roster(context.roster.run));
  const startAdvice =
    'Start every master with the same size, run id, options and directory. ' +
    `To see which masters have registered, look in ${roster}`;
  return new FlockstepError('E_RENDEZVOUS', `${timeoutText}. ${advice ?? startAdvice}`);
};
