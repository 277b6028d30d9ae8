/**
 * Tests how the user's own files at `--makes` paths are protected, in cases that the random
 * histories of process/host/user-files do not cover.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import { sealRecord } from '../../../src/base/records/envelope.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { replaceRestricted } from '../../../src/host/fs/user-files.ts';
import { DeclaredOutputs } from '../../../src/host/inputs/paths/declared-outputs.ts';
import { digestsOfAll } from '../../../src/host/inputs/paths/path-states.ts';
import { readTree } from '../../../src/host/inputs/paths/trees.ts';
import { fixture, namesOf, put, scan } from '../support/inputs.ts';
import { awaitTick, enterNewDirectory, itemOf, Line, recordsOf } from '../support/line.ts';

interface Options {
  readonly cleans?: boolean;
  readonly command?: string[];
  readonly makes?: string[];
  readonly isWanted?: () => Promise<boolean>;
  readonly warn?: (text: string) => void;
}

const begin = (
  value: string,
  {
    cleans = true,
    command = ['tool', 'raw/{}', 'out/{}/log'],
    makes = ['out/{}'],
    isWanted = async () => true,
    warn = () => {},
  }: Options = {},
) =>
  new DeclaredOutputs({ command, makes }, cleans ? { paths: [] } : null).prepare(
    itemOf(value),
    recordsOf('job'),
    undefined,
    {
      isWanted,
      warn,
    },
  );

const attempt = async (value: string, command: () => unknown, options?: Options): Promise<void> => {
  const prepared = await begin(value, options);
  assert.ok(prepared && 'findMade' in prepared, JSON.stringify(prepared));
  await command();
  await prepared.recordEnd?.();
};

const writing = (files: Record<string, string>) => () => put('out', files);
const names = (directory = 'out'): string[] =>
  fs.readdirSync(directory, { recursive: true, encoding: 'utf8' }).toSorted();
/** The contents of the output directory, and of the directory of its hidden backups. */
const namesWithBackups = (): string[][] => [names(), names('.out.yours')];

