/** The cases of the rule for old output that the random histories of process/host/clean-histories lack. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import type { EarlierAttempt } from '../../../src/base/ports/inputs.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { DeclaredOutputs } from '../../../src/host/inputs/paths/declared-outputs.ts';
import { fixture, namesOf, put, scan } from '../support/inputs.ts';
import { awaitTick, enterNewDirectory, itemOf, Line, recordsOf } from '../support/line.ts';

interface Options {
  readonly cleans?: boolean;
  readonly makes?: string[];
  readonly isWanted?: () => Promise<boolean>;
  readonly earlier?: EarlierAttempt;
  readonly warn?: (text: string) => void;
}

const begin = (
  value: string,
  {
    cleans = true,
    makes = ['out/{}'],
    isWanted = async () => true,
    earlier,
    warn = () => {},
  }: Options = {},
) =>
  new DeclaredOutputs(
    { command: ['tool', 'raw/{}', 'out/{}/log'], makes },
    cleans ? { paths: [] } : null,
  ).prepare(itemOf(value), recordsOf('job'), async () => ({ earlier }), {
    isWanted,
    warn,
  });

const attempt = async (value: string, command: () => unknown, options?: Options): Promise<void> => {
  const prepared = await begin(value, options);
  assert.ok(prepared && 'findMade' in prepared, JSON.stringify(prepared));
  await command();
  await prepared.recordEnd?.();
};

const writing = (files: Record<string, string>) => () => put('out', files);
const names = (): string[] =>
  fs.readdirSync('out', { recursive: true, encoding: 'utf8' }).toSorted();

test('a master that wakes after a takeover leaves the finished result', async (t) => {
  enterNewDirectory(t);
  await attempt('a', writing({ 'a/old': '' }));
  let holdsLease = true;
  const isWanted = async (): Promise<boolean> => {
    if (!holdsLease) return false;
    // The master is suspended just after it has found its lease valid.
    await attempt('a', writing({ 'a/finished': '' }));
    holdsLease = false;
    return true;
  };
  assert.equal(await begin('a', { isWanted }), null);
  assert.deepEqual(names(), ['a', 'a/finished']);
});

test('a master that wakes after a takeover does not record later edits as its output', async (t) => {
  enterNewDirectory(t);
  await attempt('a', async () => {
    await attempt('a', writing({ 'a/finished': '' }));
    put('out', { 'a/notes': 'mine' });
  });
  await attempt('a', () => {});
  assert.deepEqual(names(), ['a.yours', 'a.yours/finished', 'a.yours/notes']);
});

test('old output stays if the command is not going to start', async (t) => {
  enterNewDirectory(t);
  await attempt('a', writing({ a: 'result' }));
  assert.equal(await begin('a', { isWanted: async () => false }), null);
  assert.deepEqual(names(), ['a']);
});

test('the next attempt finishes a removal that was interrupted', async (t) => {
  enterNewDirectory(t);
  put('out', { [`.flockstep-old-${recordsOf('job').keyOf('out/a')}/rest`]: '' });
  await attempt('a', () => {});
  assert.deepEqual(names(), []);
});

test('a value may name the output of its item, also with a declared path below it', async (t) => {
  enterNewDirectory(t);
  for (const text of ['half', 'whole'])
    await attempt('out/a', writing({ 'a/log': text }), { makes: ['{}', '{}/log'] });
  assert.deepEqual(names(), ['a', 'a/log']);
});

test('a file that a command has moved into its output is kept, and one with an old time is not', async (t) => {
  put(enterNewDirectory(t), { 'raw/a': 'the only copy', 'raw/b': 'an archive' });
  awaitTick();
  await attempt('a', writing({ 'a/r': '' }));
  await attempt('a', () => fs.renameSync('raw/a', 'out/a/raw'), { cleans: false });
  await attempt('b', () => fs.cpSync('raw/b', 'out/b/raw', { preserveTimestamps: true }));
  for (const item of ['a', 'b']) await attempt(item, () => {});
  assert.deepEqual(names(), ['a.yours', 'a.yours/r', 'a.yours/raw']);
});

test('a directory with an added note moves, although the command names a file in it', async (t) => {
  enterNewDirectory(t);
  await attempt('a', writing({ 'a/log': '' }));
  put('out', { 'a/notes': '' });
  await attempt('a', () => {});
  assert.deepEqual(names(), ['a.yours', 'a.yours/log', 'a.yours/notes']);
});

test('of the edited files in a directory, those that a command replaces are kept, also in a retry', async (t) => {
  put(enterNewDirectory(t), { 'out/a/INPUT': 'by hand' });
  const plain = { cleans: false };
  const succeed = async (command: () => unknown): Promise<void> => {
    const prepared = await begin('a', plain);
    assert.ok(prepared && 'findMade' in prepared);
    command();
    await prepared.recordEnd?.();
    assert.ok('made' in (await prepared.findMade(false)));
  };
  await succeed(writing({ 'a/log': 'first', 'a/wave': 'first' }));
  awaitTick();
  put('out', { 'a/INPUT': 'edited', 'a/log': 'corrected' });
  await attempt('a', writing({ 'a/wave': 'half' }), plain);
  await succeed(writing({ 'a/log': 'second', 'a/wave': 'second' }));
  // A command that empties its directory must not take the copy with it.
  await succeed(() => fs.rmSync('out/a/log.yours'));
  assert.deepEqual(names(), ['a', 'a/INPUT', 'a/log', 'a/log.yours', 'a/wave']);
  assert.equal(fs.readFileSync('out/a/log.yours', 'utf8'), 'corrected');
});

test('a new item keeps a copy of what was written at its path since the job began', async (t) => {
  put(enterNewDirectory(t), {
    'out/old': 'of another job',
    [`.flockstep/${layout.job('job')}`]: '',
  });
  awaitTick();
  put('out', { file: 'corrected', 'case/log': 'corrected', input: 'to be edited in place' });
  for (const name of ['old', 'file', 'case/log'])
    await attempt(name.replace('/log', ''), writing({ [name]: 'result' }), { cleans: false });
  await attempt('out/input', writing({ input: 'result' }), { cleans: false, makes: ['{}'] });
  assert.deepEqual(
    names().filter((name) => name.endsWith('.yours')),
    ['case/log.yours', 'file.yours'],
  );
});

for (const declared of ['out/{}', 'out/{}/log'])
  test(`an edit that a killed command has overwritten comes back with --makes ${declared}`, async (t) => {
    put(enterNewDirectory(t), { [`.flockstep/${layout.job('job')}`]: '' });
    await attempt('a', writing({ 'a/log': 'first' }), { cleans: false });
    awaitTick();
    put('out', { 'a/log': 'corrected' });
    await begin('a', { cleans: false });
    put('out', { 'a/log': 'written after the kill' });
    fs.utimesSync('out/a/log', new Date(), new Date(Date.now() + 60_000));
    await attempt('a', writing({ 'a/log': 'second' }), { cleans: false, makes: [declared] });
    const kept = ['yours', 'yours2'].map((ending) =>
      fs.readFileSync(`out/a/log.${ending}`, 'utf8'),
    );
    assert.deepEqual(kept, ['corrected', 'written after the kill']);
  });

test('the saved edits of a directory that is renamed after a kill are named', async (t) => {
  put(enterNewDirectory(t), { [`.flockstep/${layout.job('job')}`]: '' });
  for (const item of ['a', 'stays']) {
    await attempt(item, writing({ [`${item}/log`]: 'first' }), { cleans: false });
    awaitTick();
    put('out', { [`${item}/log`]: `corrected in ${item}` });
    await begin(item, { cleans: false });
    put('out', { [`${item}/log`]: 'half' });
  }
  fs.renameSync('out/a', 'out/b');
  const warnings: string[] = [];
  await attempt('b', () => {}, { cleans: false, warn: (text) => warnings.push(text) });
  const saved = warnings.map((text) => fs.readFileSync(`${text.split(' ')[0]}/log`, 'utf8'));
  assert.deepEqual(saved, ['corrected in a']);
});

test('a damaged record shows nothing to be the job’s own', async (t) => {
  enterNewDirectory(t);
  await attempt('a', writing({ a: 'result' }));
  fs.truncateSync(
    `.flockstep/${layout.declaredOutput('job', recordsOf('job').keyOf('out/a'))}`,
    20,
  );
  await attempt('a', () => {});
  assert.deepEqual(names(), ['a.yours']);
});

test('an edited file is copied also behind the user’s link', async (t) => {
  put(enterNewDirectory(t), { 'out/b': '', elsewhere: '' });
  fs.symlinkSync('../elsewhere', 'out/a');
  await attempt('a', writing({ a: 'result' }), { cleans: false });
  put('.', { elsewhere: 'proofread' });
  await attempt('a', writing({ a: 'result' }), { cleans: false });
  assert.equal(fs.readFileSync('out/a.yours', 'utf8'), 'proofread');
});

test('without a record, only what dates from the period of an earlier command is deleted', async (t) => {
  put(enterNewDirectory(t), { [`.flockstep/${layout.job('job')}`]: '' });
  const startMs = Date.now();
  put('out', { 'own/r': '', 'older/r': '', 'older/INPUT': '', 'later/r': '' });
  const earlier = { startMs, endMs: Date.now() };
  fs.utimesSync('out/older/INPUT', new Date(), new Date(startMs - 1000));
  fs.utimesSync('out/later/r', new Date(), new Date(earlier.endMs + 1000));
  for (const item of ['own', 'older', 'later']) await attempt(item, () => {}, { earlier });
  const unproven = fs.statSync('out').birthtimeMs > 0 ? [] : ['own.yours'];
  assert.deepEqual(fs.readdirSync('out'), ['later.yours', 'older.yours', ...unproven]);
});

test('a kept copy is no input', async (t) => {
  const { inputs, corpus } = fixture(t);
  put(inputs, { a: '1', 'a.yours': '2', 'b.yours2/c': '3', 'd.yourself': '4' });
  assert.deepEqual(namesOf(await scan(corpus(inputs))), ['a', 'd.yourself']);
});

test('a kept copy is no change of the directory that holds it', async (t) => {
  put(enterNewDirectory(t), { 'data/table': '' });
  const line = new Line({ command: ['sh', '-c', 'ls data >data/{}.txt'], makes: ['data/{}.txt'] });
  await line.run(['a', 'b']);
  put('data', { 'a.txt': 'proofread' });
  awaitTick();
  await line.run(['a']);
  assert.ok(fs.existsSync('data/a.txt.yours'));
  assert.deepEqual((await line.judge()).toRun, []);
});
