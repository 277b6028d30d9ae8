/**
 * Tests the Slurm module against fake commands, whose output is based on Slurm's source.
 * process/jobs/slurm-requests.test.ts uses a real Slurm. Multi-cluster setups need slurmdbd, so
 * they are tested only with fakes.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import type { AllocationRequest, BatchJobSelector } from '../../../src/jobs/batch/batch-system.ts';
import { slurm } from '../../../src/jobs/batch/systems/slurm.ts';
import type { FlockstepError } from '../../../src/base/errors/errors.ts';
import { NO_RESOURCES, type Resources } from '../../../src/base/records/items/needs.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const GIB = 2 ** 30;
const USER = 1000;
const JOBS: BatchJobSelector = { name: 'job', user: USER, options: [] };
const TICKET = { ticket: '1' };

interface Imitation {
  /** Sets the shell scripts of the fake commands. By default, they print nothing. */
  readonly set: (programs: Record<string, string>) => void;
  /**
   * The commands run since the last call, each prefixed with the environment variables that select
   * its cluster.
   */
  readonly calls: () => string[];
}

const imitate = (context: TestContext, variables: Record<string, string> = {}): Imitation => {
  const root = temporaryDirectory(context);
  const log = join(root, 'calls');
  const before = { ...process.env };
  context.after(() => {
    for (const name of Object.keys(process.env)) delete process.env[name];
    Object.assign(process.env, before);
  });
  for (const name of Object.keys(before))
    if (/^(SLURM|SBATCH)/.test(name)) delete process.env[name];
  Object.assign(process.env, variables, { PATH: `${root}:${before['PATH']}` });
  context.mock.method(process as { getuid: () => number }, 'getuid', () => USER);
  const set: Imitation['set'] = (programs) => {
    for (const [name, text] of Object.entries(programs)) {
      const record = `echo "$SLURM_CLUSTERS$SBATCH_CLUSTERS""${name} $*" >>'${log}'`;
      writeFileSync(join(root, name), `#!/bin/sh\n${record}\n${text}\n`, { mode: 0o755 });
    }
  };
  set({ sbatch: '', squeue: '', scancel: '', scontrol: '', sinfo: '' });
  writeFileSync(log, '');
  const calls = (): string[] => {
    const lines = readFileSync(log, 'utf8').split('\n').slice(0, -1);
    writeFileSync(log, '');
    return lines;
  };
  return { set, calls };
};

const printing = (...lines: string[]): string => `cat <<'END'\n${lines.join('\n')}\nEND`;

type Flags = Partial<Omit<AllocationRequest, 'least' | 'more'>>;

const plan = (more: string, least: Partial<Resources> = {}, flags: Flags = {}) =>
  slurm.plan({ more: [more], least: { ...NO_RESOURCES, ...least }, logs: '/log', ...flags });

/** The options that are not the same for every request. */
const asked = async (...request: Parameters<typeof plan>): Promise<string> =>
  (await plan(...request)).options
    .filter((word) => !/^--(nodes|requeue|output|open-mode)/.test(word))
    .join(' ');

test('sbatch options that would prevent tracking the batch job are rejected, even if abbreviated', async (context) => {
  imitate(context);
  const wrong = `--ar=1-3 -a1 --wr=x --te -W -vW -HvN2 --nodes=2 --he -h --usa -V --vers --ui=7 --exte`;
  for (const option of [...wrong.split(' '), '-c2 : -c4', '--exclusive :', '-H job.sh'])
    await assert.rejects(plan(option), { code: 'E_USAGE' }, option);
  const harmless = '--wait-all-nodes=1 --nodelist=n1 -wN1 --extra=a --verbose --no-requeue';
  assert.equal(await asked(harmless), `--exclusive ${harmless} --mem=0`);
  assert.equal(await asked('-Q --qui -vQp main --exclus'), '-v -pmain --exclus --mem=0');
  assert.equal((await plan('-J a --job b')).name, 'b');
});

