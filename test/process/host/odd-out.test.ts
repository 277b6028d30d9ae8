/**
 * Tests that unusual contents of {out}, or tampering with an attempt's staging directory, affect
 * only that item.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { removeWithinBudget, CollectionBudget } from '../../../src/host/fs/collect.ts';
import { command } from '../../support/command.ts';
import { makeFixture, reportIn, waitUntil, type Fixture } from '../cli-helpers.ts';

/**
 * `deep N LEAF` creates N nested directories with 200-byte names in the working directory, and the
 * file LEAF in the innermost one.
 */
const DEEP = `deep() { n=$(printf 'd%.0s' $(seq 200))
  for _ in $(seq $1); do mkdir $n && cd $n || exit 9; done; echo x >$2; }`;

/** Runs `script` in {out}, with the value as $1 and {out} as $2. */
const run = (fixture: Fixture, script: string, values: string, attempts = 1) =>
  command([
    ...['run', '--output', fixture.output, '--json', '--workers', '1'],
    ...['--max-attempts', String(attempts), '--', 'bash', '-c'],
    `${DEEP}\necho "$1" >>'${fixture.path}/starts'; cd "$2" || exit 9\n${script}`,
    ...['bash', '{}', '{out}', ':::', ...values.split(' ')],
  ]);

const startsOf = ({ path }: Fixture): string =>
  fs.readFileSync(join(path, 'starts'), 'utf8').trim().split('\n').toSorted().join(' ');

const stagesIn = ({ output }: Fixture): string[] => {
  const root = join(output, '.flockstep-stage');
  return fs.existsSync(root) ? fs.readdirSync(root) : [];
};

const exported = async ({ path, output }: Fixture, folder = 'exported') => {
  const root = join(path, folder);
  const ended = await command(['results', output, '--done', '--export', root]);
  return { ...ended, namesOf: (item: string) => fs.readdirSync(join(root, item)).join(' ') };
};

