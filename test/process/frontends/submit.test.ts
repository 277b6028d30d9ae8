/**
 * Tests `submit` and `wait` against a fake Slurm, whose queue is a file and whose jobs are started
 * by the test. scenarios-slurm.test.ts and slurm-events.test.ts use a real Slurm.
 */
import assert from 'node:assert/strict';
import { existsSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { openHost, runMaster } from 'flockstep';
import { COMMANDS } from '../../../src/library/options/table.ts';
import type { Status } from '../../../src/base/records/generated/status.ts';
import { golden, maskRun } from '../../support/golden.ts';
import { withRequestFault } from '../steering-helpers.ts';
import { setUp } from '../submit-fixture.ts';
import { missingPrograms, repository } from '../targets/support.ts';

const masked = (text: string): string => maskRun(text).replaceAll(/-[0-9a-f]{8}\b/g, '-<id>');

test("submit accepts run's flags except --masters and --touch, and an invalid command line creates nothing", async (context) => {
  const flagsOf = (name: string) => COMMANDS.find((command) => command.name === name)?.flags ?? [];
  assert.deepEqual(
    flagsOf('run').filter((flag) => !flagsOf('submit').includes(flag)),
    ['masters', 'touch'],
  );
  const { root, run, call, lines } = setUp(context);
  golden(context, (await call('flockstep submit --input in -- ./absent', 2)).stderr);
  for (const wrong of [
    '--table - --cpus-per-item {cores} -- echo {a} <<<a',
    '--input <(ls) --input - -- cat',
    '--table - -- cat {Size} <<<size',
  ])
    golden(context, run(`flockstep submit ${wrong}`, 2).stderr);
  const { stdout } = await call(
    'flockstep submit --dry-run --input in --engine command -- cp {} {out}',
    0,
    { FLOCKSTEP_TIMEOUT: '9' },
  );
  assert.match(stdout, /^#!\/bin\/bash\n/);
  for (const option of ['--timeout=9', '--engine=command', '--leave-idle=30'])
    assert.ok(stdout.includes(` ${option} `), option);
  assert.deepEqual([lines('submitted'), existsSync(join(root, 'flockstep-out'))], [[], false]);
});

test('repeating submit requests only the missing nodes, and wait returns when the job finishes', async (context) => {
  const { root, run, call, lines } = setUp(context);
  const line = `printf 'x\\ny\\n' | flockstep submit --nodes 3 --each-line - -- sh -c 'echo {} >>ran'`;
  golden(context, masked(run(`export LIMIT=2; ${line}`).stderr));
  assert.equal(lines('queue').length, 2);
  golden(context, masked(run(line).stderr));
  golden(context, run(line.replace('y', 'z'), 69).stderr);
  assert.equal(lines('queue').length, 3);
  const asked = lines('asked').length;
  // Commands reuse the cached queue listing only while it is recent. Keep touching it so that it
  // cannot expire on a slow machine.
  const answer = join(root, 'flockstep-out/.flockstep/submissions/1/queue.json');
  const renewal = setInterval(() => {
    if (existsSync(answer)) utimesSync(answer, new Date(), new Date());
  }, 500).unref();
  for (const command of ['status', 'why']) {
    const { stdout } = await call(`flockstep ${command}`);
    assert.match(stdout, /\b0 running, 3 queued\b/);
    // Cut off the measured time, because its number of digits affects line wrapping.
    golden(context, maskRun(stdout.replace(/; file system read[^]*/, '')));
  }
  assert.match(
    (await call('flockstep findings')).stderr,
    /^flockstep: no master has started yet\n$/,
  );
  clearInterval(renewal);
  assert.ok(lines('asked').length <= asked + 1, 'readers share an answer');
  run('cp -r flockstep-out copy');
  await call('flockstep stop --output copy');
  assert.equal(lines('queue').length, 3, 'the batch jobs do not belong to a copy');
  const { stdout } = run('flockstep wait --json & begin-listed 2; wait $!');
  assert.equal((JSON.parse(stdout) as Status).items.done, 2);
  assert.deepEqual([lines('ran').toSorted(), lines('queue')], [['x', 'y'], []]);
  golden(context, run(line).stderr);
  assert.equal(lines('submitted').length, 3);
});

test('submit rejects a different command, options or inputs while the job is queued', async (context) => {
  const { run, call, lines } = setUp(context);
  await call(`flockstep submit --input in -- sh -c 'echo first >>ran' {}`);
  for (const changed of [
    `--input in -- sh -c 'echo second >>ran' {}`,
    `--input in -- bash -c 'echo first >>ran' {}`,
    `--input in --timeout 9 -- sh -c 'echo first >>ran' {}`,
    `--input in --exclude a -- sh -c 'echo first >>ran' {}`,
  ]) {
    assert.match((await call(`flockstep submit --nodes 2 ${changed}`, 69)).stderr, /E_IN_USE/);
    assert.equal(lines('submitted').length, 1, changed);
  }
  run('begin 1');
  assert.deepEqual(lines('ran'), ['first', 'first']);
});

test('a submitted hybrid campaign that reaches --plateau exits with 75, and the same submit resumes it', async (context) => {
  const { run, call, lines } = setUp(context);
  const executor = `sh -c 'printf child >"$2/c"' sh {} {out}`;
  const line = `flockstep submit --input in --engine command --afl-sync sync --plateau 2 -- ${executor}`;
  // A slow machine reaches the plateau with items left, and needs further allocations for them.
  let allocations = 0;
  let summary: string;
  do {
    await call(line);
    run(`begin ${++allocations}`, 75);
    summary = (await call('flockstep wait', 75)).stderr;
  } while (!summary.includes(' 0 left') && allocations < 10);
  assert.match(summary, / 0 left[^]*kept +1 child[^]*--plateau/);
  await call(line);
  assert.equal(lines('submitted').length, allocations + 1);
});

test('all allocations of a submission form one run, so --retry-failed retries each item only once', async (context) => {
  const { run, call, lines } = setUp(context);
  // The first attempt on b makes its master leave.
  const script = 'echo {/} >>ran; [ {/} = b ] && [ -e again ] && rm again && warn-master; false';
  const job = `--input in --workers 1 --max-attempts 1 -- sh -c '${script}'`;
  run('echo >in/c');
  await call(`flockstep run ${job}`, 1);
  await call('flockstep wait', 1);
  run(': >ran; touch again');
  await call(`flockstep submit --retry-failed ${job}`);
  run('echo $$ >pid; exec begin 1', 75);
  assert.deepEqual(lines('ran'), ['a', 'b']);
  run('begin 1', 1);
  run('begin 1');
  assert.deepEqual(
    lines('ran').filter((name) => name !== 'b'),
    ['a', 'c'],
  );
});

test("--max-time covers all allocations together, and each allocation's own time limit still applies @gate", async (context) => {
  const { root, run, call, lines } = setUp(context);
  const script = '[ ! -e warned ] || exec sleep 600; touch warned; warn-master';
  await call(
    `flockstep submit --nodes 2 --workers 1 --max-time 1h --input in -- sh -c '${script}' {}`,
  );
  // --max-time counts from the first view. Create that view now, because the next master has only
  // seconds left and may never create one.
  run('echo $$ >pid; exec begin 1', 75);
  const squeue = '#!/bin/sh\ncase $* in *%L) echo 1 RUNNING 0:04;; *) cat queue;; esac\n';
  writeFileSync(join(root, 'bin/squeue'), squeue);
  assert.match(
    run('SLURMD_NODENAME=n0 begin 1', 75).stderr,
    /Slurm job is about to reach its time limit/,
  );
  assert.equal(lines('queue').length, 2, 'it is replaced');
  run('touch -d "-2 hours" flockstep-out/.flockstep/submissions/1/views/*; begin 1', 75);
  assert.deepEqual(lines('queue'), []);
  assert.match((await call('flockstep wait', 75)).stderr, /--max-time/);
  await call('flockstep gc --retire --unfinished --yes');
  assert.equal(run('ls flockstep-out/.flockstep/submissions').stdout, '1.retired\n');
  await call('flockstep submit --nodes 1 --input in -- true {}');
  assert.equal(run('ls flockstep-out/.flockstep/submissions').stdout, '1.retired\n2\n');
});

test(
  'the next allocation resumes the fuzzers of a hybrid campaign',
  { skip: missingPrograms({ 'afl-clang-fast': 'afl++', clang: 'clang' }) },
  async (context) => {
    const { root, run, call, lines } = setUp(context);
    // This afl-fuzz stub ends the allocation when started as a new instance, and stops the campaign
    // when resumed.
    const fuzzer = `#!/bin/sh
      cd "$4/../.." || exit
      echo "$5 $6" >>ran; mkdir -p "$4/$6/queue"; echo x >"$4/$6/queue/id:000000"
      if [ "$2" = - ]; then flockstep stop >/dev/null 2>&1 & else kill $PPID; fi
      exec sleep 80`;
    writeFileSync(join(root, 'bin/afl-fuzz'), fuzzer, { mode: 0o755 });
    run(`echo seed >in/a; afl-clang-fast -o target '${repository}/docs/examples/hybrid/target.c'`);
    await call('flockstep submit --input in --coverage ./target --fuzzers 1 -- true {}');
    run('begin 1', 75);
    assert.equal(lines('queue').length, 1, 'it is replaced, although no item is left');
    run('begin 1', 75);
    const [first = ''] = lines('ran');
    assert.match(first, /^-M fuzzer-/);
    assert.deepEqual([lines('ran'), lines('queue')], [[first, first], []]);
  },
);

test('wait fails with E_BATCH when the batch jobs disappear from the queue without having run', async (context) => {
  const { run, call } = setUp(context);
  await call('flockstep submit --input in -- cat');
  run(': >queue');
  assert.match((await call('flockstep wait', 69)).stderr, /no allocation is left.*E_BATCH/);
});

test('flockstep why reports a batch job killed for exceeding its memory and suggests --memory-per-item', async (context) => {
  const { root, run, call } = setUp(context);
  await call('flockstep submit --input in --output 100%j -- cat');
  run(': >queue; rm -f 100%j/.flockstep/submissions/1/queue.json');
  for (const message of [
    'StepId=1.batch exceeded memory limit (217452544 > 209715200), being killed',
    'Exceeded job memory limit',
    'Detected 1 oom_kill event in StepId=1.batch. Some of the step tasks have been OOM Killed.',
    'Detected 2 oom-kill event(s) in StepId=1.batch.',
  ]) {
    const log = `${'progress\n'.repeat(999)}slurmstepd: error: ${message}\n`;
    writeFileSync(join(root, '100%j/allocations/1.log'), log);
    const why = (await call('flockstep why 100%j', 1)).stdout.replaceAll(/\s+/g, ' ');
    assert.match(why, /batch job 1 exceeded its memory limit.*--memory-per-item/);
    assert.doesNotMatch(why, /same\s(line|command)|Repeat\sthe\ssubmit/);
  }
});

test('when the work is done, the batch job of a dead node is cancelled too @gate', async (context) => {
  const { run, call, lines } = setUp(context);
  await call('flockstep submit --nodes 2 --input in -- cat');
  run('sed -i s/PENDING/RUNNING/ queue; begin 1');
  assert.deepEqual(lines('queue'), []);
});

/** Prefix `begin` with this to make every file system appear to be Lustre with local locks. */
const LOCALFLOCK = `NODE_OPTIONS=--import=${join(import.meta.dirname, '../targets/localflock.js')}`;

test('a node with host-local locks is rejected and reported, and the other nodes run the job', async (context) => {
  const { run, call, lines } = setUp(context);
  const refusal = /[Hh]ost \S+ cannot start a multi-node job[^]*\(localflock\)/;
  await call(`flockstep submit --nodes 2 --input in -- sh -c 'echo {/} >>ran'`);
  assert.match(run(`${LOCALFLOCK} begin 1`, 65).stderr, refusal);
  assert.deepEqual([lines('ran'), lines('queue').length], [[], 1]);
  for (const command of ['status', 'why'])
    assert.match((await call(`flockstep ${command}`)).stdout, refusal);
  const untilWarned = 'until grep -q warning waited; do sleep 0.1; done';
  run(`flockstep wait 2>waited & ${untilWarned}; begin-listed 2; wait $!`);
  assert.match(lines('waited').join(), refusal);
  assert.deepEqual(lines('ran').toSorted(), ['a', 'b']);
});

test('a multi-node job exits with 65 if all nodes have local locks, but works on one node or with --lock names', async (context) => {
  const { run, call } = setUp(context);
  await call('flockstep submit --nodes 2 --input in -- cat');
  run(`${LOCALFLOCK} begin 1`, 65);
  run(`${LOCALFLOCK} begin 2`, 65);
  assert.match((await call('flockstep wait', 65)).stderr, /--lock names.*localflock/);
  await call('flockstep submit --input in -- cat');
  run(`${LOCALFLOCK} begin 3`);
  await call('flockstep submit --nodes 2 --lock names --input in --output other -- cat');
  run(`${LOCALFLOCK} begin 4`);
});

test('a master that is not allowed to start a new run exits without writing a view', async (context) => {
  const { root, run } = setUp(context);
  const options = { command: ['true'], join: { anyRun: true } };
  const ports = await openHost(
    { output: join(root, 'out'), input: join(root, 'in'), create: true },
    options,
  );
  const { error } = await runMaster(options, ports, { mayFound: () => false });
  assert.deepEqual([error?.code, run('ls out/.flockstep/views').stdout], ['E_INTERRUPTED', '']);
});

test('a queued job accepts pause and add before any master starts, and stop cancels its batch jobs', async (context) => {
  const { run, call, lines } = setUp(context);
  await call(`flockstep submit --nodes 2 --input in --workers 1 -- sh -c 'echo {/} >>ran'`);
  run('mkdir more; echo >more/c');
  const added = await call('flockstep add --input more');
  const paused = await call('flockstep pause');
  golden(context, added.stdout + paused.stdout);
  assert.match((await call('flockstep status')).stdout, /waiting for allocations; paused until/);
  run('begin 1');
  await call('flockstep stop');
  assert.deepEqual([lines('ran'), lines('queue'), lines('submitted').length], [[], [], 2]);
  await call(`flockstep submit --input in --workers 1 -- sh -c 'echo {/} >>ran'`);
  run('begin 3');
  assert.deepEqual(lines('ran').toSorted(), ['a', 'b', 'c']);
});

test('add rejects a row with an invalid timeout value for a queued job', async (context) => {
  const { run, call } = setUp(context);
  run(`printf 'name,limit\\na,1h\\n' >rows`);
  await call(`flockstep submit --table rows --timeout {limit} -- echo '--cpus-per-item={name}'`);
  run(`printf 'name,limit\\nb,soon\\n' >bad; printf 'name,limit\\nb,2h\\n' >good`);
  assert.match(
    (await call('flockstep add --table bad', 2)).stderr,
    /\{limit\}: "soon" .*\[E_USAGE\]\n$/,
  );
  assert.match((await call('flockstep add --table good')).stdout, /1 item added/);
});

test('an item that fits no host neither keeps an idle node allocated nor causes a new one to be requested', async (context) => {
  const { run, call, lines } = setUp(context);
  const script = 'echo >>ran; for i in $(seq 900); do [ -e left ] && exit; sleep 0.2; done; false';
  run(`printf 'name,cpus\\nlong,1\\nhuge,4000\\n' >runs.csv`);
  await call(`flockstep submit --nodes 2 --leave-idle 1 --output out --max-attempts 1 \
      --table runs.csv --cpus-per-item {cpus} -- sh -c '${script}'`);
  // The idle master gives up its node. If root wrongly requested a replacement, it would do so
  // within four times --leave-idle, so 5 seconds is long enough to wait.
  run(`begin 1 & until [ -s ran ]; do sleep 0.2; done
    begin 2; idle=$?; sleep 5; touch left; wait; exit $idle`);
  assert.equal(lines('submitted').length, 2);
  golden(context, (await call('flockstep wait out', 1)).stderr);
});

test('a batch job combines each input file with the values that were read at submit time', async (context) => {
  const { run, call, lines } = setUp(context);
  run(`mkdir two; touch two/a two/b; printf 'seed\\n1\\n2\\n' >seeds`);
  await call(`flockstep submit --input two --header : -- sh -c 'echo {/}{seed} >>ran' :::: seeds`);
  await call('flockstep add --header : ::: seed 3', 2);
  run('echo 4 >>seeds; begin 1');
  assert.deepEqual(lines('ran').toSorted(), ['a1', 'a2', 'b1', 'b2']);
});

test('items added to a queued job still run after it is stopped and resubmitted', async (context) => {
  const { run, call, lines } = setUp(context);
  const line = `flockstep submit -- sh -c 'echo {} >>ran' ::: a`;
  await call(line);
  await call('flockstep add ::: x');
  await call('flockstep stop');
  await call(line);
  run('begin 2');
  assert.deepEqual(lines('ran').toSorted(), ['a', 'x']);
});

test('submit starts a new submission after a stop command was killed just after storing its request', async (context) => {
  const { run, call, lines } = setUp(context);
  const line = `flockstep submit -- sh -c 'echo {} >>ran' ::: a`;
  await call(line);
  run(`${withRequestFault('dies-after-link')} flockstep stop; [ $? = 137 ]`);
  await call(line);
  run('begin 2');
  assert.deepEqual([lines('ran'), lines('queue')], [['a'], []]);
});

test('a stop that is in progress does not cancel a newer submission', async (context) => {
  const { root, run, call, lines } = setUp(context);
  const line = `flockstep submit -- sh -c 'echo {} >>ran' ::: a`;
  await call(line);
  // `stop` cancels batch jobs twice. Submit from inside its scancel call, which falls between the
  // two cancellations.
  const scancel = `#!/bin/sh\n: >queue; mv bin/scancel.real bin/scancel; ${line}\n`;
  writeFileSync(join(root, 'bin/scancel.first'), scancel, { mode: 0o755 });
  run('mv bin/scancel bin/scancel.real; mv bin/scancel.first bin/scancel');
  // Like the real squeue, this stub lists only the batch jobs with the requested name.
  const squeue = `#!/bin/sh\n[ -e name ] || echo "$*" >name; [ "$*" = "$(cat name)" ] && sed '/^2|/d' queue || cat queue\n`;
  writeFileSync(join(root, 'bin/squeue'), squeue);
  await call('flockstep stop --now');
  assert.equal(lines('queue').length, 1);
  run('begin 2');
  assert.deepEqual(lines('ran'), ['a']);
});

test('submit keeps old results visible while a rerun is queued, and requests one node to clean up after an interrupted rerun', (context) => {
  const { run, lines } = setUp(context);
  const line = '--workers 1 --delay 1 -- sh tool {} ::: a b';
  const states = (): string => run('flockstep results --columns state').stdout;
  run(`echo 'echo $1 >>ran' >tool; flockstep run ${line}; cp tool good; echo 'exit 1' >tool`);
  run(`flockstep submit --rerun changed --max-failures 1 --max-attempts 1 ${line}`);
  assert.equal(states(), 'outdated\noutdated\n');
  run('begin-listed 1; flockstep wait; cp good tool');
  assert.equal(states(), '-\nup-to-date\n');
  // The failed item would run again with the restored script, so leave it out.
  const rest = line.replace('a b', 'b');
  assert.match(
    run(`flockstep submit ${rest}`).stderr,
    /requesting one node to clean up after the interrupted rerun/,
  );
  run('begin-listed 2; flockstep wait');
  assert.equal(run('flockstep results --all --columns status').stdout, 'failed\ndone\n');
  assert.deepEqual(lines('ran'), ['a', 'b']);
});

test('submit requests a node to check programs that --setup puts on PATH @gate', (context) => {
  const { run, lines } = setUp(context);
  const line = `--setup 'PATH=$PWD/tools:$PATH' -- tool ::: a`;
  run(`mkdir tools; printf '#!/bin/sh\\necho old >>ran\\n' >tools/tool; chmod +x tools/tool`);
  run(`flockstep run ${line} && sed -i s/old/new/ tools/tool`);
  const { stderr } = run(`flockstep submit ${line}`);
  assert.doesNotMatch(stderr, /has changed/);
  assert.equal(lines('queue').length, 1);
  assert.match(run('begin-listed 1; ! flockstep wait').stderr, /tool \(from --setup\) has changed/);
  run(`flockstep submit --rerun changed ${line}`);
  run('begin-listed 2; flockstep wait');
  assert.deepEqual(lines('ran'), ['old', 'new']);
});