test('a replacement batch job omits hold, begin and dependency options, even if abbreviated', async (context) => {
  imitate(context);
  const { options } = await plan('-Hv --ho --beg=noon -b noon --dep=singleton --dead=noon');
  const command = slurm.submitCommand({ ...JOBS, options: [...options] }, 's', {
    ...TICKET,
    isReplacement: true,
  });
  assert.deepEqual(command.slice(-6), [
    '--open-mode=append',
    '-v',
    '--dead=noon',
    '--mem=0',
    's',
    '1',
  ]);
});

test("the items' CPU and GPU requirements are passed to sbatch", async (context) => {
  imitate(context);
  const cases: [string, Partial<Resources>, Flags, string][] = [
    ['', { cpus: 4 }, {}, '--exclusive --mincpus=4 --mem=0'],
    ['', { cpus: 4 }, { cpus: 8 }, '--cpus-per-task=8'],
    ['', { cpus: 4 }, { gpus: 1 }, '--cpus-per-task=4 --gres=gpu:1'],
    ['-n2 -c2', { cpus: 4 }, {}, '-n2 -c2'],
    ['--exclusive -c2', { cpus: 4 }, {}, '--exclusive -c2 --mincpus=4 --mem=0'],
    ['--mincpus=2', { cpus: 4 }, {}, '--mincpus=4'],
    ['--mincpus=6', { cpus: 4 }, {}, '--mincpus=6'],
    ['', { gpus: 2 }, {}, '--exclusive --gres=gpu:2 --mem=0'],
    ['--gres=tmp:9G', { gpus: 2 }, {}, '--exclusive --gres=tmp:9G,gpu:2 --mem=0'],
    ['--gres=tmp:9G', {}, { gpus: 2 }, '--cpus-per-task=2 --gres=tmp:9G,gpu:2'],
    ['--gres=gpu:a100:2', { gpus: 2 }, {}, '--exclusive --gres=gpu:a100:2 --mem=0'],
    ['-G 2', { gpus: 2 }, {}, '--exclusive -G2 --mem=0'],
    ['--gres=none', { gpus: 2 }, {}, '--exclusive --gres=none --mem=0'],
  ];
  for (const [more, least, flags, expected] of cases)
    assert.equal(await asked(more, least, flags), expected);
});

test('sbatch options and variables that request less than an item needs are rejected', async (context) => {
  imitate(context);
  const least = { cpus: 4, memoryBytes: 8 * GIB, gpus: 2 };
  const refused = {
    '2 CPUs': ['-c2', '--cpus-per-t 2', '-n2', '-c8 -c2'],
    '4.0 GiB of memory': ['--mem=4G', '--mem 4096', '-c4 --mem-per-cpu=1g'],
    '1 GPU': [
      '--gres=gpu',
      '--gres=gpu:a100',
      '-G1',
      '--gpus-per-node=v100:1',
      '--gpus-per-task=1',
    ],
  };
  for (const [has, options] of Object.entries(refused))
    for (const more of options)
      await assert.rejects(plan(more, least), new RegExp(`has ${has}, but an item needs`), more);
  process.env['SBATCH_MEM_PER_NODE'] = '1G';
  await assert.rejects(plan('', least), /SBATCH_MEM_PER_NODE: each batch job has 1.0 GiB/);
  assert.match(await asked('--mem-per-cpu=1G', least), /--mem-per-cpu=1G --mincpus=8/);
  process.env['SBATCH_MEM_PER_NODE'] = '64G';
  assert.doesNotMatch(await asked('', least), /--mem/);
});

