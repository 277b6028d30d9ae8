/**
 * Plans the removal of the coordination files that masters and workers leave behind [P-141]. A
 * master's files can be removed once a later view has dropped it, which is permanent. A view's lock
 * files can be removed once there is a later view, because each view has its own. The files of
 * attempts are handled in stages.ts.
 *
 * Message files and nonce files (through which the lock proof passes random values) are removed
 * only with the whole job, because a starting run may use them immediately.
 */
import { listIncarnationFiles } from '../reader/liveness.ts';
import { isDepartureFile } from '../../coordinator/group/departures.ts';
import { hasMasterExited } from '../../coordinator/members/rules/register.ts';
import { incarnationOfWakeup, isWakeupFile } from '../../coordinator/members/wakeup-file.ts';
import { invitationPath, invitationsIn } from '../../coordinator/members/invitation.ts';
import { memberOf } from '../../coordinator/members/rules/view.ts';
import { readRecordOnce } from '../../base/async/record-reader.ts';
import { layout } from '../../base/records/layout.ts';
import { ROSTER, type View } from '../../base/records/record-kinds.ts';
import { lockFilesBefore } from '../../runner/master/sweep.ts';
import type { CollectionPorts, CollectionPlan } from './plan.ts';
import type { Survey } from './survey.ts';
import {
  computationKey,
  listIterations,
  readNewestRecords,
} from '../../coordinator/group/iterate/records.ts';

type LatestView = Pick<View, 'view' | 'members'>;

/**
 * The masters that asked to join and whose process is known to be dead. Masters that are merely
 * silent are excluded, because they may still create a view.
 */
const deadJoiners = ({ directory, isMissing }: CollectionPorts): string[] =>
  (directory.listFresh(layout.rosters) ?? []).flatMap((run) =>
    listIncarnationFiles(directory, layout.roster(run)).filter((incarnation) => {
      const opened = readRecordOnce(directory, layout.rosterRecord(run, incarnation), ROSTER);
      return opened.ok && isMissing(memberOf(opened.value, 0));
    }),
  );

/**
 * The masters that can never be in a view again. Members of the latest view are excluded, because
 * the next run reads their files to check whether they are alive.
 */
const formerMasters = (ports: CollectionPorts, found: Survey, latest: LatestView): Set<string> => {
  const former = new Set(deadJoiners(ports));
  for (const { members } of found.views)
    for (const { incarnation } of members) former.add(incarnation);
  for (const register of found.registers) {
    const view = register.frame?.view ?? 0;
    // A master that has never been in a view (view 0) counts as former only once it has exited.
    if (view === 0 ? hasMasterExited(register.frame) : view < latest.view)
      former.add(register.incarnation);
    // This master belongs to a newer view that is not yet visible on this host.
    else if (view > latest.view) former.delete(register.incarnation);
  }
  for (const { incarnation } of latest.members) former.delete(incarnation);
  for (const incarnation of found.live) former.delete(incarnation);
  return former;
};

export const stemOf = (name: string): string => name.split('.')[0] ?? '';

/**
 * Plans the removal of former masters' files, which are named after the master's ID (its
 * incarnation). A run's roster is the directory in which masters ask to join it.
 */
