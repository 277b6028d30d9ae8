/**
 * Tests the selection when items arrive during a run, from joiners, watched files, feedback or
 * programs.
 */
import assert from 'node:assert/strict';
import { renameSync, rmSync } from 'node:fs';
import { test } from 'node:test';
import { join, type Cluster } from 'flockstep';
import { waitUntil, type Running } from '../cli-helpers.ts';
import { COMMAND, outcomeOf, Project } from '../second-run-helpers.ts';
import { inLongForm } from '../../support/long.ts';

for (const isVisible of [true, false])
  test(`a joining master ${isVisible ? 'runs' : 'sets aside'} the unfinished inputs of a master that has left`, async (t) => {
    const project = new Project(t, { 'a/1': '1', 'a/2': '2', 'a/3': '3', 'b/x': 'x' });
    const master = (input: string): Running =>
      project.start(
        ['master', '--join', '--create', '--workers', '1', '--input', input, ...COMMAND],
        { HOLD: '1' },
      );
    const first = master('a');
    await waitUntil(() => project.ran().length === 1, 'the first master to work');
    const joiner = master('b');
    await waitUntil(() => project.ran().length === 2, 'the joiner to work');
    first.child.kill('SIGTERM');
    await waitUntil(() => /stopping/.test(first.words()), 'the first master to leave');
    // Simulate a directory that exists only on the first master's host.
    if (!isVisible) renameSync(project.at('a'), project.at('hidden'));
    project.write({ go: '' });
    const { status, stderr } = await joiner.ended;
    assert.equal(status, 0, stderr);
    await first.ended;
    assert.ok(project.ran().includes('b/x'));
    assert.equal(project.ran().length === 4, isVisible);
    assert.deepEqual(await project.results('input', '--failed'), []);
    assert.equal(/set aside: [12] /.test(stderr), !isVisible, stderr);
  });

test('--watch selects the current files and contents, not those from earlier runs', async (t) => {
  const project = new Project(t, { 'in/a': 'one', 'in/x.raw': 'bad' });
  const watch = '--input in --watch --watch-idle 2.5';
  assert.equal((await project.run(watch)).status, 1);
  project.write({ 'in/a': 'two' });
  const { status, ran } = await project.run(`${watch} --exclude *.raw --retry-failed`);
  assert.deepEqual([status, ran.length], [0, 1]);
  assert.deepEqual(await project.results('last,current', '--all'), ['bad no', 'one no', 'two yes']);
});

/**
 * Writes a child that is the input with an `x` appended, up to four characters. If STOP is set,
 * fails on inputs of that length.
 */
const GROW = `text=$(cat "$1"); [ -n "$STOP" -a \${#text} = 4 ] && exit 1
echo "$text" >>ran; [ \${#text} = 4 ] || printf %sx "$text" >"$2/next"`;

for (const results of ['table', ...inLongForm('files')])
  test(`selecting an input also selects the --feedback items derived from it, even through finished items (--results ${results})`, async (t) => {
    const project = new Project(t, { 'in/a': 'a', 'in/b': 'b', 'grow.sh': GROW });
    const options = `--input in --feedback --results ${results}`;
    const grow = ['--', 'sh', 'grow.sh', '{}', '{out}'];
    const words = ['run', '--max-attempts', '1', ...options.split(' '), ...grow];
    assert.equal((await project.ask(words, { STOP: '1' })).status, 1);
    const narrowed = `${options} --exclude b --retry-failed`;
    const preview = await project.run(`${narrowed} --dry-run`, grow);
    assert.match(preview.stderr, /4 items: 3 done, 1 would run/);
    assert.deepEqual(outcomeOf(await project.run(narrowed, grow)), [0, 'axxx']);
    assert.equal((await project.results('item', '--current')).length, 4);
    assert.deepEqual(outcomeOf(await project.run(options, grow)), [1], 'the other failure is back');
    rmSync(project.at('flockstep-out/results'), { recursive: true });
    const blind = await project.run(`${options} --retry-failed`, grow);
    assert.deepEqual(outcomeOf(blind), [1, 'bxxx'], 'deleted results lose no open item');
    assert.match(blind.stderr, /results are lost.*E_OUTDATED/);
    assert.match(blind.stderr, /the result of item .+ is missing, so/);
  });

test('an agent receives only items published by programs or named by its own input options', async (t) => {
  const project = new Project(t, { 'in/kept': '1', 'in/removed': '2' });
  const output = project.at('flockstep-out');
  const member = async (): Promise<Cluster> => {
    const places = { dir: `${output}/.flockstep`, output, input: project.at('in') };
    const cluster = await join({ ...places, create: true, size: 1, rank: 0 });
    t.after(() => cluster.stop('now').catch(() => {}));
    return cluster;
  };
  const first = await member();
  await first.publish({ name: 'published', content: '3' });
  await first.stop('now');
  assert.deepEqual(outcomeOf(await project.run('', [...COMMAND, ':::', 'own'])), [0, 'own']);
  rmSync(project.at('in/removed'));
  const names: (string | null)[] = [];
  for await (const item of await member()) {
    names.push(item.name);
    await item.complete();
  }
  assert.deepEqual(new Set(names), new Set(['kept', 'published']));
});
