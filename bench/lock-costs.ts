/** Measures what the lock on a path costs on one host, beside other tools and an empty program. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { packageFile, packageRoot } from '../src/host/process/package-files.ts';
import { processState, PROC_TICK_MS } from '../src/host/process/process-table.ts';

const RUNS = 20;
const JOBS = 50;
const PYTHON = '/usr/bin/python3';

const python = (code: string): string[] => [PYTHON, '-c', code];
const node = (code: string): string[] => [process.execPath, '--input-type=module', '-e', code];
const imported = (name: string): string => `(await import('${import.meta.resolve(name)}'))`;

/** Each program takes a free lock once. The empty ones are the floor. */
const PROGRAMS: Readonly<Record<string, readonly string[]>> = {
  'python -c 0': python('0'),
  Lock: python('import flockstep\nwith flockstep.Lock("a.lock"): pass'),
  FileLock: python('import filelock\nwith filelock.FileLock("b.lock"): pass'),
  SoftFileLock: python('import filelock\nwith filelock.SoftFileLock("c.lock"): pass'),
  SoftReadWriteLock: python(
    'import filelock\nwith filelock.SoftReadWriteLock("d.lock").write_lock(): pass',
  ),
  'node -e 0': [process.execPath, '-e', '0'],
  withLock: node(`await ${imported('flockstep/lock')}.withLock('a.lock', () => {})`),
  'flockstep lock': [packageFile('main'), 'lock', 'a.lock', '--', 'true'],
  'proper-lockfile': node(
    `await (await ${imported('proper-lockfile')}.lock('e', { realpath: false }))()`,
  ),
  flock: ['flock', 'f.lock', 'true'],
};

const BUILD = `import flockstep, os, time
with flockstep.Lock("model.lock"):
    if "model" not in os.listdir():
        time.sleep(5)
        open("model", "x").close()`;

/** Python has its bytecode, as after an installation. Extra certificates would inflate Node's floor. */
const environmentIn = (directory: string): NodeJS.ProcessEnv => ({
  ...process.env,
  NODE_EXTRA_CA_CERTS: undefined,
  PYTHONDONTWRITEBYTECODE: undefined,
  PYTHONPYCACHEPREFIX: join(directory, 'bytecode'),
  PYTHONPATH: `${join(packageRoot(), 'src/python')}:${process.env['FLOCKSTEP_TEST_FILELOCK'] ?? ''}`,
});

/** The CPU time of this process's children, which includes the keepers that they have waited for. */
const childrenCpuMs = (): number => {
  const { user, system } = process.cpuUsage();
  return PROC_TICK_MS * (processState(process.pid)?.usedTicks ?? NaN) - (user + system) / 1000;
};

export const measureLockCosts = async (cwd: string): Promise<void> => {
  const env = environmentIn(cwd);
  const totals = new Map<string, number>();
  // The programs take turns, so that a change in the machine's load affects all of them.
  for (let run = 0; run <= RUNS; run += 1)
    for (const [name, [file = '', ...args]] of Object.entries(PROGRAMS)) {
      const beforeMs = childrenCpuMs();
      assert.equal(spawnSync(file, args, { cwd, env, stdio: 'inherit' }).status, 0, name);
      totals.set(name, run === 0 ? 0 : totals.get(name)! + childrenCpuMs() - beforeMs);
    }
  for (const [name, totalMs] of totals)
    console.log(`CPU time of a run, ${name}: ${(totalMs / RUNS).toFixed(0)} ms`);

  const startMs = performance.now();
  const jobs = Array.from({ length: JOBS }, () =>
    spawn(PYTHON, ['-c', BUILD], { cwd, env, stdio: 'ignore' }),
  );
  for (const [status] of await Promise.all(jobs.map((job) => once(job, 'exit'))))
    assert.equal(status, 0);
  console.log(
    `${JOBS} jobs that share a 5 s build: ${((performance.now() - startMs) / 1000).toFixed(1)} s`,
  );
};
