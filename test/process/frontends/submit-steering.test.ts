/**
 * Tests that the queued batch jobs are updated to match the user's commands after `submit`. Uses a
 * fake Slurm.
 */
import assert from 'node:assert/strict';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { waitForJob } from '../../../src/library/api/status/wait.ts';
import { inLongForm } from '../../support/long.ts';
import { withRequestFault } from '../steering-helpers.ts';
import { setUp, type SubmitFixture } from '../submit-fixture.ts';

const WORK = `sh -c 'echo {} $WORD >>ran'`;
const lineOf = (options: string, values = 'a'): string =>
  `flockstep submit ${options} -- ${WORK} ::: ${values}`;

const queued = ({ lines }: SubmitFixture): string[] =>
  lines('queue').map((line) => line.split('|')[0] ?? '');

/** Wraps a fake Slurm program in a script that runs `lines` first. */
const wrap = ({ root, run }: SubmitFixture, program: string, lines: string): void => {
  run(`mv bin/${program} bin/${program}.real`);
  const text = `#!/bin/bash\n${lines}\nexec ${program}.real "$@"\n`;
  writeFileSync(join(root, 'bin', program), text, { mode: 0o755 });
};

test('submit warns about a batch job left from a deleted output directory, and that batch job runs nothing', async (context) => {
  const fixture = setUp(context);
  const { run, call, lines } = fixture;
  wrap(fixture, 'sbatch', 'echo "$(($(wc -l <submitted) + 1)) ${2#*=}" >>names');
  wrap(fixture, 'squeue', '[[ $* != *%j* ]] || exec cat names');
  await call(lineOf('--output other'));
  await call(lineOf(''), 0, { WORD: 'old' });
  run('cp flockstep-out/.flockstep/submissions/1/script.sh old; rm -r flockstep-out');
  const { stderr } = await call(lineOf('', 'b'));
  assert.match(
    stderr,
    /warning: the queue still has 1 batch job from an earlier submission .*\(2\)/,
  );
  assert.match(
    run('SLURM_JOB_ID=2 bash old 1-1').stderr,
    /exiting without running anything, .* no record of its submission/,
  );
  assert.deepEqual(lines('ran'), []);
  run('begin 3');
  await call('flockstep wait');
  assert.deepEqual(lines('ran'), ['b']);
});

test('a master whose directory is replaced while it runs leaves the new submission alone', async (context) => {
  const { run, call, lines } = setUp(context);
  await call(`flockstep submit -- sh -c 'touch up; until [ -e go ]; do sleep 0.1; done' ::: old`);
  // The fake squeue does not filter by job name, so empty the queue to hide the new batch job from
  // the old master.
  run(`begin 1 & until [ -e up ]; do sleep 0.1; done
    rm -r flockstep-out; ${lineOf('')}; : >queue; touch go; wait`);
  assert.deepEqual(lines('queue'), [], 'it is not requeued');
  run('begin 2');
  await call('flockstep wait');
  assert.deepEqual([lines('ran'), lines('submitted').length], [['a'], 2]);
});

for (const signal of ['SIGTERM', ...inLongForm('SIGUSR2')])
  test(`${signal} during master startup replaces the batch job without ending the submission`, async (context) => {
    const fixture = setUp(context);
    const { root, run, call, lines } = fixture;
    writeFileSync(
      join(root, 'early.cjs'),
      `process.on('newListener', function send(name) {
        if (name !== '${signal}') return;
        process.off('newListener', send);
        process.nextTick(() => process.kill(process.pid, name));
      });`,
    );
    await call(lineOf('--nodes 2'));
    assert.match(run('NODE_OPTIONS="-r ./early.cjs" begin 1', 75).stderr, /before work began/);
    assert.deepEqual(queued(fixture), ['2', '1']);
    run('begin 1');
    await call('flockstep wait');
    assert.deepEqual(lines('ran'), ['a']);
  });

test("add on a finished submission requests only the nodes it needs, using submit's original environment", async (context) => {
  const fixture = setUp(context);
  const { root, run, call, lines } = fixture;
  wrap(fixture, 'sbatch', 'echo "$WORD" >>words');
  await call(lineOf('--nodes 3 --retry-failed'), 0, { WORD: 'first' });
  run('begin 1');
  const environment = join(root, 'flockstep-out/.flockstep/submissions/1/environment');
  assert.equal(statSync(environment).mode & 0o777, 0o600);
  await call('flockstep add ::: a');
  await call('flockstep resume');
  assert.deepEqual(queued(fixture), [], 'nothing is left to run');
  const added = await call('flockstep add ::: b c', 0, { WORD: 'later' });
  assert.match(added.stdout, /2 batch jobs submitted/);
  assert.deepEqual(lines('words'), Array(5).fill('first'));
  run('flockstep wait & begin-listed 5; wait $!');
  assert.deepEqual([lines('ran').toSorted(), queued(fixture)], [['a', 'b', 'c'], []]);
});

