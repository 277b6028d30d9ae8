/**
 * Determines whether a changed `--makes` path was edited by the user or written by another item's
 * command.
 */
import type { DeclaredOutput } from '../../base/records/generated/declared-output.ts';
import type { AttemptResult } from '../../base/records/items/item.ts';
import type { DeclaredPath } from '../template/declared-paths.ts';
import type { FoundCompletion } from '../ledger/finished-items.ts';
import type { CompletionRecord } from '../ledger/completions.ts';
import { hasResult } from '../ledger/rules/selection.ts';

type Writer = Pick<AttemptResult, 'name' | 'startedAt'>;

export interface WriterSources {
  /** Calls its argument for each finished attempt of the job. */
  readonly visit: (visit: (found: FoundCompletion) => void) => Promise<void>;
  /** Expands the current `--makes` templates for an attempt. */
  readonly declaredBy: (result: AttemptResult, item: string) => DeclaredPath[];
  /**
   * Describes the attempt that most recently started a command with this `--makes` path. This comes
   * from the path's own record file, and so includes killed attempts, which leave no result in the
   * ledger.
   */
  readonly recordedWriter: (
    path: string,
  ) => Promise<Pick<DeclaredOutput, 'item' | 'isTakeover'> | undefined>;
}

interface Attempts {
  /**
   * For each path, the last attempt whose item maps to it under the current `--makes`, even if the
   * attempt ran without that option.
   */
  readonly last: Map<string, { readonly item: string; readonly startedAt: number }>;
  /** For each item that has a result, the attempt that produced it. */
  readonly done: Map<string, Writer>;
}

export class OutputWriters {
  private readonly sources: WriterSources;
  private attempts: Promise<Attempts> | undefined;

  constructor(sources: WriterSources) {
    this.sources = sources;
  }

  async hasLaterAttempt(path: string, { startedAt = 0 }: AttemptResult): Promise<boolean> {
    const { last } = await (this.attempts ??= this.readAttempts());
    return (last.get(path)?.startedAt ?? 0) > startedAt;
  }

  /**
   * Determines why a path no longer matches an attempt's record. It counts as 'edited' by the user
   * if no other item wrote it last. Otherwise it is 'other-version' if the writer is another
   * version of the same input, and 'overwritten' if the writer is any other item. After a takeover,
   * an edit cannot be told from a late write of the dropped attempt [P-334].
   */
  async causeOfChange(
    path: string,
    { item, result }: CompletionRecord,
  ): Promise<'edited' | 'edited-after-takeover' | 'other-version' | 'overwritten'> {
    const { last, done } = await (this.attempts ??= this.readAttempts());
    const recorded = await this.sources.recordedWriter(path);
    const others = [recorded?.item, last.get(path)?.item]
      .flatMap((writer) => (writer === undefined || writer === item ? [] : [done.get(writer)]))
      // Ignore copies of this same attempt, which `--touch --only` creates for a new version of the
      // input.
      .filter((other) => other?.name !== result.name || other?.startedAt !== result.startedAt);
    if (others.length === 0)
      return recorded?.isTakeover === true ? 'edited-after-takeover' : 'edited';
    return others.every((other) => other?.name === result.name) ? 'other-version' : 'overwritten';
  }

  private async readAttempts(): Promise<Attempts> {
    const { last, done }: Attempts = { last: new Map(), done: new Map() };
    await this.sources.visit(({ ending: { item, result }, state }) => {
      const { name = item, startedAt = 0 } = result;
      if (state !== null && hasResult(state)) done.set(item, { name, startedAt });
      for (const { path } of this.sources.declaredBy(result, item))
        if (startedAt >= (last.get(path)?.startedAt ?? 0)) last.set(path, { item, startedAt });
    });
    return { last, done };
  }
}
