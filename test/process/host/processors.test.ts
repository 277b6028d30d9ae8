/**
 * Tests the thread count variables that `--cpus-per-item` sets, and the CPU affinity that `--pin`
 * sets.
 */
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Neighbours } from '../../../src/host/workers/neighbours.ts';
import { Pinning, allowedCpus, locateTaskset } from '../../../src/host/workers/pinning.ts';
import { threadVariables } from '../../../src/host/workers/thread-variables.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { waitUntil } from '../../support/wait.ts';
import { flockstep } from '../cli-helpers.ts';
import { SEED, shell, startPool, type Bench } from '../workers-helpers.ts';

const AFFINITY = 'grep Cpus_allowed_list /proc/self/status | cut -f2';
const skip = availableParallelism() < 2 && 'needs two processors';

test('thread count variables such as OMP_NUM_THREADS are set unless the user has already chosen a value', () => {
  const all = threadVariables(4, {}, {});
  assert.deepEqual(new Set(Object.values(all)), new Set(['4', 'none']));
  const omitted = (common: NodeJS.ProcessEnv, own = {}): string[] =>
    Object.keys(all).filter((name) => !(name in threadVariables(4, common, own)));
  const followers = ['OMP', 'OPENBLAS', 'MKL', 'BLIS', 'NUMEXPR'].map((it) => `${it}_NUM_THREADS`);
  assert.deepEqual(omitted({ OMP_NUM_THREADS: '1' }), followers);
  assert.deepEqual(omitted({ GOTO_NUM_THREADS: '1' }), ['OPENBLAS_NUM_THREADS']);
  assert.deepEqual(omitted({}, { GOMAXPROCS: '1' }), ['GOMAXPROCS']);
  assert.equal(omitted({ OMPI_MCA_hwloc_base_binding_policy: 'core' }).length, 2);
  assert.deepEqual(omitted({ PBS_JOBID: '1', NCPUS: '32', OMP_NUM_THREADS: '32' }), []);
  assert.deepEqual(omitted({ PBS_JOBID: '1', NCPUS: '32', OMP_NUM_THREADS: '8' }), followers);
  assert.equal(threadVariables(128, {}, {})['NUMEXPR_NUM_THREADS'], '64');
});

test("a batch system's CPU count variables are lowered to the command's share, but never added or raised", () => {
  const changes = (common: NodeJS.ProcessEnv): object =>
    Object.fromEntries(
      Object.entries(threadVariables(2, common, {})).filter(([name]) => name in common),
    );
  const slurm = { SLURM_JOB_ID: '1', SLURM_CPUS_ON_NODE: '64' };
  const ofTask = { SLURM_CPUS_PER_TASK: '64', SLURM_TRES_PER_TASK: 'cpu=64,gres/gpu=1' };
  assert.deepEqual(changes({ ...slurm, ...ofTask }), {
    SLURM_CPUS_ON_NODE: '2',
    SLURM_CPUS_PER_TASK: '2',
    SLURM_TRES_PER_TASK: 'cpu=2,gres/gpu=1',
  });
  assert.equal(threadVariables(2, slurm, {})['SLURM_CPUS_PER_TASK'], undefined);
  assert.deepEqual(changes({ SLURM_JOB_ID: '1', SLURM_CPUS_PER_TASK: '1', NSLOTS: '8' }), {});
  const slot = { _CONDOR_SLOT: 'slot1_1', CUBACORES: '8', GOMAXPROCS: '8', OMP_NUM_THREADS: '4' };
  assert.deepEqual(changes(slot), { CUBACORES: '2', GOMAXPROCS: '2' });
});

test('pinning spreads small commands across physical cores and gives large commands whole cores', () => {
  const read = (path: string): string => {
    if (path.endsWith('status')) return 'Cpus_allowed:\tf3\nCpus_allowed_list:\t0-1,4-7\n';
    const core = Number(/cpu(\d+)/.exec(path)?.[1]) % 4;
    return path.endsWith('online') ? '0-6\n' : `${core},${core + 4}\n`;
  };
  assert.deepEqual(allowedCpus(true, read), [0, 1, 4, 5, 6]);
  assert.deepEqual(allowedCpus(false, read), [0, 4, 1, 5, 6]);
});

