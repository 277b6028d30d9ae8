/**
 * Finds the files of a coordination directory that are no longer needed, and retires epochs.
 *
 * A master counts as alive if its register changes within one member TTL, measured on this host's
 * clock. Nothing is listed that a live run uses, or that a run which starts meanwhile may need.
 *
 * An epoch is retired by renames alone, each durable and never over an existing name. Its abort
 * records and its views move into the epoch's directory, which then moves to `retired/`. An
 * interrupted retirement can be continued: an epoch without views is an orphan and is retired as
 * one, and the next run starts a new epoch.
 */
import { FlockstepError } from '../records/errors.ts';
import type { SharedDirectory } from '../ports/directory.ts';
import { isIncarnation, isToken } from '../records/ids.ts';
import { layout } from '../records/layout.ts';
import type { View } from '../records/record-kinds.ts';
import type { RealDirectory } from '../fs/directory.ts';
import { RealClock } from '../fs/process/clock.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import { isBell } from '../members/bell.ts';
import { invitationPath, invitationsIn } from '../members/invitation.ts';
import { PeerRegister } from '../members/peers.ts';
import { isAlive, watchForLife, incarnationsIn } from './liveness.ts';
import { findJob } from './open.ts';

export interface Survey {
  /** Incarnations whose register changed, or appeared, during the survey. */
  readonly live: readonly string[];
  /** Incarnations whose register is no longer written. */
  readonly gone: readonly string[];
  readonly view: View | null;
  /** Epochs that the latest view does not name. */
  readonly orphans: readonly string[];
  /** Names in `retired/`. */
  readonly retired: readonly string[];
  /** The ledger of the latest view's epoch; null if it has none. */
  readonly states: readonly ShardState[] | null;
}

/** Waits up to one TTL; less if every register changes or says that its master has ended. */
export const survey = async (directory: RealDirectory, memberTtlMs: number): Promise<Survey> => {
  const clock = new RealClock();
  const names = incarnationsIn(directory, layout.registers);
  const registers = names.map((name) => new PeerRegister(directory, clock, name));
  await watchForLife(registers, clock, memberTtlMs);
  const moving = registers.filter(isAlive);
  const live = new Set(moving.map(({ incarnation }) => incarnation));
  for (const name of incarnationsIn(directory, layout.registers))
    if (!names.includes(name)) live.add(name);
  const job = await findJob(directory);
  const view = job?.view ?? null;
  return {
    live: [...live],
    gone: names.filter((name) => !live.has(name)),
    view,
    orphans: (directory.listFresh(layout.epochs) ?? []).filter(
      (name) => isToken(name) && name !== view?.epoch,
    ),
    retired: directory.listFresh(layout.retired) ?? [],
    states: job?.hasLedger() === true ? (await job.ledger()).states : null,
  };
};

/**
 * Files and directories of dead masters. Those of the latest view's members are kept, because the
 * next run reads them.
 */
export const deadFiles = (directory: SharedDirectory, found: Survey): string[] => {
  const kept = new Set(found.view?.members.map(({ incarnation }) => incarnation));
  const isUnneeded = (incarnation: string): boolean =>
    !found.live.includes(incarnation) && !kept.has(incarnation);
  const registers = found.gone.filter(isUnneeded);
  const files = registers.map((incarnation) => layout.register(incarnation));
  // Directories of frame files, including those whose register an interrupted `gc` has removed.
  for (const name of directory.listFresh(layout.registers) ?? []) {
    const incarnation = name.endsWith('.d') ? name.slice(0, -2) : '';
    if (!isIncarnation(incarnation)) continue;
    if (registers.includes(incarnation) || (found.live.length === 0 && isUnneeded(incarnation)))
      files.push(layout.trail(incarnation));
  }
  // A roster record may become visible before its register. While any master is alive, a record is
  // therefore removed only together with its register.
  for (const run of directory.listFresh(layout.rosters) ?? []) {
    const roster = layout.roster(run);
    for (const incarnation of incarnationsIn(directory, roster))
      if (registers.includes(incarnation) || (found.live.length === 0 && isUnneeded(incarnation)))
        files.push(layout.rosterRecord(run, incarnation));
    if (found.live.length > 0) continue;
    const names = directory.listFresh(roster) ?? [];
    files.push(...names.filter(isBell).map((name) => `${roster}/${name}`));
    files.push(...invitationsIn(names).map((invitation) => invitationPath(run, invitation)));
  }
  return files;
};

/** Shard locks of earlier views. Only masters that a newer view has dropped still request them. */
export const deadLocks = (directory: SharedDirectory, { view }: Survey): string[] => {
  if (view === null) return [];
  return (directory.listFresh(layout.locks(view.epoch)) ?? []).flatMap((name) => {
    const [, older] = /^(?:0|[1-9][0-9]*)\.([1-9][0-9]*)\.(?:lock|held)$/.exec(name) ?? [];
    return Number(older) < view.view ? [`${layout.locks(view.epoch)}/${name}`] : [];
  });
};

/** Mailboxes of a finished job. Not for a job with open items: a resumed run may need them. */
export const deadMailboxes = (directory: SharedDirectory, { live, view }: Survey): string[] => {
  if (view === null || live.length > 0) return [];
  const { epoch } = view;
  return (directory.listFresh(layout.calls(epoch)) ?? []).map((name) =>
    layout.callsTo(epoch, name),
  );
};

/** Directories whose contents are needed only while a master is alive. */
export const deadFolders = (found: Survey): string[] =>
  found.live.length > 0
    ? []
    : [
        layout.temporary,
        layout.payloads,
        ...(found.view === null ? [] : [layout.litmus(found.view.epoch)]),
      ];

const noClobber = (directory: SharedDirectory, path: string): FlockstepError =>
  new FlockstepError(
    'E_NO_CLOBBER',
    `${directory.hostPath(path)} exists already and is not replaced: remove it, or collect it first`,
    { details: { path } },
  );

/** Moves an epoch that no view names to `retired/`. */
export const retireOrphan = async (directory: SharedDirectory, epoch: string): Promise<void> => {
  await directory.makeDirectory(layout.retired);
  const target = layout.retiredEpoch(epoch);
  const outcome = await directory.retire(layout.state(epoch), target);
  if (outcome === 'taken') throw noClobber(directory, target);
  // A missing source is fine: another `gc` moved it, or our own rename did and its reply was lost.
};

/**
 * Retires the epoch of the latest view, so that the next run starts a new one. If the target
 * exists, throws E_NO_CLOBBER before anything is moved.
 */
export const retireEpoch = async (directory: SharedDirectory, epoch: string): Promise<void> => {
  const target = layout.retiredEpoch(epoch);
  if ((directory.listFresh(layout.retired) ?? []).includes(epoch))
    throw noClobber(directory, target);
  for (const folder of [layout.aborts, layout.views]) {
    const place = `${layout.state(epoch)}/${folder}`;
    const outcome = await directory.retire(folder, place);
    // An interrupted attempt may have moved the abort records already. It cannot have moved the
    // views, or there would be no latest view.
    if (outcome === 'taken' && folder === layout.views) throw noClobber(directory, place);
    await directory.makeDirectory(folder);
  }
  await retireOrphan(directory, epoch);
};
