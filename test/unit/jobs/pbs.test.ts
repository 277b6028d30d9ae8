/**
 * The PBS module against stand-ins for its commands. Their answers, messages and exit statuses are
 * shortened from those of OpenPBS 23.06.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import type { AllocationRequest } from '../../../src/jobs/batch/batch-system.ts';
import { batchScript } from '../../../src/jobs/batch/script.ts';
import { pbs } from '../../../src/jobs/batch/systems/pbs.ts';
import type { FlockstepError } from '../../../src/base/errors/errors.ts';
import { jobEndIn } from '../../../src/jobs/site/job-end.ts';
import { linesIn, temporaryDirectory } from '../../support/fs.ts';

const INHERITED = process.env;
const TEMPORARY = tmpdir();
const GIGABYTE = 2 ** 30;
const JOBS = { name: 'out-1a2b', user: process.getuid?.() ?? 0, options: [] };
const NO_NEEDS = { cpus: 0, memoryBytes: 0, gpus: 0 };
const RUN = 'Job run at Sun Dec 27 at 04:30 on (n3:ncpus=16)';
const DOWN = `printf 'Connection refused\\n%s: cannot connect to server ctl (errno=15010)\\n' "\${0##*/}" >&2; exit 162`;

type Fields = Record<string, string | number>;

const listed = (title: string, fields: Fields): string =>
  [title, ...Object.entries(fields).map(([key, value]) => `    ${key} = ${value}`), ''].join('\n');
const job = (id: string, fields: Fields): string => listed(`Job Id: ${id}`, fields);
const host = (name: string, ncpus: number, mem: string, more: Fields = {}): string =>
  listed(name, { 'resources_available.mem': mem, 'resources_available.ncpus': ncpus, ...more });
const printing = (...texts: string[]): string => `cat <<'END'\n${texts.join('\n')}\nEND`;

const HOSTS = printing(
  host('n1', 16, '4096000kb'),
  host('n2', 64, '256gb', { queue: 'wide' }),
  host('n3', 32, '64gb', { 'resources_available.ngpus': 4 }),
);

/** Puts fake commands at the front of PATH. The returned `calls` lists their invocations. */
const standIns = (t: TestContext, commands: Record<string, string>, variables = {}) => {
  const bin = temporaryDirectory(t, TEMPORARY);
  const all = { qsub: 'echo pbs_version = 23.06.06', pbsnodes: HOSTS, qstat: '', ...commands };
  for (const [name, text] of Object.entries(all)) {
    const script = `#!/bin/sh\necho ${name} "$*" >>${bin}/calls\n${text}\n`;
    writeFileSync(join(bin, name), script, { mode: 0o755 });
  }
  process.env = { PATH: `${bin}:/usr/bin:/bin`, PBS_CONF_FILE: join(bin, 'none'), ...variables };
  t.after(() => void (process.env = INHERITED));
  return { bin, calls: () => linesIn(join(bin, 'calls')) };
};

const plan = (request: Partial<AllocationRequest>) =>
  pbs.plan({ least: NO_NEEDS, more: [], logs: '/out/allocations', ...request });

const resourcesOf = async (request: Partial<AllocationRequest>): Promise<string> =>
  (await plan(request)).options.filter((each) => each.startsWith('-l')).join(' ');

test('a whole-node PBS request uses the smallest host size that fits the items', async (t) => {
  standIns(t, {});
  const whole = (chunk: string): string => `-lselect=1:${chunk} -lplace=exclhost`;
  const needing = (needs: Fields) => resourcesOf({ least: { ...NO_NEEDS, ...needs } });
  assert.equal(await resourcesOf({}), whole('ncpus=16:mem=4000mb'));
  assert.equal(await resourcesOf({ partition: 'wide' }), whole('ncpus=64:mem=262144mb'));
  assert.equal(await needing({ cpus: 17 }), whole('ncpus=32:mem=65536mb'));
  assert.equal(await needing({ memoryBytes: 8 * GIGABYTE }), whole('ncpus=32:mem=65536mb'));
  assert.equal(await needing({ gpus: 1 }), whole('ncpus=32:mem=65536mb:ngpus=4'));
  assert.equal(
    await resourcesOf({ more: ['-l select=1:model=x'] }),
    whole('ncpus=16:mem=4000mb:model=x'),
  );
  standIns(t, { pbsnodes: DOWN });
  assert.equal(await needing({ cpus: 3 }), whole('ncpus=3'));
});