test("a whole-node request asks for all memory, and a partial-node request for its CPUs' share", async (context) => {
  const { set } = imitate(context);
  const memory = (more: string, gibibytes: number, flags: Flags = {}): Promise<string> =>
    asked(more, { memoryBytes: gibibytes * GIB }, flags).then((all) => all.replace(/^\S+ ?/, ''));
  assert.equal(await memory('', 8), '--mem=8192M', 'without an answer of sinfo');
  set({
    sinfo: printing(
      'main*|up|infinite|4|4000|s[1-3]',
      'main*|up|infinite|8|64000|b1',
      'capped|up|infinite|8|64000|b1',
    ),
    scontrol: printing('PartitionName=main MaxMemPerNode=UNLIMITED'),
  });
  assert.equal(await memory('', 0), '--mem=0');
  assert.equal(await memory('--mem-per-cpu=1G', 0), '--mem-per-cpu=1G');
  assert.equal(await memory('', 0, { cpus: 4 }), '');
  assert.equal(await memory('', 1), '--mem=0');
  assert.equal(await memory('', 8), '--mem=0 --exclude=s[1-3]');
  assert.equal(await memory('-x b9', 8), '--mem=0 --exclude=b9,s[1-3]');
  assert.equal(await memory('', 100), '--mem=102400M');
  assert.equal(await memory('--mem=0', 8), '--mem=0');
  assert.equal(await memory('', 2, { cpus: 4, wantedMemoryBytes: 8 * GIB }), '--mem=8192M');
  assert.equal(await memory('', 2, { cpus: 4, wantedMemoryBytes: 99 * GIB }), '--mem=0');
  const limits = { 'MaxMemPerNode=20000': 20_000, 'MaxMemPerCPU=2000': 16_000 };
  for (const [limit, megabytes] of Object.entries(limits)) {
    set({ scontrol: `[ "$4" = config ] || echo 'PartitionName=capped ${limit}'` });
    assert.equal(await memory('-p capped', 8), `-pcapped --mem=${megabytes}M`);
  }
  set({ scontrol: printing('DefMemPerCPU = 900', 'MaxMemPerCPU = 900') });
  assert.equal(await memory('', 0), '', 'the default is the most that the site allows');
  set({ scontrol: printing('DefMemPerCPU = 100', 'MaxMemPerCPU = 900') });
  assert.equal(await memory('', 0), '--mem-per-cpu=900M');
  set({ scontrol: printing('NodeName=b1 MemSpecLimit=4000') });
  assert.equal((await plan('-p capped')).fallbacks?.[0]?.at(-1), '--mem=60000M');
  set({ sinfo: printing('main*|up|infinite|4|1|s[1-3]') });
  assert.equal(await memory('', 8), '', 'the site has not told Slurm the memory of its nodes');
});

const outlooks = async (): Promise<string[]> =>
  (await slurm.queue(JOBS)).map(({ isStuck, remedy }) =>
    remedy === undefined ? 'starts' : isStuck ? 'never' : 'needs a person',
  );

const waitingFor = (reasons: readonly string[], partitions = 'main'): string =>
  printing(...reasons.map((reason, at) => `${at + 1}|PENDING|${partitions}|N/A|${reason}`));

test('Slurm pending reasons are classified by whether the batch job can ever start', async (context) => {
  const { set } = imitate(context);
  const reasons = {
    never: [
      ...`PartitionTimeLimit PartitionConfig PartitionNodeLimit MaxMemPerLimit BadConstraints
        QOSMinCpuNotSatisfied QOSMinGRES QOSMaxCpuPerNode AssocMaxMemPerNode QOSMaxGRESPerJob
        QOSMaxWallDurationPerJobLimit AssocMaxCpuMinutesPerJobLimit QOSNotAllowed AccountNotAllowed
        InvalidQOS InvalidAccount DependencyNeverSatisfied ReservationDeleted JobHoldMaxRequeue`.split(
        /\s+/,
      ),
      "Job's QOS not permitted to use this partition (main allows high not normal)",
      "Job's account not permitted to use this partition (main allows lab not other)",
      'uid 7 not in group permitted to use this partition (main). groups allowed: staff',
      'Reservation class was deleted',
      'launch failed requeued held',
      'user env retrieval failed requeued held',
    ],
    'needs a person': [
      ...'JobHeldUser JobHeldAdmin PartitionDown PartitionInactive'.split(' '),
      'AssocGrpCPUMinutesLimit',
      'QOSGrpBillingMinutes',
      'job requeued in held state',
    ],
    starts: [
      ...`None Priority Resources BeginTime Dependency Reservation Licenses QOSMaxNodePerUserLimit
        QOSMaxJobsPerUserLimit MaxCpuPerAccount AssocGrpCPURunMinutesLimit QOSGrpCpuLimit`.split(
        /\s+/,
      ),
      'ReqNodeNotAvail, Reserved for maintenance',
      'Nodes required for job are DOWN, DRAINED or reserved for jobs in higher priority partitions',
    ],
  };
  for (const [outlook, list] of Object.entries(reasons)) {
    set({ squeue: waitingFor(list) });
    const found = await outlooks();
    assert.deepEqual(
      list.filter((_, at) => found[at] !== outlook),
      [],
      outlook,
    );
  }
  set({
    squeue: waitingFor(['InvalidAccount']),
    scontrol: printing('AccountingStorageEnforce = none'),
  });
  assert.deepEqual(await outlooks(), ['starts']);
});

