/** The exports of `flockstep/testing`. */
export * from './sim/index.ts';
export { startCluster } from './cluster.ts';
export type { ClusterOptions, TestCluster, TestMember } from './members.ts';
export * from './faults/index.ts';
