/** Finds and checks the pickles of Python calls, for `verify` and `--export`. */
import { basename, join } from 'node:path';
import { freshStatus } from '../../host/fs/file-stamp.ts';
import { lastLinesOf, readLastLines } from '../../host/fs/tail.ts';
import type { InspectionFinding } from '../../base/records/inspection.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import {
  pythonCallOf,
  generationIn,
  identityIn,
  OUTCOME_BYTES_MAX,
  parseOutcomeFields,
  pickleNameIn,
  PYTHON_DIRECTORY,
  type OutcomeFields,
} from '../../base/records/items/python-call.ts';
import { DAMAGED_SUFFIX, outputLayout } from '../../base/records/output-layout.ts';
import { inlineBytesOf, type Result } from '../../base/records/result.ts';
import { digestOfFile } from './file-digests.ts';
import { InputPickles } from './input-pickles.ts';

/**
 * Parses the outcome of a Python call from the last line of its output. Returns null if the record
 * is not for a call, or the line cannot be read.
 */
export const outcomeFieldsOf = (record: Result | null, output: string): OutcomeFields | null => {
  if (record === null || pythonCallOf(record) === null) return null;
  const { file } = record.stdout;
  const lines = file
    ? lastLinesOf(join(output, outputLayout.file(file.sha256)), OUTCOME_BYTES_MAX)
    : inlineBytesOf(record.stdout).toString().trimEnd().split('\n');
  return parseOutcomeFields(lines.at(-1) ?? '');
};

/** Like `outcomeFieldsOf`, but uses blocking I/O only on a local disk. */
export const readOutcomeFields = async (
  record: Result,
  output: string,
): Promise<OutcomeFields | null> => {
  const { file } = record.stdout;
  if (!file || pythonCallOf(record) === null) return outcomeFieldsOf(record, output);
  const path = join(output, outputLayout.file(file.sha256));
  return parseOutcomeFields(
    (await readLastLines(path, file.bytes, OUTCOME_BYTES_MAX))?.at(-1) ?? '',
  );
};

/**
 * The `pickle` field of a call's outcome. Undefined unless the call raised an exception or returned
 * a value that JSON cannot represent.
 */
export const packedResultOf = (record: Result | null, output: string): string | undefined =>
  outcomeFieldsOf(record, output)?.pickle;

/**
 * Returns null if the file is intact, and otherwise describes the problem. The size of a pickle is
 * not recorded, so the whole file is hashed.
 */
const verifyPickle = (path: string): string | null => {
  const status = freshStatus(path);
  if (status === null)
    return freshStatus(path + DAMAGED_SUFFIX) === null ? 'is missing' : 'is damaged';
  const digest = digestOfFile(path, Number(status.size));
  if (digest === null) return 'cannot be read (check its permissions)';
  return digest === basename(path) ? null : 'is damaged';
};

interface CallPickles {
  /** The call's name, for messages. */
  readonly call: string;
  /**
   * The counter at the end of the item's key, which is higher for a rerun of the same call. It is
   * unrelated to the generations of the lock proof.
   */
  readonly generation: number;
  readonly parameters: ItemState['parameters'];
  /** The name of the pickle file that holds the return value or exception, if there is one. */
  readonly result: string | undefined;
}

/**
 * Checks the pickles of unfinished calls and of each call's newest result. Older results are
 * skipped, because a rerun supersedes a lost result.
 */
export class PickleAudit {
  private readonly output: string;
  /**
   * The pickles that each call needs. An unfinished call is stored under its item key. A result is
   * stored under the call's identity, the part of the key that stays the same across reruns, so
   * that a newer result replaces an older one.
   */
  private readonly needs = new Map<string, CallPickles>();

  constructor(output: string) {
    this.output = output;
  }

  noteItem(item: string, state: ItemState): void {
    if (state.phase === 'pending' || state.phase === 'leased') this.note(item, item, state);
  }

  noteResult(result: Result): void {
    this.note(identityIn(result.item), result.item, result, packedResultOf(result, this.output));
  }

  private note(key: string, item: string, input: ItemState | Result, packed?: string): void {
    const call = pythonCallOf(input);
    const generation = generationIn(item);
    if (call === null || generation < (this.needs.get(key)?.generation ?? 0)) return;
    const { name, parameters } = input;
    this.needs.set(key, {
      call: name ?? item,
      generation,
      parameters,
      result: pickleNameIn(packed),
    });
  }

  findings(): InspectionFinding[] {
    const findings: InspectionFinding[] = [];
    const checked = new Set<string>();
    const check = (call: string, role: string, name?: string): void => {
      if (name === undefined || checked.has(name)) return;
      checked.add(name);
      const path = `${PYTHON_DIRECTORY}/${name}`;
      const problem = verifyPickle(join(this.output, path));
      if (problem !== null)
        findings.push({
          path,
          text: `${problem}; it should hold the ${role} saved for the Python call ${call}`,
        });
    };
    const inputs = new InputPickles(this.output);
    for (const needs of this.needs.values()) {
      for (const name of inputs.findNewFiles(needs))
        check(needs.call, inputs.roles.get(name) as string, name);
      check(needs.call, 'result', needs.result);
    }
    return findings;
  }
}
