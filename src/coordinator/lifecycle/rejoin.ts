/**
 * Lets a master that was dropped from the view rejoin as a new incarnation, that is, under a new
 * random id [P-198].
 *
 * Guarantee: a returning master never restarts the job. It normally joins the remaining members. It
 * continues alone, with the same selection of items, in only two cases: the other members of its
 * run have all disappeared, or they have finished the job but this master still has results to
 * check (see `reopensFinishedJob`). It gives up after several consecutive incarnations that make
 * no progress.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import type { LedgerCounts } from '../../base/records/items/item.ts';
import { layout } from '../../base/records/layout.ts';
import type { Frame, View } from '../../base/records/record-kinds.ts';
import type { MasterOutcome } from '../members/events.ts';
import { PeerRegister } from '../members/peers.ts';
import { endsJob, EVICTED_TEXT } from '../members/rules/view-change.ts';
import { closePorts, enterView, isAskedToStop, type EntryContext } from './enter.ts';
import { MasterSession } from './session.ts';
import { finalReportOfOthers } from './outcome.ts';
import type { MasterLifecycle } from './lifecycle.ts';
import type { MemberPorts } from '../../base/ports/master.ts';
import type { MemberContext } from './context.ts';
import type { MemberWork } from './work.ts';

export interface MemberEntry extends EntryContext<MemberContext['options'], MemberPorts> {
  /** Creates the job runner for each incarnation. */
  readonly workOf: (membership: MemberContext, lifecycle: MasterLifecycle) => MemberWork;
  /**
   * Called if the others have finished the job. Returns true if this master must reopen the job to
   * check results, because commands that it was running when it was dropped may have overwritten
   * their output.
   */
  readonly reopensFinishedJob?: () => Promise<boolean>;
  /** The number of suspended commands that this master has resumed after rejoining, in total. */
  readonly resumedCount?: () => number;
  /** Called last. Ends any work that the master has kept in order to resume it after rejoining. */
  readonly discardWork?: () => Promise<void>;
  /** Whether the last run of this job has left inputs unlisted that this master cannot list. */
  readonly lacksInputs?: (epoch: string) => Promise<boolean>;
}

/**
 * The master gives up after being dropped this many times in a row without finishing an item or
 * resuming a command, since it is only delaying the others.
 */
const FUTILE_INCARNATIONS_MAX = 4;

/**
 * If rejoining fails with one of these errors, the master reports that error instead of its
 * eviction, because it is more specific.
 */
const CODES_REPLACING_EVICTION: ReadonlySet<string> = new Set([
  'E_NOT_QUALIFIED',
  'E_INVARIANT',
  'E_RECORD',
]);

const runIncarnation = (entry: MemberEntry): Promise<MasterOutcome> =>
  enterView(entry, (membership, failure) =>
    new MasterSession(membership, failure, (lifecycle) =>
      entry.workOf(membership, lifecycle),
    ).run(),
  );

/**
 * True if a view has dropped the master. This includes a joiner that was admitted and then dropped
 * before it noticed the admission.
 */
const wasDropped = ({ error, othersGoOn }: MasterOutcome): boolean =>
  error?.code === 'E_EVICTED' && othersGoOn === true;

const hasFinishedItems = ({ summary }: MasterOutcome): boolean =>
  summary?.statistics.some(({ published, failed }) => published + failed > 0) === true;

/** The outcome of a dropped master that did not rejoin, for the reason `why`. */
const notRejoinedOutcome = (dropped: MasterOutcome, why: string): MasterOutcome => ({
  ...dropped,
  error: {
    code: 'E_EVICTED',
    message:
      'this master was dropped from the run for missing heartbeats, and did not rejoin ' +
      `because ${why}`,
  },
  othersGoOn: true,
});

/** Reads the last state that each member of a view published, or null if it is unavailable. */
const readLastFrames = ({ directory, clock }: MemberPorts, view: View): (Frame | null)[] => {
  const names = new Set(directory.listFresh(layout.registers));
  return view.members.map(({ incarnation }) =>
    names.has(`${incarnation}.json`)
      ? new PeerRegister(directory, clock, incarnation).poll()
      : null,
  );
};

/**
 * Determines how the members of a view exited. Returns the job's totals if they finished it, a
 * reason not to continue if it failed or was stopped, and otherwise null.
 */
