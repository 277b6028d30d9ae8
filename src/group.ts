/**
 * The exports of `flockstep/group`: all that a member of a group needs. A program that imports only
 * this loads no master, because its agent is a process of its own. `flockstep` has the same exports.
 */
export {
  ERRORS,
  FlockstepError,
  isFlockstepError,
  type ErrorCode,
  type ErrorEntry,
} from './base/errors/errors.ts';
export { join, type JoinOptions } from './library/api/join.ts';
export {
  Cluster,
  type ClusterEnd,
  type ClusterEvent,
  type MemberOptions,
  type NewInput,
  type Recovery,
} from './library/agent/cluster.ts';
export type {
  ArgumentsOf,
  Decision,
  JournalProcedure,
  MarkedProcedure,
  PersistentCall,
  Procedures,
  ResultOf,
  ServedProcedure,
} from './library/agent/procedures.ts';
export { NdArray, type ElementType, type NumericArray } from './coordinator/wire/values/nd-array.ts';
export {
  Communicator,
  type MessageFilter,
  type ReceivedMessage,
} from './library/agent/communicator.ts';
export type { FailureReason, WaitOptions } from './coordinator/wire/wait.ts';
export type { CompletionOptions, Item } from './library/agent/item.ts';
export type {
  IterateOptions,
  IterationError,
  RoundPlace,
  Step,
} from './library/agent/iterate/client.ts';
export type { MapOptions } from './library/agent/map/maps.ts';
export type { MapError } from './library/agent/map/outcomes.ts';
export type { LockOption } from './base/records/lock-kinds.ts';
