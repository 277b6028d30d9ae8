/**
 * Tests which paths a command refers to, and which changes to them make an item outdated or
 * possibly outdated ("doubted").
 */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import fs from 'node:fs';
import { dirname, resolve } from 'node:path';
import { test, type TestContext } from 'node:test';
import { fileWordsOf, type NamedPath } from '../../../src/runner/template/file-words.ts';
import type { CommandSource } from '../../../src/runner/template/template.ts';
import { realDependencies } from '../../../src/host/inputs/paths/dependencies.ts';
import { PathComparison } from '../../../src/host/inputs/paths/path-comparison.ts';
import { FileFinder, PathRecorder } from '../../../src/host/inputs/paths/path-recorder.ts';
import { hasDigests, digestsOf } from '../../../src/host/inputs/paths/path-states.ts';
import { PathRule, withDeclared } from '../../../src/runner/changes/rules/path-rule.ts';
import type { AttemptResult, ComparedPath } from '../../../src/base/records/items/item.ts';
import { comparedPathsOf } from '../../../src/base/records/legacy/named-files.ts';
import { DIRECTORY_NAMES_MAX } from '../../../src/base/records/limits.ts';
import { fixture } from '../support/inputs.ts';
import { JobPaths } from '../../../src/runner/changes/rules/job-paths.ts';
import { verdictOn } from '../support/line.ts';

const isRecorded = ({ exemption }: NamedPath): boolean => exemption === undefined;
const itemOf = (value: string) => ({ id: '', path: value, parameters: [{ name: 's', value }] });

test("paths in a command's arguments, item values and shell script are checked for changes, but --makes paths are not", () => {
  const namesOf = (source: CommandSource, more = {}): string[] | undefined =>
    fileWordsOf(
      source,
      { environment: { DB: '/db' }, here: process.cwd() },
      () => false,
    )({ ...itemOf('ann'), ...more })
      ?.filter(isRecorded)
      .map(({ name, place }) => (place === undefined ? name : `own ${name}`));
  const wordsOf = (...command: string[]): string[] => namesOf({ command })?.slice(1) ?? [];
  assert.deepEqual(
    wordsOf('x', 'a b', '--ref=r', 'in/{s}.fq', '{out}/x', '/dev/stdout', '.', '/'),
    ['a b', 'r', 'own in/ann.fq'],
  );
  const script = 'cat 2 $DB/x $s.fq $other log <{s}.in >>log 2>&2 | tee t; cd d; tool --ref=r';
  assert.deepEqual(wordsOf('sh', '-c', script), [
    '2',
    '/db/x',
    'own ann.fq',
    'own ann.in',
    'd',
    'd/r',
  ]);
  for (const line of ['(cd {out}; x); cat d/r', 'cd {out}; cd -; cat d/r', 'D=d; x --ref=$D/$1'])
    assert.ok(wordsOf('sh', '-c', line, 'sh', 'r').includes('d/r'), line);
  assert.deepEqual(wordsOf('sh', '-c', 'x {out} >>"$0"', 'witness'), []);
  assert.deepEqual(namesOf({ command: ['x', 'o', 'o/{s}', 'p'], makes: ['o/{s}', '{s}'] }), [
    'o',
    'p',
  ]);
  assert.deepEqual(namesOf({ command: ['x', 'in'], workdir: '{}' }), ['own ann', 'own ann/in']);
  assert.deepEqual(namesOf({ command: ['cat', '{}/x'] }, { from: [] }), []);
  assert.deepEqual(namesOf({ command: ['cat', '-f{s}'] }, { from: [] }), ['own ann']);
});

let version = 0;
/** Changes the content and size of each file. */
const edit = (...names: string[]): void => {
  for (const name of names) {
    fs.mkdirSync(dirname(name), { recursive: true });
    fs.writeFileSync(name, 'x'.repeat((version += 1)));
  }
};

/**
 * A job in a new working directory. The action that a test passes to `run` stands in for the
 * command.
 */
