/**
 * Runs a master without importing the code for change detection or exploration, which agents do not
 * need. For a master that runs commands, master.ts passes that code in the `commands` argument.
 */
import { keyFingerprint } from '../../coordinator/rpc/index.ts';
import { configurationDigest } from './configuration.ts';
import { RequestFollower } from '../steering/follower.ts';
import { withTimeLimit } from './deadline.ts';
import type { MasterControl } from './membership.ts';
import type { MasterOptions } from './options.ts';
import type { MasterOutcome } from '../../coordinator/members/events.ts';
import type { MasterPorts } from '../../base/ports/master.ts';
import { runIncarnations } from '../../coordinator/lifecycle/rejoin.ts';
import { lastSelection } from '../ledger/selection/selections.ts';
import type { CommandCode } from './job-work.ts';
import { canFinishListing, LOST_PIPE_TEXT } from './lost-listing.ts';
import { interrupted, JobRunner } from './job-runner.ts';
import { CarriedWork } from './carried-work.ts';
import { LateWrites } from './late-writes.ts';

/**
 * Makes the stop signals of `control` also fire when a stop request is found in the request log.
 */
const withStopRequests = (
  control: MasterControl,
  { leave, drain, now }: RequestFollower,
): MasterControl => ({
  ...control,
  leave: control.leave === undefined ? leave : AbortSignal.any([control.leave, leave]),
  drain: AbortSignal.any([control.drain, drain]),
  now: AbortSignal.any([control.now, now]),
});

/**
 * Drops `--rerun` and `--retry-failed`. A master that rejoins after an outage may reopen a finished
 * job to repair damaged output (late-writes.ts), and must not repeat the reruns that have already
 * happened.
 */
const withoutReruns = ({ rerun: _, ...options }: MasterOptions): MasterOptions => ({
  ...options,
  retryFailed: false,
});

/**
 * Whether the last run ended before it had listed all its inputs, and this master cannot make up for
 * that. One of a fixed number of masters may have only some inputs.
 */
const lacksInputs = async (
  { join }: MasterOptions,
  ports: MasterPorts,
  epoch: string,
): Promise<boolean> => {
  const { selection, isIncomplete } = await lastSelection(ports.directory, epoch);
  if (!isIncomplete || join === undefined) return isIncomplete;
  return !(await canFinishListing(ports.corpus(epoch), ports.directory, epoch, selection));
};

/** Runs a master from start to end. Never rejects. */
export const runPlainMaster = (
  options: MasterOptions,
  ports: MasterPorts,
  control: MasterControl,
  commands?: CommandCode,
): Promise<MasterOutcome> => {
  const timeLimit = withTimeLimit(options, ports.clock, control);
  const requests = new RequestFollower(options.submission);
  const lateWrites = new LateWrites(ports);
  const carried = new CarriedWork(ports, lateWrites);
  const lasting = { requests, lateWrites, carried };
  let hasReopenedJob = false;
  let runner: JobRunner | undefined;
  let hasLostPipe = false;
  const withLostPipe = (outcome: MasterOutcome): MasterOutcome =>
    outcome.error === null && (hasLostPipe || runner?.hasLostPipe === true)
      ? { ...outcome, ...interrupted(LOST_PIPE_TEXT) }
      : outcome;
  return runIncarnations({
    options,
    ports,
    control: withStopRequests(timeLimit.control, requests),
    requests,
    workOf: (member, lifecycle) => {
      // `member` describes this master's current membership in the run. Its options and ports
      // (interfaces to files, locks and so on) override the initial ones, because they can change
      // when the master rejoins.
      const merged = { ...options, ...member.options };
      const overrides = {
        options: hasReopenedJob ? withoutReruns(merged) : merged,
        ports: { ...ports, ...member.ports },
      };
      hasLostPipe ||= runner?.hasLostPipe === true;
      runner = new JobRunner({ ...member, ...overrides, ...lasting }, lifecycle, commands);
      return runner;
    },
    resumedCount: () => carried.resumedCount,
    carriedWorkMs: () => carried.workAtStakeMs,
    discardWork: () => carried.discard(),
    reopensFinishedJob: async () => {
      await carried.discard();
      hasReopenedJob ||= lateWrites.isPending;
      return lateWrites.isPending;
    },
    lacksInputs: (epoch) => lacksInputs(options, ports, epoch),
    configuration: configurationDigest(options),
    clusterKey: keyFingerprint(ports.calls.clusterKey),
  })
    .then(withLostPipe)
    .finally(() => {
      timeLimit.dispose();
      lateWrites.warnAtExit();
    });
};