test('pooled CPUs are reserved all or nothing, and each is assigned to one command at a time', () => {
  const pinning = new Pinning({ program: 'taskset', all: [0, 1, 2, 3], pooled: 3 }, 1);
  assert.deepEqual([pinning.reserve(3, [0, 1]), pinning.admits(1)], [[], false]);
  assert.deepEqual(pinning.reserve(0, []), []);
  assert.deepEqual([pinning.reserve(3, [1]), pinning.admits(3)], [[0, 2, 3], true]);
  assert.deepEqual([pinning.lend(1, 'a', 1), pinning.lend(2, 'b', 2)], [[0], [2, 3]]);
  for (const lease of ['a', 'b']) pinning.release(lease);
  assert.deepEqual(pinning.lend(1, 'c', 4), [0, 2, 3]);
});

test(
  'two masters pin their commands to different CPUs, and a third waits until one is free',
  { skip },
  async (t) => {
    const place = temporaryDirectory(t);
    const pin = { program: locateTaskset(undefined), all: allowedCpus(true).slice(0, 2) };
    const neighbours = (): Neighbours => new Neighbours([place]);
    const resources = { job: 'job', command: ['sh'], cpus: 1, pin, neighbours };
    const first = await startPool(t, { starter: 'python', resources });
    const second = await startPool(t, { starter: 'threads', resources });
    const third = await startPool(t, { resources });
    const affinityOf = async (bench: Bench): Promise<number> =>
      Number(atob((await bench.run(shell(AFFINITY))).stdoutBase64));
    assert.deepEqual([await affinityOf(first), await affinityOf(second)], pin.all);
    assert.match((await first.run([join(place, 'absent')])).startError ?? '', /ENOENT/);
    await waitUntil(() => third.notices.length > 0, 'the notice');
    assert.equal(third.idle.size, 0);
    await second.pool.shutdown({ seed: SEED, graceMs: 60_000 });
    assert.equal(await affinityOf(third), pin.all[1]);
  },
);

test("--pin uses only CPUs in the master's own affinity mask @gate", { skip }, async (t) => {
  const last = allowedCpus(true).at(-1);
  const options = { cwd: temporaryDirectory(t), before: `taskset -pc ${last} $$ >/dev/null` };
  const words = ['--quiet', '--print', '--pin', '--', ...shell(AFFINITY), ':::', 'a', 'b'];
  const ended = await flockstep(t, ['run', '--workers', '2', ...words], options).ended;
  assert.deepEqual([ended.status, ended.stdout], [0, `${last}\n${last}\n`], ended.stderr);
  const refused = await flockstep(t, ['run', '--cpus-per-item', '2', ...words], options).ended;
  assert.equal(refused.status, 69);
  assert.match(refused.stderr, /--pin: each command needs 2 CPUs, but this master has 1/);
});

test(
  "--cpus-per-item from a table column sets each command's thread count and pinned CPUs",
  { skip },
  async (t) => {
    const cwd = temporaryDirectory(t);
    writeFileSync(join(cwd, 'table.csv'), 'name,cpus\na,2\nb,1\nc,\n');
    const words = ['run', '--quiet', '--print', '--keep-order', '--table', 'table.csv'];
    const script = 'echo "$GOMAXPROCS" $(env -u OMP_NUM_THREADS nproc)';
    const flags = ['--cpus-per-item', '{cpus}', '--pin', '--', ...shell(script)];
    const ended = await flockstep(t, [...words, ...flags], { cwd, before: 'unset GOMAXPROCS' })
      .ended;
    assert.deepEqual([ended.status, ended.stdout], [0, '2 2\n1 1\n1 1\n'], ended.stderr);
  },
);

test(
  'with --pin, a master releases idle CPUs to another job and reclaims them later',
  { skip },
  async (t) => {
    const cwd = temporaryDirectory(t);
    const before = `taskset -pc ${allowedCpus(true).slice(0, 2).join(',')} $$ >/dev/null`;
    const run = (output: string, script: string) => {
      const flags = ['--quiet', '--pin', '--workers', '2', '--output', output];
      return flockstep(t, ['run', ...flags, '--', ...shell(script), ':::', 'a'], { cwd, before });
    };
    const first = run(
      'one',
      'if mkdir up; then until [ -e go ]; do sleep 0.1; done; else touch go; fi',
    );
    await waitUntil(() => existsSync(join(cwd, 'up')), 'the first command');
    assert.equal((await run('two', 'true').ended).status, 0);
    await flockstep(t, ['add', 'one', ':::', 'b'], { cwd }).ended;
    assert.equal((await first.ended).status, 0);
  },
);
