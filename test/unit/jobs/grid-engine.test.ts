/** The module for Grid Engine, against stand-ins that give recorded answers. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import type { AllocationRequest } from '../../../src/jobs/batch/batch-system.ts';
import { gridEngine } from '../../../src/jobs/batch/systems/grid-engine.ts';
import { chosenSystem } from '../../../src/jobs/batch/systems/known.ts';
import { ERRORS, type FlockstepError } from '../../../src/base/errors/errors.ts';
import { jobEndHere } from '../../../src/jobs/site/job-end.ts';
import {
  COMPLEXES,
  instanceOf,
  jobOf,
  listOf,
  NO_SUBMIT_HOST,
  QMASTER_DOWN,
  RecordedGridEngine,
  TRACED,
  type Answer,
  type Answers,
} from '../../support/recorded-grid-engine.ts';

const GIB = 2 ** 30;
const JOBS = { name: 'out-1a', user: process.getuid?.() ?? 0, options: [] };
const ORIGINAL = { ...process.env };

const useVariables = (t: TestContext, variables: Readonly<Record<string, string>>): void => {
  Object.assign(process.env, variables);
  t.after(() => {
    for (const name of Object.keys(variables)) delete process.env[name];
    Object.assign(process.env, ORIGINAL);
  });
};

const site = (t: TestContext, answers: Answers, where: 'variables' | 'ofJob' = 'variables') => {
  const recorded = new RecordedGridEngine(t, answers);
  useVariables(t, recorded[where]);
  return recorded;
};

const cluster = (instances: string, complexes = '', first: Answers = {}): Answers => ({
  ...first,
  'qconf -sc': COMPLEXES + complexes,
  'qconf -sp?': 'mpi\nnode\n',
  'qconf -sp mpi': 'pe_name            mpi\nallocation_rule    $round_robin\n',
  'qconf -sp n*': 'pe_name            node\nallocation_rule    $pe_slots\n',
  'qconf -sprjl': 'lab\n',
  'qstat * -q none*': { status: 1 },
  'qstat *': listOf(instances),
});

type Asked = Partial<Omit<AllocationRequest, 'least'>> & {
  least?: Partial<AllocationRequest['least']>;
};

const planOf = ({ least, ...asked }: Asked) =>
  gridEngine.plan({
    more: [],
    logs: '/logs',
    ...asked,
    least: { cpus: 0, memoryBytes: 0, gpus: 0, ...least },
  });

/** The planned options, excluding those that every batch job has. */
const optionsFor = async (asked: Asked): Promise<string> => {
  const { options } = await planOf(asked);
  return options.slice(options.indexOf('-wd') + 2).join(' ');
};

const refuses = (asked: Asked, message: RegExp): Promise<void> =>
  assert.rejects(planOf(asked), { code: 'E_USAGE', message });