const planMasters = (plan: CollectionPlan, found: Survey, latest: LatestView): void => {
  const { directory } = plan.ports;
  const former = formerMasters(plan.ports, found, latest);
  const removeIn = (parent: string, isRemovable: (name: string) => boolean): void => {
    for (const name of directory.listFresh(parent) ?? [])
      if (isRemovable(name)) plan.remove(`${parent}/${name}`);
  };
  // Payload files hold the bodies of large messages. In storage formats 1 to 4, their names are
  // only a digest and do not identify the sender, so they are removed only when no master is alive.
  const isRemovableLegacyPayload = (name: string): boolean =>
    found.live.length === 0 && stemOf(name).length === 64;
  // A master also leaves files for the other members to read: its calls to them, and the payload
  // files whose names do not end in ".json". The others may read its messages or exit status even
  // after it has left, so these files are unneeded only once no member is alive.
  const areMessagesUnneeded = (id: string): boolean =>
    found.live.length === 0 &&
    (former.has(id) || latest.members.some(({ incarnation }) => incarnation === id));
  removeIn(layout.payloads, (name) =>
    name.endsWith('.json')
      ? former.has(stemOf(name)) || isRemovableLegacyPayload(name)
      : areMessagesUnneeded(stemOf(name)) || (found.live.length === 0 && isDepartureFile(name)),
  );
  if (found.job !== null) {
    const calls = layout.calls(found.job.view.epoch);
    for (const id of directory.listFresh(calls) ?? [])
      if (areMessagesUnneeded(id) && former.has(id)) plan.remove(`${calls}/${id}`);
  }
  // A master's register (its state file) is removed last, because a later collection may need it to
  // decide about the master's other files.
  removeIn(layout.registers, (name) => name.endsWith('.d') && former.has(stemOf(name)));
  for (const run of directory.listFresh(layout.rosters) ?? []) {
    const names = directory.listFresh(layout.roster(run)) ?? [];
    for (const invitation of invitationsIn(names))
      if (invitation.view < latest.view) plan.remove(invitationPath(run, invitation));
    for (const name of names.filter(isWakeupFile))
      if (former.has(incarnationOfWakeup(name))) plan.remove(`${layout.roster(run)}/${name}`);
    for (const name of names)
      if (name.endsWith('.json') && former.has(stemOf(name)))
        plan.remove(`${layout.roster(run)}/${name}`);
  }
  removeIn(layout.registers, (name) => name.endsWith('.json') && former.has(stemOf(name)));
};

/**
 * Removes the lock files of older views. Any master that still uses them has either been dropped or
 * is about to switch to the newer view.
 */
const planLocks = (plan: CollectionPlan, view: View): void => {
  for (const path of lockFilesBefore(plan.ports.directory, view)) plan.remove(path);
};

/**
 * Removes the temporary files. That is always safe, because a writer that loses its file creates a
 * new one. Hidden files are skipped: they belong to a file system client, or are probe files of a
 * `qualify` that may be starting.
 */
const planTemporary = (plan: CollectionPlan): void => {
  for (const name of plan.ports.directory.listFresh(layout.temporary) ?? [])
    if (!name.startsWith('.')) plan.remove(`${layout.temporary}/${name}`);
};

/**
 * Removes partially written pickles. These are the files in which the Python executor stores
 * serialized Python objects, such as a call's return value. Each is written under a temporary name,
 * and gets its final name once it is complete.
 *
 * Removing a partial pickle is always safe. If its writer was only stalled, it fails to give the
 * file its final name, and writes a new one. Complete pickles may be reused by later calls, so only
 * removal.ts removes them.
 */
const planPartialPickles = (plan: CollectionPlan, { partialPickles }: Survey): void => {
  const { output, removeTree } = plan.ports;
  for (const path of partialPickles.flatMap((each) => output?.hostPath(each) ?? []))
    plan.add(() => removeTree(path, plan.budget), { kind: 'sweep', path });
};

/**
 * Removes the stored `iterate` states that a different program has since replaced. Call this only
 * if no member is alive.
 */
export const planReplacedIterations = (plan: CollectionPlan, epoch: string): void => {
  const { directory } = plan.ports;
  const listed = listIterations(directory, epoch);
  const positions = new Set<number>();
  for (const { program } of readNewestRecords(directory, epoch)) {
    const key = computationKey(program);
    const { numbers = [], values = [] } = positions.has(program.position)
      ? (listed.get(key) ?? {})
      : {};
    positions.add(program.position);
    // The newest record is removed last, because a later collection needs it to find the other
    // files.
    for (const file of values) plan.remove(layout.iterationValue(epoch, key, file));
    for (const number of numbers.toReversed()) plan.remove(layout.iteration(epoch, key, number));
  }
};

/**
 * Plans the removal of masters' files, old lock files and, if no master is alive, temporary files.
 *
 * `gc --retire` ends a job by creating a final view with no members. `retirement` is that view if
 * an earlier step of the plan creates it, and otherwise null.
 */
export const planLeftovers = (
  plan: CollectionPlan,
  found: Survey,
  retirement: LatestView | null,
): void => {
  planMasters(plan, found, retirement ?? found.views.at(-1) ?? { view: 0, members: [] });
  if (retirement === null && found.job !== null) planLocks(plan, found.job.view);
  if (found.live.length > 0) return;
  planTemporary(plan);
  planPartialPickles(plan, found);
};
