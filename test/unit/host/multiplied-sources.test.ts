/** Scanning input files that are combined with `:::` values. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { RealCorpus } from '../../../src/host/inputs/corpus.ts';
import { parseInputSources } from '../../../src/host/inputs/files/source.ts';
import { Values } from '../../../src/host/inputs/values/value-inputs.ts';
import type { FoundInput, KnownVersion, ScanShare } from '../../../src/base/ports/inputs.ts';
import { parseValueSources } from '../../../src/base/records/items/combinations.ts';
import { temporaryDirectory } from '../../support/fs.ts';

/**
 * Combines two values with one file, which is large enough to be recognised by its modification
 * time instead of being reread.
 */
const filesWithValues = (t: TestContext, versionsOf: (origin: string) => KnownVersion[]) => {
  const output = temporaryDirectory(t);
  const directory = temporaryDirectory(t);
  const file = join(directory, 'f');
  writeFileSync(file, Buffer.alloc(5000));
  const sources = parseValueSources([':::', 'x', 'y']);
  const values = new Values(
    { kind: 'combinations', sources, endsWithNul: false, multiplies: 'files' },
    { command: [], remark: () => undefined },
  );
  const input = parseInputSources(directory);
  const corpus = new RealCorpus({ epoch: '', directory: output, output, input, values });
  corpus.enterJob({ selection: 1, byName: false, files: { versionsOf } });
  const scan = async (share: Partial<ScanShare> = {}): Promise<FoundInput[]> => {
    const found: FoundInput[] = [];
    for await (const entry of corpus.scan({ rank: 0, size: 1, ...share }))
      if (entry.kind === 'input') found.push(entry.input);
    return found;
  };
  return { file, corpus, scan };
};

test('an unchanged file combined with ::: values is reread only while one of its items is unfinished', async (t) => {
  const done = new Map<string | undefined, string | undefined>();
  const { scan } = filesWithValues(t, (origin) => {
    const id = done.get(origin);
    return id === undefined ? [] : [{ id, isFinished: true, isUnchanged: true, selection: 1 }];
  });
  const first = await scan();
  assert.equal(new Set(first.map(({ key }) => key)).size, 2);
  done.set(first[0]?.origin, first[0]?.key);
  assert.deepEqual(
    (await scan()).map(({ id, key }) => [id, key]),
    first.map(({ id, key }) => [id, key]),
  );
  done.set(first[1]?.origin, first[1]?.key);
  assert.deepEqual(
    (await scan()).map(({ id, isFinished }) => [id, isFinished]),
    first.map(({ key }) => [key, true]),
  );
});

test('only the root master lists the combinations of input files and ::: values, and a filtered rescan returns only the matching ones', async (t) => {
  const { scan } = filesWithValues(t, () => []);
  const names = async (share: Partial<ScanShare>) => (await scan(share)).map(({ name }) => name);
  assert.deepEqual(await names({ rank: 0, size: 2 }), ['f x', 'f y']);
  assert.deepEqual(await names({ rank: 1, size: 2 }), []);
  assert.deepEqual(await names({ only: (name) => name === 'f y' }), ['f y']);
});

test('a file edited before its attempt gets the same new item key that a rescan would assign', async (t) => {
  const { file, corpus, scan } = filesWithValues(t, () => []);
  const [, before] = await scan();
  assert.ok(before !== undefined);
  assert.deepEqual(await corpus.open({ ...before, adopted: false }), { path: file });
  writeFileSync(file, 'edited');
  const opened = await corpus.open({ ...before, adopted: false });
  const [, after] = await scan();
  assert.ok('changed' in opened);
  const { name, origin, key } = opened.changed;
  assert.deepEqual([name, origin, key], ['f y', before.origin, after?.key]);
  assert.notEqual(key, before.key);
});
