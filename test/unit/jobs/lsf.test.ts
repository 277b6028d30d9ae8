/**
 * Tests the LSF module against fake commands. Their output and exit statuses are abridged from
 * those of volclava 2.2 on one host. The entries for additional hosts and limits are modelled on
 * that output.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import type { FlockstepError } from '../../../src/base/errors/errors.ts';
import { SUSPENDED, type AllocationRequest } from '../../../src/jobs/batch/batch-system.ts';
import { batchScript } from '../../../src/jobs/batch/script.ts';
import { lsf } from '../../../src/jobs/batch/systems/lsf.ts';
import { jobEndIn } from '../../../src/jobs/site/job-end.ts';
import { linesIn, temporaryDirectory } from '../../support/fs.ts';

const INHERITED = process.env;
const TEMPORARY = tmpdir();
const JOBS = { name: 'out-1a2b', user: process.getuid?.() ?? 0, options: [] };
const NO_NEEDS = { cpus: 0, memoryBytes: 0, gpus: 0 };

const printing = (...lines: string[]): string => `cat <<'END'\n${lines.join('\n')}\nEND`;
const failing = (status: number, ...lines: string[]): string =>
  `exec >&2\n${printing(...lines)}\nexit ${status}`;

const DOWN = failing(255, 'batch system daemon not responding ... still trying');

const queueWith = (slotsOfUser: string, ...more: string[]): string =>
  printing(
    'PARAMETERS/STATISTICS',
    'PRIO NICE STATUS          MAX JL/U JL/P JL/H NJOBS  PEND   RUN SSUSP USUSP  RSV ',
    ` 20    0  Open:Active       -    ${slotsOfUser}    -    -     0     0     0     0     0    0`,
    ...more,
  );

const QUEUES = `case $2 in
normal) ${queueWith('-', 'USERS:  all', 'HOSTS:  all')}
;; whole) ${queueWith('-', 'SCHEDULING POLICIES:  EXCLUSIVE', '', 'HOSTS:  n1 ')}
;; peruser) ${queueWith('3', 'HOSTS:  all')}
;; capped) ${queueWith(
  '-',
  'DEFAULT LIMITS:',
  ' RUNLIMIT                ',
  ' 1.0 min                 ',
  '',
  'MAXIMUM LIMITS:',
  ' CPULIMIT                 RUNLIMIT                 PROCLIMIT               ',
  ' 600.0 min                60.0 min                 1 2 4',
)}
esac`;

const HOSTS = `[ "$2" != -X ] || exit 255
${printing(
  'HOST_NAME          STATUS          JL/U    MAX  NJOBS    RUN  SSUSP  USUSP    RSV ',
  'n1                 ok                 -      8      0      0      0      0      0',
)}
[ "$2" = n1 ] || ${printing(
  'n2                 closed_Full        -     32     32     32      0      0      0',
  'n3                 unavail            -      1      0      0      0      0      0',
  'login              closed_Adm         -      2      0      0      0      0      0',
)}`;

/** Puts fake commands at the front of PATH. The returned `calls` lists their invocations. */
const standIns = (t: TestContext, commands: Record<string, string>, variables = {}) => {
  const bin = temporaryDirectory(t, TEMPORARY);
  const bparams = printing('Default Queues:  normal', 'Job Dispatch Interval:  2 seconds');
  const all = { bparams, bqueues: QUEUES, bhosts: HOSTS, ...commands };
  for (const [name, text] of Object.entries(all)) {
    const script = `#!/bin/sh\necho ${name} "$*" >>${bin}/calls\n${text}\n`;
    writeFileSync(join(bin, name), script, { mode: 0o755 });
  }
  process.env = { PATH: `${bin}:/usr/bin:/bin`, ...variables };
  t.after(() => void (process.env = INHERITED));
  return { bin, calls: () => linesIn(join(bin, 'calls')) };
};

const plan = (request: Partial<AllocationRequest>) =>
  lsf.plan({ least: NO_NEEDS, more: [], logs: '/out/allocations', ...request });

const slotsOf = async (request: Partial<AllocationRequest>): Promise<string | undefined> =>
  /-n \S+( -x)?/.exec((await plan(request)).options.join(' '))?.[0];