const readViewOutcome = (ports: MemberPorts, view: View): LedgerCounts | string | null => {
  const frames = readLastFrames(ports, view);
  const [root] = frames;
  // `probe` holds root's ballot on whether the job is finished.
  if (root?.probe?.verdict === 'commit' && root.work?.totals !== undefined) return root.work.totals;
  const failure = frames.find((frame) => frame?.failure && endsJob(frame.failure.code))?.failure;
  if (failure) return `the job has since failed (${failure.text})`;
  return frames.some((frame) => frame?.stop) ? 'the job has since been stopped' : null;
};

/**
 * Runs one more incarnation after `dropped`. Resolves to its outcome, or to a string that explains
 * why the master cannot rejoin.
 */
const rejoin = async (
  entry: MemberEntry,
  dropped: MasterOutcome,
  incarnation: string,
): Promise<MasterOutcome | string> => {
  const { options, ports, configuration } = entry;
  let finished: MasterOutcome | null = null;
  /** Throws unless the job still belongs to this master's run and can be continued. */
  const beforeFounding = async (latest: View | null): Promise<void> => {
    const refusal = (why: string): FlockstepError => new FlockstepError('E_RENDEZVOUS', why);
    if (latest === null) throw refusal('the job has since been removed');
    const isOwnRun = options.join?.anyRun === true || latest.run === options.run;
    if (!isOwnRun || latest.configuration !== configuration)
      throw refusal('a different run has since taken over the job');
    const viewOutcome = readViewOutcome(ports, latest);
    if (typeof viewOutcome === 'string') throw refusal(viewOutcome);
    if (viewOutcome !== null && (await entry.reopensFinishedJob?.()) !== true) {
      const summary = finalReportOfOthers(latest, viewOutcome, dropped.summary);
      const exitCode = summary.failed > 0 ? 1 : 0;
      finished = { ...dropped, exitCode, error: null, summary, othersGoOn: true };
      throw refusal('the job is finished');
    }
    if ((await entry.lacksInputs?.(latest.epoch)) === true)
      throw refusal(
        "the other masters have since exited, before all of the job's inputs were added",
      );
  };
  const outcome = await runIncarnation({
    ...entry,
    ports: { ...ports, incarnation },
    options: {
      ...options,
      join: options.join ?? { anyRun: false },
      size: 1,
      rank: null,
      epoch: dropped.summary?.epoch ?? options.epoch,
    },
    isReturning: (dropped.summary?.items ?? 0) > 0,
    beforeFounding,
  });
  const { error, rank } = outcome;
  // A master that has a rank entered a view, so the rejoin itself succeeded.
  if (rank !== null || error === null) return outcome;
  if (finished !== null) return finished;
  if (error.code === 'E_EVICTED') return { ...dropped, summary: withoutStatistics(dropped) };
  if (CODES_REPLACING_EVICTION.has(error.code) || error.code === 'E_INTERRUPTED')
    return { ...dropped, exitCode: outcome.exitCode, error, othersGoOn: true };
  return error.message;
};

/**
 * Clears the statistics of a summary that is reused for an incarnation that was dropped before it
 * started work. Otherwise the previous incarnation's finished items would count as progress by this
 * one.
 */
const withoutStatistics = ({ summary }: MasterOutcome): MasterOutcome['summary'] =>
  summary && { ...summary, statistics: [] };

/** Runs a master, rejoining whenever it is dropped, until it exits. Never rejects. */
export const runIncarnations = async (entry: MemberEntry): Promise<MasterOutcome> => {
  const { options, ports, control } = entry;
  const unsubscribe = ports.outages?.subscribe(control.onEvent);
  try {
    let outcome = await runIncarnation(entry);
    let futileIncarnations = 0;
    let resumedBefore = 0;
    while (wasDropped(outcome)) {
      if (options.failFast === true || isAskedToStop(control)) break;
      if (ports.nextIncarnation === undefined) break;
      const resumedCount = entry.resumedCount?.() ?? 0;
      const hasAdvanced = hasFinishedItems(outcome) || resumedCount > resumedBefore;
      resumedBefore = resumedCount;
      futileIncarnations = hasAdvanced ? 0 : futileIncarnations + 1;
      if (futileIncarnations === FUTILE_INCARNATIONS_MAX)
        return notRejoinedOutcome(
          outcome,
          `it was dropped ${futileIncarnations} times without finishing an item`,
        );
      ports.log.warn({}, `${EVICTED_TEXT}; rejoining`);
      const next = await rejoin(entry, outcome, ports.nextIncarnation());
      if (typeof next === 'string') return notRejoinedOutcome(outcome, next);
      outcome = next;
    }
    return outcome;
  } finally {
    await entry.discardWork?.();
    unsubscribe?.();
    await closePorts(ports);
  }
};