describe('Grid Engine resource requests', () => {
  it('requests the time limit, queue, project and a whole node', async (t) => {
    site(t, cluster(instanceOf(8)));
    assert.equal(
      await optionsFor({ timeMs: 90_000, partition: 'long', account: 'lab' }),
      '-A lab -P lab -q long -l h_rt=90 -v FLOCKSTEP_WALLTIME=90 -pe node 8 -R y',
    );
    assert.equal(await optionsFor({ cpus: 1, account: 'other' }), '-A other');
    await refuses({ partition: 'none' }, /the queue none has no host/);
    await refuses({ least: { cpus: 9 } }, /needs 9 CPUs.*has only 8/);
  });

  it('requests whole nodes of mixed sizes only if the site has an exclusive resource', async (t) => {
    const exclusive = 'exclusive excl BOOL EXCL YES YES 0 1000\n';
    const recorded = site(t, cluster(instanceOf(4) + instanceOf(16), exclusive));
    assert.match((await planOf({})).notice ?? '', /at least 4 slots .* takes every free slot/);
    assert.equal(await optionsFor({ least: { cpus: 5 } }), '-pe node 16 -R y');
    const has = { exclusive: '1.000000' };
    recorded.answer(cluster(instanceOf(4, has) + instanceOf(16, has), exclusive));
    const { options, notice } = await planOf({});
    assert.match(options.join(' '), /-pe node 4-16 -l exclusive=true/);
    assert.deepEqual([notice, gridEngine.roomOf?.(options)], [undefined, { cpus: 16 }]);
  });

  it('warns if the site has no single-host parallel environment', async (t) => {
    const none = { error: 'no parallel environment defined', status: 1 };
    site(t, cluster(instanceOf(8), '', { 'qconf -spl': none }));
    assert.match((await planOf({})).notice ?? '', /one slot instead of a whole node/);
    await refuses({ cpus: 2 }, /--batch-option="-pe NAME 2"/);
    assert.equal(await optionsFor({ cpus: 2, more: ['-pe node 2'] }), '-R y -pe node 2');
    await refuses({ more: ['-pe mpi 2'] }, /several hosts/);
    await refuses({ more: ['-pe node 2'], least: { cpus: 3 } }, /too small/);
  });

  it("requests GPUs according to the site's resource definition", async (t) => {
    const recorded = site(t, cluster(instanceOf(8)));
    await refuses({ gpus: 1 }, /no host with a recognized GPU resource/);
    const withGpus = (definition: string): void =>
      recorded.answer(cluster(instanceOf(8, { gpu: '4' }), `${definition} 0 0\n`));
    withGpus('gpu gpu INT <= YES JOB');
    assert.equal(await optionsFor({ gpus: 2 }), '-pe node 2 -R y -l gpu=2');
    withGpus('gpu gpu INT <= YES YES');
    assert.equal(await optionsFor({ gpus: 2 }), '-pe node 2 -R y -l gpu=1');
    assert.equal(await optionsFor({ least: { gpus: 2 } }), '-pe node 8 -R y -l gpu=0.25');
    withGpus('gpu gpu RSMAP <= YES YES');
    await refuses({ gpus: 1, cpus: 2 }, /pass --cpus 1/);
    withGpus('gpu_a100 a100 INT <= YES JOB');
    assert.equal(await optionsFor({ gpus: 1, more: ['-l a100=1'] }), '-l a100=1');
    await refuses({ gpus: 2, more: ['-l a100=1'] }, /fewer than the required 2 GPUs/);
  });

  it("requests memory through the site's resource and leaves enough address space for Node.js", async (t) => {
    const recorded = site(t, cluster(instanceOf(8)));
    const least = { memoryBytes: 6 * GIB };
    assert.equal(await optionsFor({ cpus: 1, least }), '-l mem_total=6144M');
    await refuses({ least: { memoryBytes: 24 * GIB } }, /no host with that much/);
    recorded.answer(
      cluster(instanceOf(8, { h_vmem: '20G' }), 'h_vmem h_vmem MEMORY <= YES YES 1G 0\n'),
    );
    const wantedMemoryBytes = 12 * GIB;
    assert.equal(
      await optionsFor({ cpus: 2, least, wantedMemoryBytes }),
      '-pe node 2 -R y -l h_vmem=6144M',
    );
    assert.equal(
      await optionsFor({ least: { memoryBytes: 2 * GIB } }),
      '-pe node 8 -R y -l h_vmem=2711M',
    );
    assert.equal(await optionsFor({}), '-pe node 8 -R y -l h_vmem=2711M');
    assert.match((await planOf({})).fallbacks?.[0]?.join(' ') ?? '', /-pe node 8 -R y$/);
    assert.equal(await optionsFor({ more: ['-l h_vmem=1G'] }), '-pe node 8 -R y -l h_vmem=1G');
    assert.equal(await optionsFor({ cpus: 1 }), '-l h_vmem=2048M');
    assert.equal(await optionsFor({ cpus: 2 }), '-pe node 2 -R y');
    await refuses({ cpus: 2, least, more: ['-l h_vmem=3g'] }, /an item needs/);
    await refuses({ cpus: 1, more: ['-l h_vmem=1G'] }, /address space/);
  });

  it("raises the memory default from the site's sge_request but respects the user's .sge_request", async (t) => {
    const recorded = site(
      t,
      cluster(instanceOf(8, { h_vmem: '20G' }), 'h_vmem h_vmem MEMORY <= YES YES 0 0\n'),
    );
    recorded.write('default/common/sge_request', '-l h_rt=60,h_vmem=512M # -l h_vmem=9G\n');
    assert.equal(await optionsFor({}), '-pe node 8 -R y -l h_vmem=2711M');
    assert.equal(await optionsFor({ cpus: 1 }), '-l h_vmem=2048M');
    assert.equal(await optionsFor({ more: ['-clear'] }), '-pe node 8 -R y');
    const before = process.cwd();
    t.after(() => process.chdir(before));
    process.chdir(recorded.path);
    recorded.write('.sge_request', '-l h_vmem=2G\n-soft -l h_vmem=1M\n');
    assert.equal(await optionsFor({}), '-pe node 8 -R y');
    assert.equal(await optionsFor({ cpus: 1 }), '');
  });

  it('rejects qsub options that would block, create an array or not queue the script', async (t) => {
    const recorded = site(t, cluster(instanceOf(1)));
    for (const option of ['-sync y', '-t 1-3', '-verify', '-w v', '-b yes', '-@ file', '-now y'])
      await refuses({ more: [option] }, /is not supported/);
    for (const option of ['x', '-V x', '-l a b', '-l', '-pe smp', '--mem=1G'])
      await refuses({ more: [option] }, /option|value|slots/);
    assert.equal(await optionsFor({ more: ['-sync n -p -5'] }), '-sync n -p -5');
    recorded.write('default/common/sge_request', '# -t 1-2\n-cwd -sync y\n');
    await refuses({}, /-sync y in .*sge_request/);
    assert.equal((await planOf({ more: ['-clear'] })).options[0], '-clear');
  });
});