test("a whole-node LSF request uses the slot counts of the queue's hosts, within queue limits", async (t) => {
  standIns(t, {});
  assert.equal(await slotsOf({}), '-n 8,32');
  assert.equal(await slotsOf({ partition: 'whole' }), '-n 8 -x');
  assert.equal(await slotsOf({ partition: 'peruser' }), '-n 3');
  assert.equal(await slotsOf({ more: ['-q capped'] }), '-n 4');
  assert.equal(await slotsOf({ more: ['-m n1'] }), '-n 8');
  assert.equal(await slotsOf({ least: { ...NO_NEEDS, cpus: 9 } }), '-n 32');
  standIns(t, { bparams: DOWN, bhosts: DOWN });
  assert.equal(await slotsOf({ least: { ...NO_NEEDS, cpus: 3 } }), '-n 3');
  assert.match((await plan({})).notice ?? '', /may never start, because each requests/);
});

test('a partial-node LSF request combines flockstep options with native bsub options', async (t) => {
  standIns(t, {});
  const { options } = await plan({ gpus: 2, timeMs: 61_000, partition: 'gpu', account: 'lab' });
  assert.equal(
    options.join(' '),
    '-n 2 -r -o /dev/null -q gpu -P lab -W 2 -gpu num=2/host:j_exclusive=yes -R span[hosts=1]',
  );
  assert.deepEqual(lsf.roomOf?.(options), { cpus: 2, gpus: 2 });
  const own = await plan({ cpus: 2, timeMs: 60_000, more: ['-n 6 -W 9 -rn -o log -R type==any'] });
  assert.deepEqual(
    [own.options.join('|'), own.scriptOpensLog],
    ['-n|6|-W|9|-rn|-o|log|-R|type==any span[hosts=1]', false],
  );
  const least = { ...NO_NEEDS, cpus: 4 };
  await assert.rejects(plan({ least, more: ['-n 2'] }), /an item needs 4 CPUs/);
});

test('LSF memory must be requested through native options, and a warning is printed if it is not', async (t) => {
  standIns(t, {});
  const planWith = (text: string) => plan({ cpus: 1, wantedMemoryBytes: 2 ** 30, more: [text] });
  const { options, notice = '' } = await planWith('');
  assert.doesNotMatch(options.join(' '), /-M|mem/);
  assert.match(notice, /needs at least 1.* of memory/);
  for (const text of ['-M 1024', '-R rusage[mem=1024]'])
    assert.equal((await planWith(text)).notice, undefined, text);
});

test('malformed bsub options and those for arrays, multiple hosts or interactive use are rejected', async (t) => {
  standIns(t, {});
  const unfit = ['-J a[1-3]', '-R span[ptile=2]', '-K', '-Is', '-nnodes 2'];
  for (const text of [...unfit, '--mem=2G', '-n4', '-q', '-x now', 'a'])
    await assert.rejects(plan({ more: [text] }), { code: 'E_USAGE' }, text);
});

test('bsub gets merged dependencies and a quoted command, and replacement jobs omit start delays', async (t) => {
  standIns(t, {});
  const { options, name } = await plan({ cpus: 1, more: ['-J mine -H -b 23:00 -w done(1)'] });
  assert.equal(name, 'mine');
  const command = (script: string, isReplacement: boolean): string =>
    lsf
      .submitCommand({ ...JOBS, identity: 'abc', options: [...options] }, script, {
        ticket: '7',
        after: ['5'],
        isReplacement,
      })
      .join('|');
  assert.equal(
    command('/script', false),
    'bsub|-J|out-1a2b|-w|(done(1)) && ended(5)|-n|1|-r|-o|/dev/null|-H|-b|23:00|-R|span[hosts=1]|/bin/bash|/script|abc|7',
  );
  assert.equal(
    command('/a $b', true),
    "bsub|-J|out-1a2b|-w|ended(5)|-n|1|-r|-o|/dev/null|-R|span[hosts=1]|/bin/bash '/a $b' abc 7",
  );
});

test('bsub runs without blocking or retries, and a new batch job does not inherit the restart count of the one that submits it', async (t) => {
  const { bin } = standIns(t, {
    bsub: `env >"\${0%/*}/exported"\n${printing('Job <7> is submitted to default queue <normal>.')}`,
  });
  const environment = { ...process.env, BSUB_BLOCK: '1', flockstep_restarts: '2', OWN: 'yes' };
  assert.equal(await lsf.submit(JOBS, '/script', { ticket: '1', environment }), '7');
  const exported = linesIn(join(bin, 'exported')).filter((line) =>
    /^(OWN|BSUB|LSB|flock)/.test(line),
  );
  assert.deepEqual(exported.toSorted(), ['LSB_NTRIES=1', 'OWN=yes']);
});

