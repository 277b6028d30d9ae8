/**
 * Runs the batch scenarios on an externally provided test cluster. They share it and kill its
 * hosts, so they must run sequentially.
 */
import { givenCluster, missingGivenCluster } from '../batch/given-cluster.ts';
import { describeScenarios } from '../batch/scenarios.ts';

const options = { skip: missingGivenCluster(), concurrency: 1 };

describeScenarios(
  'the end-to-end scenarios pass on a user-supplied cluster',
  options,
  givenCluster,
);
