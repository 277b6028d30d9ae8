/**
 * Runs the batch system scenarios (batch/scenarios.ts) on a real Grid Engine. Each starts its own
 * cluster and spends most of its time waiting, so several run concurrently.
 */
import { GridEngineCluster, missingGridEngine } from '../batch/grid-engine-cluster.ts';
import { describeScenarios } from '../batch/scenarios.ts';

describeScenarios('on Grid Engine', { skip: missingGridEngine(), concurrency: 5 }, (context) =>
  GridEngineCluster.start(context),
);
