/**
 * Calls between masters. Sessions with slot tables (RFC 8881, section 2.10) ensure that a retried
 * request executes at most once. Programs, agents and the commands that steer a job use
 * calls; `run` makes none.
 *
 * `rules/` holds the decisions, free of I/O. The files here connect them to the clock, the journal
 * and the mail. Terms:
 *
 * - mail: calls and their answers, which are replies and refusals;
 * - bell: the announcement of a piece of mail in its sender's register;
 * - opening: a request outside any session, such as `create-session`;
 * - life: one start of a replier or requester.
 *
 * May import: records, ports, members.
 */
export {
  fileOf,
  type FoldersContext,
  MailFolders,
  NOISE_MAX,
  NoiseKeeper,
  stemOf,
} from './folders.ts';
export { Generation } from './generation.ts';
export { LINGER_MS } from './inbox.ts';
export { Journal, JOURNAL_POINTS, type JournalPoint } from './journal.ts';
export { MailWait } from './mail-wait.ts';
export { RegisterMail } from './mail.ts';
export { callRoot } from './outside.ts';
export { procedureOf, type ProcedureSpec, registryOf } from './procedures.ts';
export { OPENING_REPLIES_MAX } from './publisher.ts';
export { REPLIER_SETTINGS, type ReplierContext, type ReplierPoint } from './replier-options.ts';
export type { ReplierStatistics } from './replier-statistics.ts';
export { Replier } from './replier.ts';
export { Requester, type RequesterOutbox } from './requester.ts';
export {
  authenticate,
  type Credential,
  CREDENTIAL_BYTES_MAX,
  credentialOf,
  isVerified,
  keyFingerprint,
  mayUse,
  principalOf,
  signed,
  VERIFIER,
} from './rules/authentication.ts';
export {
  BELLS_MAX,
  chooseBells,
  envelopeText,
  inlineEnvelope,
  readBells,
  type WaitingMail,
} from './rules/bells.ts';
export {
  bodyText,
  type CallStep,
  mailNameText,
  openCall,
  openReply,
  parseMailName,
  PROCEDURE_STEPS,
  PROGRAM,
  PROGRAM_VERSION,
  RPC_VERSION,
  sealCall,
  sealReply,
  type StepResult,
  workDigestOf,
} from './rules/envelope.ts';
export type { Mark, Procedure, ProcedureOutcome } from './rules/procedure.ts';
export { admit, refusalWithdrawn, STRAY_REFUSALS_MAX } from './rules/replier/admission.ts';
export { headerRefused } from './rules/replier/answers.ts';
export { endClient } from './rules/replier/clients.ts';
export { applied, feed, finish, nextStep } from './rules/replier/execution.ts';
export {
  commitLine,
  COMPACTION_BYTES_MIN,
  compactionBound,
  JOURNAL_START,
  type JournalPosition,
  snapshotLine,
} from './rules/replier/journal.ts';
export {
  FREE_SLOT,
  judge,
  type SlotLimits,
  type SlotRecord,
  type SlotRequest,
  type Verdict,
} from './rules/replier/judge.ts';
export { expire } from './rules/replier/leases.ts';
export { recover, type Recovery } from './rules/replier/recovery.ts';
export { restarted } from './rules/replier/restart.ts';
export { enforce, setTarget } from './rules/replier/resize.ts';
export {
  type Admission,
  type Answer,
  newReplierState,
  type ProcedureShape,
  type ReplierRules,
  type ReplierState,
  type Run,
  type StepToRun,
} from './rules/replier/state.ts';
export {
  applyChange,
  applyChanges,
  cachedBytesOf,
  type CallTable,
  type Change,
  type ClientRecord,
  emptyTable,
  type PendingEffect,
  type Reducer,
  type SessionEntry,
  type SessionRecord,
} from './rules/replier/table.ts';
export { matchAnswer } from './rules/requester/match.ts';
export { postedLine, recoverOutbox, settledLine } from './rules/requester/outbox.ts';
export { stepRequester } from './rules/requester/requester.ts';
export { resumeRequester } from './rules/requester/resume.ts';
export {
  type CallOutcome,
  REQUESTED_LIMITS,
  type RequesterConfig,
  type RequesterCounters,
  type RequesterEvent,
  type RequesterState,
  type RequesterTiming,
} from './rules/requester/state.ts';
export { successor, U32_MAX } from './rules/sequence.ts';
export { ACCEPT, AUTH, REJECT, type Status, STATUS, statusName } from './rules/status.ts';
export { JSON_DEPTH_MAX, repeatedKey } from './rules/wire-text.ts';
export { loadSchemaCompiler } from './schema.ts';
export { type CallResult, type Calls, CallService, type ResumedCallTold } from './service.ts';
