/**
 * The exports of the library.
 *
 * A master installs no signal handler, keeps no global state and never exits the process. An
 * AbortSignal stops it, and it always ends with an outcome that has a code of ERRORS.
 */
export {
  ERRORS,
  FlockstepError,
  isFlockstepError,
  type ErrorCode,
  type ErrorEntry,
} from './records/errors.ts';
export {
  defineProcedure,
  openHost,
  openQualificationHost,
  runMaster,
  runQualification,
  type QualificationHostOptions,
} from './api/host.ts';
export type { HostOptions } from './options/host-options.ts';
export { join, type JoinOptions } from './api/join.ts';
export { openJob } from './api/job/open.ts';
export { submit } from './submit/from-program.ts';
export type {
  EndedResult,
  FollowOptions,
  Job,
  JobEnd,
  JobInputs,
  OpenJobOptions,
  SubmitOptions,
} from './api/job/types.ts';
export type { Status as JobStatus } from './records/generated/status.ts';
export type { Steering as RequestOutcome } from './records/generated/steering.ts';
export { readResults } from './api/results.ts';
export type { ResultsOptions, ItemResult, ResultField } from './job/results/item-result.ts';
export {
  Cluster,
  type ClusterEnd,
  type ClusterEvent,
  type MemberOptions,
  type NewInput,
  type Recovery,
} from './agent/cluster.ts';
export type {
  ArgumentsOf,
  Decision,
  JournalProcedure,
  MarkedProcedure,
  PersistentCall,
  Procedures,
  ResultOf,
  ServedProcedure,
} from './agent/procedures.ts';
export { NdArray, type ElementType, type NumericArray } from './agent/values/nd-array.ts';
export { Communicator, type MessageFilter, type ReceivedMessage } from './agent/communicator.ts';
export type { FailureReason, WaitOptions } from './agent/wait.ts';
export type { CompletionOptions, Item } from './agent/item.ts';
export type { MapOptions } from './agent/map/maps.ts';
export type { MapError } from './agent/map/outcomes.ts';
export type {
  GivenControl as MasterControl,
  GivenMasterOptions as MasterOptions,
  GivenQualificationOptions as QualificationOptions,
} from './api/defaults.ts';
export type { QualificationOutcome } from './master/qualification.ts';
export type {
  CallOptions,
  CallOutboxControl,
  CallResult,
  CallCounters,
  Calls,
  CallsControl,
  ResumedCallTold,
  Procedure,
  ProcedureOutcome,
  ProcedureSpec,
} from './calls/index.ts';
export type { MasterEvent, MasterOutcome, QuiescenceProof, RunSummary } from './members/events.ts';
export type { Settlement } from './ports/workers.ts';
export type { MasterCounters, RenewalCounters } from './master/counters.ts';
export type { MasterPorts } from './ports/master.ts';
export { qualificationOf, qualificationText, type Qualification } from './text/qualification.ts';
export { reportOf, type Report } from './job/report-record.ts';
export { textReport } from './text/report-text.ts';
export { isReport } from './records/generated/report.ts';
export { silentLog, type Log } from './ports/log.ts';
export type { LockKind, LockOption } from './records/lock-kinds.ts';
