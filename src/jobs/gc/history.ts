/**
 * Plans the removal of old views and of old entries of the request log, which every run adds to
 * [P-351]. The newest of each always stay, so their numbers, and with them the tokens of named
 * locks, keep increasing. Masters may be running meanwhile.
 */
import { readRecordOnce } from '../../base/async/record-reader.ts';
import { hasCode } from '../../base/errors/errors.ts';
import { capabilityMark } from '../../base/records/capabilities.ts';
import { collectedMark, collectedMarksIn } from '../../base/records/collected.ts';
import { layout } from '../../base/records/layout.ts';
import { REQUEST_RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { STORED_REQUEST, type View } from '../../base/records/record-kinds.ts';
import type { SharedDirectory, SharedPath } from '../../base/ports/directory.ts';
import { isRetirement } from '../../coordinator/members/rules/view.ts';
import { REQUEST_NAME } from '../../runner/steering/log.ts';
import { isDepartureFile } from '../../coordinator/group/departures.ts';
import { stemOf } from './leftovers.ts';
import type { CollectionPlan } from './plan.ts';
import { oldestAcceptedView, type Survey } from './survey.ts';
import { createMark } from '../../base/async/marks.ts';

/**
 * How many of the newest files of a log stay. `why` looks for lost masters in this many views. A
 * writer that reuses a number would also need a listing older than all of them to be misled.
 */
const NEWEST_KEPT = 32;

/** Plans the removal of `paths` from `log`, none of which has a number above `through`. */
const planThinning = (
  plan: CollectionPlan,
  log: SharedPath,
  through: number,
  paths: readonly SharedPath[],
): void => {
  const { directory, removeTree } = plan.ports;
  if (paths.length === 0) return;
  let isMarked = false;
  plan.add(async () => {
    try {
      await createMark(directory, capabilityMark('collected-history'));
      await createMark(directory, collectedMark(log, through));
      isMarked = true;
    } catch (error) {
      // On a full disk, the history waits for a later collection.
      if (!hasCode(error, 'E_NO_SPACE')) throw error;
    }
  });
  const olderMarks = collectedMarksIn(directory.listFresh(log) ?? [])
    .filter((number) => number < through)
    .map((number) => collectedMark(log, number));
  for (const path of [...paths, ...olderMarks].map((each) => directory.hostPath(each))) {
    const remove = async (): Promise<'skipped' | void> =>
      isMarked ? removeTree(path, plan.budget) : 'skipped';
    plan.add(remove, { kind: 'sweep', path });
  }
};

/** The views with which submissions have started their runs, which `submit` compares later. */
const viewsOfSubmissions = (directory: SharedDirectory): number[] =>
  (directory.listFresh(layout.submissions) ?? [])
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => directory.listFresh(`${layout.submission(Number(name))}/views`) ?? [])
    .map(Number);

/**
 * The masters whose messages stay because a member is alive. Only a view can show a later
 * collection that their owners are gone.
 */
const ownersOfKeptMessages = (directory: SharedDirectory, { live, job }: Survey): string[] => {
  if (live.length === 0 || job === null) return [];
  const payloads = directory.listFresh(layout.payloads) ?? [];
  return [
    ...payloads.filter((name) => !isDepartureFile(name)).map(stemOf),
    ...(directory.listFresh(layout.calls(job.view.epoch)) ?? []),
  ];
};

/**
 * The last view that may be removed. The views since the job's inputs were last selected stay,
 * because `logs` and the report describe that run with them. So do those whose members could still
 * commit a result.
 */
const lastRemovableView = (found: Survey): number => {
  const latest = found.views.at(-1)?.view ?? 0;
  if (found.ledger === null) return latest - NEWEST_KEPT;
  const selections = found.ledger.states.map(({ selection }) => selection || Infinity);
  return Math.min(latest - NEWEST_KEPT, oldestAcceptedView(found) - 1, Math.min(...selections) - 1);
};

/** Plans the removal of the files that belong to these views or their members. */
const planFilesOfViews = (
  plan: CollectionPlan,
  { epoch }: View,
  removed: readonly View[],
  kept: readonly View[],
): void => {
  const { directory } = plan.ports;
  const numbers = new Set(removed.map(({ view }) => String(view)));
  const membersOf = (views: readonly View[]): Set<string> =>
    new Set(views.flatMap(({ members }) => members.map(({ incarnation }) => incarnation)));
  const [former, recent] = [membersOf(removed), membersOf(kept)];
  for (const name of directory.listFresh(layout.aborts) ?? [])
    if (numbers.has(stemOf(name))) plan.remove(`${layout.aborts}/${name}`);
  const logs = directory.listFresh(layout.logs(epoch)) ?? [];
  // Once commands have run, the time of this directory shows when the last one did.
  if (logs.some((name) => name.endsWith('.ndjson'))) return;
  for (const name of logs)
    if (former.has(stemOf(name)) && !recent.has(stemOf(name)))
      plan.remove(`${layout.logs(epoch)}/${name}`);
};

/**
 * Retirements stay, because results of a retired job are recognized by them. `isRetiring` means
 * that the job's own files are about to be removed.
 */
const planViews = (plan: CollectionPlan, found: Survey, isRetiring: boolean): void => {
  const { directory } = plan.ports;
  const through = lastRemovableView(found);
  const ofSubmissions = new Set(viewsOfSubmissions(directory));
  const owners = new Set(ownersOfKeptMessages(directory, found));
  for (const { members } of found.views.filter(({ view }) => view > through))
    for (const { incarnation } of members) owners.delete(incarnation);
  const isRemovable = (view: View): boolean =>
    view.view <= through &&
    !isRetirement(view) &&
    !ofSubmissions.has(view.view) &&
    !view.members.some(({ incarnation }) => owners.has(incarnation));
  const removed = found.views.filter(isRemovable);
  const kept = found.views.filter((view) => !isRemovable(view));
  // A view goes after its files, because a later collection finds them through it.
  if (found.job !== null && !isRetiring) planFilesOfViews(plan, found.job.view, removed, kept);
  const paths = removed.map(({ view }) => layout.view(view));
  planThinning(plan, layout.views, through, paths);
};

/** Removes only the entries that flockstep adds for its own events. The users' requests stay. */
const planRequests = (plan: CollectionPlan): void => {
  const { directory } = plan.ports;
  const positions = (directory.listFresh(layout.requests) ?? [])
    .filter((name) => REQUEST_NAME.test(name))
    .map((name) => Number.parseInt(name, 10))
    .toSorted((a, b) => a - b)
    .slice(0, -NEWEST_KEPT);
  const paths = positions.map(layout.request).filter((path) => {
    const opened = readRecordOnce(directory, path, STORED_REQUEST, REQUEST_RECORD_BYTES_MAX);
    return opened.ok && opened.value.request.kind === 'open';
  });
  planThinning(plan, layout.requests, positions.at(-1) ?? 0, paths);
};

/** Call this after `planLeftovers`, which needs the views to recognize former masters. */
export const planHistory = (plan: CollectionPlan, found: Survey, isRetiring: boolean): void => {
  planViews(plan, found, isRetiring);
  planRequests(plan);
};
