/** Tests the expansion of a command's placeholders, and the check that its program exists. */
import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import {
  commandEnvironment,
  commandExpander,
  programVaries,
  usesOut,
  whyInvalidCommand,
} from '../../../src/runner/template/expansion.ts';
import { checkCommand } from '../../../src/host/workers/command/check.ts';
import { locateProgram } from '../../../src/host/process/locate-program.ts';
import { golden, goldenError } from '../../support/golden.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const values = { path: '/in/a b', id: 'f00d', out: '/out/x' };

const expandCommand = (
  command: readonly string[],
  given: Parameters<ReturnType<typeof commandExpander>>[0],
): string[] => {
  const expansion = commandExpander({ command })(given);
  assert.ok('argv' in expansion);
  return expansion.argv;
};

test('placeholders are expanded in every argument, including within longer strings', () => {
  const cases: [string[], string[]][] = [
    [
      ['z3', '{}'],
      ['z3', '/in/a b'],
    ],
    [['z3'], ['z3', '/in/a b']],
    [
      ['sh', '-c', 'z3 {} > {out}/{id}.txt'],
      ['sh', '-c', "z3 '/in/a b' > /out/x/f00d.txt"],
    ],
    [['{}'], ['/in/a b']],
    [
      ['p', '--in={}', '{}{}', '{id}'],
      ['p', '--in=/in/a b', '/in/a b/in/a b', 'f00d'],
    ],
    [
      ['p', '{out}'],
      ['p', '/out/x'],
    ],
    // Braces that are not placeholders stay unchanged, and the path is still appended.
    [
      ['awk', '{print $1}', '{ }', '{{', '}}', '{0}'],
      ['awk', '{print $1}', '{ }', '{{', '}}', '{0}', '/in/a b'],
    ],
    [
      ['p', '{{}}'],
      ['p', '{/in/a b}'],
    ],
    [
      ['p', '{ID}', '{out'],
      ['p', '{ID}', '{out', '/in/a b'],
    ],
  ];
  for (const [command, expected] of cases)
    assert.deepEqual(expandCommand(command, values), expected, command.join(' '));
});

test('substituted values are inserted literally and not expanded again', () => {
  const odd = { path: '{id}', id: '$&{}', out: '{}$1' };
  assert.deepEqual(expandCommand(['p', '{}', '{id}', '{out}'], odd), ['p', '{id}', '$&{}', '{}$1']);
});

// What GNU parallel 20221122 printed for {/}, {//}, {.} and {/.}.
const PARTS: readonly (readonly [string, string, string, string, string])[] = [
  ['a/b.c.d', 'b.c.d', 'a', 'a/b.c', 'b.c'],
  ['.bashrc', '.bashrc', '.', '', ''],
  ['x.', 'x.', '.', 'x', 'x'],
  ['/a/b', 'b', '/a', '/a/b', 'b'],
  ['a.b/c', 'c', 'a.b', 'a.b/c', 'c'],
  ['a/', '', '.', 'a/', ''],
  ['/', '', '/', '/', ''],
  ['a b.txt', 'a b.txt', '.', 'a b', 'a b'],
  ['x..y', 'x..y', '.', 'x.', 'x.'],
  ['a//b.c', 'b.c', 'a', 'a//b', 'b'],
  ['/x.y', 'x.y', '/', '/x', 'x'],
  ['a/b/', '', 'a', 'a/b/', ''],
];

test('path placeholders expand as in GNU parallel', () => {
  const command = ['{/}', '{//}', '{.}', '{/.}'];
  for (const [path, ...parts] of PARTS) {
    assert.deepEqual(expandCommand(command, { ...values, path }), parts, path);
    const parameters = [{ name: '1', value: path }];
    const ofValue = ['{1/}', '{1//}', '{1.}', '{1/.}'];
    assert.deepEqual(expandCommand(ofValue, { ...values, parameters }), parts, path);
  }
});

test('for a stored copy of an input, path placeholders use the original name', () => {
  const copy = { ...values, path: '/job/inputs/f00d', name: 'sub/a.cnf' };
  for (const about of [{ stored: true }, { adopted: true }])
    assert.deepEqual(expandCommand(['{}', '{.}', '{//}'], { ...copy, ...about }), [
      '/job/inputs/f00d',
      'sub/a',
      'sub',
    ]);
  assert.deepEqual(expandCommand(['{/}'], { ...copy, path: '/in/b', stored: false }), ['b']);
});

