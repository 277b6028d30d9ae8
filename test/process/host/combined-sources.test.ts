/**
 * Tests which commands run when `:::` is combined with a table, lines or files, or is used with
 * `--header :`.
 */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const FILES = {
  'grid.csv': 'n,k\n10,a\n50,b\n',
  'numbered.csv': '"","n"\n"1",10\n"2",50\n',
  'named.csv': '"","n"\n"low",10\n',
  'repeated.csv': 'sample,id,,id,\nann,1,x,2,p\nann,1,x,3,p\nann,1,y,3,p\n',
  'pairs.tsv': 'x\ty\n1\t2\n3\n',
  lines: 'p\nq\n',
  'in/a b.txt': 'a',
};

const fixture = (t: TestContext) => {
  const cwd = temporaryDirectory(t);
  mkdirSync(join(cwd, 'in'));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  return async (line: string) => {
    const ended = await command(['run', '--dry-run', ...line.split(' ')], { cwd });
    return { ...ended, lines: ended.stdout.replaceAll(`${cwd}/`, '').trim().split('\n') };
  };
};

test('each row, line or file is combined with every combination of ::: values', async (t) => {
  const dryRun = fixture(t);
  const expected = {
    '--table grid.csv -- echo {n}{k}{1} ::: x y': ['10ax', '10ay', '50bx', '50by'],
    '--table grid.csv --no-header -- echo {1}{3} ::: x': ['nx', '10x', '50x'],
    '--table numbered.csv -- echo {n}{1} ::: x': ['10x', '50x'],
    '--table named.csv -- echo {row}{n}{1} ::: x': ['low10x'],
    '--each-line lines -- echo {1}{2} ::: x y': ['px', 'py', 'qx', 'qy'],
    '--each-line lines -- echo {1}{2} :::+ x y': ['px', 'qy'],
    '--input in -- echo {} {1}{2} ::: x y ::: z': ["'in/a b.txt' xz", "'in/a b.txt' yz"],
    '--input in -- echo {rel.}{1} ::: x': ["'a bx'"],
    '--header : -- echo {size}{1} ::: rate 1 2 ::: size s': ['s1', 's2'],
    '--header : -- echo {x}{y}{z} :::: pairs.tsv :::+ z a b': ['12a', '3b'],
    '--header : --each-line lines -- echo {p}': ['q'],
    '--header : --table grid.csv -- echo {n}{seed} ::: seed 7': ['107', '507'],
  };
  for (const [line, words] of Object.entries(expected)) {
    const { lines, stderr } = await dryRun(line);
    assert.deepEqual(
      lines,
      words.map((each) => `echo ${each}`),
      line,
    );
    assert.doesNotMatch(stderr, /warning|is not replaced|has no \{/, line);
  }
});

test('run prints a notice if the command has no placeholder for a ::: value, or has a placeholder that no value replaces', async (t) => {
  const dryRun = fixture(t);
  const expected: [line: string, first: string, said: RegExp][] = [
    ['--input in -- echo ::: x', "echo 'in/a b.txt' x", /no \{1\}.* after the input path.* sh -c /],
    ['--each-line lines -- echo {} ::: x', 'echo p x', /no \{2\}.* after the item's other values/],
    [
      '--quiet --table grid.csv -- echo {n} ::: x',
      'echo 10',
      /no \{1\}.* does not receive the value/,
    ],
    [
      '--input in --header : -- echo {/} ::: s x',
      "echo 'a b.txt'",
      /only as the environment variable s/,
    ],
    ['-- echo {rate} {} ::: x', "echo '{rate}' x", /\{rate\} is not replaced; pass "--header :"/],
    ['--input in -- echo {1} {2} ::: x', "echo x '{2}'", /\{2\} is not replaced/],
    [
      '--each-line lines -- echo parallel {} ::: x',
      'echo parallel p ::: x',
      /appears to run `parallel`/,
    ],
  ];
  for (const [line, first, said] of expected) {
    const { lines, stderr } = await dryRun(line);
    assert.equal(lines[0], first, line);
    assert.match(stderr, said, line);
  }
});

test('placeholders that the Python executor fills in are not reported as unreplaced', async (t) => {
  const worker = 'echo x/_worker.py out --flockstep-resident {python-function} {python-arguments}';
  const { status, stderr } = await fixture(t)(`--each-line lines -- ${worker}`);
  assert.equal(status, 0, stderr);
  assert.doesNotMatch(stderr, /is not replaced/);
});

test('::: groups with invalid column names or incompatible input options are rejected', async (t) => {
  const dryRun = fixture(t);
  const expected = {
    '--header : -- echo ::: 0.1 0.5': /"0.1" in the first list is not a valid/,
    '--header : -- echo ::: rate': /no values follow it/,
    '--header : -- echo :::: grid.csv': /--table/,
    '--header : -- echo {1} :::: pairs.tsv': /uses \{1\}, but the columns are called x, y/,
    '--header : --table grid.csv -- echo ::: n 1': /two columns are called "n"/,
    '--header : --input in -- echo ::: file 1': /two columns are called "file"/,
    '--header 2 --table grid.csv -- echo': /--header-line/,
    '--table grid.csv -- echo :::+ 1': /cannot pair/,
    '--input in --feedback -- echo ::: 1':
      /::: is not supported for input files in an exploration or with --feedback/,
    '--input - -- echo :::: -': /only one list/,
  };
  for (const [line, said] of Object.entries(expected)) {
    const { status, stderr } = await dryRun(line);
    assert.equal(status, 2, line);
    assert.match(stderr, said, line);
  }
});

test('a reference to a duplicated column name is rejected, both in the command and in options', async (t) => {
  const dryRun = fixture(t);
  const withTable = (line: string) => dryRun(`--table repeated.csv ${line}`);
  for (const line of [
    'echo {id}',
    'echo {id/.} {1} ::: x',
    '-I @ sh -c $id',
    'awk ENVIRON["id"]',
    ...['makes', 'workdir', 'name', 'timeout'].map((flag) => `--${flag} {id} echo`),
  ]) {
    const { status, stderr } = await withTable(line);
    assert.equal(status, 2, line);
    assert.match(stderr, /id__1.*id__2/, line);
  }
  assert.match((await withTable('echo {3}')).stderr, /refer to it as \{column_3\}.*E_USAGE/);
  assert.equal((await withTable('sh -c id={id__2};$id')).status, 0);
});