describe('qsub', () => {
  it('qsub gets a valid job name, and a replacement batch job depends only on its predecessor', () => {
    const jobs = {
      ...JOBS,
      name: '2024-1a',
      options: ['-h', '-C', '', '-hold_jid', '3', '-a', '01010000'],
    };
    const words = (isReplacement: boolean): string =>
      gridEngine
        .submitCommand(jobs, '/s', { ticket: '1-2', after: ['5'], isReplacement })
        .join('|');
    assert.equal(words(true), 'qsub|-C||-hold_jid|5|-terse|-N|_2024-1a|/s|1-2');
    assert.match(words(false), /^qsub\|-h\|-C\|\|-a\|01010000\|-hold_jid\|3,5\|/);
  });

  it('submit returns the job ID and distinguishes a definite qsub rejection from an uncertain failure', async (t) => {
    const recorded = site(t, {});
    const outcome = (answer: string | Answer): Promise<unknown> => {
      recorded.answer({ 'qsub *': answer });
      return gridEngine
        .submit(JOBS, '/s', { ticket: '1' })
        .catch((error: FlockstepError) => error.details['isRefusal'] === true);
    };
    assert.equal(await outcome('A notice of the site\n31\n'), '31');
    assert.equal(await outcome('Your job 30 ("bash") has been submitted\n'), '30');
    assert.equal(await outcome(QMASTER_DOWN), true);
    assert.equal(
      await outcome({
        error: 'Unable to run job: failed receiving gdi request response',
        status: 1,
      }),
      false,
    );
    assert.equal(await outcome('verification: found suitable queue(s)\n'), false);
  });
});

