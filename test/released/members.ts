/**
 * Lists the released instance properties and methods, which `exports.txt` cannot cover. The type
 * check fails if one is removed.
 */
import type {
  Cluster,
  ClusterEnd,
  Communicator,
  FlockstepError,
  Item,
  IterationError,
  Job,
  NdArray,
  Recovery,
  RoundPlace,
} from 'flockstep';
import type { TestCluster, TestMember } from 'flockstep/testing';

export type Members = [
  Pick<Cluster, 'id' | 'view' | 'epoch' | 'generation' | 'ended' | 'rank' | 'size' | 'members'>,
  Pick<ClusterEnd, 'exitCode' | 'error' | 'failedRenewal'>,
  Pick<Communicator, 'rank' | 'size' | 'members'>,
  Pick<FlockstepError, 'code' | 'exitCode' | 'details'>,
  Pick<
    Item,
    | 'id'
    | 'token'
    | 'name'
    | 'path'
    | 'out'
    | 'signal'
    | 'read'
    | 'write'
    | 'complete'
    | 'fail'
    | 'release'
  >,
  Pick<IterationError, 'rank' | 'host' | 'code' | 'cause'>,
  Pick<
    Job,
    'output' | 'dir' | 'status' | 'follow' | 'wait' | 'add' | 'cancel' | 'pause' | 'resume' | 'stop'
  >,
  Pick<NdArray, 'data' | 'shape' | 'dtype'>,
  Pick<Recovery, 'rank' | 'size' | 'members' | 'gone' | 'joined'>,
  Pick<RoundPlace, 'rank' | 'size'>,
  Pick<TestCluster, 'members' | 'add' | 'world' | 'now' | 'sleep' | 'close'>,
  Pick<TestMember, 'kill' | 'pause' | 'iterate'>,
];