test('values are inserted literally, each as its own argument', () => {
  const parameters = [
    { name: '#', value: '7' },
    { name: 'id', value: 'a b' },
    { name: 'x', value: '$(c)' },
  ];
  const row = { ...values, path: 'a b $(c)', parameters };
  const cases: [string[], string[]][] = [
    [['p'], ['p', 'a b', '$(c)']],
    [
      ['p', '{}', '-i={}'],
      ['p', 'a b', '$(c)', '-i=a b $(c)'],
    ],
    [
      ['p', '{id}-{x}', '{#}', '{y}', '{out}'],
      ['p', 'a b-$(c)', '7', '{y}', '/out/x'],
    ],
    // Braces after a dollar sign are left to the shell.
    [
      ['sh', '-c', 'echo ${x} ${id} ${#} ${/}', '{x}'],
      ['sh', '-c', 'echo ${x} ${id} ${#} ${/}', '$(c)'],
    ],
    [
      ['sh', '-c', 'p ${x}'],
      ['sh', '-c', 'p ${x}', 'a b', '$(c)'],
    ],
  ];
  for (const [command, expected] of cases)
    assert.deepEqual(expandCommand(command, row), expected, command.join(' '));
});

test('usesOut detects {out}, and programVaries detects a placeholder in the program name', () => {
  assert.equal(usesOut({ command: ['p', '-o{out}'] }), true);
  assert.equal(usesOut({ command: ['p', '{}', '{id}'] }), false);
  assert.equal(programVaries({ command: ['{}'] }), true);
  assert.equal(programVaries({ command: ['p', '{}'] }), false);
});

test("a command's environment contains the FLOCKSTEP variables and only safely named columns", () => {
  assert.deepEqual(commandEnvironment(values, 3), {
    FLOCKSTEP_ITEM: 'f00d',
    FLOCKSTEP_TOKEN: '3',
    FLOCKSTEP_INPUT: '/in/a b',
    FLOCKSTEP_OUT: '/out/x',
  });
  assert.ok(!('FLOCKSTEP_OUT' in commandEnvironment({ ...values, out: null }, 3)));
  assert.equal(commandEnvironment({ ...values, name: 'a b' }, 3)['FLOCKSTEP_NAME'], 'a b');
  const names = ['#', '1', 'alpha', 'Ä', 'a b', 'LANG', 'LD_PRELOAD', 'FLOCKSTEP_ITEM', 'PATH'];
  const parameters = names.map((name) => ({ name, value: 'v' }));
  const inherited = new Set(['LANG']);
  const before = Object.keys(commandEnvironment(values, 3));
  const after = commandEnvironment({ ...values, parameters, inherited }, 3);
  assert.deepEqual(Object.keys(after), ['alpha', ...before]);
});

test('an invalid command is rejected with a one-line error', (t) => {
  golden(t, whyInvalidCommand([]));
  golden(t, whyInvalidCommand(['']));
  golden(t, whyInvalidCommand(['p', 'a\0b']));
  assert.equal(whyInvalidCommand(['p']), null);
});

test('a program is found as execvp would find it', (t) => {
  const root = temporaryDirectory(t);
  for (const directory of ['one', 'two']) mkdirSync(join(root, directory));
  writeFileSync(join(root, 'one', 'plain'), '');
  mkdirSync(join(root, 'one', 'both'));
  writeFileSync(join(root, 'two', 'both'), '');
  chmodSync(join(root, 'two', 'both'), 0o755);
  const path = `${root}/one:${root}/two`;
  assert.equal(
    locateProgram('both', path).refusal,
    null,
    'a directory of that name is passed over',
  );
  assert.equal(locateProgram(`${root}/two/both`, '').refusal, null);
  golden(t, locateProgram('plain', path).refusal!);
  golden(t, locateProgram('absent', path).refusal!);
  golden(t, locateProgram(`${root}/absent`).refusal!);
  golden(t, locateProgram(root).refusal!);
  const absent = () => checkCommand({ command: ['absent', '{}'] }, path);
  assert.throws(absent, goldenError(t, 'E_COMMAND'));
  assert.throws(() => checkCommand({ command: [] }), { code: 'E_COMMAND' });
  checkCommand({ command: ['{}'] }, path);
  checkCommand({ command: ['both'] }, path);
});
