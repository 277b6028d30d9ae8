/**
 * Re-exports the types and validators of a job's digest-protected records. The build generates each
 * from its schema.
 */
import type { RecordKind } from './envelope.ts';
import { FRAME as WRITTEN_FRAME, type Frame as WrittenFrame } from './generated/frame.ts';
import type { Revision } from './generated/revision.ts';

export { ABORT, type Abort } from './generated/abort.ts';
export { ADDITION, type Addition } from './generated/addition.ts';
export { ALLOCATION_END, type AllocationEnd } from './generated/allocation-end.ts';
export { ENDINGS, type Endings } from './generated/endings.ts';
export { EVIDENCE, type Evidence } from './generated/evidence.ts';
export { JOB, type Job } from './generated/job.ts';
export { OVERVIEW, type Overview } from './generated/overview.ts';
export { PROOF, type Proof } from './generated/proof.ts';
export { QUEUE, type Queue } from './generated/queue.ts';
export { RENEWAL_MANIFEST, type RenewalManifest } from './generated/renewal-manifest.ts';
export { ROSTER, type Roster } from './generated/roster.ts';
export { REVISION, type Revision } from './generated/revision.ts';
export { SOURCES, type Sources } from './generated/sources.ts';
export { STORED_REQUEST, type StoredRequest } from './generated/stored-request.ts';
export { SUBMISSION, type Submission } from './generated/submission.ts';
export { TICKET, type Ticket } from './generated/ticket.ts';
export { TRANSACTION, type Transaction } from './generated/transaction.ts';
export { VIEW, type View } from './generated/view.ts';
export { WANTED, type Wanted } from './generated/wanted.ts';

/**
 * A frame is one write to a master's state file (its register). `calls` is left unchecked here,
 * because the RPC layer validates it.
 */
export type Frame = Omit<WrittenFrame, 'calls'> & { calls: unknown };
export const FRAME: RecordKind<Frame> = WRITTEN_FRAME;

/** A program that the job's command runs, as recorded in a revision (version) of the command. */
export type Program = NonNullable<Revision['programs']>[number];