const jobOf = (context: TestContext, ...command: string[]) => {
  const before = process.cwd();
  context.after(() => process.chdir(before));
  process.chdir(fixture(context).inputs);
  const wordsOf = fileWordsOf({ command }, { environment: {}, here: process.cwd() }, () => false);
  const recorder = new PathRecorder();
  const replaced: (readonly ComparedPath[])[] = [];
  const last = new Map<string, readonly ComparedPath[]>();
  const run = async (value: string, action = (): void => undefined, hasFailed = false) => {
    recorder.expire();
    const watch = await recorder.begin(wordsOf(itemOf(value))?.filter(isRecorded) ?? []);
    action();
    watch.end();
    recorder.expire();
    replaced.push(last.get(value) ?? []);
    last.set(value, await watch.paths(hasFailed));
  };
  /** Summarizes the decision for each item, as in "a edited ref, b doubted log". */
  const verdicts = async (): Promise<string> => {
    const [rule, { differing }] = [new PathRule(), new PathComparison()];
    const all = [];
    for (const [item, paths] of last) all.push({ item, paths, others: await differing(paths) });
    for (const paths of replaced) rule.noteWrites(paths, null);
    for (const { paths, others } of all) rule.noteWrites(paths, others);
    for (const { item, paths } of all) rule.noteReads(item, paths, true);
    return all
      .flatMap(({ item, paths, others }) => {
        const verdict = verdictOn(new JobPaths(rule), paths, others);
        return (['edited', 'doubted'] as const).flatMap((kind) =>
          verdict[kind].map((name) => `${item} ${kind} ${name}`),
        );
      })
      .join(', ');
  };
  return { run, verdicts, last };
};

test('changing a shared file during a command makes results possibly outdated, and a later edit makes them outdated', async (t) => {
  const { run, verdicts } = jobOf(t, 'x', 'all.log');
  edit('all.log');
  await run('a');
  await run('b', () => fs.appendFileSync('all.log', 'more'));
  await run('c');
  assert.equal(await verdicts(), 'a doubted all.log, b doubted all.log');
  edit('all.log');
  assert.equal(await verdicts(), 'a edited all.log, b edited all.log, c edited all.log');
});

test('if a command names more than 1024 files, only 1024 are checked for changes, and their directory is recorded as unlisted', async (t) => {
  const names = Array.from({ length: 1100 }, (_, index) => `data/${index}`);
  jobOf(t, 'x');
  edit(...names);
  const port = realDependencies(async () => new Map(), {
    fileWords: () => () => names.map((name) => ({ name, isLikePath: true, outputs: [] })),
  });
  const paths = await (await port.beginFiles(itemOf('a') as never))!.paths(false);
  assert.equal(paths.length, 1024);
  assert.deepEqual(paths.at(-1), { name: 'data', directory: { unlisted: true } });
});

test('a file created by a command is still treated as output in later attempts', async (t) => {
  const { run, verdicts } = jobOf(t, 'x', 'common', '{}.out');
  await run('a', () => edit('a.out'), true);
  await run('b', () => edit('common', 'b.out'));
  await run('a', () => edit('a.out'));
  edit('killed.out');
  await run('killed', () => edit('common', 'killed.out'));
  edit('common', 'a.out', 'b.out');
  assert.equal(await verdicts(), '');
});

test('a file created by a superseded attempt is still treated as output', async (t) => {
  const { run, verdicts } = jobOf(t, 'x', 'common', '{}.out');
  await run('a', () => edit('common', 'a.out'));
  await run('a', () => edit('common', 'a.out'));
  assert.equal(await verdicts(), '');
});

test('an input that changed while its command ran is attributed to the user once another item shows that the command leaves its input alone', async (t) => {
  const { run, verdicts } = jobOf(t, 'x', '{}');
  edit('a', 'b', 'c');
  for (const name of ['a', 'b']) await run(name, () => edit(name));
  assert.equal(await verdicts(), 'a doubted a, b doubted b');
  await run('c');
  assert.equal(await verdicts(), 'a edited a, b edited b');
  await run('a', () => edit('a'));
  await run('b', () => fs.chmodSync('b', 0o600));
  assert.equal(await verdicts(), 'a edited a');
});

test('swapping files with equal size and mtime counts as a change, but copying or deleting does not', async (t) => {
  const { run, verdicts } = jobOf(t, 'x', '{}');
  for (const name of ['a', 'b', 'copied', 'gone']) {
    fs.writeFileSync(name, name[0] ?? '');
    fs.utimesSync(name, 1e9, 1e9);
    await run(name);
  }
  for (const [from, to] of ['at', 'ba', 'tb']) fs.renameSync(from ?? '', to ?? '');
  for (const name of ['copied', 'gone']) fs.rmSync(name);
  fs.writeFileSync('copied', 'c');
  assert.equal(await verdicts(), 'a edited a, b edited b');
});

