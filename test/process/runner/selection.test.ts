/** Tests that a second run executes only the items that its own command line selects. */
import assert from 'node:assert/strict';
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { golden } from '../../support/golden.ts';
import { reportIn } from '../cli-helpers.ts';
import { COMMAND, outcomeOf, Project } from '../second-run-helpers.ts';

const values = (...words: string[]): string[] => [...COMMAND, ':::', ...words];

test('files excluded after a stop are set aside, and run once they are included again', async (t) => {
  const project = new Project(t, { 'in/a': '1', 'in/b': '2', 'in/x.raw': '3', 'in/y.raw': '4' });
  assert.equal(await project.stop('--input in --shards 1'), 'in/a');
  const preview = await project.run('--input in --exclude *.raw --dry-run');
  assert.equal(preview.stdout, `./work.sh ${project.at('in/b')}\n`);
  assert.match(preview.stderr, /set aside: 2\b[^]*\b1 done, 1 would run/);
  golden(t, preview.stderr);
  const narrowed = await project.run('--input in --exclude *.raw --masters 2');
  assert.deepEqual(outcomeOf(narrowed), [0, 'in/b']);
  assert.match(narrowed.stderr, /all 2 items done.*\n +set aside: 2 unfinished or failed items/);
  const retired = await project.ask(['gc', '--retire', '--yes']);
  assert.equal(retired.status, 69, 'items that are set aside keep the job from being retired');
  golden(t, retired.stderr);
  assert.deepEqual(outcomeOf(await project.run('--input in')), [0, 'in/x.raw', 'in/y.raw']);
});

test('two jobs in one output directory each run their own items and keep their results', async (t) => {
  const project = new Project(t);
  const plot = ['--', 'sh', './work.sh', '{}', ':::', 'a', 'b'];
  assert.equal(await project.stop('--shards 1', values('1', '2', '3')), '1');
  const second = await project.run('--json', plot);
  assert.deepEqual(outcomeOf(second), [0, 'a', 'b']);
  const { items, earlier, setAside } = reportIn(second);
  assert.deepEqual({ items, earlier, setAside }, { items: 3, earlier: 1, setAside: 2 });
  const resumed = await project.run('', values('1', '2', '3'));
  assert.deepEqual(outcomeOf(resumed), [0, '2', '3']);
  assert.doesNotMatch(second.stderr + resumed.stderr, /has changed/);
  const rows = ['1 yes', '2 yes', '3 yes', 'a no', 'b no'];
  assert.deepEqual(await project.results('input,current', '--all'), rows);
});

test('a failed item affects the exit status only while it is selected @gate', async (t) => {
  const project = new Project(t, { 'in/a': 'good', 'in/b': 'bad', list: 'in/a\n', empty: '' });
  assert.deepEqual(outcomeOf(await project.run('--input in')), [1, 'in/a', 'in/b']);
  assert.deepEqual(outcomeOf(await project.run('--input list --retry-failed')), [0]);
  assert.deepEqual(await project.results(undefined, '--all'), ['a done yes', 'b failed no']);
  project.write({ 'in/c': 'new' });
  const back = await project.run('--input in --max-failures 1');
  assert.deepEqual(outcomeOf(back), [1, 'in/c'], 'an old failure does not count against the limit');
  assert.deepEqual(outcomeOf(await project.run('--input empty')), [0]);
  for (const command of ['why', 'status', 'leases list', 'verify', 'gc']) {
    const { status, stderr } = await project.ask([...command.split(' '), '--json']);
    assert.equal(status, 0, `${command}: ${stderr}`);
  }
  assert.deepEqual(await project.results('input', '--current'), []);
});

test("a file's result follows its current content, even after the file is reverted", async (t) => {
  const project = new Project(t, { 'more/b': 'other' });
  const ran: number[] = [];
  for (const content of ['one', 'two', 'one']) {
    project.write({ 'in/a': content });
    const leaves = [
      '--',
      'sh',
      '-c',
      './work.sh "$1" && touch "$2/$(cat "$1")"',
      'sh',
      '{}',
      '{out}',
    ];
    ran.push((await project.run('--input in', leaves)).ran.length);
    await project.ask(['results', '--export', 'tree']);
  }
  assert.deepEqual(ran, [1, 1, 0]);
  assert.deepEqual(readdirSync(project.at('tree/a')), ['one', 'stderr', 'stdout']);
  assert.equal(readFileSync(project.at('tree/a/stdout'), 'utf8'), 'one');
  await project.run('--input more');
  assert.match((await project.ask(['logs', 'a'])).stdout, /^one$/m);
  assert.deepEqual(await project.results('input,last,current', '--all'), [
    'a one no',
    'b other yes',
  ]);
});

