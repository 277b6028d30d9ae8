/**
 * Warns when a run reuses a result whose undeclared output (files written outside `{out}` without
 * `--makes`) may no longer match it. There are two cases:
 *
 * - A file that the command created is missing.
 * - An input was changed, processed and then changed back. Its original result is reused, but the
 *   files on disk come from the changed version.
 */
import type { CompletionRecord } from '../ledger/completions.ts';
import { visitFinishedItems, type FoundCompletion } from '../ledger/finished-items.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import { isSelected } from '../ledger/rules/selection.ts';
import type { AttemptResult, ComparedPath, ItemState } from '../../base/records/items/item.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
import { printable } from '../../base/strings/words.ts';
import type { OutputChanges } from '../../base/ports/inputs.ts';
import type { ReadPorts } from '../../base/async/record-reader.ts';
import { isCurrentResult } from './lost-items.ts';

const summarizeNames = (names: Iterable<string>): string | null => {
  const [first, ...more] = [...new Set(names)].toSorted();
  if (first === undefined) return null;
  return printable(escapeRawBytes(first)) + (more.length === 0 ? '' : ` (and ${more.length} more)`);
};

/**
 * Whether the path was written while the command ran (`during`), and comes from the item's values
 * (`place`) instead of being common to all items.
 */
const isWrittenItemPath = ({ during, place }: ComparedPath): boolean =>
  during !== undefined && place !== undefined;

/**
 * Whether the attempt probably wrote files that `--makes` does not declare. Either a write was
 * observed, or the command produced neither stored nor declared output, and so presumably wrote
 * somewhere else.
 */
export const hasUndeclaredOutput = (
  { paths = [], made = [] }: AttemptResult,
  { record }: ItemState,
): boolean => (record === '' && made.length === 0) || paths.some(isWrittenItemPath);

/** Checks the current state of the paths that attempts wrote. */
export class WrittenPaths {
  /** The written paths that have changed since the last attempt of the job. */
  readonly changed: string[] = [];
  private readonly outputs: OutputChanges;
  private readonly created = new Set<string>();
  private readonly missing: (Pick<CompletionRecord, 'item' | 'token'> & {
    readonly name: string;
  })[] = [];

  constructor(outputs: OutputChanges) {
    this.outputs = outputs;
  }

  /** Call this for every attempt of the job. */
  readonly note = async (
    { ending: { item, token } }: FoundCompletion,
    paths: readonly ComparedPath[],
  ): Promise<void> => {
    for (const { name, during } of paths.filter(isWrittenItemPath)) {
      const change = await this.outputs.changeOf(name);
      if (change === 'changed') this.changed.push(name);
      if (change === null || change === 'changed') continue;
      if (during === 'created') this.created.add(name);
      this.missing.push({ item, token, name });
    }
  };

  /**
   * Returns a warning about created files that are now missing, or null. Call this after the input
   * scan, when the current selection is known.
   */
  describeMissingFiles(states: readonly ShardState[]): string | null {
    const gone = this.missing.filter(
      (each) => this.created.has(each.name) && isCurrentResult(states, each),
    );
    const summary = summarizeNames(gone.map(({ name }) => name));
    return (
      summary &&
      `${summary} was created by a command but is now missing; ` +
        'to recreate it, declare it with --makes and pass --rerun changed'
    );
  }
}

/**
 * Visits the finished attempts whose ledger records may contain one of the strings in `mentioning`.
 * This only narrows the search, so `visit` must check each attempt itself.
 */
const visitMentioning = async (
  ports: ReadPorts,
  states: readonly ShardState[],
  mentioning: readonly string[],
  visit: (found: FoundCompletion) => void,
): Promise<void> => {
  if (mentioning.length > 0) await visitFinishedItems(ports, states, visit, () => ({ mentioning }));
};

/** The items outside the current selection, such as other versions of its inputs. */
const unselectedIn = (states: readonly ShardState[]): Set<string> => {
  const keys = new Set<string>();
  for (const { items, selection, earlier, setAside } of states) {
    for (const item of setAside) keys.add(item);
    // `earlier` counts the shard's items that have a result but are outside the selection.
    if (earlier === 0) continue;
    for (const [item, state] of items.doneWhere())
      if (!isSelected(state, selection)) keys.add(item);
  }
  return keys;
};

/** Identifies the input of an attempt. All versions of one input have the same identity. */
const identityOf = ({ origin, name }: AttemptResult): string | undefined => origin ?? name;

/**
 * Returns a notice about reused results whose input was later processed with different content, or
 * null if there are none.
 */
export const checkRevertedInputs = async (
  ports: ReadPorts,
  states: readonly ShardState[],
): Promise<string | null> => {
  const unselectedItems = unselectedIn(states);
  const lastStartByInput = new Map<string, number>();
  await visitMentioning(ports, states, [...unselectedItems], ({ ending: { item, result } }) => {
    const identity = identityOf(result);
    if (identity !== undefined && unselectedItems.has(item))
      lastStartByInput.set(
        identity,
        Math.max(lastStartByInput.get(identity) ?? 0, result.startedAt ?? 0),
      );
  });
  const names: string[] = [];
  await visitMentioning(ports, states, [...lastStartByInput.keys()], ({ ending, state }) => {
    const { name = ending.item, paths = [], startedAt = Infinity } = ending.result;
    // A command that stored no output most likely wrote somewhere else.
    const writesOutside = state?.record === '' || paths.some(isWrittenItemPath);
    const hasLaterVersion =
      (lastStartByInput.get(identityOf(ending.result) ?? '') ?? 0) > startedAt;
    if (writesOutside && hasLaterVersion && isCurrentResult(states, ending)) names.push(name);
  });
  const summary = summarizeNames(names);
  return (
    summary &&
    `${summary} was reverted to an earlier version, so the result for that version is reused. ` +
      'Files that the command wrote outside {out} still come from the newer version; ' +
      'to regenerate them, declare them with --makes and pass --rerun changed'
  );
};