test('wait exits with 75 while added items have no node, and resume requests one @gate', async (context) => {
  const fixture = setUp(context);
  const { run, call, lines } = fixture;
  await call(lineOf(''));
  run('begin 1');
  run(`${withRequestFault('dies-after-link')} flockstep add ::: b; [ $? = 137 ]`);
  assert.match((await call('flockstep wait', 75)).stderr, /`flockstep resume` to request new/);
  wrap(fixture, 'sbatch', '[ ! -e full ] || { echo "sbatch: error: full" >&2; exit 1; }');
  run('touch full');
  assert.match((await call('flockstep resume', 1)).stdout, /could not submit all batch jobs/);
  run('rm full');
  await call('flockstep resume');
  run('begin 2');
  await call('flockstep wait');
  assert.deepEqual(lines('ran'), ['a', 'b']);
});

test('add requests no nodes after a stop or after a run with a different command', async (context) => {
  const fixture = setUp(context);
  const { run, call } = fixture;
  await call(lineOf(''));
  await call('flockstep stop');
  await call(lineOf('--output b'));
  run('begin 2');
  await call('flockstep run --output b -- echo ::: a', 1);
  await call('flockstep add b ::: x');
  await call('flockstep run -- echo ::: a');
  await call('flockstep add ::: x');
  assert.deepEqual(queued(fixture), []);
});

test('pause releases all nodes without using up --max-replacements, and resume requests them again', async (context) => {
  const fixture = setUp(context);
  const { run, call, lines } = fixture;
  const work = `sh -c 'echo {} >>ran; [ {} != a ] || flockstep pause'`;
  await call(
    `flockstep submit --nodes 2 --workers 1 --leave-idle 1 --max-replacements 0 -- ${work} ::: a b`,
  );
  // `begin` removes the running batch job from the fake queue.
  run(`begin 1 & until [ -s ran ]; do sleep 0.05; done; wait $!`);
  assert.deepEqual([queued(fixture), lines('submitted').length], [[], 2]);
  assert.match(
    (await call('flockstep status')).stdout,
    /`flockstep resume` to submit new batch jobs/,
  );
  assert.doesNotMatch(
    run('flockstep why; :').stdout,
    /the same\s(line|command)|Repeat\sthe\ssubmit/,
  );
  // `waitForJob` calls `onStatus` only after determining that the job has not ended.
  const shown = new AbortController();
  const waiter = { onStatus: () => shown.abort(), signal: shown.signal };
  await assert.rejects(waitForJob(join(fixture.root, 'flockstep-out/.flockstep'), waiter), {
    name: 'AbortError',
  });
  assert.match((await call('flockstep resume')).stdout, /2 batch jobs submitted/);
  await call('flockstep resume');
  run('begin 3');
  await call('flockstep wait');
  assert.deepEqual([lines('ran'), lines('submitted').length], [['a', 'b'], 4]);
});

test('resubmitting with new options replaces pending batch jobs, and a lower --nodes cancels the surplus', async (context) => {
  const fixture = setUp(context);
  const { run, call, lines } = fixture;
  wrap(fixture, 'sbatch', 'echo "$*" >>arguments');
  await call(lineOf('--nodes 3 --partition down'));
  run(`sed -i '/^3|/s/PENDING/RUNNING/' queue`);
  const { stderr } = await call(lineOf('--nodes 3 --partition up --time 2h'));
  assert.match(
    stderr,
    /the new options apply only to future batch jobs, not to those already running/,
  );
  assert.deepEqual(queued(fixture), ['3', '5', '6']);
  for (const words of lines('arguments').slice(3)) assert.match(words, /--time=120 --partition=up/);
  await call(lineOf('--nodes 1 --partition up --time 2h'));
  assert.deepEqual(queued(fixture), ['3']);
  assert.match(run('begin 1').stderr, /no longer needed; exiting/);
  assert.deepEqual(lines('ran'), []);
});