test('an {out} tree that cannot be stored fails its item with a reason and is cleaned up', async (t) => {
  const fixture = makeFixture(t, 0);
  const script = `case $1 in
    deep) deep 45 file;;
    leaf) deep $(( (4090 - \${#2}) / 201 )) $(printf 'f%.0s' $(seq 250));;
    pipe) mkfifo pipe;;
    file) cd ..; rmdir out; echo x >out;;
    link) cd ..; rmdir out; ln -s .. out;;
    good) deep 15 file;;
  esac`;
  const ended = await run(fixture, script, 'deep leaf pipe file link good');
  assert.equal(ended.status, 1, ended.stderr);
  const { published, failedItems } = reportIn(ended);
  const reasons = new Map(failedItems.map(({ name, reason }) => [name, reason ?? '']));
  assert.deepEqual([published, reasons.size], [1, 5]);
  for (const name of ['deep', 'leaf'])
    assert.match(reasons.get(name) ?? '', /^"d+….* in \{out\} has a path of more than 4095 bytes/);
  assert.match(reasons.get('pipe') ?? '', /"pipe" in \{out\} is not a regular file/);
  for (const name of ['file', 'link']) assert.match(reasons.get(name) ?? '', /removed or replaced/);
  assert.deepEqual(stagesIn(fixture), []);
});

test('export skips a result whose paths would be too long and still exports the others', async (t) => {
  const fixture = makeFixture(t, 0);
  const ended = await run(fixture, '[ $1 = deep ] && deep 18 f || echo x >f', 'deep flat');
  assert.equal(ended.status, 0, ended.stderr);
  const far = await exported(fixture, Array(3).fill('e'.repeat(200)).join('/'));
  assert.equal(far.status, 1, far.stderr);
  assert.match(far.stderr, /1 result written.*\n.*deep is not exported: .* would be too long/);
  assert.equal(far.namesOf('flat'), 'f stderr stdout');
  assert.equal((await exported(fixture)).status, 0);
});

test('gc removes an arbitrarily deep tree, even if that takes several passes', async (t) => {
  const { path } = makeFixture(t, 0);
  const root = join(path, 'tree');
  fs.mkdirSync(root);
  execFileSync('bash', ['-c', `${DEEP}; ln -s '${path}' link; deep 60 file`], { cwd: root });
  fs.writeFileSync(join(path, 'outside'), '');
  const statuses: number[] = [];
  while (statuses.length < 9 && statuses.at(-1) !== 0) {
    const budget = new CollectionBudget({ filesMax: 25, secondsMax: 60 }, () => 0);
    await removeWithinBudget(root, budget);
    statuses.push(budget.exitCode);
  }
  assert.deepEqual(statuses, [68, 68, 0]);
  assert.deepEqual([fs.existsSync(root), fs.existsSync(join(path, 'outside'))], [false, true]);
});

test('unreadable files or directories in {out} fail the item and are still cleaned up', (t) => {
  const { path } = makeFixture(t, 0);
  fs.chmodSync(path, 0o777);
  const home = join(path, 'home');
  // The root user ignores permissions, so switch users. Import the modules first, because the other
  // user may be unable to read this checkout.
  const script = `const { ResultStore } = await import(process.argv[1] + 'runner/commit/result-store.js');
    const { RealOutputFiles } = await import(process.argv[1] + 'host/fs/output-files.js');
    const { execSync } = await import('node:child_process');
    if (process.getuid() === 0) process.setuid(65534);
    execSync('mkdir ${home}');
    const budgets = { outputFilesMax: 9, outBytesMax: 99, outputFileBytesMax: 99 };
    const options = { epoch: 'e'.repeat(64), results: 'files', budgets };
    const store = new ResultStore(new RealOutputFiles('${home}'), options);
    for (const mode of process.argv.slice(2)) {
      const cwd = await store.stage('a'.repeat(64), 1);
      execSync('mkdir sub; echo x >sub/file; chmod ' + mode, { cwd });
      console.log((await store.inventory('a'.repeat(64), 1)).refused ?? 'stored');
      await store.discard('a'.repeat(64), 1);
    }`;
  const source = fileURLToPath(new URL('../../../src/', import.meta.url));
  const modes = ['0 .', '0 sub', '444 sub', '0 sub/file', '-R a-w .'];
  const words = ['--input-type=module', '-e', script, '--', source, ...modes];
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' });
  const expected = [
    '{out} is a directory that cannot be listed: EACCES',
    '"sub" in {out} is a directory that cannot be listed: EACCES',
    ...Array<string>(2).fill('"sub/file" in {out} cannot be read: EACCES'),
    'stored',
  ];
  assert.deepEqual(stdout.trim().split('\n'), expected, stderr);
  assert.deepEqual(fs.readdirSync(join(home, '.flockstep-stage/a')), []);
});

for (const [how, rest] of [
  ['recreates {out}', 'mkdir -p "$2"; echo 2 >"$2/second"'],
  ['leaves an empty {out}', 'mkdir -p "$2"; [ ! -e "$2/first" ] || echo 2 >"$2/second"'],
  ['fails', 'echo 2 >"$2/second"'],
])
  test(`P-76: a command that loses its staging directory and ${how} is rerun without using up an attempt`, async (t) => {
    const fixture = makeFixture(t, 0);
    const [began, go] = [join(fixture.path, 'began'), join(fixture.path, 'go')];
    const script = `echo 1 >first; touch '${began}'; until [ -e '${go}' ]; do sleep 0.02; done; ${rest}`;
    const running = run(fixture, script, 'a');
    try {
      await waitUntil(() => fs.existsSync(began), 'the start');
      fs.rmSync(join(fixture.output, '.flockstep-stage'), { recursive: true });
    } finally {
      fs.writeFileSync(go, '');
    }
    const ended = await running;
    assert.equal(ended.status, 0, ended.stderr);
    assert.match(
      ended.stderr,
      /a will run again, because its temporary \{out\} directory was removed/,
    );
    assert.equal((await exported(fixture)).namesOf('a'), 'first second stderr stdout');
  });

test('P-76: long output is not published truncated if its staging file is removed', async (t) => {
  const { path, output } = makeFixture(t, 0);
  const script = `seq 100000; mkdir '${path}/once' || exit 0
    until rm '${output}'/.flockstep-stage/*/*/stdout; do sleep 0.02; done 2>/dev/null`;
  const words = ['run', '--output', output, '--max-attempts', '1', '--print'];
  const ended = await command([...words, '--', 'sh', '-c', script, 'sh', '{}', ':::', 'a']);
  assert.equal(ended.status, 0, ended.stderr);
  assert.equal(ended.stdout.split('\n').length, 100_001);
});

test('P-76: a command may recreate {out}, but eventually fails if it keeps removing the parent directory', async (t) => {
  const fixture = makeFixture(t, 0);
  const script = `cd /; [ $1 = out ] && rm -rf "$2" || rm -rf "\${2%/out}"; mkdir -p "$2"; echo x >"$2/f"`;
  const ended = await run(fixture, script, 'out stage', 2);
  assert.equal(ended.status, 1, ended.stderr);
  assert.equal(startsOf(fixture), 'out stage stage stage');
  const failures = reportIn(ended).failedItems.map(({ name, reason }) => `${name}: ${reason}`);
  assert.deepEqual(failures, [
    'stage: its directory in .flockstep-stage was removed while the command ran',
  ]);
  assert.equal((await exported(fixture)).namesOf('out'), 'f stderr stdout');
});

test('concurrent commands do not share the parent directory of {out}', async (t) => {
  const { path, output } = makeFixture(t, 0);
  const script = `echo $1 >"$2/../tmp"; echo $1 >>'${path}/starts'
    until [ $(wc -l <'${path}/starts') -ge 2 ]; do sleep 0.02; done
    echo $1 got $(cat "$2/../tmp") beside $(basename "$2")`;
  const ended = await command([
    ...['run', '--output', output, '--workers', '2', '--print', '--'],
    ...['sh', '-c', script, 'sh', '{}', '{out}', ':::', 'a', 'b'],
  ]);
  assert.equal(ended.status, 0, ended.stderr);
  const lines = ended.stdout.trim().split('\n').toSorted();
  assert.deepEqual(lines, ['a got a beside out', 'b got b beside out']);
  assert.ok(!fs.existsSync(join(output, '.flockstep-stage')));
});