test('a batch job that exceeds a per-user limit on its own is reported as never starting', async (context) => {
  const { set } = imitate(context);
  set({
    squeue: waitingFor(['QOSMaxCpuPerUserLimit']),
    sinfo: printing('main*|up|infinite|16|4000|n1'),
  });
  const job = 'JobId=1 UserId=ann(1000) Account=lab QOS=normal JobState=PENDING Partition=main';
  const cases = [
    ['TRES=cpu=8,mem=2G OverSubscribe=OK', 'starts', false],
    ['TRES=cpu=9,mem=2G OverSubscribe=OK', 'never', false],
    ['TRES=cpu=1,mem=2G OverSubscribe=NO', 'never', false],
    ['ReqTRES=cpu=1,mem=2G OverSubscribe=NO Exclusive=NO', 'starts', false],
    ['ReqTRES=cpu=1,mem=3G OverSubscribe=OK', 'never', true],
  ] as const;
  for (const [request, outlook, isOfMemory] of cases) {
    set({
      scontrol: `case $4 in
        job) echo '${job} ${request}';;
        partition) echo 'PartitionName=main QoS=N/A';;
        *) echo 'QOS=normal(1) MaxTRESPJ=mem=2048 MaxTRESPN= ann(1000)={MaxJobsPU=N(1) MaxTRESPU=cpu=8(4),mem=N(0)}';;
      esac`,
    });
    assert.deepEqual(
      [await outlooks(), await slurm.exceedsMemoryLimit?.(JOBS, '1')],
      [[outlook], isOfMemory],
      request,
    );
  }
});

test('with several partitions, a batch job is stuck only if no partition can run it', async (context) => {
  const { set } = imitate(context);
  const partitions = ['short|up|10:00|8', 'day|up|1-00:00:00|2', 'off|down|infinite|8'];
  set({ sinfo: printing(...partitions.map((each) => `${each}|4000|n1`)) });
  const cases = [
    ['short,day', 'PartitionTimeLimit', '1:00:00 N/A 1 1', 'starts'],
    ['short,day', 'PartitionTimeLimit', '2-00:00:00 N/A 1 1', 'never'],
    ['short,day', 'PartitionTimeLimit', '2-00:00:00 1:00:00 1 1', 'starts'],
    ['short,day', 'PartitionConfig', '1:00:00 N/A 1 4', 'never'],
    ['short,unknown', 'PartitionTimeLimit', '1:00:00 N/A 1 1', 'starts'],
    ['short,day', 'DependencyNeverSatisfied', '5:00 N/A 1 1', 'never'],
    ['short,off', 'PartitionDown', '5:00 N/A 1 1', 'starts'],
    ['short,off', 'PartitionDown', '1:00:00 N/A 1 1', 'needs a person'],
  ] as const;
  for (const [names, reason, request, outlook] of cases) {
    const [limit, shortest, cpus, perNode] = request.split(' ');
    const job = `JobId=1 TimeLimit=${limit} TimeMin=${shortest} NumCPUs=${cpus} MinCPUsNode=${perNode}`;
    set({ squeue: waitingFor([reason], names), scontrol: printing(job) });
    assert.deepEqual(await outlooks(), [outlook], `${names} ${reason} ${request}`);
  }
});