test('a departing master retries its requeue request until the Slurm controller responds', async (context) => {
  const fixture = setUp(context);
  const { run, call, lines } = fixture;
  wrap(
    fixture,
    'scontrol',
    `[ $1 != requeue ] || { echo >>tries; [ $(wc -l <tries) -gt 2 ]; } ||
      { echo 'Unable to contact slurm controller (connect failure)' >&2; exit 1; }`,
  );
  const work = `sh -c '[ -e tries ] || warn-master'`;
  await call(`flockstep submit --workers 1 -- ${work} ::: a b c`);
  assert.match(run('echo $$ >pid; exec begin 1', 75).stderr, /trying again/);
  assert.deepEqual([lines('tries').length, queued(fixture)], [3, ['1']]);
  run('begin 1');
  await call('flockstep wait');
});

test('after sbatch times out, a batch job is resubmitted only if it did not reach the queue', async (context) => {
  const fixture = setUp(context);
  const { call } = fixture;
  const timedOut = `{ echo 'sbatch: error: Batch job submission failed: Socket timed out on send/recv operation' >&2; exit 1; }`;
  wrap(
    fixture,
    'sbatch',
    `echo >>tries; case $(wc -l <tries) in 1) sbatch.real "$@" >/dev/null; ${timedOut} ;; 2) ${timedOut} ;; esac`,
  );
  const { stdout } = await call(lineOf('--nodes 2 --json'));
  assert.deepEqual((JSON.parse(stdout) as { submitted: string[] }).submitted, ['1', '2']);
  assert.deepEqual(queued(fixture), ['1', '2']);
  await call('flockstep stop');
  assert.deepEqual(queued(fixture), []);
});

test('a single empty squeue response neither ends wait nor causes duplicate batch jobs', async (context) => {
  const fixture = setUp(context);
  const { run, call } = fixture;
  wrap(fixture, 'squeue', '[ ! -e empty ] || exec rm empty');
  await call(lineOf('--nodes 2'));
  run('touch empty');
  await call(lineOf('--nodes 2'));
  assert.deepEqual(queued(fixture), ['1', '2']);
  run(
    'touch empty; flockstep wait & while [ -e empty ] && kill -0 $!; do sleep 0.2; done; begin-listed 1; wait $!',
  );
});

test('options that sbatch rejects leave the queue unchanged, and flockstep why reports the rejection', async (context) => {
  const fixture = setUp(context);
  const { call } = fixture;
  wrap(
    fixture,
    'sbatch',
    `[[ $* != *typo* ]] || { echo 'sbatch: error: invalid partition' >&2; exit 1; }`,
  );
  await call(lineOf('--nodes 2'));
  const { stderr } = await call(lineOf('--nodes 2 --partition typo'), 69);
  assert.match(stderr, /invalid partition\), so the job keeps its previous batch options/);
  assert.deepEqual(queued(fixture), ['1', '2']);
  await call('flockstep pause');
  await call('flockstep resume');
  assert.deepEqual(queued(fixture), ['3', '4']);
  await call(lineOf('--output other --partition typo'), 69);
  assert.match(
    (await call('flockstep why other', 1)).stdout,
    /did not start on any node: .*invalid partition/,
  );
  assert.match(
    (await call('flockstep add other ::: b', 75)).stderr,
    /Submit the job again, then repeat this command/,
  );
});

test('submitting the next batch job is retried after a failed connection to the Slurm controller', async (context) => {
  const fixture = setUp(context);
  const { run, call } = fixture;
  const work = `sh -c 'touch down; warn-master'`;
  wrap(
    fixture,
    'scontrol',
    `[ $1 != requeue ] || { echo 'Requested operation is presently disabled' >&2; exit 1; }`,
  );
  wrap(
    fixture,
    'sbatch',
    `[ ! -e down ] || { rm down; echo 'sbatch: error: Unable to contact slurm controller (connect failure)' >&2; exit 1; }`,
  );
  await call(`flockstep submit --workers 1 -- ${work} ::: a b c`);
  run('echo $$ >pid; exec begin 1', 75);
  assert.deepEqual(queued(fixture), ['2']);
});

test("add requests no nodes for an active submission after flockstep run has changed the job's command", async (context) => {
  const fixture = setUp(context);
  const { run, call } = fixture;
  await call(lineOf(''));
  run(': >queue');
  await call('flockstep run -- echo ::: a');
  await call('flockstep add ::: x');
  assert.deepEqual(queued(fixture), []);
});

test('resume requests all the nodes of a submission made while the job was paused', async (context) => {
  const fixture = setUp(context);
  const { call } = fixture;
  await call(`flockstep run -- ${WORK} ::: a`);
  await call('flockstep pause');
  assert.match((await call(lineOf('--nodes 3', 'a b c d'))).stderr, /the job is paused/);
  assert.deepEqual(queued(fixture), []);
  await call('flockstep resume');
  assert.equal(queued(fixture).length, 3);
});

