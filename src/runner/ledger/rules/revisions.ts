/**
 * Rules for revisions. A revision is one version of a job's command, including the digests of the
 * programs that it names.
 *
 * Repeating the same command line continues an interrupted `--rerun` in the same revision, so each
 * item is rerun only once. Edits made to a program before any run recorded its digest are not
 * detected.
 */
import { createHash } from 'node:crypto';
import type { Revision, Program } from '../../../base/records/record-kinds.ts';
import { upgradeRevisions } from '../../../base/records/legacy/revisions.ts';
import { escapeRawBytes } from '../../../base/strings/bytes.ts';
import { editedPrograms } from './programs.ts';

/** The fields of a revision that are determined by a run's command line. */
export type RevisionRequest = Pick<
  Revision,
  'command' | 'sha256' | 'programs' | 'rerun' | 'declared'
>;

/** How the command of an earlier revision differs from the current one. */
export interface CommandChange {
  /** The text of the earlier command. */
  readonly before: string;
  /** The programs whose content differs. Empty if the arguments of the command differ. */
  readonly edited: readonly string[];
}

/** A job's current revision, and how it relates to the earlier ones. */
export interface JobRevision {
  readonly revision: number;
  /** All revisions up to this one, oldest first. */
  readonly revisions: readonly RevisionRequest[];
  /** The revisions whose finished items run again in this one, even if nothing has changed. */
  readonly outdated: ReadonlySet<number>;
  /** The earlier revisions that had a different command, by number. */
  readonly changes: ReadonlyMap<number, CommandChange>;
}

const COMMAND_TEXT_MAX = 1024;

/**
 * Describes a run's command line. `rerun` is its `--rerun` mode, and `declared` holds the paths
 * that it declares, such as those of `--makes`. The command's text is only for display, and may be
 * truncated. Commands are compared by their digest.
 */
export const revisionRequest = (
  command: readonly string[],
  programs: readonly Program[],
  rerun: Revision['rerun'],
  declared?: Revision['declared'],
): RevisionRequest => {
  const text = escapeRawBytes(command.join(' ')).replaceAll('\0', '');
  return {
    command: text.length > COMMAND_TEXT_MAX ? `${text.slice(0, COMMAND_TEXT_MAX)} …` : text,
    sha256: createHash('sha256').update(JSON.stringify(command)).digest('hex'),
    programs: [...programs],
    rerun,
    ...(declared && { declared }),
  };
};

const changeOf = (earlier: RevisionRequest, present: RevisionRequest): CommandChange | null => {
  const before = earlier.command;
  if (earlier.sha256 !== present.sha256) return { before, edited: [] };
  const edited = editedPrograms(earlier.programs ?? [], present.programs ?? []);
  return edited.length === 0 ? null : { before, edited };
};

/**
 * Whether a run continues the last revision. `hasEnded` is true if all of that revision's items
 * finished.
 */
export const continuesRevision = (
  last: RevisionRequest,
  request: RevisionRequest,
  hasEnded: boolean,
): boolean => {
  if (changeOf(last, request) !== null || last.rerun !== request.rerun) return false;
  // Changing `--makes` does not make results outdated. It still needs a new revision, because
  // readers take the declarations from the latest one.
  if (last.declared?.makes.join('\0') !== request.declared?.makes.join('\0')) return false;
  if (request.rerun !== null) return !hasEnded;
  // Start a new revision to record programs that the last one lacks, so that future edits to them
  // are detected.
  const recorded = new Set(last.programs?.map(({ name }) => name));
  return (request.programs ?? []).every(({ name }) => recorded.has(name));
};

/** Describes the last of `revisions`, which are all revisions of a job, oldest first. */
export const jobRevisionOf = (revisions: readonly RevisionRequest[]): JobRevision => {
  const present = revisions.at(-1);
  const outdated = new Set<number>();
  const changes = new Map<number, CommandChange>();
  if (present === undefined) return { revision: 0, revisions, outdated, changes };
  // Items that ran under job format 1, which recorded no command, have revision 0. Any `--rerun`
  // includes them.
  if (present.rerun !== null) outdated.add(0);
  for (const [index, earlier] of [...upgradeRevisions(revisions).entries()]
    .slice(0, -1)
    .toReversed()) {
    const change = changeOf(earlier, present);
    if (change !== null) changes.set(index + 1, change);
    if (present.rerun === 'all') outdated.add(index + 1);
  }
  return { revision: revisions.length, revisions, outdated, changes };
};
