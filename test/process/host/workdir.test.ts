/** Tests `--workdir`, which starts commands in another directory. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { RESIDENT_MARK } from '../../../src/runner/template/resident.ts';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { setUp } from '../submit-fixture.ts';
import { shell, startPool } from '../workers-helpers.ts';

const project = (t: TestContext, files: Readonly<Record<string, string>>) => {
  const cwd = join(realpathSync(temporaryDirectory(t)), 'my project');
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  };
  for (const [name, text] of Object.entries(files)) write(name, text);
  const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');
  const run = async (line: string, ...more: string[]) => {
    const ended = await command(['run', ...line.split(' '), ...more], { cwd });
    assert.equal(ended.status, 0, ended.stderr);
    return ended;
  };
  return { cwd, write, read, run };
};

const LEGACY = {
  legacy: '#!/bin/sh\ntr a-z A-Z <INPUT >OUTPUT && basename "$PWD" "$@" >>../../ran\n',
  'cases/a/INPUT': 'one\n',
  'cases/b/INPUT': 'two\n',
};

test('--workdir runs a program in each case directory, and reruns it only in an edited one', async (t) => {
  const { run, read, write } = project(t, LEGACY);
  const line = '-j 1 --rerun changed --workdir {} -- ./legacy ::: cases/a/ cases/b/';
  await run(line);
  assert.deepEqual([read('cases/a/OUTPUT'), read('cases/b/OUTPUT')], ['ONE\n', 'TWO\n']);
  assert.doesNotMatch((await run(line)).stderr, /warning|changed/);
  assert.equal(read('ran'), 'a\nb\n');
  write('cases/b/INPUT', 'three\n');
  await run(line);
  await run(line);
  assert.deepEqual([read('ran'), read('cases/b/OUTPUT')], ['a\nb\nb\n', 'THREE\n']);
});

test('commands printed by --dry-run include the change to --workdir', async (t) => {
  const { run, read, cwd } = project(t, LEGACY);
  const { stdout } = await run('--dry-run --workdir {} -- ./legacy ::: cases/a/ cases/b/');
  execFileSync('sh', ['-c', stdout], { cwd: '/' });
  assert.equal(read('ran'), 'a\nb\n');
  const wrong = await command('run --workdir {} -- ./run.sh ::: cases/a/'.split(' '), { cwd });
  assert.match(wrong.stderr, /does not exist; .* not to --workdir, so try \{\}\/run\.sh/);
  const { stderr } = await run('--dry-run --workdir {} -- sh legacy ::: cases/a/');
  assert.match(stderr, /will look for legacy in its --workdir.*"\$PWD"\/legacy/);
});

test('run warns about relative paths that resolve differently under --workdir and suggests a fix', async (t) => {
  const { run } = project(t, LEGACY);
  const { stderr } = await run(
    '--dry-run --workdir {out} --makes OUTPUT -- sh -c',
    'cp {}/a/INPUT . && ./legacy',
    ':::',
    'cases',
  );
  assert.match(stderr, /will look for \.\/legacy in its --workdir.*--with NAME=\.\/legacy/);
  assert.match(stderr, /to pass the absolute path, write cases\//);
  assert.match(stderr, /write --makes '\{out\}\/OUTPUT'/);
  const right = await run(
    '--workdir {out} --makes {out}/OUTPUT --with NAME=./legacy -- sh -c',
    'cp {}/a/INPUT {NAME} . && ./legacy',
    ':::',
    'cases/',
  );
  assert.doesNotMatch(right.stderr, /warning/);
});

test('--setup programs, --with files and upstream results are still found under --workdir', async (t) => {
  const { run, read } = project(t, {
    'bin/tool': '#!/bin/sh\ncat "$@" >OUTPUT\n',
    'in/x.txt': 'input\n',
    'reference.txt': 'reference\n',
  });
  await run(
    '--output first --input in --with ref=reference.txt --workdir {out} --setup PATH=bin:$PATH -- tool {} {ref}',
  );
  await run(
    '--output second --from first --export e --workdir {scratch}/deep -- sh -c',
    'cp {}/OUTPUT . && pwd | grep -c scratch.*deep >>OUTPUT && cp OUTPUT {out}',
  );
  assert.equal(read('e/x.txt/OUTPUT'), 'input\nreference\n1\n');
});

test('--workdir also applies to commands in a submitted batch job', (t) => {
  const { run, lines } = setUp(t);
  run("flockstep submit --delay 0.1 --workdir runs/{/} --input in -- sh -c 'ls {} >seen'; begin 1");
  assert.match(lines('runs/a/seen').join(), /\/in\/a$/);
});

for (const starter of ['python', 'threads'] as const)
  test(`the ${starter} spawner creates --workdir, even with a non-UTF-8 name, without affecting later commands`, async (t) => {
    const bench = await startPool(t, { starter });
    const placeOf = async (directory?: string): Promise<string> => {
      const result = await bench.run(shell('pwd -P'), directory === undefined ? {} : { directory });
      return result.startError ?? atob(result.stdoutBase64).trim();
    };
    const root = realpathSync(bench.directory);
    assert.equal(await placeOf(`${root}/a/b`), `${root}/a/b`);
    assert.equal(await placeOf(`${root}/\udce9`), `${root}/\xe9`);
    assert.equal(await placeOf(), process.cwd());
    assert.match(await placeOf(process.execPath), /^--workdir .* is a file/);
  });

test('a persistent worker process is restarted when the working directory changes', async (t) => {
  const bench = await startPool(t);
  const root = realpathSync(bench.directory);
  const worker = join(root, '_worker.py');
  writeFileSync(worker, 'while read -r _ <&3; do echo "returned 0 0 $(pwd -P)" >&3; done\n');
  for (const directory of [`${root}/a`, `${root}/b`]) {
    const result = await bench.run(['sh', worker, 'x', RESIDENT_MARK, 'f', 'a'], { directory });
    assert.equal(atob(result.stdoutBase64), `${directory}\n`);
  }
});
