/**
 * The reasons why an item is not up to date, and what it takes to accept its result despite each.
 */
import type { Loss } from '../../base/ports/store.ts';
import { listFirstNames } from '../../base/strings/words.ts';

/**
 * How a result can be accepted despite each reason. `touch-only` requires `--touch` with `--only`,
 * and null means that the item must run.
 */
export const ACCEPTED_BY = {
  /** The command has changed. */
  command: 'touch',
  /** A program that the command runs, or a path on its command line, has changed. */
  files: 'touch',
  /** A compiled program in PATH has changed. This alone does not make a result outdated. */
  tool: 'touch',
  /** A `--makes` path was modified by something other than the job's commands. */
  edited: 'touch',
  /** The input file, or the output of an earlier step, has changed. */
  input: 'touch-only',
  /** A `--with` path has changed. */
  shared: 'touch-only',
  /** A table row's cells have changed, but its name has not. */
  columns: 'touch-only',
  /** The `--makes` paths currently hold the output for a different version of the same input. */
  'other-version': 'touch-only',
  /** A `--makes` path is missing. The user may have deleted it on purpose. */
  deleted: 'touch-only',
  /** A row was edited in a job without `--name`, so its item's name changed too. */
  renamed: null,
  /** The `--makes` placeholders expand to different paths for the new version of the input. */
  'other-paths': null,
  /** An earlier step must be brought up to date first. */
  'earlier-step': null,
  /** The result conflicts with the current time limit, memory limit or accepted exit statuses. */
  limit: null,
  lost: null,
  /** `gc --files` has removed the result's files. */
  freed: null,
  failed: null,
  cancelled: null,
  interrupted: null,
  new: null,
} as const;

export interface Reason {
  readonly kind: keyof typeof ACCEPTED_BY;
  /** For display only. */
  readonly text: string;
  /** The files or columns that have changed. */
  readonly names?: readonly string[];
  /**
   * Whether the change also alters the value of `{id}`. The built-in `{id}` changes with the input,
   * but a column named `id` overrides it.
   */
  readonly changesId?: boolean;
  /** A column was added, removed or renamed, which affects every row. */
  readonly changesHeader?: true;
  /** The command with which the item ran. */
  readonly before?: string;
}

export const NEW: Reason = { kind: 'new', text: 'it has not run yet' };
export const FAILED: Reason = { kind: 'failed', text: 'it failed in an earlier run' };
export const CANCELLED_BY_USER: Reason = { kind: 'cancelled', text: 'it was cancelled' };
export const INTERRUPTED_ATTEMPT: Reason = {
  kind: 'interrupted',
  text: 'an earlier run left it unfinished',
};

const changedText = (names: readonly string[], subject = listFirstNames(names)): string =>
  `${subject} ${names.length === 1 ? 'has' : 'have'} changed`;

export const changedFiles = (kind: Reason['kind'], names: readonly string[]): Reason => ({
  kind,
  names,
  text: changedText(names),
});

export const columnsText = (names: readonly string[]): string =>
  `${names.length === 1 ? 'column' : 'columns'} ${listFirstNames(names)}`;

export const changedColumns = (kind: 'columns' | 'renamed', names: readonly string[]): Reason => ({
  kind,
  names,
  text: changedText(names, columnsText(names)),
});

export const reasonOfLoss = ({ state, change, reason }: Loss): Reason => ({
  kind: change ?? state,
  text: reason,
});

export const hasReason = (reasons: readonly Reason[], ...kinds: Reason['kind'][]): boolean =>
  reasons.some(({ kind }) => kinds.includes(kind));

export const reasonsText = (reasons: readonly Reason[]): string =>
  [...new Set(reasons.map(({ text }) => text))].join('; ');