describe('Grid Engine queue listing', () => {
  it('lists the batch jobs with the given name and flags those that can never start', async (t) => {
    const name = '_2024-1a';
    const running = [jobOf(1, name, 'Rr'), jobOf(2, name, 'dr'), jobOf(3, 'other', 'r')];
    const waiting = [
      jobOf(4, name, 'Eqw'),
      jobOf(5, name, 'hqw'),
      ...[6, 7].map((id) => jobOf(id, name, 'qw', { mem_total: '100G' })),
      jobOf(8, name, 'qw', { mem_free: '1G' }),
      jobOf(9, name, 'Rq'),
    ];
    const cannot = 'cannot run at host "n1" because it offers only hl:mem_total=23.538G';
    const recorded = site(t, {
      'qstat -j 4': `error reason          1:      12/27/2026 04:24:18 [65534:243]: error: can't open output file "/x"\n`,
      'qstat *': listOf(running.join(''), waiting.join('')),
      'qconf -sc': COMPLEXES,
      'qalter -w v 9': 'verification: found suitable queue(s)\n',
      'qalter *': {
        out: `Job 6 (-l mem_total=100G) ${cannot}\nverification: no suitable queues\n`,
        status: 1,
      },
    });
    const jobs = await gridEngine.queue({ ...JOBS, name: '2024-1a' });
    assert.deepEqual(
      jobs.map(({ id, state, isStuck, reason }) => `${id} ${state}${isStuck ? `: ${reason}` : ''}`),
      [
        '1 running',
        '2 ending',
        `4 waiting: Eqw: can't open output file "/x"`,
        '5 waiting',
        `6 waiting: no suitable queues: ${cannot}`,
        `7 waiting: no suitable queues: ${cannot}`,
        '8 waiting',
        '9 waiting',
      ],
    );
    assert.equal(recorded.calls.filter((call) => call.startsWith('qalter')).length, 3);
  });

  it('missing, truncated or filtered qstat output is an error rather than an empty queue', async (t) => {
    const recorded = site(t, { 'qstat *': listOf('') });
    assert.deepEqual(await gridEngine.queue(JOBS), []);
    for (const answer of [QMASTER_DOWN, '', listOf('').replace(/<\/job_info>\n$/, '')]) {
      recorded.answer({ 'qstat *': answer });
      await assert.rejects(gridEngine.queue(JOBS), { code: 'E_BATCH' });
    }
    recorded.answer({ 'qstat *': listOf('') });
    recorded.write('default/common/sge_qstat', '-u * -q all.q\n');
    await assert.rejects(
      gridEngine.queue(JOBS),
      /option -q in .*sge_qstat may hide .*remove the option/,
    );
  });

  it('cancelling ignores batch jobs that no longer exist', async (t) => {
    const out = 'denied: job "999" does not exist\nnobody has deleted job 4\n';
    const recorded = site(t, { 'qdel *': { out, status: 1 } });
    await gridEngine.cancel(JOBS, ['999', '4']);
    recorded.answer({ 'qdel *': { ...QMASTER_DOWN, out: 'unable to send message to qmaster\n' } });
    await assert.rejects(gridEngine.cancel(JOBS, ['4']), /unable to send/);
  });
});

