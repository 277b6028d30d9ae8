/**
 * The exports of `flockstep/group`: everything that a member of a group needs. A program that
 * imports only this module does not load the code of a master, because the member's agent runs in a
 * separate process. The main `flockstep` module also includes all of these exports.
 */
export {
  ERRORS,
  FlockstepError,
  isFlockstepError,
  type ErrorCode,
  type ErrorEntry,
} from './base/errors/errors.ts';
export { join } from './library/api/join.ts';
export type { JoinOptions } from './library/api/join-options.ts';
export {
  Cluster,
  type ClusterEnd,
  type ClusterEvent,
  type MemberOptions,
  type NewInput,
  type Recovery,
} from './library/client/cluster.ts';
export type {
  ArgumentsOf,
  Decision,
  JournalProcedure,
  MarkedProcedure,
  PersistentCall,
  Procedures,
  ResultOf,
  ServedProcedure,
} from './library/client/procedures.ts';
export {
  NdArray,
  type ElementType,
  type NumericArray,
} from './coordinator/wire/values/nd-array.ts';
export {
  Communicator,
  type MessageFilter,
  type ReceivedMessage,
} from './library/client/communicator.ts';
export type { FailureReason, WaitOptions } from './coordinator/wire/wait.ts';
export type { CompletionOptions, Item } from './library/client/item.ts';
export type { IterateOptions, IterationError, RoundPlace, Step } from './library/client/iterate.ts';
export type { MapOptions } from './library/client/map/maps.ts';
export type { MapError } from './library/client/map/outcomes.ts';
export type { LockOption } from './base/records/lock-kinds.ts';
export type { HeldLock } from './library/client/locks.ts';
