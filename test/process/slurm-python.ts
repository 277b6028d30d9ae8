/** A test scenario that runs the Python `Executor` from the installed wheel on a real Slurm. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { shellWords } from '../../src/base/strings/words.ts';
import { isLong } from '../support/long.ts';
import { Site, until } from './slurm-site.ts';
import { builtWheel, installCommand } from './wheel-helpers.ts';

const SWEEP = `
import os, subprocess, sys, time, flockstep

def note(file, number):
    with open(file, "a") as witness:
        witness.write(f"{os.environ['SLURMD_NODENAME']} {number}\\n")

def square(number):
    note("begun", number)
    while os.path.exists("hold"):
        time.sleep(0.2)
    note("ended", number)
    return number * number

pool = flockstep.Executor(nodes=2, time="10m", workers=1, leave_idle=15)
results = pool.map(square, range(int(sys.argv[1])))
if "collect" in sys.argv:
    print(*results)
if "later" in sys.argv:
    subprocess.run(["flockstep", "wait"], check=True)
    print(pool.submit(square, 10).result())
`;

export const sweepOnSlurm = async (context: TestContext): Promise<void> => {
  const site = await Site.open(context, { nodes: 2, items: 0 });
  const { root } = site.cluster;
  await site.run(shellWords(installCommand(builtWheel(), join(root, 'venv'))));
  writeFileSync(join(root, 'sweep.py'), SWEEP);
  const sweep = 'venv/bin/python sweep.py';
  await site.run(`touch hold; ${sweep} 4`);
  await site.untilWorking(2);

  const collecting = site.run(`${sweep} 6 collect later`);
  await until('the added calls', async () => (await site.status()).items.items === 6);
  await site.run('rm hold');
  assert.equal((await collecting).stdout, '0 1 4 9 16 25\n100\n');
  await site.cluster.untilEmpty();
  const { stdout, stderr } = await site.run(`${sweep} 6 collect; squeue --noheader`);
  assert.deepEqual([stdout, stderr], ['0 1 4 9 16 25\n', '']);
  const begun = site.witnessed('begun').map(({ item }) => Number(item));
  assert.deepEqual(
    begun.toSorted((a, b) => a - b),
    [0, 1, 2, 3, 4, 5, 10],
  );

  if (!isLong) return;
  const stopped = site.run(`touch hold; ${sweep} 7 collect`, 1);
  await until('the new call', () => site.witnessed('begun').length > begun.length);
  await site.run('flockstep stop --now');
  assert.match((await stopped).stderr, /BrokenExecutor: .*\[E_INTERRUPTED\]/);

  // The next script must run neither the interrupted call nor the calls that were stopped while
  // still queued.
  await site.cluster.untilEmpty();
  await site.run(`rm hold; FLOCKSTEP_SBATCH=--hold ${sweep} 9; flockstep stop`);
  await site.run(`sed -i 's/range(int(sys.argv.1.))/[7]/' sweep.py`);
  assert.equal((await site.run(`${sweep} collect; flockstep wait || true`)).stdout, '49\n');
  const later = site.witnessed('begun').slice(begun.length);
  assert.equal(later.map(({ item }) => item).join(), '6,7');
};
