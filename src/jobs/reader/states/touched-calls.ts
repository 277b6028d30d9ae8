/**
 * Stores what `touch=True` has accepted for the results of Python calls. The results themselves stay
 * as they are, so an edited output still counts as the user's, and a rerun backs it up.
 */
import { TOUCHED_CALLS, type TouchedCall } from '../../../base/records/generated/touched-calls.ts';
import type { OutcomeFields, UsedFile } from '../../../base/records/items/python-call.ts';
import { readExecutorRecord, writeExecutorRecord } from './executor-records.ts';

const FILE_NAME = 'touched.json';

export class TouchedCalls {
  private readonly output: string;
  private readonly calls = new Map<string, TouchedCall>();
  private hasChanged = false;

  /** If the record is damaged, nothing counts as accepted, so the results are outdated again. */
  constructor(output: string) {
    this.output = output;
    for (const call of readExecutorRecord(output, FILE_NAME, TOUCHED_CALLS)?.calls ?? [])
      this.calls.set(call.item, call);
  }

  /** The other version of the code for which the item's result counts, if any. */
  versionOf(item: string): string | undefined {
    return this.calls.get(item)?.version;
  }

  /** Returns an attempt's outcome as it would be had the call run after the accepted changes. */
  applyTo(
    fields: OutcomeFields,
    { item, token }: Pick<TouchedCall, 'item' | 'token'>,
  ): OutcomeFields {
    const accepted = this.calls.get(item);
    if (accepted?.token !== token) return fields;
    const { argv, shared, files } = accepted;
    const updated = {
      ...fields,
      edited: false,
      shared,
      ...(fields.argv !== undefined && { argv }),
    };
    for (const { kind, path, stamp, content = null } of files)
      updated[kind] = (updated[kind] ?? []).map((row): UsedFile =>
        row[0] === path ? [path, stamp, row[2] ?? null, content] : row,
      );
    return updated;
  }

  add(call: TouchedCall): void {
    this.calls.set(call.item, call);
    this.hasChanged = true;
  }

  /** Writes the record if calls were added. It drops the items for which `isStored` is false. */
  async store(isStored: (item: string) => boolean): Promise<void> {
    if (!this.hasChanged) return;
    const calls = [...this.calls.values()].filter(({ item }) => isStored(item));
    await writeExecutorRecord(this.output, FILE_NAME, { schema: TOUCHED_CALLS.schema, calls });
  }
}
