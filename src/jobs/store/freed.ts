/**
 * Reads and formats the list of freed results: those whose files `gc` has removed on purpose. The
 * list distinguishes them from lost results, so if it is missing, they count as lost. Each line
 * holds the `gc` option that freed the result (`Kind`) and the key of its attempt, a short digest
 * of the job, item and lease token.
 */
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { linesOfTable, TABLE_BYTES_MAX } from '../../base/records/result.ts';
import { ShortKeys } from './short-keys.ts';
import { parseJson } from '../../base/strings/json.ts';

type Output = Pick<SharedDirectory, 'readFresh'>;

/** The `gc` option that freed the attempt: `--files` or `--replaced`. */
type Kind = 'files' | 'replaced';

export type Freed = Readonly<Record<Kind, ShortKeys>>;

/**
 * What is kept of a command's output when `gc` removes it, so that `results` can still list the
 * item. `shown` is the last line of the output, as displayed. `object` is that line in full if it
 * is a JSON object, whose fields `results` offers as columns, and null otherwise.
 */
export type RetainedLine = readonly [shown: string, object: string | null];

export const formatFreedLine = (kind: Kind, key: string, retained?: RetainedLine): string =>
  retained === undefined ? `${kind} ${key}\n` : `${kind} ${key} ${JSON.stringify(retained)}\n`;

export const readFreedLines = (output: Output): string[] =>
  Array.from(
    linesOfTable(output.readFresh(outputLayout.freed, TABLE_BYTES_MAX) ?? Buffer.alloc(0)),
    (line) => Buffer.from(line).toString(),
  ).filter((line) => /^(?:files|replaced) [0-9a-f]{13}\s/.test(line));

export const readFreed = (output: Output): Freed => {
  const freed = { files: new ShortKeys(), replaced: new ShortKeys() };
  for (const line of readFreedLines(output)) {
    const [kind, key] = line.split(' ', 2) as [Kind, string];
    freed[kind].add(key);
  }
  return freed;
};

/** The last lines of freed output, by the key of the attempt. */
export const readRetainedLines = (output: Output): Map<string, RetainedLine> => {
  const lines = new Map<string, RetainedLine>();
  for (const line of readFreedLines(output)) {
    const [, key, json = 'null'] = /^files (\w+) (.*)/s.exec(line) ?? [];
    const retained = parseJson(json);
    if (key !== undefined && Array.isArray(retained))
      lines.set(key, [String(retained[0]), typeof retained[1] === 'string' ? retained[1] : null]);
  }
  return lines;
};