test('a bsub failure counts as a definite rejection only if no batch job can have been queued', async (t) => {
  const failureOf = async (bsub: string): Promise<FlockstepError> => {
    standIns(t, { bsub });
    return lsf.submit(JOBS, '/script', { ticket: '1' }).then(
      () => assert.fail('submitted'),
      (error: FlockstepError) => error,
    );
  };
  const isRefusal = async (bsub: string): Promise<boolean> =>
    (await failureOf(bsub)).details.isRefusal === true;
  assert.equal(await isRefusal(failing(255, 'no: No such queue. Job not submitted.')), true);
  const timeout = 'Timeout on connect call to server. Job not submitted.';
  for (const bsub of [failing(255, timeout), 'kill -KILL $$', 'echo Welcome'])
    assert.equal(await isRefusal(bsub), false, bsub);
  const { message, details } = await failureOf(
    failing(255, 'bsub: illegal option -- gpu', 'Usage: bsub [-h] [-V]', '\t\t[-P project_name] '),
  );
  assert.deepEqual([message, details.isRefusal], ['bsub: illegal option -- gpu', true]);
});

const pending = (id: number, reason: string): string[] => [
  '',
  `Job <${id}>, Job Name <out-1a2b>, User <ann>, Project <default>, Status <PEND>, Queue <normal>, Command <true>`,
  'Thu Dec 31 02:06:07: Submitted from host <n1>, CWD <$HOME>, 8 Task(s);',
  ' PENDING REASONS:',
  ` ${reason};`,
  '',
  ' SCHEDULING PARAMETERS:',
  '-'.repeat(78),
];

test('LSF batch jobs are classified as waiting, running, suspended or stuck', async (t) => {
  const states = ['RUN', 'USUSP', 'PSUSP', 'PEND', 'PEND', 'DONE', 'EXIT'];
  const listed = states.map((state, index) => `${index + 1} ${state} out-1a2b`);
  const held = 'The job was suspended by the user while pending: n1';
  const full = 'Not enough job slot(s): n1';
  const never = 'Dependency condition invalid or never satisfied: n1';
  const { calls } = standIns(t, {
    bjobs: `if [ "$1" = -o ]; then ${printing('JOBID STAT JOB_NAME', ...listed)}
      else ${printing(...pending(3, held), ...pending(4, full), ...pending(5, never))}\nfi`,
  });
  assert.deepEqual(
    (await lsf.queue(JOBS)).map(({ id, state, reason, isStuck }) => [id, state, reason, isStuck]),
    [
      ['1', 'running', '', false],
      ['2', 'running', SUSPENDED, false],
      ['3', 'waiting', held, false],
      ['4', 'waiting', full, false],
      ['5', 'waiting', never, true],
    ],
  );
  assert.equal(calls()[0], 'bjobs -o jobid stat job_name -J out-1a2b');
  assert.deepEqual((await lsf.queueOfUser(JOBS)).at(-1), { id: '5', name: 'out-1a2b' });
});

test('an unreadable LSF queue is an error rather than an empty queue', async (t) => {
  for (const text of ['Job <out-1a2b> is not found', 'No unfinished job found']) {
    standIns(t, { bjobs: failing(254, text) });
    assert.deepEqual(await lsf.queue(JOBS), []);
  }
  for (const bjobs of [DOWN, 'exit 255', 'kill -SEGV $$']) {
    standIns(t, { bjobs });
    await assert.rejects(lsf.queue(JOBS), { code: 'E_BATCH' }, bjobs);
  }
  // Only IBM's LSF has this setting, so this output is based on its manual.
  standIns(t, { id: 'echo ann', bjobs: '', bparams: 'echo SECURE_JOB_INFO_LEVEL = 2' });
  await assert.rejects(
    lsf.queue({ ...JOBS, user: JOBS.user + 1 }),
    /INFO_LEVEL setting may hide them/,
  );
});

