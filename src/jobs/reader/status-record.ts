/** Renders a job's state as the record of `status --json`, which `status` and `top` also display. */
import type { Status } from '../../base/records/generated/status.ts';
import { printable } from '../../base/strings/words.ts';
import { groupOf, interruptedGroupOf, type GroupStatus } from './rules/group.ts';
import type { JobState, ObservedMaster } from './state.ts';

const seconds = (ms: number): number => Math.round(Math.max(0, ms)) / 1000;

/**
 * `ageMs` is the age of the master's `activity`, and is added to the time that its slowest command
 * has run.
 */
const masterOf = (master: ObservedMaster, ageMs: number): Status['masters'][number] => {
  const { rank, host, pid, incarnation, lifecycle, alive, held, silentMs, activity } = master;
  const identity = { rank, host: printable(host), pid, incarnation, lifecycle, alive, held };
  const known = {
    ...identity,
    ...(master.isStopped === true && { stopped: true }),
    ...(silentMs !== null && { silentSeconds: seconds(silentMs) }),
    ...(master.awaitedUntil !== undefined && {
      awaitedSeconds: seconds(master.awaitedUntil - Date.now()),
    }),
  };
  if (activity === null) return known;
  const { workers, busy, published, failed, slowest } = activity;
  const active = { ...known, workers, busy, done: published, failed };
  if (slowest === undefined) return active;
  const { item, name, ranMs } = slowest;
  return { ...active, slowest: { item, name: printable(name), seconds: seconds(ranMs + ageMs) } };
};

const absentOf = ({ absent }: JobState): NonNullable<Status['absent']> =>
  absent.map(({ host, pid, cause, agoMs, said }) => ({
    host: printable(host),
    pid,
    cause,
    secondsAgo: seconds(agoMs),
    text: printable(said),
  }));

const proofOf = ({ proof }: JobState): Status['proof'] => {
  if (proof === null) return null;
  const { view, generation, verified, clients, error, lock = 'flock' } = proof;
  return { view, generation, verified, clients, error: printable(error), lock };
};

/** Null unless the masters are the members of a group. */
export const groupIn = ({ masters, memberStates, isInterrupted }: JobState): GroupStatus | null => {
  if (memberStates === undefined) return null;
  if (isInterrupted === true) return interruptedGroupOf(memberStates);
  const observed = masters.map(({ incarnation, host, pid, alive, lifecycle, silentMs }) => {
    const state = memberStates.get(incarnation) ?? null;
    return { incarnation, host: printable(host), pid, isAlive: alive, lifecycle, silentMs, state };
  });
  return groupOf(observed, Date.now());
};

const storedAgo = (storedRound: number, at: number): { storedSecondsAgo?: number } =>
  storedRound === 0 ? {} : { storedSecondsAgo: seconds(Date.now() - at) };

/**
 * Returns the progress of `iterate`. While the computation runs, this comes from the state that
 * rank 0 publishes, which is more recent than the stored rounds.
 */
const iterationOf = ({
  phase,
  masters,
  memberStates,
  iteration,
}: JobState): Status['iteration'] => {
  if (iteration !== undefined) {
    const { state, members, isLast: finished, at } = iteration;
    return { members, storedRound: state.round, ...storedAgo(state.round, at), finished };
  }
  const running = memberStates?.get(masters[0]?.incarnation ?? '')?.iteration;
  if (phase !== 'running' || running === undefined) return undefined;
  const { at, ...progress } = running;
  return { ...progress, ...storedAgo(progress.storedRound, at), finished: false };
};

export const statusOf = (state: JobState): Status => {
  const { view, phase, recent, leftMs, abort, ageMs, campaign } = state;
  const group = groupIn(state);
  const iteration = iterationOf(state);
  return {
    schema: 'flockstep-status-v1',
    exitCode: phase === 'running' || phase === 'done' ? 0 : 1,
    state: phase,
    epoch: view.epoch,
    run: view.run,
    view: view.view,
    watchedSeconds: seconds(state.watchedMs),
    masters: state.masters.map((master) => masterOf(master, ageMs)),
    ...(state.absent.length === 0 ? {} : { absent: absentOf(state) }),
    ...(group && { group }),
    ...(iteration && { iteration }),
    items: state.items,
    proof: proofOf(state),
    abort:
      abort === null
        ? null
        : { view: abort.view, rank: abort.rank, code: abort.code, text: printable(abort.text) },
    ...(state.isPaused === true ? { paused: true } : {}),
    ...(state.isIncomplete ? { incomplete: true } : {}),
    ...(recent && recent.ms !== 0 && { itemsPerSecond: (1000 * recent.ended) / recent.ms }),
    ...(campaign && { campaign }),
    // An exploration adds items all the time, so an estimate would mislead.
    ...(leftMs !== null && campaign === undefined && { secondsLeft: seconds(leftMs - ageMs) }),
    failures: state.failures.map(({ host, item, name, reason, said, agoMs }) => ({
      host: printable(host),
      item,
      name: printable(name),
      reason: printable(reason),
      lastLine: printable(said),
      secondsAgo: seconds(agoMs + ageMs),
    })),
  };
};