describe('in a batch job', () => {
  const own = (state: string): Answers => ({ 'qstat *': listOf(jobOf(7, JOBS.name, state)) });
  const begin = ({ path }: RecordedGridEngine, agoSeconds: number): void =>
    utimesSync(join(path, 'config'), 0, Date.now() / 1000 - agoSeconds);

  it('requeues through exit status 99 unless the site forbids it or h_rt has expired', async (t) => {
    const recorded = site(t, { '*': QMASTER_DOWN }, 'ofJob');
    assert.equal(await gridEngine.requeue(JOBS), 99);
    recorded.write('config', 'forbid_reschedule=1\n');
    assert.equal(await gridEngine.requeue(JOBS), 'forbidden');
    recorded.write('config', 'forbid_reschedule=0\n');
    recorded.write('trace', TRACED.kill);
    recorded.answer(own('r'));
    assert.equal(await gridEngine.requeue(JOBS), 'forbidden');
    recorded.answer(own('Rq'));
    assert.equal(await gridEngine.requeue(JOBS), 'requeued');
  });

  it('no error has an exit status that Grid Engine acts on', () => {
    const statuses: number[] = Object.values(ERRORS).map(({ exitCode }) => exitCode);
    assert.deepEqual(
      statuses.filter((status) => status === 99 || status === 100),
      [],
    );
  });

  it('distinguishes qdel from an h_rt timeout, even on a host that cannot query the scheduler', async (t) => {
    const recorded = site(t, own('dr'), 'ofJob');
    recorded.write('trace', TRACED.kill);
    assert.equal(await gridEngine.isCancelled(JOBS), true);
    recorded.answer(own('r'));
    assert.equal(await gridEngine.isCancelled(JOBS), false);
    recorded.answer({ '*': NO_SUBMIT_HOST });
    useVariables(t, { FLOCKSTEP_WALLTIME: '3600' });
    assert.equal(await gridEngine.isCancelled(JOBS), true);
    begin(recorded, 3600);
    assert.equal(await gridEngine.isCancelled(JOBS), false);
  });

  it("the deadline is the shortest job or queue time limit, counted from the job's start", (t) => {
    const recorded = new RecordedGridEngine(t, {});
    begin(recorded, 3600);
    const hoursLeft = (answer: string | Answer, more = {}): number | undefined => {
      recorded.answer({ 'qstat * -q all.q@n1 *': answer });
      const end = jobEndHere({ ...recorded.ofJob, ...more });
      return end === null ? undefined : Math.round(end.ms / 3_600_000);
    };
    const limits = (ofJob: Record<string, string>, h_rt = 'infinity'): string =>
      listOf(
        instanceOf(
          2,
          { s_rt: 'infinity', h_rt },
          jobOf(6, 'a', 'r', { h_rt: '5' }) + jobOf(7, 'b', 'r', ofJob),
        ),
      );
    assert.equal(hoursLeft(limits({ h_rt: '36000' })), 9);
    assert.equal(hoursLeft(limits({ h_rt: '36000', s_rt: '5::' })), 4);
    assert.equal(hoursLeft(limits({}, '2:00:00:00')), 47);
    assert.equal(hoursLeft(limits({}), { FLOCKSTEP_WALLTIME: '7200' }), undefined);
    assert.equal(hoursLeft(NO_SUBMIT_HOST, { FLOCKSTEP_WALLTIME: '7200' }), 1);
    assert.equal(hoursLeft(NO_SUBMIT_HOST), undefined);
  });

  it('the batch script requeues a limited number of times after its master is killed', (t) => {
    const recorded = new RecordedGridEngine(t, { 'qmod *': '' });
    const statusWith = (log: string): number | null => {
      const script = `exec >>${log}; printf unfinished; status=137\n${gridEngine.script.requeueLine(2)}\nexit $status`;
      return spawnSync('bash', ['-c', script], { cwd: recorded.path, env: recorded.ofJob }).status;
    };
    assert.deepEqual(['a', 'a', 'a', '/dev/null'].map(statusWith), [99, 99, 137, 137]);
    assert.deepEqual(recorded.calls, []);
    recorded.write('config', 'forbid_reschedule=1\n');
    statusWith('b');
    assert.deepEqual(recorded.calls, ['qmod -rj 7']);
  });
});

it('the batch system is detected by PATH order, but Slurm takes precedence over any qsub', (t) => {
  const { path } = site(t, {});
  const folders = {
    slurm: 'sbatch qsub qstat',
    ge: 'qsub qconf',
    pbs: 'qsub qselect pbsnodes',
    wrapper: 'qsub',
  };
  writeFileSync(join(path, 'program'), '', { mode: 0o755 });
  for (const [folder, names] of Object.entries(folders)) {
    mkdirSync(join(path, folder));
    for (const name of names.split(' ')) symlinkSync('../program', join(path, folder, name));
  }
  const chosen = (order: string, flag?: string): string => {
    process.env['PATH'] = order.replaceAll(/\w+/g, (folder) => join(path, folder));
    return chosenSystem(flag).name;
  };
  assert.deepEqual(
    ['ge', 'wrapper:ge', 'ge:pbs', 'pbs:ge', 'ge:slurm', 'wrapper'].map((order) => chosen(order)),
    ['Grid Engine', 'Grid Engine', 'Grid Engine', 'PBS', 'Slurm', 'Slurm'],
  );
  assert.equal(chosen('slurm:ge', 'gridengine'), 'Grid Engine');
});
