/** The exports of `flockstep/testing`. */
export { Scheduler, simulate } from './sim/index.ts';
export type * from './sim/index.ts';
export { startCluster } from './cluster.ts';
export type { ClusterOptions, TestCluster, TestMember } from './members.ts';
export * from './faults/index.ts';