test('cancelling ignores finished LSF jobs and never runs bkill without an ID', async (t) => {
  const missed = ['Job <21>: Job has already finished', 'Job <999>: No matching job found'];
  const { calls } = standIns(t, { bkill: failing(255, ...missed) });
  await lsf.cancel(JOBS, []);
  await lsf.cancel(JOBS, ['20', '21', '999']);
  assert.deepEqual(calls(), ['bkill 20 21 999']);
  standIns(t, { bkill: failing(255, ...missed, 'Job <20>: User permission denied') });
  await assert.rejects(lsf.cancel(JOBS, ['20', '21', '999']), { code: 'E_BATCH' });
});

test('a master distinguishes bkill from brequeue and from the run limit', async (t) => {
  const isCancelled = (bhist: string, ...signals: NodeJS.Signals[]): Promise<boolean> => {
    standIns(t, { bhist }, { LSB_JOBID: '7' });
    return lsf.isCancelled(JOBS, new Set(signals));
  };
  const history = (...lines: string[]): string =>
    printing('Job <7>, Job Name <out-1a2b>, User <ann>, Project <default>', ...lines);
  const kill = 'Thu Dec 31 02:07:39: Signal <KILL> requested by user or administrator <ann>;';
  const requeue =
    'Thu Dec 31 02:06:25: Signal <REQUEUE_PEND> requested by user or administrator <\n' +
    '                     ann>;';
  assert.equal(await isCancelled(history(requeue, kill), 'SIGINT'), true);
  assert.equal(await isCancelled(history(requeue), 'SIGINT'), false);
  assert.equal(await isCancelled(history(), 'SIGUSR2', 'SIGINT'), false);
  assert.equal(await isCancelled(DOWN, 'SIGINT', 'SIGTERM', 'SIGUSR2'), true);
  assert.equal(await isCancelled(DOWN, 'SIGUSR2', 'SIGINT'), false);
  assert.equal(await isCancelled(DOWN), false);
});

test('a master reads its run limit from bjobs, including for array elements and across a year boundary', (t) => {
  const job = { LSB_JOBID: '11', LSB_JOBINDEX: '0', LSB_JOBFILENAME: '/home/.lsbatch/1.11' };
  const clock = { nowUnixMs: Date.parse('2027-01-01T00:01:00Z'), elapsedMs: () => 5_000 };
  const leftSeconds = (bjobs: string, variables = {}): number | null => {
    standIns(t, { bjobs }, { ...job, ...variables });
    const end = jobEndIn(process.env, clock);
    return end && end.ms / 1000;
  };
  const limits = [
    ' CPULIMIT                 RUNLIMIT                ',
    ' 10.0 min                 5.0 min                 ',
  ];
  const started = 'Thu Dec 31 23:59:00: Started 2 Task(s) on Host(s) <n1> <n1>;';
  const element = 'Fri Jan  1 00:00:00: [2] started 1 Task(s) on Host(s) <n1>;';
  assert.equal(leftSeconds(printing(started, '', ...limits)), 180);
  assert.equal(leftSeconds(printing(...limits)), 295);
  const ofElement = `[ "$2" = '11[2]' ] && ${printing(element, '', ...limits)}`;
  assert.equal(leftSeconds(ofElement, { LSB_JOBINDEX: '2' }), 240);
  assert.equal(leftSeconds(printing(started)), null);
  assert.equal(leftSeconds(DOWN), null);
  assert.equal(leftSeconds(printing(...limits), { LSB_JOBFILENAME: undefined }), null);
});

test('the LSF script takes its identity from its arguments and restarts a killed master unless it got SIGINT', (t) => {
  const { bin } = standIns(t, {
    master: 'echo "$5 ${LSB_NTRIES-none}"; [ "$LSB_JOBID" = 1 ] || kill -INT $PPID; kill -KILL $$',
  });
  const [script, master] = [join(bin, 'script'), join(bin, 'master')];
  writeFileSync(
    script,
    batchScript({
      system: lsf,
      submitCommand: [],
      identity: 'later',
      replacementsMax: 1,
      directory: bin,
      program: [master, '--option', master],
      options: [],
      logs: bin,
      command: ['true'],
    }),
  );
  const starts = (LSB_JOBID: string): string[] => {
    spawnSync('/bin/bash', [script, 'abc', '7'], {
      env: { ...process.env, LSB_JOBID, LSB_NTRIES: '1' },
    });
    return linesIn(join(bin, `${LSB_JOBID}.log`)).filter((line) => line.startsWith('--'));
  };
  assert.deepEqual(starts('1'), Array(2).fill('--allocation=abc.7 none'));
  assert.deepEqual(starts('2'), ['--allocation=abc.7 none']);
});
