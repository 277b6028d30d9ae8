/** Each scenario has a Grid Engine of its own and mostly waits for it, so several run at once. */
import { GridEngineCluster, missingGridEngine } from '../batch/grid-engine-cluster.ts';
import { describeScenarios } from '../batch/scenarios.ts';

describeScenarios('on Grid Engine', { skip: missingGridEngine(), concurrency: 5 }, (context) =>
  GridEngineCluster.start(context),
);
