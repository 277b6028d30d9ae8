/**
 * The exports of the library.
 *
 * A master installs no signal handlers and never exits the process. Masters in the same process
 * share caches, I/O limits and a progress listener. A master can be stopped with an AbortSignal.
 * However it ends, it reports an outcome (`MasterOutcome`), and any error in that outcome has one
 * of the codes in `ERRORS`.
 */
export * from './group.ts';
export { openQualificationHost, type QualificationHostOptions } from './library/api/host.ts';
export { defineProcedure, openHost, runMaster, runQualification } from './library/api/master.ts';
export type { HostOptions } from './library/options/host-options.ts';
export { openJob } from './library/api/job/open.ts';
export { submit } from './frontends/submit/from-program.ts';
export type {
  EndedResult,
  FollowOptions,
  Job,
  JobEnd,
  JobInputs,
  OpenJobOptions,
  SubmitOptions,
} from './library/api/job/types.ts';
export type { Status as JobStatus } from './base/records/generated/status.ts';
export type { Steering as RequestOutcome } from './base/records/generated/steering.ts';
export { readResults } from './library/api/results.ts';
export type { ResultsOptions, ItemResult, ResultField } from './jobs/reader/results/item-result.ts';
export type {
  GivenControl as MasterControl,
  GivenMasterOptions as MasterOptions,
  GivenQualificationOptions as QualificationOptions,
} from './library/api/defaults.ts';
export type { QualificationOutcome } from './coordinator/lifecycle/qualification.ts';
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
} from './coordinator/rpc/index.ts';
export type {
  MasterEvent,
  MasterOutcome,
  QuiescenceProof,
  RunSummary,
} from './coordinator/members/events.ts';
export type { Settlement } from './base/ports/workers.ts';
export type { MasterCounters, RenewalCounters } from './coordinator/lifecycle/counters.ts';
export type { MasterPorts } from './base/ports/master.ts';
export type { Qualification } from './display/text/qualification.ts';
export type { Report } from './jobs/reader/report-record.ts';
export { isReport } from './base/records/generated/report.ts';
export { silentLog, type Log } from './base/ports/log.ts';
export type { LockKind } from './base/records/lock-kinds.ts';