test('submitting a different command line for an unstarted job warns that earlier add and cancel requests are dropped', async (context) => {
  const { call } = setUp(context);
  await call(lineOf(''));
  await call('flockstep add ::: x');
  await call('flockstep stop');
  const { stderr } = await call(lineOf('', 'b'));
  assert.match(stderr, /`add` and `cancel` requests made for that one no longer apply/);
});

test('a paused job rejects a submit with a different command, and resume requests no nodes after the output directory is renamed', async (context) => {
  const fixture = setUp(context);
  const { run, call } = fixture;
  await call(lineOf(''));
  await call('flockstep pause');
  assert.match(
    (await call('flockstep submit -- echo ::: a', 69)).stderr,
    /a paused job from a submission with different/,
  );
  run('mv flockstep-out kept');
  await call('flockstep resume kept');
  assert.deepEqual(queued(fixture), []);
});

test("resume submits nothing while submit's working directory is missing, and succeeds once it is restored", async (context) => {
  const fixture = setUp(context);
  const { root, run, call } = fixture;
  // The fake Slurm keeps its queue in the current directory.
  for (const program of ['sbatch', 'squeue']) wrap(fixture, program, `cd '${root}'`);
  run('mkdir work && cd work && flockstep submit --output ../out -- echo ::: a');
  await call('flockstep pause out');
  run('mv work moved');
  const { stdout } = await call('flockstep resume out', 1);
  assert.match(stdout, /working directory \S+\/work is missing or inaccessible \(ENOENT\)/);
  assert.deepEqual(queued(fixture), []);
  run('mv moved work');
  await call('flockstep resume out');
  assert.equal(queued(fixture).length, 1);
});

test('a submission restarted by add grows to --nodes as items accumulate, and gc keeps its script', async (context) => {
  const fixture = setUp(context);
  const { run, call, lines } = fixture;
  const work = `sh -c '[ {} != a ] || exit 0; touch up
    for i in $(seq 900); do [ $(wc -l <submitted) = 4 ] && exit; sleep 0.2; done'`;
  await call(`flockstep submit --nodes 2 --workers 1 --leave-idle 1 -- ${work} ::: a`);
  run('begin 1');
  await call('flockstep add ::: b');
  assert.doesNotMatch((await call('flockstep gc --retire --unfinished')).stdout, /submission/);
  // Start the batch job without `begin`, so that it stays in the fake queue. Otherwise `add` would
  // request another node itself.
  run(`script=$(sed -n 3p submitted); SLURM_JOB_ID=3 bash $script &
    until [ -e up ]; do sleep 0.2; done; flockstep add ::: c d; wait $!`);
  assert.equal(lines('submitted').length, 4);
});

test('if a job is deleted and resubmitted while the master of a cancelled batch job waits for scontrol, the new batch job still runs', async (context) => {
  const fixture = setUp(context);
  const { run, call, lines } = fixture;
  const again = `rm -r flockstep-out; ${lineOf('')} 2>/dev/null`;
  // `submit` also calls scontrol, but with --all. The wrapper ignores those calls.
  wrap(
    fixture,
    'scontrol',
    `[ "$1" != --all ] || exit; ${again}; echo 'JobId=1 JobState=CANCELLED Reason=None'; exit`,
  );
  await call(`flockstep submit --workers 1 -- sh -c 'warn-master' ::: x y z`);
  run('echo $$ >pid; exec begin 1', 75);
  run('begin 2');
  assert.deepEqual(lines('ran'), ['a']);
});

test('when two submissions race, the batch jobs of the earlier one run nothing', async (context) => {
  const { run, call, lines } = setUp(context);
  await call(lineOf(''));
  run('mkdir flockstep-out/.flockstep/submissions/2');
  assert.match(run('begin 1').stderr, /not needed/);
  assert.deepEqual(lines('ran'), []);
});

test('resubmitting with empty standard input is rejected and keeps the waiting items', async (context) => {
  const { run, call } = setUp(context);
  const line = 'flockstep submit --each-line - -- echo {}';
  run(`echo a | ${line}; : >queue`);
  assert.match(run(line, 69).stderr, /standard input is empty.*flockstep resume/);
  await call('flockstep resume');
  run('begin 2');
  assert.match((await call('flockstep results')).stdout, /^a\tdone/m);
});

test('submit --only reruns the named item and does not run a newly added item', async (context) => {
  const { run, call, lines } = setUp(context);
  await call(lineOf('', 'a b'));
  run('begin 1; rm ran');
  await call(lineOf('--rerun all --only b', 'a b c'));
  run('begin 2');
  await call('flockstep wait');
  assert.deepEqual(lines('ran'), ['b']);
});
