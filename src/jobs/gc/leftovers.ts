/**
 * Plans the removal of the files that masters and their workers leave outside stages [P-141]. Such a
 * file may go once a later view exists, because that view drops the master for good, and ends the use
 * of earlier locks.
 *
 * The mail of ranks and the nonce files go only with their epoch, because a run that begins may use
 * them at once.
 */
import { incarnationsIn } from '../reader/liveness.ts';
import { hasEnded } from '../../coordinator/members/rules/register.ts';
import { incarnationOfWakeup, isWakeupFile } from '../../coordinator/members/wakeup-file.ts';
import { invitationPath, invitationsIn } from '../../coordinator/members/invitation.ts';
import { memberOf } from '../../coordinator/members/rules/view.ts';
import { readRecordOnce } from '../../base/async/record-reader.ts';
import { layout } from '../../base/records/layout.ts';
import { ROSTER, type View } from '../../base/records/record-kinds.ts';
import type { CollectionPorts, Plan } from './plan.ts';
import type { Survey } from './survey.ts';
import { keyOf, listIterations, newestRecords } from '../../coordinator/group/iterate/records.ts';

type Latest = Pick<View, 'view' | 'members'>;

/**
 * The masters that have asked to join, and whose process is gone. One that is merely silent is not
 * among them, because it may yet found a view.
 */
const missingCandidates = ({ directory, isMissing }: CollectionPorts): string[] =>
  (directory.listFresh(layout.rosters) ?? []).flatMap((run) =>
    incarnationsIn(directory, layout.roster(run)).filter((incarnation) => {
      const opened = readRecordOnce(directory, layout.rosterRecord(run, incarnation), ROSTER);
      return opened.ok && isMissing(memberOf(opened.value, 0));
    }),
  );

/**
 * The masters that no view can name again. The members of the latest view are left out, because the
 * next run reads their files to learn whether they are alive.
 */
const formerMasters = (ports: CollectionPorts, found: Survey, latest: Latest): Set<string> => {
  const former = new Set(missingCandidates(ports));
  for (const { members } of found.views)
    for (const { incarnation } of members) former.add(incarnation);
  for (const register of found.registers) {
    const view = register.frame?.view ?? 0;
    if (view === 0 ? hasEnded(register.frame) : view < latest.view)
      former.add(register.incarnation);
    // A view that is not visible here names this master.
    else if (view > latest.view) former.delete(register.incarnation);
  }
  for (const { incarnation } of latest.members) former.delete(incarnation);
  for (const incarnation of found.live) former.delete(incarnation);
  return former;
};

const stemOf = (name: string): string => name.split('.')[0] ?? '';

const planMasters = (plan: Plan, found: Survey, latest: Latest): void => {
  const { directory } = plan.ports;
  const former = formerMasters(plan.ports, found, latest);
  const removeIn = (folder: string, isDead: (name: string) => boolean): void => {
    for (const name of directory.listFresh(folder) ?? [])
      if (isDead(name)) plan.remove(`${folder}/${name}`);
  };
  // Only formats 1 to 4 name a payload by its digest alone.
  const isOld = (name: string): boolean => found.live.length === 0 && stemOf(name).length === 64;
  // A live member may yet read what one that has left had sent, or ask how it has ended.
  const isOver = (id: string): boolean =>
    found.live.length === 0 &&
    (former.has(id) || latest.members.some(({ incarnation }) => incarnation === id));
  removeIn(layout.payloads, (name) =>
    name.endsWith('.json') ? former.has(stemOf(name)) || isOld(name) : isOver(stemOf(name)),
  );
  if (found.job !== null) {
    const calls = layout.calls(found.job.view.epoch);
    for (const id of directory.listFresh(calls) ?? [])
      if (isOver(id) && former.has(id)) plan.remove(`${calls}/${id}`);
  }
  // The register goes last, because a later collection may judge the other files by it.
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
 * Removes the lock files of older views. Only a master that a newer view has dropped, or that is about
 * to enter that view, still asks for them.
 */
const planLocks = (plan: Plan, { epoch, view }: View): void => {
  for (const name of plan.ports.directory.listFresh(layout.locks(epoch)) ?? []) {
    const [, older] = /^(?:0|[1-9][0-9]*)\.([1-9][0-9]*)\.(?:lock|held)$/.exec(name) ?? [];
    if (Number(older) < view) plan.remove(`${layout.locks(epoch)}/${name}`);
  }
};

/**
 * Removing a temporary file is harmless at any time, because a writer that misses it writes another.
 * Hidden names stay: they belong to a client of the file system, or are the probes of a `qualify` that
 * may be starting.
 */
const planTemporary = (plan: Plan): void => {
  for (const name of plan.ports.directory.listFresh(layout.temporary) ?? [])
    if (!name.startsWith('.')) plan.remove(`${layout.temporary}/${name}`);
};

/**
 * A partial pickle can go at any time. A stalled writer then fails to give it its final name, and
 * writes another. A whole pickle may be named by a later call, so only removal.ts removes those.
 */
const planPartialPickles = (plan: Plan, { partialPickles }: Survey): void => {
  const { output, removeTree } = plan.ports;
  for (const path of partialPickles.flatMap((each) => output?.hostPath(each) ?? []))
    plan.add(() => removeTree(path, plan.budget), { kind: 'sweep', path });
};

/** Removes the computations in whose place another program has computed since. No member may be alive. */
export const planReplacedIterations = (plan: Plan, epoch: string): void => {
  const { directory } = plan.ports;
  const listed = listIterations(directory, epoch);
  const positions = new Set<number>();
  for (const { program } of newestRecords(directory, epoch)) {
    const key = keyOf(program);
    const { numbers = [], values = [] } = positions.has(program.position)
      ? (listed.get(key) ?? {})
      : {};
    positions.add(program.position);
    // The newest record goes last, because a later collection finds the other files by it.
    for (const file of values) plan.remove(layout.iterationValue(epoch, key, file));
    for (const number of numbers.toReversed()) plan.remove(layout.iteration(epoch, key, number));
  }
};

/** `retirement` is the view that an earlier step of the plan creates, if any. */
export const planLeftovers = (plan: Plan, found: Survey, retirement: Latest | null): void => {
  planMasters(plan, found, retirement ?? found.views.at(-1) ?? { view: 0, members: [] });
  if (retirement === null && found.job !== null) planLocks(plan, found.job.view);
  if (found.live.length > 0) return;
  planTemporary(plan);
  planPartialPickles(plan, found);
};