test("a whole-node PBS request is sized by the target queue's hosts and limits", async (t) => {
  const queues = printing(
    listed('Queue: entry', { route_destinations: 'wide@ctl' }),
    listed('Queue: routed', { route_destinations: 'capped' }),
    listed('Queue: tied', { 'default_chunk.Qlist': 'tied' }),
    listed('Queue: capped', {
      'resources_max.mem': '9gb',
      'max_run_res.ncpus': '[u:PBS_GENERIC=8]',
    }),
  );
  standIns(t, {
    qstat: `if [ "$1" = -Q ]; then ${queues}\nelse ${printing(listed('Server: ctl', { default_queue: 'entry' }))}\nfi`,
    pbsnodes: printing(
      host('mover', 2, '1gb', { queue: 'copy' }),
      host('n1', 16, '16gb'),
      listed('down', { 'resources_available.ncpus': 16 }),
      host('n2', 32, '32gb', { 'resources_available.Qlist': 'other,tied' }),
      host('n3', 64, '64gb', { queue: 'wide' }),
    ),
  });
  const chunksOf = async (more: string): Promise<unknown[]> => {
    const { options, fallbacks = [] } = await plan({ more: [more] });
    return [options, ...fallbacks].map((each) => /select=1:(\S+)/.exec(each.join(' '))?.[1]);
  };
  assert.deepEqual(await chunksOf('-q workq'), ['ncpus=16:mem=16384mb', 'ncpus=16']);
  assert.deepEqual(await chunksOf(''), ['ncpus=64:mem=65536mb', 'ncpus=64']);
  assert.deepEqual(await chunksOf('-q tied'), ['ncpus=32:mem=32768mb', 'ncpus=32']);
  assert.deepEqual(await chunksOf('-q capped'), ['ncpus=8:mem=9216mb', 'ncpus=8']);
  assert.deepEqual(await chunksOf('-q routed'), await chunksOf('-q capped'));
  assert.equal((await chunksOf('-q workq -l vmem=2gb'))[0], 'ncpus=16:mem=2048mb:vmem=2gb');
  assert.deepEqual(await chunksOf('-q workq -l mem=2gb'), ['ncpus=16:mem=2gb']);
});

test("a user's own PBS limit takes precedence over the PBS_GENERIC limit", async (t) => {
  const cpusUnder = async (...limits: string[]): Promise<string | undefined> => {
    const lines = limits.map((limit) => `    max_run_res.ncpus = [${limit}]`);
    standIns(t, { qstat: `[ "$1" != -Q ] || ${printing('Queue: workq', ...lines)}` });
    return /ncpus=(\d+)/.exec(await resourcesOf({ partition: 'workq' }))?.[1];
  };
  const own = `u:${userInfo().username}`;
  assert.equal(await cpusUnder('u:PBS_GENERIC=8', 'u:someone=2'), '8');
  assert.equal(await cpusUnder(`${own}=12`, 'u:PBS_GENERIC=8'), '12');
  assert.equal(await cpusUnder('o:PBS_ALL=10', `${own}=12`), '10');
});

test('a partial-node PBS request combines flockstep options, item requirements and native options', async (t) => {
  standIns(t, {});
  const least = { cpus: 2, memoryBytes: GIGABYTE, gpus: 0 };
  assert.equal(await resourcesOf({ gpus: 2 }), '-lselect=1:ncpus=2:ngpus=2');
  assert.equal(
    await resourcesOf({ cpus: 4, least, wantedMemoryBytes: 3 * GIGABYTE, timeMs: 90_061_000 }),
    '-lwalltime=25:01:01 -lselect=1:ncpus=4:mem=3072mb',
  );
  const { options } = await plan({ least, more: ['-l ncpus=8,mem=2gb'] });
  assert.deepEqual(pbs.roomOf?.(options), { cpus: 8, memoryBytes: 2 * GIGABYTE, gpus: 0 });
  await assert.rejects(plan({ least, more: ['-l mem=512mb'] }), /an item needs 1.* of memory/);
  await assert.rejects(plan({ cpus: 65 }), /no PBS node has ncpus=65 .*ncpus=64/);
  await assert.rejects(plan({ cpus: 64, gpus: 1 }), /no PBS node has ncpus=64:ngpus=1$/);
});