test('creating a missing file outdates a result if the argument naming it looks like a path or the item failed', async (t) => {
  const { run, verdicts } = jobOf(t, 'x', 'reads/{}.fq');
  await run('done');
  await run('failed', undefined, true);
  edit('done', 'failed', 'reads/done.fq');
  assert.equal(await verdicts(), 'done edited reads/done.fq, failed edited failed');
});

for (const count of [0, 70])
  test(`in an item's directory with ${count} extra files, input changes are detected and output changes are ignored`, async (t) => {
    const { run, verdicts } = jobOf(t, 'sh', '-c', 'cd {} && x INPUT >log');
    const solve = (name: string) =>
      run(name, () => edit(`${name}/OUTPUT`, `${name}/log`, `${name}/1/U`));
    edit(
      'a/INPUT',
      'b/INPUT',
      'a/log',
      'a/mesh/0',
      ...Array.from({ length: count }, (_, at) => `a/${at}.dat`),
    );
    for (const name of ['a', 'b']) await solve(name);
    for (const change of [() => edit('a/mesh/0'), () => edit('a/new'), () => fs.rmSync('a/new')]) {
      edit('a/OUTPUT', 'a/1/U', 'a/.snapshots/INPUT');
      assert.equal(await verdicts(), '');
      change();
      assert.match(await verdicts(), /^a edited a[^,]*$/);
      await solve('a');
    }
  });

test("a file that one item's command created is also recognized as output in a copy of that item's directory", async (t) => {
  const { run, verdicts } = jobOf(t, 'x', '{}');
  edit('a/INPUT', 'copy/INPUT', 'copy/post/t', 'copy/other/t');
  await run('new', () => edit('new/x'));
  await run('a', () => edit('a/post/t'));
  await run('copy', () => edit('copy/post/t', 'copy/other/t'));
  assert.equal(await verdicts(), 'copy doubted copy/other/t');
});

test('items that share a directory do not make each other outdated', async (t) => {
  const { run, verdicts } = jobOf(t, 'x', '{//}', 'db', 'empty', 'results');
  edit('case/INPUT', 'db/x', 'results/README');
  fs.mkdirSync('empty');
  for (const name of ['case/1', 'case/2'])
    await run(name, () => edit(`${name}.out`, `empty/${name}`, `results/${name}`));
  edit('empty/more', 'results/more');
  assert.equal(await verdicts(), 'case/1 doubted results, case/2 doubted results');
  edit('case/INPUT', 'db/x');
  assert.match(
    await verdicts(),
    /^(?:case\/\d edited case\/INPUT, case\/\d edited db, [^,]+(?:, )?){2}$/,
  );
});

test('a directory argument with too many entries is recorded as unlisted', async (t) => {
  const { run, last } = jobOf(t, 'x', 'db');
  fs.mkdirSync('db');
  for (let at = 0; at <= DIRECTORY_NAMES_MAX; at += 1) fs.writeFileSync(`db/${at}`, '');
  await run('a');
  assert.deepEqual(last.get('a'), [{ name: 'db', directory: { unlisted: true } }]);
});

test('a directory named by all items is examined only once', async (t) => {
  const { run, last } = jobOf(t, 'x', 'db');
  edit('db/x');
  const { mock } = t.mock.method(FileFinder.prototype, 'exists');
  for (let at = 0; at < 600; at += 1) await run(`${at}.fq`);
  assert.equal(mock.calls.filter((call) => call.arguments[0] === 'db').length, 1);
  const { differing } = new PathComparison();
  await differing(last.get('0.fq') ?? []);
  // This edit would be detected if the directory were listed again.
  edit('db/x');
  for (const paths of last.values()) assert.deepEqual(await differing(paths), []);
});

test("a command's write to a shared directory does not affect results from a later version of the command", () => {
  const rule = new PathRule();
  const read = { name: 'db', directory: {} };
  rule.noteWrites([{ ...read, during: 'changed' }], [], 2);
  assert.deepEqual(
    [1, 2, 3].map((revision) => rule.evaluate(read, true, revision)),
    ['doubted', 'doubted', 'directory'],
  );
});

