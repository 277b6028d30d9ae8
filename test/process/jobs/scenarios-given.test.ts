/** The scenarios share the given cluster and kill its hosts, so they run one after another. */
import { givenCluster, missingGivenCluster } from '../batch/given-cluster.ts';
import { describeScenarios } from '../batch/scenarios.ts';

const options = { skip: missingGivenCluster(), concurrency: 1 };

describeScenarios(
  'the end-to-end scenarios pass on a user-supplied cluster',
  options,
  givenCluster,
);
