/** Tests how `--workdir` affects a command's arguments. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandExpander, usesOut, usesScratch } from '../../../src/runner/template/expansion.ts';
import { ItemNames } from '../../../src/runner/template/item-names.ts';
import { commandIdentity } from '../../../src/runner/template/template.ts';

const HERE = '/here';
const EXISTING = new Set(['a.txt', 'a b.txt', '1', 'cases', 'cases/', 'cases/a/', 'tree', 'tree/']);

const expand = (workdir: string, command: readonly string[], ...values: string[]) =>
  commandExpander({ command, workdir, here: HERE }, (path) => EXISTING.has(path))({
    path: values.join(' '),
    id: 'id',
    out: '/out',
    scratch: '/scratch',
    parameters: values.map((value, at) => ({ name: `${at + 1}`, value })),
  });

const argumentsOf = (words: readonly string[], value: string): string[] => {
  const expansion = expand('{out}', ['run', ...words], value);
  assert.ok('argv' in expansion);
  return expansion.argv.slice(1);
};

test('--workdir converts the program and path values to absolute paths, but not literal arguments', () => {
  assert.deepEqual(expand('{out}', ['./sim', 'a.txt', '{1}', '{2}'], 'a.txt', 'cases/a/'), {
    argv: [`${HERE}/sim`, 'a.txt', `${HERE}/a.txt`, `${HERE}/cases/a/`],
    directory: '/out',
  });
  assert.deepEqual(argumentsOf(['{}'], 'cases/new.txt'), [`${HERE}/cases/new.txt`]);
  assert.deepEqual(argumentsOf(['-I{}', '--in={}', '{.}.log', '{/}'], 'a.txt'), [
    ...[`-I${HERE}/a.txt`, `--in=${HERE}/a.txt`, `${HERE}/a.log`, 'a.txt'],
  ]);
});

test('--workdir leaves a value unchanged if it only resembles a path or is part of a longer one', () => {
  for (const value of ['1', 'tree', '1/2', 'none.txt', 'cases/a cases/b', 'https://x/y', ''])
    assert.deepEqual(argumentsOf(['{}'], value), [value]);
  assert.deepEqual(argumentsOf(['../{}', 'copy_{}', '{out}/{}'], 'a.txt'), [
    '../a.txt',
    'copy_a.txt',
    '/out/a.txt',
  ]);
});

test('--workdir quotes absolute paths in a script, but leaves a value used as the script unchanged', () => {
  const scriptOf = (script: string, value: string): string | undefined =>
    argumentsOf(['sh', '-c', script], value).at(-1);
  assert.equal(scriptOf('cat {} ;', 'a b.txt'), `cat '${HERE}/a b.txt' ;`);
  assert.equal(scriptOf('cat >{}', 'cases/$new'), `cat >'${HERE}/cases/$new'`);
  assert.deepEqual(expand('{out}', ['sh', '-c', '{}'], 'cases/run'), {
    argv: ['sh', '-c', 'cases/run'],
    directory: '/out',
  });
});

test('the item is appended to the command unless the command or --workdir already refers to it', () => {
  assert.deepEqual(expand('{}', ['make'], 'cases/a/'), { argv: ['make'], directory: 'cases/a/' });
  assert.deepEqual(expand('runs/{1}', ['make'], 'x'), { argv: ['make'], directory: 'runs/x' });
  assert.deepEqual(argumentsOf([], 'a.txt'), [`${HERE}/a.txt`]);
  assert.ok('refusal' in expand('{}', ['make'], ''));
});

test('base name placeholders ignore a trailing slash in --workdir and in item names', () => {
  assert.deepEqual(expand('runs/{1/}', ['make', '{1//}'], 'cases/a/'), {
    argv: ['make', `${HERE}/cases`],
    directory: 'runs/a',
  });
  const parameters = [{ name: '1', value: 'cases/a.b/' }];
  const names = ['{1/}', '{/.}', '{1}'].map((template) =>
    new ItemNames(template).take('cases/a.b/', parameters, 'row'),
  );
  assert.deepEqual(names, ['a.b', 'a', 'cases/a.b/']);
});

test("--workdir can use {out} and {scratch}, and is part of the command's identity", () => {
  const command = ['make'];
  assert.ok(usesOut({ command, workdir: '{out}/x' }) && !usesOut({ command, workdir: '{}' }));
  assert.ok(usesScratch({ command, workdir: '{scratch}' }));
  assert.deepEqual(commandIdentity({ command }), command);
  assert.notDeepEqual(
    commandIdentity({ command, workdir: 'a' }),
    commandIdentity({ command, workdir: 'b' }),
  );
});
