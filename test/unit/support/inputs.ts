/** Helpers that create input files and scan them as a master would. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { RealCorpus, type CorpusOptions } from '../../../src/host/inputs/corpus.ts';
import { parseInputSources } from '../../../src/host/inputs/files/source.ts';
import type { FoundInput, ScanEntry, ScanShare } from '../../../src/base/ports/inputs.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const EPOCH = 'e'.repeat(64);
export const ALL: ScanShare = { rank: 0, size: 1 };

export const put = (root: string, contents: Readonly<Record<string, string>>): void => {
  for (const [name, content] of Object.entries(contents)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), content);
  }
};

export const fixture = (context: TestContext) => {
  const root = temporaryDirectory(context);
  for (const name of ['in', 'job', 'out']) mkdirSync(join(root, name));
  const remarks: string[] = [];
  const corpus = (
    input: string | readonly string[] = join(root, 'in'),
    more: Partial<CorpusOptions> = {},
  ) =>
    new RealCorpus({
      epoch: EPOCH,
      directory: join(root, 'job'),
      output: join(root, 'out'),
      input: parseInputSources(input, more.isNull),
      remark: (text) => remarks.push(text),
      ...more,
    });
  return { root, inputs: join(root, 'in'), corpus, remarks };
};

export const scan = async (corpus: RealCorpus, share = ALL): Promise<ScanEntry[]> => {
  const entries: ScanEntry[] = [];
  for await (const entry of corpus.scan(share)) entries.push(entry);
  return entries;
};
export const taken = (entries: readonly ScanEntry[]): FoundInput[] =>
  entries.flatMap((entry) => (entry.kind === 'input' ? [entry.input] : []));
export const namesOf = (entries: readonly ScanEntry[]): string[] =>
  taken(entries).map(({ name }) => name ?? '');
export const refusedIn = (entries: readonly ScanEntry[]): string[] =>
  entries.flatMap((entry) => (entry.kind === 'refused' ? [`${entry.name}: ${entry.text}`] : []));