test('the cluster is taken from --clusters, then SLURM_CLUSTERS, then SBATCH_CLUSTERS', async (context) => {
  imitate(context);
  assert.equal((await plan('')).cluster, undefined);
  process.env['SBATCH_CLUSTERS'] = 'c';
  assert.equal((await plan('')).cluster, 'c');
  process.env['SLURM_CLUSTERS'] = 'b';
  assert.equal((await plan('--cluster-constraint=x')).cluster, 'b');
  for (const option of ['-M A', '--cluster a', '--clusters=z -vMa'])
    assert.equal((await plan(option)).cluster, 'a');
  await assert.rejects(plan('-M "a b"'), { code: 'E_USAGE' });
});

test('Slurm commands target the recorded cluster regardless of environment variables', async (context) => {
  const variables = { SLURM_CLUSTERS: 'wrong', SBATCH_CLUSTERS: 'wrong' };
  const { set, calls } = imitate(context, variables);
  for (const cluster of ['gpu', undefined]) {
    const jobs = { ...JOBS, ...(cluster && { cluster }) };
    set({ sbatch: cluster === undefined ? 'echo 7' : 'echo "7;gpu"' });
    assert.equal(await slurm.submit(jobs, 's', TICKET), '7');
    await slurm.queue(jobs);
    await slurm.queueOfUser(jobs);
    await slurm.cancel(jobs, ['7']);
    assert.deepEqual(
      calls().map((line) => [line.split(' ')[0], /--clusters=(\S+)/.exec(line)?.[1]]),
      ['sbatch', 'squeue', 'squeue', 'scancel'].map((name) => [name, cluster]),
    );
  }
  process.env['SLURM_JOB_ID'] = '7';
  assert.equal(slurm.ownId({ ...JOBS, cluster: 'gpu' }), '7');
  await slurm.requeue({ ...JOBS, cluster: 'gpu' });
  spawnSync('bash', ['-c', `unset SBATCH_CLUSTERS; ${slurm.script.requeueLine(1)}`]);
  assert.deepEqual(calls(), ['scontrol requeue 7', 'scontrol requeue 7']);
});

test('the same job ID on two clusters refers to two different batch jobs', async (context) => {
  const { set, calls } = imitate(context, { SLURM_JOB_ID: '7', SLURM_CLUSTER_NAME: 'b' });
  const jobs = { ...JOBS, cluster: 'a,b' };
  const rows = (cluster: string): string[] => [
    `CLUSTER: ${cluster}`,
    'JOBID|STATE|PARTITION|START_TIME|REASON',
    '7|RUNNING|main|N/A|None',
  ];
  set({ sbatch: 'echo "7;b"', squeue: printing(...rows('a'), '', ...rows('b')) });
  assert.deepEqual([await slurm.submit(jobs, 's', TICKET), slurm.ownId(jobs)], ['7.b', '7.b']);
  assert.deepEqual(
    (await slurm.queue(jobs)).map(({ id }) => id),
    ['7.a', '7.b'],
  );
  assert.doesNotMatch(calls().join(), /--noheader/, 'it would hide the names of the clusters');
  await slurm.cancel(jobs, ['7.b', '8.a', '9.b']);
  await slurm.submit(jobs, 's', { ...TICKET, after: ['7.b'] });
  assert.deepEqual(calls(), [
    'scancel --quiet --clusters=b --name=job 7 9',
    'scancel --quiet --clusters=a --name=job 8',
    'sbatch --parsable --job-name=job --clusters=b --dependency=afterany:7 s 1',
  ]);
  set({ squeue: printing(...rows('a')) });
  await assert.rejects(slurm.queue(jobs), /no answer from the cluster b/);
});