test('Torque and qsub options incompatible with one batch job per node are rejected', async (t) => {
  standIns(t, {});
  const chunks = ['-l select=2', '-l select=10:ncpus=1', '-lselect=ncpus=1+ncpus=2', '-l nodes=2'];
  for (const text of [...chunks, '-J 1-3', '-VI', '-z', '-W umask=0,block=true', '-C #', 'a', '-q'])
    await assert.rejects(plan({ more: [text] }), { code: 'E_USAGE' }, text);
  standIns(t, { qsub: 'echo Version: 6.1.3 >&2' });
  await assert.rejects(plan({}), /If this cluster runs Torque/);
});

test('qsub gets merged variables and dependencies, and replacement jobs omit start delays', async (t) => {
  standIns(t, {});
  const more = ['-v A=1,B -h -a 2300', '-N mine -W depend=afterok:1,after:2,umask=027 -v C=3'];
  const request = { cpus: 1, timeMs: 60_000, partition: 'long@far', account: 'a b', more };
  const { options, name, cluster } = await plan(request);
  assert.deepEqual([name, cluster], ['mine', 'far']);
  const command = (isReplacement: boolean): string =>
    pbs
      .submitCommand({ ...JOBS, options: [...options] }, '/script', {
        ticket: '7',
        after: ['5.far'],
        isReplacement,
      })
      .join('|');
  const start = 'qsub|-f|-N|out-1a2b|-r|y|-V|-S|/bin/bash|-j|oe|-o|/dev/null|-W|umask=027|-A|a b';
  const middle = '-q|long@far|-l|select=1:ncpus=1|-W|depend=';
  const end = 'afterany:5.far|-v|A=1,B,C=3,flockstep_walltime=60,flockstep_ticket=7|/script';
  assert.equal(command(true), `${start}|-l|walltime=00:01:00|${middle}${end}`);
  assert.equal(
    command(false),
    `${start}|-l|walltime=00:01:00|-h|-a|2300|${middle}afterok:1,after:2,${end}`,
  );
});

test("a replacement PBS job drops its predecessor's variables and depends only on jobs that still exist", async (t) => {
  const qstat = `${printing(job('3.ctl', { job_state: 'R' }))}
    echo 'qstat: Unknown Job Id 4.ctl' >&2; exit 153`;
  const qsub = 'env >"${0%/*}/exported"; echo Your quota is low.; echo 6.ctl; echo Bye';
  const variables = { PBS_JOBID: '5.ctl', flockstep_ticket: '1', PBS_DPREFIX: '#', A: 'old' };
  const { bin, calls } = standIns(t, { qstat, qsub }, { ...variables, OMP_NUM_THREADS: '2' });
  const options = { ticket: '2', after: ['3.ctl', '4.ctl', '5.ctl'] };
  assert.equal(await pbs.submit({ ...JOBS, options: ['-vA=new'] }, '/script', options), '6.ctl');
  assert.match(calls().at(-1) ?? '', / depend=afterany:3.ctl:5.ctl /);
  const exported = linesIn(join(bin, 'exported'));
  const isOfInterest = (line: string): boolean => /^(flockstep_|PBS_(JOBID|DPREFIX)|A=)/.test(line);
  assert.deepEqual(exported.filter(isOfInterest), ['flockstep_threads=2']);
});

test('a qsub failure counts as a definite rejection only if no batch job can have been queued', async (t) => {
  for (const [qsub, isRefusal] of [
    ['echo qsub: Unknown queue >&2; exit 170', true],
    [DOWN, true],
    ['echo qsub: End of File >&2; exit 183', false],
    ['kill -KILL $$', false],
    ['echo done', false],
  ] as const) {
    standIns(t, { qsub });
    await assert.rejects(pbs.submit(JOBS, '/script', { ticket: '1' }), (error: FlockstepError) => {
      assert.deepEqual([error.code, error.details['isRefusal'] === true], ['E_BATCH', isRefusal]);
      return true;
    });
  }
});