test('rows keep their identity when columns move; edited rows and new columns are reported', async (t) => {
  const project = new Project(t, { 't.csv': 'name,rate\nA,1\nB,2\n' });
  const run = () => project.run('--table t.csv', ['--', './work.sh', '{name}{rate}']);
  await run();
  project.write({ 't.csv': 'rate,name\n5,B\n1,A\n' });
  assert.deepEqual(outcomeOf(await run()), [0, 'B5']);
  const listed = await project.ask(['results', '--csv']);
  assert.match(listed.stderr, /\b1\b.*--all/);
  golden(t, listed.stderr);
  assert.deepEqual(await project.results('name,rate'), ['A 1', 'B 5']);
  const all = await project.results('name,rate,current', '--all');
  assert.deepEqual(all, ['A 1 yes', 'B 2 no', 'B 5 yes']);
  project.write({ 't.csv': 'rate,name,note\n1,A,x\n' });
  const widened = await run();
  assert.match(widened.stderr, /columns of the table have changed \(added: note\)[^]*1 new/);
});

test('an edited script fails the run, and --rerun changed runs its items again once', async (t) => {
  const project = new Project(t);
  await project.run('', values('a', 'b'));
  project.write({ 'work.sh': `${readFileSync(project.at('work.sh'), 'utf8')}# edited\n` });
  const reported = await project.run('', values('a', 'c'));
  assert.deepEqual(outcomeOf(reported), [1, 'c']);
  assert.match(
    reported.stderr,
    /1 result is outdated: .*\.\/work\.sh has changed.*\n.*--rerun changed/,
  );
  assert.deepEqual(outcomeOf(await project.run('--rerun changed', values('a', 'c'))), [0, 'a']);
  const plain = await project.run('', values('a', 'b', 'c'));
  assert.deepEqual(outcomeOf(plain), [1], 'a run without --rerun runs no finished item');
});

test('a command line without inputs continues the last selection', async (t) => {
  const project = new Project(t, { 'in/a': '1', 'in/b': 'bad', 'in/x.raw': '3' });
  const nothing = await project.run('');
  assert.deepEqual(outcomeOf(nothing), [2]);
  golden(t, nothing.stderr);
  await project.stop('--input in --shards 1');
  await project.stop('--input in --exclude *.raw --rerun all');
  project.write({ 'in/later': '4' });
  assert.equal((await project.run('--exclude b')).status, 2);
  assert.equal((await project.run('--rerun all')).status, 2);
  const continued = await project.run('');
  assert.equal(continued.status, 1, continued.stderr);
  assert.deepEqual(await project.results(), ['a done yes', 'b failed yes']);
  assert.deepEqual(outcomeOf(await project.run('--retry-failed')), [1, 'in/b']);
});

test('a command line without inputs retries a failed item once if its script has changed', async (t) => {
  const project = new Project(t, { 'in/b': 'bad' });
  await project.run('--input in --max-attempts 1');
  appendFileSync(project.at('work.sh'), 'exit 3\n');
  assert.match((await project.run('--dry-run')).stderr, /\b1 would run/);
  assert.deepEqual(outcomeOf(await project.run('--max-attempts 1')), [1, 'in/b']);
  assert.deepEqual(outcomeOf(await project.run('--max-attempts 1')), [1]);
});

test('a run stopped while listing inputs reports "at least" counts and needs input options to resume', async (t) => {
  const lines = Array.from({ length: 100_000 }, (_, index) => `${index}\n`).join('');
  const project = new Project(t, { lines });
  const stopped = await project.run('--each-line lines --max-failures 1', ['--', 'false']);
  assert.equal(stopped.status, 75);
  assert.match(stopped.stderr, /at least \d+ left/);
  const status = await project.ask(['status']);
  assert.match(status.stdout, /at least \d+ left of at least \d+/);
  const refused = await project.run('');
  assert.deepEqual(outcomeOf(refused), [2]);
  golden(t, /^.*\[E_USAGE\]$/m.exec(refused.stderr)?.[0]);
});
