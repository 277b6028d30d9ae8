/** Tests which old files a command finds at its `--makes` path without `--clean`. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { sealRecord } from '../../../src/base/records/envelope.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { DeclaredOutputs } from '../../../src/host/inputs/paths/declared-outputs.ts';
import { put } from '../support/inputs.ts';
import { enterNewDirectory, itemOf, recordsOf } from '../support/line.ts';

interface Options {
  readonly ending?: 'success' | 'failure' | 'kill';
  readonly item?: string;
  readonly isRetry?: boolean;
}

/** Runs `command` for `out/a`. Returns the failure that checking the path gives, or ''. */
const attempt = async (
  command: () => unknown,
  { ending = 'success', item = 'aa', isRetry = false }: Options = {},
): Promise<string> => {
  const outputs = new DeclaredOutputs({ command: ['tool'], makes: ['out/{}'] }, null);
  const control = { item, isWanted: async () => true, warn: () => {} };
  const conflictOf = async () => ({ isRetry });
  const prepared = await outputs.prepare(itemOf('a'), recordsOf('job'), conflictOf, control);
  assert.ok(prepared && 'findMade' in prepared, JSON.stringify(prepared));
  command();
  if (ending !== 'kill') await prepared.recordEnd?.();
  const found = ending === 'success' ? await prepared.findMade(false) : {};
  return 'failure' in found ? String(found.failure) : '';
};

const writing = (files: Record<string, string>) => () => put('out/a', files);
const namesIn = (root = 'out/a'): string[] =>
  fs.readdirSync(root, { recursive: true, encoding: 'utf8' }).toSorted();
const contents = (): string[] =>
  namesIn('out')
    .filter((name) => fs.statSync(`out/${name}`).isFile())
    .map((name) => fs.readFileSync(`out/${name}`, 'utf8'))
    .toSorted();

test("a rerun starts without the finished files of its directory, but with the user's", async (t) => {
  enterNewDirectory(t);
  await attempt(writing({ 1: 'old', 2: 'old', 'deep/er/3': 'old', edited: 'old' }));
  put('out/a', { notes: 'mine', edited: 'mine' });
  await attempt(writing({ 1: 'new' }));
  assert.deepEqual(namesIn('out'), ['a', 'a/1', 'a/edited', 'a/notes']);
});

for (const ending of ['failure', 'kill'] as const)
  test(`old files survive a rerun that writes one file before a ${ending}, until a success`, async (t) => {
    enterNewDirectory(t);
    await attempt(writing({ 1: 'old 1', 2: 'old 2' }));
    await attempt(writing({ 1: 'half' }), { ending });
    await attempt(writing({ 1: 'new' }), { ending: 'failure', item: 'bb' });
    assert.deepEqual(contents().slice(-2), ['old 1', 'old 2']);
    await attempt(writing({ 1: 'new' }), { item: 'bb' });
    assert.deepEqual(namesIn(), ['1']);
    assert.doesNotMatch(contents().join(), /old/);
  });

test('old files return if the command writes nothing, and count neither as made nor as a checkpoint', async (t) => {
  enterNewDirectory(t);
  await attempt(() => {
    put('out/a', { 'sub/small': 'old', large: '' });
    fs.truncateSync('out/a/large', 2 ** 27);
  });
  assert.match(await attempt(() => {}), /^did not make out\/a/);
  await attempt(() => {}, { ending: 'failure', isRetry: true });
  assert.deepEqual(namesIn('out'), ['a', 'a/large', 'a/sub', 'a/sub/small']);
  await attempt(writing({ new: '' }), { isRetry: true });
  assert.deepEqual(namesIn('out'), ['a', 'a/new']);
});

test("a retry finds its own item's checkpoint, but not that of another version of the input", async (t) => {
  enterNewDirectory(t);
  await attempt(writing({ checkpoint: '' }), { ending: 'failure' });
  await attempt(writing({ more: '' }), { ending: 'failure' });
  assert.deepEqual(namesIn(), ['checkpoint', 'more']);
  await attempt(writing({ result: '' }), { item: 'bb' });
  assert.deepEqual(namesIn(), ['result']);
});

test('a directory that the job did not create keeps the files that its command edits in place', async (t) => {
  put(enterNewDirectory(t), { 'out/a/INPUT': 'by hand' });
  for (const text of [' 1', ' 2']) await attempt(() => fs.appendFileSync('out/a/INPUT', text));
  assert.deepEqual(contents(), ['by hand 1 2']);
  assert.equal(fs.readFileSync('.out.yours/a/INPUT', 'utf8'), 'by hand');
});

for (const isRetry of [true, false])
  test(`files that release 0.6.0 recorded ${isRetry ? 'stay for a retry' : 'leave for a rerun'}`, async (t) => {
    enterNewDirectory(t);
    await attempt(writing({ old: '' }), { ending: 'failure' });
    const records = recordsOf('job');
    const { stage: _, digest: __, ...record } = (await records.read('out/a')).record!;
    const file = layout.declaredOutput('job', records.keyOf('out/a'));
    fs.writeFileSync(`.flockstep/${file}`, sealRecord(record));
    await attempt(writing({ new: '' }), { isRetry });
    assert.deepEqual(namesIn(), isRetry ? ['new', 'old'] : ['new']);
  });

for (const [old, added, isDoubled] of [
  ['x,y\n1,2\n', 'x,y\n1,2\n3,4\n', true],
  ['sample_a 1\n', 'sample_a 2\n', false],
  ['1\n', '10\n', false],
  ['\0\0', '\0\0', false],
] as const)
  test(`appending ${JSON.stringify(added)} to ${JSON.stringify(old)} ${isDoubled ? 'fails' : 'succeeds'}`, async (t) => {
    enterNewDirectory(t);
    await attempt(() => put('out', { a: old }), { ending: 'failure' });
    const failure = await attempt(() => fs.appendFileSync('out/a', added));
    assert.match(failure, isDoubled ? /^appended to old output in out\/a/ : /^$/);
  });