test("a suspended master that lost its lease does not remove the new holder's output on waking", async (t) => {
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

test("a master that lost its lease does not record the user's later edits as job output", async (t) => {
  enterNewDirectory(t);
  await attempt('a', async () => {
    await attempt('a', writing({ 'a/finished': '' }));
    put('out', { 'a/notes': 'mine' });
  });
  await attempt('a', () => {});
  assert.deepEqual(namesWithBackups(), [[], ['a', 'a/notes']]);
});

test('old output is not removed if the command will not start', async (t) => {
  enterNewDirectory(t);
  await attempt('a', writing({ a: 'result' }));
  assert.equal(await begin('a', { isWanted: async () => false }), null);
  assert.deepEqual(names(), ['a']);
});

test("an item's value can be its own --makes path, even with a second path nested inside", async (t) => {
  enterNewDirectory(t);
  for (const text of ['half', 'whole'])
    await attempt('out/a', writing({ 'a/log': text }), { makes: ['{}', '{}/log'] });
  assert.deepEqual(names(), ['a', 'a/log']);
});

test("--clean backs up a user's file that a command moved or copied into its output, unless the rerun recreates it", async (t) => {
  put(enterNewDirectory(t), {
    'raw/a': 'the only copy',
    'raw/b': 'a template',
    'raw/c': 'next year',
  });
  fs.utimesSync('raw/b', new Date(), new Date(Date.now() - 60_000));
  fs.utimesSync('raw/c', new Date(), new Date(Date.now() + 60_000));
  awaitTick();
  const copyTemplate = () => fs.cpSync('raw/b', 'out/b/raw', { preserveTimestamps: true });
  for (const item of ['a', 'c']) {
    await attempt(item, () => fs.renameSync(`raw/${item}`, `out/${item}`));
    await attempt(item, () => {});
  }
  for (const command of [copyTemplate, copyTemplate]) await attempt('b', command);
  assert.deepEqual(names(), ['a.yours', 'b', 'b/raw', 'c.yours']);
});

test('an edited large output is backed up even if its size, mtime and first bytes are unchanged', async (t) => {
  enterNewDirectory(t);
  const start = 'x'.repeat(100_000);
  await attempt('a', writing({ a: `${start}teh` }));
  execFileSync('sh', ['-c', 'cp -p out/a time; sed -i s/teh/the/ out/a; touch -r time out/a']);
  await attempt('a', () => {});
  assert.deepEqual(names(), ['a.yours']);
});

test("a user's file is still backed up if a command has only touched it", async (t) => {
  enterNewDirectory(t);
  await attempt('a', writing({ 'a/log': '' }));
  put('out', { 'a/notes': 'mine' });
  await attempt('a', () => execFileSync('touch', ['out/a/notes']), { cleans: false });
  await attempt('a', () => {});
  assert.deepEqual(namesWithBackups(), [[], ['a', 'a/notes']]);
});

test("a user's file at a --makes path is backed up before being overwritten, under a hidden name until the job has written there", async (t) => {
  put(enterNewDirectory(t), { 'out/old': 'of another job', draft: 'moved in later' });
  awaitTick();
  put('.', { [`.flockstep/${layout.job('job')}`]: '' });
  put('out', { file: 'corrected', 'case/log': 'corrected' });
  fs.renameSync('draft', 'out/moved');
  await attempt('old', () => {}, { cleans: false });
  for (const name of ['old', 'old', 'file', 'moved', 'case/log'])
    await attempt(name.replace('/log', ''), writing({ [name]: 'result' }), { cleans: false });
  put('out', { file: 'corrected again' });
  await attempt('file', writing({ file: 'result' }), { cleans: false });
  assert.deepEqual(namesWithBackups(), [
    ['case', 'case/log', 'file', 'file.yours', 'moved', 'old'],
    ['case', 'case/log', 'file', 'moved', 'old'],
  ]);
});

test('a hidden backup stays beside a path that is not in a subdirectory of the project', async (t) => {
  const root = enterNewDirectory(t);
  put(root, { 'project/a/notes': 'mine', 'out/b/notes': 'mine' });
  process.chdir('project');
  await attempt('a', () => put('a', { notes: 'new' }), { makes: ['{}'], cleans: false });
  await attempt('b', () => {}, { makes: ['../out/{}'], command: ['tool'] });
  for (const backup of ['.a.yours/notes', '../out/.b.yours/notes'])
    assert.equal(fs.readFileSync(backup, 'utf8'), 'mine');
});

test("one message stands for all the backups of a deleted job's output", async (t) => {
  put(enterNewDirectory(t), { 'out/a': 'old', 'out/b': 'old' });
  const [records, warn] = [recordsOf('job'), t.mock.fn()];
  const outputs = new DeclaredOutputs({ command: ['tool'], makes: ['out/{}'] }, null);
  for (const name of ['a', 'b']) {
    const control = { isWanted: async () => true, warn };
    const prepared = await outputs.prepare(itemOf(name), records, undefined, control);
    assert.ok(prepared && 'findMade' in prepared);
    put('out', { [name]: 'newer' });
    await prepared.recordEnd?.();
  }
  assert.deepEqual([names('.out.yours'), warn.mock.callCount()], [['a', 'b'], 1]);
});

test('--clean backs up a pre-existing input that a command edited in place', async (t) => {
  put(enterNewDirectory(t), { 'out/a/INPUT': 'by hand' });
  awaitTick();
  put('.', { [`.flockstep/${layout.job('job')}`]: '' });
  const options = { makes: ['out/{}'], command: ['tool'] };
  const command = () => {
    fs.appendFileSync('out/a/INPUT', ', extended');
    put('out', { 'a/OUTPUT': '' });
  };
  for (const each of [command, command]) await attempt('a', each, { ...options, cleans: false });
  await attempt('a', () => {}, options);
  assert.equal(fs.readFileSync('.out.yours/a/INPUT', 'utf8'), 'by hand');
});

for (const cleans of [true, false])
  test(`a .yours backup is accessible only to its owner, ${cleans ? 'with' : 'without'} --clean`, async (t) => {
    enterNewDirectory(t);
    const modes = () =>
      ['', '/sub', '/sub/notes'].map((name) => fs.statSync(`.out.yours/a${name}`).mode & 0o777);
    const replace = writing({ 'a/sub/notes': 'result' });
    await attempt('a', replace);
    put('out', { 'a/sub/notes': 'mine' });
    execFileSync('sh', ['-c', 'chmod 750 out/a; chmod 711 out/a/sub; chmod 740 out/a/sub/notes']);
    await attempt('a', replace, { cleans });
    assert.deepEqual(modes(), [0o700, 0o700, cleans ? 0o740 : 0o700]);
    put('out', { 'a/sub/notes': 'private' });
    fs.chmodSync('.out.yours/a', 0o755);
    await attempt('a', replace, { cleans });
    assert.equal(modes()[0], 0o700);
  });

test("the command does not start if a user's file cannot be backed up", async (t) => {
  enterNewDirectory(t);
  await attempt('a', writing({ 'a/log': '' }));
  put('out', { 'a/notes': 'mine' });
  const copyFile = t.mock.method(fs.promises, 'copyFile', () =>
    Promise.reject(Object.assign(new Error('no space left on device'), { code: 'ENOSPC' })),
  );
  syncBuiltinESMExports();
  const prepared = await begin('a', { cleans: false });
  copyFile.mock.restore();
  syncBuiltinESMExports();
  assert.match(JSON.stringify(prepared), /"refusal":.*out\/a\/notes: ENOSPC/);
  assert.deepEqual(names(), ['a', 'a/log', 'a/notes']);
});

test('backups work on a file system that rejects chmod, and each overwrite is reported', async (t) => {
  enterNewDirectory(t);
  const reject = () => Promise.reject(Object.assign(new Error('not permitted'), { code: 'EPERM' }));
  for (const name of ['copyFile', 'chmod'] as const) t.mock.method(fs.promises, name, reject);
  syncBuiltinESMExports();
  t.after(() => {
    t.mock.restoreAll();
    syncBuiltinESMExports();
  });
  const warn = t.mock.fn();
  for (let run = 0; run < 3; run++) {
    await attempt('a', writing({ a: 'result' }), { cleans: false, warn });
    put('out', { a: 'mine' });
  }
  assert.deepEqual([names(), warn.mock.callCount()], [['a', 'a.yours'], 2]);
  assert.equal(fs.readFileSync('out/a.yours', 'utf8'), 'mine');
  assert.equal(fs.statSync('out/a.yours').mode & 0o777, 0o600);
});

test('rewriting a truncated output file does not count as appending', async (t) => {
  enterNewDirectory(t);
  await attempt('a', writing({ a: 'one\none\n' }));
  put('out', { a: 'one\n' });
  const prepared = await begin('a', { cleans: false });
  assert.ok(prepared && 'findMade' in prepared);
  put('out', { a: 'one\none\n' });
  assert.deepEqual(Object.keys(await prepared.findMade(false)), ['made']);
});

test("replacing a report preserves the old file's restrictive permissions", async (t) => {
  enterNewDirectory(t);
  fs.writeFileSync('report', '', { mode: 0o600 });
  await replaceRestricted('./report', Buffer.from('new'));
  assert.equal(fs.statSync('report').mode & 0o777, 0o600);
});

test("a user's file too large to back up keeps the command from starting, but --clean still preserves it", async (t) => {
  enterNewDirectory(t);
  await attempt('a', writing({ 'a/log': '' }));
  put('out', { 'a/large': '' });
  fs.truncateSync('out/a/large', 2 ** 31);
  const prepared = await begin('a', { cleans: false });
  assert.match(JSON.stringify(prepared), /"refusal":.*cannot back up out\/a\/large, .*; move /);
  await attempt('a', () => {});
  assert.deepEqual(namesWithBackups(), [[], ['a', 'a/large']]);
});

test("a killed attempt's large file needs no backup, but is never deleted", async (t) => {
  enterNewDirectory(t);
  await begin('a', { cleans: false });
  put('out', { 'a/large': '' });
  fs.truncateSync('out/a/large', 2 ** 31);
  for (const cleans of [false, false, true]) await attempt('a', () => {}, { cleans });
  assert.deepEqual(namesWithBackups(), [[], ['a', 'a/large']]);
});

test('backups left by a killed attempt are moved to .yours when the job ends', async (t) => {
  enterNewDirectory(t);
  await attempt('a', writing({ 'a/log': 'first' }));
  put('out', { 'a/log': 'corrected' });
  await begin('a');
  const warnings: string[] = [];
  for (const records of [recordsOf('job'), recordsOf('job')])
    await records.saved.finalizeAll((text) => warnings.push(text));
  assert.deepEqual(namesWithBackups(), [[], ['a', 'a/log']]);
  assert.equal(warnings.length, 1);
});

const FIT = { makes: ['out/{}/fit'], command: ['tool'] };
const startingAfresh = (text: string) => () => {
  fs.rmSync('out', { recursive: true, force: true });
  put('out', { 'a/fit': text });
};

for (const cleans of [true, false])
  test(`backups survive a command that removes its output directory, ${cleans ? 'with' : 'without'} --clean`, async (t) => {
    enterNewDirectory(t);
    await attempt('a', startingAfresh('result'), { ...FIT, cleans });
    for (const text of ['first', 'second']) {
      put('out', { 'a/fit': text });
      await attempt('a', startingAfresh('result'), { ...FIT, cleans });
    }
    await attempt('a', () => fs.rmSync('out', { recursive: true }), { ...FIT, cleans });
    const kept = ['fit.yours', 'fit.yours2'].map((name) =>
      fs.readFileSync(`out/a/${name}`, 'utf8'),
    );
    assert.deepEqual(kept, ['first', 'second']);
    assert.deepEqual(fs.readdirSync('.').toSorted(), ['.flockstep', 'out']);
  });

test("a killed attempt's backup survives the next command", async (t) => {
  enterNewDirectory(t);
  await attempt('a', startingAfresh('result'), FIT);
  put('out', { 'a/fit': 'corrected' });
  await begin('a', FIT);
  await attempt('a', startingAfresh('result'), FIT);
  assert.equal(fs.readFileSync('out/a/fit.yours', 'utf8'), 'corrected');
});

test('a backup that the command has deleted is reported, also after a crash', async (t) => {
  enterNewDirectory(t);
  const warnings: string[] = [];
  const options = { ...FIT, warn: (text: string) => void warnings.push(text) };
  const removeBackups = () => execFileSync('sh', ['-c', 'rm -r .flockstep-saved-*']);
  put('out', { 'a/fit': 'corrected' });
  await attempt('a', removeBackups, options);
  put('out', { 'a/fit': 'corrected' });
  await begin('a', options);
  removeBackups();
  await recordsOf('job').saved.finalizeAll(options.warn);
  assert.equal(warnings.length, 2);
  for (const text of warnings) assert.match(text, /^the backup of out\/a\/fit was deleted/);
});

test("output records from version 0.3.0 still distinguish job output from the user's edits", async (t) => {
  put(enterNewDirectory(t), { [`.flockstep/${layout.job('job')}`]: '' });
  put('out', { 'a/log': 'result', 'b/log': 'result', 'c/log': 'half' });
  const records = recordsOf('job');
  for (const item of ['a', 'b', 'c']) {
    const path = `out/${item}`;
    const { files, directories } = await readTree(path);
    const left = item === 'c' ? {} : { left: { tree: digestsOfAll([...directories, ...files]) } };
    const header = {
      schema: 'flockstep-declared-output-v1',
      path,
      writer: '0'.repeat(32),
      attempt: 1,
    };
    const record = Buffer.from(sealRecord({ ...header, found: 'nothing', ...left })).toString();
    put('.flockstep', { [layout.declaredOutput('job', records.keyOf(path))]: record });
  }
  put('out', {
    'b/log': 'corrected',
    [`.flockstep-edits-${records.keyOf('out/c')}/log`]: 'corrected',
  });
  for (const item of ['a', 'b', 'c']) await attempt(item, () => {});
  assert.deepEqual(namesWithBackups(), [[], ['b', 'b/log', 'c', 'c/log', 'c/log.yours']]);
});

test("if the output record is damaged, all existing output is backed up as the user's", async (t) => {
  enterNewDirectory(t);
  await attempt('a', writing({ a: 'result' }));
  fs.truncateSync(
    `.flockstep/${layout.declaredOutput('job', recordsOf('job').keyOf('out/a'))}`,
    20,
  );
  await attempt('a', () => {});
  assert.deepEqual(names(), ['a.yours']);
});

test('an edited output is backed up even if its path is a user-created symlink', async (t) => {
  put(enterNewDirectory(t), { 'out/b': '', elsewhere: '' });
  fs.symlinkSync('../elsewhere', 'out/a');
  await attempt('a', writing({ a: 'result' }), { cleans: false });
  put('.', { elsewhere: 'proofread' });
  await attempt('a', writing({ a: 'result' }), { cleans: false });
  assert.equal(fs.readFileSync('out/a.yours', 'utf8'), 'proofread');
});

test("a rerun backs up the user's edits even if the output directory or a file in it is a symlink", async (t) => {
  enterNewDirectory(t);
  const write = (text: string) => () => {
    put('scratch', { page: text, table: text });
    if (!fs.existsSync('out/a')) fs.symlinkSync('../scratch', 'out/a');
  };
  await attempt('a', write('one'), { cleans: false });
  await attempt('a', write('two'), { cleans: false });
  put('.', { 'out/a/page': 'edited', fixed: 'linked' });
  fs.rmSync('scratch/table');
  fs.symlinkSync('../fixed', 'scratch/table');
  await attempt('a', write('three'), { cleans: false });
  const kept = fs.readdirSync('.out.yours/a').toSorted();
  assert.deepEqual(
    kept.map((name) => fs.readFileSync(`.out.yours/a/${name}`, 'utf8')),
    ['edited', 'linked'],
  );
});

test("output renamed by a command is not mistaken for a user's file", async (t) => {
  enterNewDirectory(t);
  await attempt('a', writing({ 'a/log': 'first' }));
  for (const text of ['second', 'third', 'fourth']) {
    awaitTick();
    const rotate = (): void => {
      fs.renameSync('out/a/log', 'out/a/log.old');
      put('out', { 'a/log': text });
    };
    await attempt('a', rotate, { cleans: false });
  }
  assert.deepEqual(names(), ['a', 'a/log', 'a/log.old']);
});

test('.yours backups are not treated as inputs', async (t) => {
  const { inputs, corpus } = fixture(t);
  put(inputs, { a: '1', 'a.yours': '2', 'b.yours2/c': '3', 'd.yourself': '4' });
  assert.deepEqual(namesOf(await scan(corpus(inputs))), ['a', 'd.yourself']);
});

test('creating a .yours backup does not count as a change to its directory', async (t) => {
  put(enterNewDirectory(t), { 'data/table': '' });
  const line = new Line({ command: ['sh', '-c', 'ls data >data/{}.txt'], makes: ['data/{}.txt'] });
  await line.run(['a', 'b']);
  put('data', { 'a.txt': 'proofread' });
  awaitTick();
  await line.run(['a']);
  assert.ok(fs.existsSync('data/a.txt.yours'));
  assert.deepEqual((await line.judge()).toRun, []);
});