test('a change to a shared file does not count as a user edit while an unfinished command may have made it', () => {
  const log = { name: 'log', during: 'changed', file: { bytes: 1, modifiedNs: '1' } } as const;
  const verdicts = [true, false].map((isUnfinished) => {
    const rule = new PathRule(() => isUnfinished);
    rule.noteWrites([log], [log]);
    return rule.evaluate(log, true);
  });
  assert.deepEqual(verdicts, ['doubted', 'edited']);
});

test('a file changed during a command counts as output once --makes declares it, by relative or absolute path', () => {
  const { absolute } = new PathComparison().port;
  const paths = ['log', resolve('log'), 'other'].map((name) => ({
    name,
    during: 'changed' as const,
  }));
  assert.deepEqual(
    withDeclared(paths, [absolute('./log')], absolute).map(({ during }) => during),
    ['created', 'created', 'changed'],
  );
});

test('replacing a file with a directory counts as a change', async (t) => {
  const { run, verdicts } = jobOf(t, 'x', 'ref');
  edit('ref');
  await run('a');
  fs.rmSync('ref');
  edit('ref/x');
  assert.equal(await verdicts(), 'a edited ref');
});

test('a file used by many concurrent commands is checked once, and checked again when the cached result expires', async (t) => {
  jobOf(t, 'x');
  edit('ref');
  const { mock } = t.mock.method(FileFinder.prototype, 'exists');
  const recorder = new PathRecorder();
  const run = async (): Promise<number | undefined> => {
    const watch = await recorder.begin([{ name: 'ref', isLikePath: false, outputs: [] }]);
    watch.end();
    return (await watch.paths(false))[0]?.file?.bytes;
  };
  await Promise.all(Array.from({ length: 20 }, run));
  assert.equal(mock.callCount(), 1);
  edit('ref');
  recorder.expire();
  assert.deepEqual(await Promise.all([run(), run()]), [version, version]);
});

test('the paths of a long command are examined only until its record is full', async (t) => {
  jobOf(t, 'x');
  edit('a', 'b', 'c');
  const { mock } = t.mock.method(FileFinder.prototype, 'exists');
  const paths = ['a', 'word', 'b', 'c'].map((name) => ({ name, isLikePath: false, outputs: [] }));
  const watch = await new PathRecorder().begin(paths, 2);
  assert.equal(mock.callCount(), 3);
  assert.deepEqual(
    (await watch.paths(false)).map(({ name }) => name),
    ['a', 'b'],
  );
});

test('file records stored by older releases still detect changes', async (t) => {
  const { last, verdicts } = jobOf(t, 'x');
  edit('read', 'made', 'value', 'rewritten');
  const stamp = (name: string, written?: true) => {
    const { size, mtimeNs } = fs.statSync(name, { bigint: true });
    return { name, bytes: Number(size), modifiedNs: `${mtimeNs}`, ...(written && { written }) };
  };
  const namedFiles = [stamp('value', true), stamp('read'), stamp('made', true)];
  namedFiles.push({ ...stamp('rewritten'), bytes: 0 }, stamp('rewritten', true));
  const parameters = ['value', 'absent', 'folder'].map((value) => ({ name: value, value }));
  last.set('a', comparedPathsOf({ namedFiles, parameters } as AttemptResult, true));
  edit('made', 'folder/x');
  assert.equal(await verdicts(), 'a doubted rewritten');
  edit('read', 'value', 'rewritten', 'absent');
  assert.equal(
    await verdicts(),
    'a edited value, a edited absent, a edited read, a edited rewritten',
  );
});

test('a directory digest from an older release still matches if it included JupyterLab checkpoints', (t) => {
  jobOf(t, 'x');
  fs.writeFileSync('x', '');
  fs.utimesSync('x', 1, 1);
  const status = fs.statSync('x', { bigint: true });
  const files = ['.ipynb_checkpoints/x', 'x'].map((name): [string, typeof status] => [
    name,
    status,
  ]);
  const lines = files.map(([name]) => `${name}\u00000 1000000`);
  const stored = { digest: hash('sha256', lines.join('\0')).slice(0, 32), coarse: '' };
  assert.notEqual(digestsOf(files).digest, stored.digest);
  assert.deepEqual(
    [hasDigests(files, stored), hasDigests(files.slice(0, 1), stored)],
    [true, false],
  );
});
