/**
 * A view is an agreed, ordered list of members. The first master to create `views/<v>.json` decides
 * view v [P-26]. A master accepts a view only if it lists that master's incarnation (its unique
 * random id), so a file from a dead run is never mistaken for a current one [P-27].
 */
import { collectedThrough } from '../../../base/records/collected.ts';
import { isNumberName } from '../../../base/records/ids.ts';
import type { Roster, View } from '../../../base/records/record-kinds.ts';

export type ViewBody = Omit<View, 'digest'>;
export type Member = View['members'][number];

/** Builds a member from `roster`, the record with which a master announced itself. */
export const memberOf = (roster: Roster, rank: number): Member => ({
  rank,
  incarnation: roster.incarnation,
  capacity: roster.capacity,
  host: roster.host,
  pid: roster.pid,
});

/** The `cause` field of a run's first view. */
export const foundedBy = (members: readonly Member[]): View['cause'] => ({
  kind: 'founded',
  joined: members.map((member) => member.incarnation),
  left: [],
  evicted: [],
});

/**
 * The view with which `gc` retires a job. It has no members, and the next view starts a new job.
 */
export const retirementAfter = (last: View, nonce: string): ViewBody => ({
  schema: 'flockstep-view-v2',
  epoch: last.epoch,
  view: last.view + 1,
  // The nonce makes the content unique. If two concurrent `gc` commands wrote identical views, each
  // could mistake the other's file for its own.
  run: `gc-${nonce}`,
  previous: last.digest,
  configuration: last.configuration,
  members: [],
  cause: { kind: 'retired', joined: [], left: [], evicted: [] },
});

export const isRetirement = ({ cause }: Pick<View, 'cause'>): boolean => cause.kind === 'retired';

export const rankIn = (view: View, incarnation: string): number | null =>
  view.members.find((member) => member.incarnation === incarnation)?.rank ?? null;

/** For example "master 2 (host h, pid 17)". */
export const describeMember = (member: { rank: number; host: string; pid: number }): string =>
  `master ${member.rank} (host ${member.host}, pid ${member.pid})`;

/** 0 for an unrelated file. */
const viewNumberOf = (name: string): number => {
  const stem = name.endsWith('.json') ? name.slice(0, -5) : '';
  return isNumberName(stem) ? Number(stem) : 0;
};

/** The highest view number in a listing of `views/`, or 0. Ignores unrelated files. */
export const latestViewNumber = (names: readonly string[]): number =>
  names.reduce((latest, name) => Math.max(latest, viewNumberOf(name)), 0);

/**
 * The numbers of the views that should exist according to a listing of `views/`, in order: those
 * that `gc` has spared, and all later ones, listed or not.
 */
export const viewNumbersToRead = (names: readonly string[]): number[] => {
  const collected = collectedThrough(names);
  const spared = names.map(viewNumberOf).filter((number) => number > 0 && number <= collected);
  const length = latestViewNumber(names) - collected;
  const later = Array.from({ length }, (_, index) => collected + 1 + index);
  return [...spared.toSorted((a, b) => a - b), ...later];
};

/** Why a view is invalid although it matches its schema, or null. */
export const validateView = (view: View, number: number): string | null => {
  if (view.view !== number)
    return (
      `this file is corrupt (it contains view ${view.view}, ` +
      `but its name indicates view ${number})`
    );
  if (view.members.some((member, index) => member.rank !== index))
    return 'this file is corrupt (the ranks in it are not numbered consecutively from 0)';
  if (new Set(view.members.map((member) => member.incarnation)).size !== view.members.length)
    return 'this file is corrupt (it lists the same master twice)';
  if (isRetirement(view) !== (view.members.length === 0))
    return isRetirement(view)
      ? 'this file is corrupt (it marks the job as retired, but still lists masters)'
      : 'this file is corrupt (it lists no masters, although the job is not retired)';
  const { kind, left, evicted } = view.cause;
  if (kind === 'founded' && left.length + evicted.length > 0)
    return 'this file is corrupt (it says that masters left the run before it started)';
  return null;
};

/** Names a member in an error message. */
export const nameOfRank = (view: View, rank: number): string => {
  const member = view.members.find((entry) => entry.rank === rank);
  return member === undefined ? `master ${rank}` : describeMember(member);
};