test('PBS batch jobs are classified as waiting, running, ending or stuck', async (t) => {
  const never = 'Can Never Run: Insufficient amount of resource: ngpus (R: 1 A: 0 T: 0)';
  const held = { job_state: 'H', Hold_Types: 's' };
  const rows: [Fields, string][] = [
    [{ job_state: 'R', comment: RUN, depend: 'beforeany:9.ctl@ctl' }, 'running'],
    [{ job_state: 'S' }, 'running suspended'],
    [{ job_state: 'R', comment: `${RUN} and terminated by ann@login` }, 'ending'],
    [{ job_state: 'R', substate: 60 }, 'ending'],
    [{ job_state: 'E' }, 'ending'],
    [{ job_state: 'Q', comment: 'Not Running: Queue not started.' }, 'waiting Queue not started.'],
    [{ job_state: 'Q', comment: never }, `stuck ${never}`],
    [{ job_state: 'H', Hold_Types: 'u' }, 'waiting held by the user'],
    [{ ...held, depend: 'afterany:0.ctl@ctl' }, 'waiting held until another batch job ends'],
    [
      { ...held, depend: 'afterany:99.ctl@ctl' },
      'stuck held by a dependency on 99.ctl, which has left the queue',
    ],
    [
      { ...held, comment: 'job held, too many failed attempts to run' },
      'stuck job held, too many failed attempts to run',
    ],
    [
      { job_state: 'W', Execution_Time: 'Sun Dec  6 23:59:00 2026' },
      'waiting start time not reached 2026-12-06T23:59:00',
    ],
  ];
  const finished = (id: string): string =>
    `echo 'qstat: ${id} Job has finished, use -x or -H to obtain historical job information' >&2; exit 35`;
  const qstat = `[ "$3" != 99.ctl ] || { ${finished('99.ctl')}; }
${printing(...rows.map(([fields], index) => job(`${index}.ctl`, fields)))}
    ${finished('50.ctl')}`;
  const qselect = printing(...rows.map((_, index) => `${index}.ctl`), '50.ctl');
  standIns(t, { qselect, qstat });
  const texts = (await pbs.queue(JOBS)).map(({ state, isStuck, reason, startsAt }) =>
    `${isStuck ? 'stuck' : state} ${reason} ${startsAt}`.trim(),
  );
  assert.deepEqual(
    texts,
    rows.map(([, text]) => text),
  );
});

test('an unreadable PBS queue is an error rather than an empty queue', async (t) => {
  const server = (value: string): string =>
    printing(listed('Server: ctl', { query_other_jobs: value }));
  const colleague = { ...JOBS, user: JOBS.user + 1 };
  standIns(t, { qselect: DOWN });
  await assert.rejects(pbs.queue(JOBS), /cannot connect to server/);
  const partly = `echo 'qstat: End of File 1.ctl' >&2; echo 'qstat: Unknown Job Id 2.ctl' >&2; exit 153`;
  standIns(t, { qselect: printing('1.ctl', '2.ctl'), qstat: partly });
  await assert.rejects(pbs.queue(JOBS), /End of File/);
  standIns(t, { qselect: '', qstat: server('False') });
  assert.deepEqual(await pbs.queue(JOBS), []);
  await assert.rejects(pbs.queue(colleague), /query_other_jobs/);
  standIns(t, { qselect: '', qstat: server('True') });
  assert.deepEqual(await pbs.queue(colleague), []);
});

test('PBS batch jobs are queried and cancelled on the server they were submitted to', async (t) => {
  const qselect = 'echo "$PBS_DEFAULT" >"${0%/*}/default"; echo 1.far';
  const qstat = printing(job('1.far', { job_state: 'Q' }));
  const { bin, calls } = standIns(t, { qselect, qstat, qdel: '' }, { PBS_DEFAULT: 'far' });
  const { cluster = '', options } = await plan({});
  assert.ok(options.includes('-q@far'));
  await pbs.queue({ ...JOBS, cluster });
  await pbs.cancel({ ...JOBS, cluster }, ['1.far']);
  assert.deepEqual(calls().slice(1, 4).toSorted(), [
    'pbsnodes -a -s far',
    'qstat -B -f -w far',
    'qstat -Q -f -w @far',
  ]);
  assert.deepEqual(calls().slice(4), [
    'qselect -N out-1a2b -q @far',
    'qstat -f -w 1.far@far',
    'qdel 1.far@far',
  ]);
  await pbs.queue(JOBS);
  assert.equal(readFileSync(join(bin, 'default'), 'utf8'), '\n');
});

test('cancelling ignores finished PBS jobs and force-deletes those that remain', async (t) => {
  const qdel = `[ "$1" = -W ] || { echo 'qdel: Job has finished 1.ctl' >&2; exit 35; }`;
  const gone = `echo 'qstat: Unknown Job Id 1.ctl' >&2; exit 153`;
  const stays = `${printing(job('2.ctl', { job_state: 'R' }))}\n${gone}`;
  const ended = standIns(t, { qdel, qstat: gone });
  await pbs.cancel(JOBS, ['1.ctl']);
  assert.deepEqual(ended.calls(), ['qdel 1.ctl', 'qstat -f -w 1.ctl']);
  const { calls } = standIns(t, { qdel, qstat: stays });
  await pbs.cancel(JOBS, ['1.ctl', '2.ctl']);
  assert.equal(calls().at(-1), 'qdel -W force 2.ctl');
  standIns(t, { qdel: `echo 'qdel: Unauthorized Request  2.ctl' >&2; exit 159`, qstat: stays });
  await assert.rejects(pbs.cancel(JOBS, ['2.ctl']), /Unauthorized/);
});

