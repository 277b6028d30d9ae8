/** The interface of the RPC layer. Code outside this directory imports only this file. */
export { createValidator, type ControlHooks, controlProcedures } from './control.ts';
export { rankOfEndpoint } from './mail-directories.ts';
export { describeJournal, describeJournalGeneration, describeOutbox } from './inspect/journal.ts';
export { announcementFacts, describeCall, describeReply } from './inspect/mail.ts';
export { ProcedureState, type ApplyEffect } from './procedure-state.ts';
export type { MailPolling } from './mail.ts';
export {
  type MemberCallContext,
  type MemberCalls,
  MemberCallService,
  PROGRAM_CALLS_MAX,
} from './member-calls.ts';
export { callRoot } from './outside.ts';
export { Partners, ROOT_SILENT_MS } from './partners.ts';
export { BUILT_IN_PREFIX, compileProcedure, type ProcedureSpec } from './procedures.ts';
export { keyFingerprint } from './rules/authentication.ts';
export type { SlotAddress } from './rules/envelope.ts';
export { addressOfMark } from './rules/procedure.ts';
export type {
  CallContext,
  Procedure,
  ProcedureOutcome,
  ReadingProcedure,
} from './rules/procedure.ts';
export { CONTROL_STEPS } from './rules/replier/control-steps.ts';
export { loadSchemaCompiler } from './schema.ts';
export {
  type CallOptions,
  type CallOutboxControl,
  type CallResult,
  type Calls,
  type CallsControl,
  CallService,
  type ResumedCallTold,
} from './service.ts';
export { type CallCounters, CallTally } from './tally.ts';
