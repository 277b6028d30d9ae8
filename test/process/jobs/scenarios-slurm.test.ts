/**
 * Runs the batch system scenarios (batch/scenarios.ts) on a real Slurm. Each starts its own cluster
 * and spends most of its time waiting, so several run concurrently.
 */
import { isLong } from '../../support/long.ts';
import { TIMEOUT_MS } from '../batch/cluster.ts';
import { describeScenarios } from '../batch/scenarios.ts';
import { missingSlurm, SlurmCluster } from '../slurm-cluster.ts';

describeScenarios('on Slurm', { skip: missingSlurm(), concurrency: 5 }, async (context) => {
  // Unless FLOCKSTEP_TEST_LONG=1, a killed node returns before Slurm marks it as down.
  const nodeTimeoutSeconds = isLong ? 30 : 300;
  const slurm = await SlurmCluster.start(context, 2, { isOrdinary: true, nodeTimeoutSeconds });
  const numberOf = (node: string): number => Number(node.slice(1));
  return {
    system: 'slurm',
    queues: ['main', 'gpu'],
    on: (_host, lines) => slurm.shell(lines, TIMEOUT_MS),
    control: async (action, id) => slurm.administer(action, id),
    kill: async (host) =>
      host === 'ctl' ? slurm.stopController() : slurm.killNode(numberOf(host)),
    start: async (host) =>
      host === 'ctl' ? slurm.startController() : slurm.startNode(numberOf(host)),
  };
});
