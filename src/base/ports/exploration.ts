/** The types in which ports and events describe an exploration's findings and statistics. */
import type { CrashCause, CrashFrame } from '../records/crash-causes.ts';
import type { Coverage } from '../records/generated/coverage.ts';
import type { Status } from '../records/generated/status.ts';

/** A bug (a group of findings), as stored in the exploration's coverage log. */
export type BugState = NonNullable<Coverage['bugs']>[number];
export type { CrashCause, CrashFrame };

export interface CrashDiagnosis extends CrashCause {
  /** The whole report, in a file on this host. Absent if there is only a signal. */
  readonly report?: { readonly path: string; readonly content: string; readonly bytes: number };
  readonly isOfSanitizerBuild?: true;
  /** The user's environment variables when the program crashed, as NAME=VALUE. */
  readonly variables?: readonly string[];
}

/** `unexamined` means that the input was not rerun, or that the rerun was inconclusive. */
export type CrashExamination = CrashDiagnosis | 'unreproduced' | 'unexamined';

/** A crash of the sanitizer build on an input that does not crash the coverage build. */
export interface SanitizerCrash {
  readonly finding: Finding;
  readonly examination: CrashDiagnosis;
}

export interface Finding {
  readonly kind: 'crash' | 'hang';
  readonly signal?: string;
}

export interface Measurement {
  /** Ascending, with one feature for each edge. Null if the input was not measured. */
  readonly features: readonly number[] | null;
  readonly finding?: Finding;
}

export type CoverageEntry = Coverage;
export type KeptInput = Coverage['inputs'][number];
export type CoverageTotals = Coverage['totals'];
/** An exploration's statistics, as shown to users. */
export type Campaign = NonNullable<Status['campaign']>;

/** A batch of newly found bugs. `id` and `title` describe the last bug in the batch. */
export type NewBugs = { readonly count: number } & NonNullable<Campaign['newestBug']>;
