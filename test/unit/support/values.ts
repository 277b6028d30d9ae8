/** Reads lines, tables and combinations as a master does, and collects what it finds. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { ValuesSpec } from '../../../src/host/inputs/values/load.ts';
import type { TableOptions } from '../../../src/host/inputs/values/table.ts';
import { Values } from '../../../src/host/inputs/values/value-inputs.ts';
import type { FoundInput, ScanEntry } from '../../../src/base/ports/inputs.ts';
import { temporaryDirectory } from '../../support/fs.ts';

export interface Seen {
  readonly items: readonly FoundInput[];
  /** Each item's values, without its position, joined with "|". */
  readonly rows: readonly string[];
  readonly refused: readonly string[];
  readonly remarks: readonly string[];
}

export const look = async (spec: ValuesSpec, command: readonly string[] = []): Promise<Seen> => {
  const remarks: string[] = [];
  const values = new Values(spec, { command, remark: (text) => remarks.push(text) });
  await values.check();
  const entries: ScanEntry[] = [];
  for await (const entry of values.scan({ rank: 0, size: 1 })) entries.push(entry);
  const items = entries.flatMap((entry) => (entry.kind === 'input' ? [entry.input] : []));
  return {
    items,
    rows: items.map(({ parameters = [] }) =>
      parameters
        .slice(1)
        .map(({ value }) => value)
        .join('|'),
    ),
    refused: entries.flatMap((entry) =>
      entry.kind === 'refused' ? [`${entry.name} ${entry.text}`] : [],
    ),
    remarks,
  };
};

export const fixture = (context: TestContext) => {
  const root = temporaryDirectory(context);
  const file = join(root, 'f');
  const written = (content: string | Uint8Array): string => {
    writeFileSync(file, content);
    return file;
  };
  const lines = (content: string | Uint8Array, endsWithNul = false) =>
    look({ kind: 'lines', file: written(content), endsWithNul });
  const table = async (
    content: string | Uint8Array,
    command?: readonly string[],
    options: TableOptions = {},
  ) => {
    const seen = await look({ kind: 'table', file: written(content), ...options }, command);
    const remarks = seen.remarks.map((text) => text.replace(file, 'f'));
    return { ...seen, remarks };
  };
  return { root, lines, table };
};

export const utf16 = (text: string, isBig = false): Buffer => {
  const bytes = Buffer.from(`\uFEFF${text}`, 'utf16le');
  return isBig ? bytes.swap16() : bytes;
};

/** The first line number mentioned in each error or notice. */
export const linesNamedIn = (texts: readonly string[]): number[] =>
  texts.flatMap((text) => /\bline (\d+)/.exec(text)?.[1] ?? []).map(Number);