test('a master distinguishes qdel from a wall time limit, preemption or rerun', async (t) => {
  for (const [fields, expected] of [
    [{ comment: RUN }, [false, 'forbidden']],
    [{ comment: `${RUN} and terminated by ann@login` }, [true, 'forbidden']],
    [{ comment: `${RUN} and terminated by Scheduler@ctl` }, [false, 'forbidden']],
    [{ comment: RUN, substate: 60 }, [false, 'requeued']],
  ] as const) {
    const qstat = printing(job('5.ctl', { job_state: 'R', ...fields }));
    standIns(t, { qstat }, { PBS_JOBID: '5.ctl' });
    assert.deepEqual([await pbs.isCancelled(JOBS), await pbs.requeue(JOBS)], expected);
  }
});

test('a master gets its wall time from the PBS server, falling back to the submitted value', (t) => {
  const now = Date.UTC(2026, 11, 27, 4, 40);
  t.mock.method(Date, 'now', () => now);
  const leftSeconds = (qstat: string, variables: Record<string, string | undefined> = {}) => {
    standIns(t, { qstat }, { PBS_JOBID: '5.ctl', PBS_JOBCOOKIE: 'AB', ...variables });
    const end = jobEndIn(process.env, { nowUnixMs: now, elapsedMs: () => 5_000 });
    return end === null ? null : end.ms / 1000;
  };
  const since = (time: string, used: string): string =>
    printing(
      job('5.ctl', {
        'Resource_List.walltime': '01:00:00',
        'resources_used.walltime': used,
        stime: `Sun Dec 27 ${time} 2026`,
      }),
    );
  const reported = { flockstep_walltime: '600' };
  assert.equal(leftSeconds(since('04:40:00', '00:00:00'), reported), 3595);
  assert.equal(leftSeconds(since('04:30:00', '00:09:00')), 3000, 'a late task on another host');
  assert.equal(leftSeconds(since('01:00:00', '00:08:00')), 3000, 'after a suspension');
  assert.equal(leftSeconds(DOWN, reported), 595);
  assert.equal(leftSeconds(DOWN), null);
  assert.equal(leftSeconds(since('04:40:00', '00:00:00'), { PBS_JOBCOOKIE: undefined }), null);
});

test("the PBS script restores the user's variables, uses the whole node and restarts a killed master", (t) => {
  const { bin } = standIns(t, {
    pbsnodes: `[ "$1" = n2 ] && ${printing(host('n2', 64, '1gb'))}`,
    master: 'echo "$5 $NCPUS ${OMP_NUM_THREADS-none} $PATH"; kill -KILL $$',
  });
  const [script, nodes, master] = [join(bin, 'script'), join(bin, 'nodes'), join(bin, 'master')];
  writeFileSync(nodes, 'n2.example.org\n');
  writeFileSync(
    script,
    batchScript({
      system: pbs,
      submitCommand: [],
      identity: 'abc',
      replacementsMax: 1,
      directory: bin,
      program: [master, '--option', master],
      options: [],
      logs: bin,
      command: ['echo', '\n#PBS -J 1-9'],
    }),
  );
  assert.doesNotMatch(readFileSync(script, 'utf8'), /^\s*#PBS/m);
  const { PATH } = process.env;
  const starts = (PBS_JOBID: string, variables: Record<string, string>): string[] => {
    const ofPbs = { PBS_JOBID, PBS_O_PATH: PATH, PBS_NODEFILE: nodes, OMP_NUM_THREADS: '16' };
    const env = { ...ofPbs, PATH: '/bin', NCPUS: '16', flockstep_ticket: '7', ...variables };
    assert.equal(spawnSync('/bin/bash', [script], { env }).status, 137);
    return linesIn(join(bin, `${PBS_JOBID}.log`)).filter((line) => line.startsWith('--'));
  };
  const twice = (text: string): string[] => Array(2).fill(`--allocation=abc.7 ${text} ${PATH}`);
  assert.deepEqual(starts('1.ctl', { flockstep_whole_node: '1' }), twice('64 none'));
  assert.deepEqual(starts('2.ctl', { flockstep_threads: '3' }), twice('16 3'));
});