test("the job ID is parsed from an sbatch wrapper's output, and a job on an unexpected cluster is cancelled", async (context) => {
  const { set, calls } = imitate(context);
  set({ scontrol: printing('ClusterName             = home') });
  for (const line of [
    '7',
    '7;home',
    'Submitted batch job 7',
    'Submitted batch job 7 on cluster home',
  ]) {
    set({ sbatch: printing('Your budget:', '12 hours', line, 'Have a nice day') });
    assert.equal(await slurm.submit(JOBS, 's', TICKET), '7');
  }
  set({ sbatch: 'echo "7;far"' });
  await assert.rejects(slurm.submit(JOBS, 's', TICKET), /cancelled .*--clusters=far/);
  assert.equal(calls().at(-1), 'scancel --quiet --clusters=far --name=job 7');
});

test('an sbatch failure counts as a definite rejection only if no batch job can have been queued', async (context) => {
  const { set } = imitate(context);
  const isRefusal = (text: string): Promise<unknown> => {
    set({ sbatch: text });
    return slurm
      .submit(JOBS, 's', TICKET)
      .catch((error: FlockstepError) => error.details['isRefusal'] === true);
  };
  const failed = (cause: string): string =>
    `echo 'sbatch: error: Batch job submission failed: ${cause}' >&2; exit \${SLURM_EXIT_ERROR:-1}`;
  process.env['SLURM_EXIT_ERROR'] = '9';
  for (const text of [
    failed('Invalid partition name specified'),
    failed('Unspecified error'),
    failed('Unable to contact slurm controller (connect failure)'),
    `echo 'Try "sbatch --help" for more information' >&2; exit 255`,
  ])
    assert.equal(await isRefusal(text), true, text);
  for (const text of [
    failed('Socket timed out on send/recv operation'),
    failed('Zero Bytes were transmitted or received'),
    failed('Unable to contact slurm controller (send failure)'),
    `echo 'sbatch: error: slurm_unpack_received_msg: bad' >&2; ${failed('Unspecified error')}`,
    failed('Protocol authentication error'),
    failed('Connection reset by peer'),
    `echo 7; ${failed('of a second call')}`,
    'echo "cannot write the log of the site" >&2; exit 1',
    'kill $$',
    'echo thanks',
  ])
    assert.equal(await isRefusal(text), false, text);
});

test('a nonzero scancel exit status is ignored unless scancel prints an error', async (context) => {
  const { set } = imitate(context);
  set({ scancel: 'exit 1' });
  await slurm.cancel(JOBS, ['7']);
  set({ scancel: 'echo "slurm_load_jobs error: Unable to contact slurm controller" >&2; exit 1' });
  await assert.rejects(slurm.cancel(JOBS, ['7']), /Unable to contact/);
});

test('an empty squeue listing for another user is trusted only if PrivateData does not hide jobs', async (context) => {
  const { set } = imitate(context);
  const theirs = { ...JOBS, user: USER + 1 };
  set({ scontrol: printing('PrivateData             = accounts,jobs,usage') });
  await assert.rejects(slurm.queue(theirs), /PrivateData/);
  assert.deepEqual(await slurm.queue(JOBS), []);
  set({ scontrol: 'exit 1' });
  await assert.rejects(slurm.queue(theirs), { code: 'E_BATCH' });
  set({ scontrol: printing('PrivateData             = usage') });
  assert.deepEqual(await slurm.queue(theirs), []);
  set({ scontrol: printing('PrivateData             = jobs'), squeue: waitingFor(['Priority']) });
  assert.equal((await slurm.queue(theirs)).length, 1, 'an operator sees them');
});

test("a dependency on an upstream step is merged with the user's --dependency where possible", () => {
  for (const [option, expected] of [
    ['-dafterok:3', '--dependency=afterok:3,afterany:7:8'],
    ['--dep=afterok:3?afterok:4', '--dep=afterok:3?afterok:4'],
    ['-d3', '-d3'],
  ] as const) {
    const jobs = { name: 'job', user: 0, options: [option] };
    const command = slurm.submitCommand(jobs, 's', { ...TICKET, after: ['7', '8'] });
    assert.deepEqual(command.slice(3, -2), [expected]);
  }
});
