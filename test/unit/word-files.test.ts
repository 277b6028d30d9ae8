/** Which files a command's words name, and which changes of them make an item outdated. */
import assert from 'node:assert/strict';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { fileWordsOf } from '../../src/command/file-words.ts';
import { FileFinder } from '../../src/inputs/file-finder.ts';
import { NamedFiles, namedFileNow } from '../../src/inputs/named-files.ts';
import { WordFiles } from '../../src/inputs/word-files.ts';
import { appearedSince, editedSince, FileUses } from '../../src/ledger/rules/versions.ts';
import type { AttemptResult } from '../../src/records/items/item.ts';
import { ground } from './support/inputs.ts';

test('arguments, values of options and plain words of a script may name files; outputs do not', () => {
  const item = { id: '', path: 'ann', parameters: [{ name: 's', value: 'ann' }] };
  const wordsOf = (...command: string[]): string[] =>
    fileWordsOf({ command }, { DB: '/db' }, () => false)(item);
  assert.deepEqual(wordsOf('tool', 'a b', '--ref=r', 'in/{s}.fq', '{out}/x', '/dev/stdout'), [
    'a b',
    'r',
    'in/ann.fq',
  ]);
  const script = 'cat "a b" $DB/x $s.fq $other log <{s}.in >>log | tee t; cd d; tool --ref=r';
  assert.deepEqual(wordsOf('sh', '-c', script), [
    'a b',
    '/db/x',
    'ann.fq',
    'ann.in',
    './d/d',
    './d/r',
  ]);
  for (const line of ['(cd {out}; x); cat d/r', 'cd {out}; cd -; cat d/r', 'D=d; x --ref=$D/$1'])
    assert.ok(wordsOf('sh', '-c', line, 'sh', 'r').includes('d/r'), line);
  assert.deepEqual(wordsOf('sh', '-c', 'x {out} >>"$0"', 'witness'), []);
});

/** A job whose commands all name one file, which exists at first. */
const jobOn = (context: TestContext, name = 'file') => {
  const path = join(ground(context).inputs, name);
  const warnings: string[] = [];
  const files = new WordFiles(new FileFinder(), (text) => warnings.push(text));
  const results: AttemptResult[] = [];
  let version = 0;
  const actions = {
    read: () => undefined,
    append: () => appendFileSync(path, 'more'),
    rewrite: () => writeFileSync(path, `${(version += 1)}`.repeat(100 * version)),
  };
  actions.rewrite();
  const run = async (...during: (keyof typeof actions)[]): Promise<void> => {
    for (const action of during) {
      const command = await files.begin([path]);
      actions[action]();
      command.end();
      files.expire();
      results.push({ namedFiles: await command.files() } as AttemptResult);
    }
  };
  const outdated = (): number[] => {
    const present = { programs: [], namedFile: namedFileNow, uses: new FileUses() };
    for (const result of results) present.uses.note(result, present, true);
    return results.map((result) => editedSince(result, [], present).length);
  };
  return { ...actions, run, outdated, warnings };
};

test('a reference that is replaced under a command makes that item and the earlier ones outdated', async (t) => {
  const job = jobOn(t);
  await job.run('read', 'rewrite', 'read');
  assert.deepEqual(job.outdated(), [1, 1, 0]);
  job.append();
  assert.deepEqual(job.outdated(), [1, 1, 1]);
});

test('a common log makes no item outdated, whoever writes to it later', async (t) => {
  const job = jobOn(t, 'all.log');
  await job.run('append', 'append');
  job.rewrite();
  assert.deepEqual([job.outdated(), job.warnings], [[0, 0], []]);
  const rare = jobOn(t, 'warnings.log');
  await rare.run('read', 'append', 'read');
  rare.append();
  assert.deepEqual(rare.outdated(), [0, 0, 0], 'only one command has written to it');
  const other = jobOn(t, 'genome.fa');
  await other.run('append', 'append');
  assert.equal(other.warnings.length, 1, 'it may be an input');
});

test('a change that may be a command’s or the user’s causes a warning and no rerun', async (t) => {
  for (const during of [
    ['read', 'append', 'read'],
    ['rewrite', 'rewrite', 'rewrite'],
  ] as const) {
    const job = jobOn(t);
    await job.run(...during);
    assert.deepEqual([job.outdated(), job.warnings.length], [[0, 0, 0], 1]);
    job.rewrite();
    assert.deepEqual(job.outdated(), [1, 1, 1], 'the file is still watched');
  }
});

test('quick commands do not each look at a file that they share, as a word or as a value', async (t) => {
  const path = join(ground(t).inputs, 'reference');
  writeFileSync(path, 'x');
  const finder = new FileFinder();
  const { mock } = t.mock.method(finder, 'find');
  const [words, values] = [new WordFiles(finder, assert.fail), new NamedFiles(finder)];
  const lookupsAfter = async (commands: number): Promise<number> => {
    for (let count = 0; count < commands; count += 1)
      for (const command of [
        await words.begin([path]),
        await values.begin([{ name: 'ref', value: path }]),
      ]) {
        command.end();
        assert.deepEqual(await command.files(), [namedFileNow(path)]);
      }
    return mock.callCount();
  };
  assert.equal(await lookupsAfter(20), await lookupsAfter(200));
});

test('commands that begin together after an edit of their shared value all record the new file', async (t) => {
  const path = join(ground(t).inputs, 'reference');
  const values = new NamedFiles(new FileFinder());
  const run = async (): Promise<unknown> => {
    const command = await values.begin([{ name: 'ref', value: path }]);
    command.end();
    return command.files();
  };
  writeFileSync(path, 'old');
  for (let count = 0; count < 20; count += 1) await run();
  writeFileSync(path, 'edited');
  values.expire();
  for (const files of await Promise.all([run(), run()]))
    assert.deepEqual(files, [namedFileNow(path)]);
});

test('a row’s file that changes under its command makes it outdated once, if other rows only read', async (t) => {
  const { inputs } = ground(t);
  const files = new NamedFiles(new FileFinder());
  const present = { programs: [], namedFile: namedFileNow, uses: new FileUses() };
  const run = async (name: string, isEdited: boolean): Promise<AttemptResult> => {
    const parameters = [{ name: 'reads', value: join(inputs, name) }];
    const command = await files.begin(parameters);
    if (isEdited) appendFileSync(join(inputs, name), 'more');
    command.end();
    const result = { parameters, namedFiles: await command.files() } as AttemptResult;
    present.uses.note(result, present, true);
    return result;
  };
  for (const name of ['ann', 'bob']) writeFileSync(join(inputs, name), name);
  const corrected = await run('bob', true);
  assert.equal(editedSince(corrected, [], present).length, 0);
  await run('ann', false);
  assert.equal(editedSince(corrected, [], present).length, 1);
  assert.equal(editedSince(await run('bob', true), [], present).length, 0);
  const early = await run('cy', false);
  writeFileSync(join(inputs, 'cy'), 'arrived');
  assert.deepEqual(
    [early, corrected].map((each) => appearedSince(each, present).length),
    [1, 0],
  );
});
