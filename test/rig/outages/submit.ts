/**
 * Tests `submit` on a real Slurm, with the job and the logs of its batch jobs on a mount that
 * temporarily stops responding.
 */
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { SlurmCluster } from '../../process/slurm-cluster.ts';
import { isMounted, run, startDaemon, untilReady, type Daemon } from '../processes.ts';
import { sleep, waitFor } from '../rig.ts';
import { AFTERMATH_MS } from './scenarios.ts';
import { LIMIT_MS } from './trial.ts';
import { Witness } from './witness.ts';
import { COMMANDS, CREATE_INPUTS, WORK } from './workloads.ts';

const NODES = 2;
const WORKERS = 2;

const submitAndPause = async (
  slurm: SlurmCluster,
  server: Daemon,
  seconds: number,
): Promise<void> => {
  const witness = new Witness(join(slurm.root, 'witness'));
  witness.endOneEarly();
  const submission = await slurm.shell(
    `cd shared; ${CREATE_INPUTS}
     WITNESS='${witness.directory}' flockstep submit --json --batch-system slurm --nodes ${NODES} \
       --time 1h --workers ${WORKERS} --input inputs --output out -- '${WORK}' {}`,
    LIMIT_MS,
  );
  assert.equal(submission.status, 0, submission.stderr);
  const { submitted } = JSON.parse(submission.stdout) as { submitted: string[] };
  assert.equal(submitted.length, NODES);
  await waitFor(() => witness.read('starts').length >= NODES * WORKERS, 'the commands', LIMIT_MS);
  const queue = await slurm.queue();
  for (const id of submitted) {
    const { stdout } = await slurm.command('scontrol', ['show', 'job', id]);
    assert.ok(stdout.includes(`StdErr=${slurm.root}/shared/`), stdout);
  }

  server.signal('SIGSTOP');
  witness.signal('outage');
  await sleep(seconds * 1_000);
  server.signal('SIGCONT');
  await sleep(AFTERMATH_MS);

  const logs = async () => (await slurm.shell('tail -n 30 disk/out/allocations/*')).stdout;
  assert.deepEqual((await slurm.queue()).toSorted(), queue.toSorted(), await logs());
  witness.signal('release');
  const waited = await slurm.shell('cd shared; exec flockstep wait out', LIMIT_MS);
  assert.equal(waited.status, 0, `${waited.stderr}${await logs()}`);
  assert.equal(witness.read('starts').length, COMMANDS, await logs());
  assert.equal(new Set(witness.read('ends')).size, COMMANDS);
  await slurm.untilEmpty();
  for (const id of submitted) {
    assert.equal(await slurm.restarts(id), 0);
    assert.deepEqual(await slurm.verdict(id), { state: 'COMPLETED', status: '0:0' }, await logs());
  }
};

export const pauseUnderSubmit = async (context: TestContext, seconds: number): Promise<void> => {
  const slurm = await SlurmCluster.start(context, NODES);
  const [disk, shared] = [join(slurm.root, 'disk'), join(slurm.root, 'shared')];
  for (const path of [disk, shared]) mkdirSync(path);
  const argv = ['bindfs', '-f', '--multithreaded', '--enable-lock-forwarding', disk, shared];
  const server = startDaemon('bindfs', argv, { log: join(slurm.root, 'bindfs.log') });
  try {
    await untilReady(server, () => isMounted(shared), 'the mount');
    await submitAndPause(slurm, server, seconds);
  } finally {
    server.signal('SIGCONT');
    // Kill the nodes before unmounting. `SlurmCluster` finds its processes by their working
    // directory, which unmounting would hide.
    for (let node = 0; node < NODES; node += 1) slurm.killNode(node);
    if (isMounted(shared)) run('umount', '--lazy', shared);
    await server.stop();
  }
};
