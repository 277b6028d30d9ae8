/**
 * Describes the diagnosis obtained by rerunning a crashing input, and how crashes are grouped into
 * bugs and titled.
 */
import { hash } from 'node:crypto';
import { basename } from 'node:path';
import type { Coverage } from '../generated/coverage.ts';
import type { Finding } from './features.ts';

/** A bug (a group of findings), as stored in the exploration's coverage log. */
export type BugState = NonNullable<Coverage['bugs']>[number];
export type CrashFrame = BugState['frames'][number];
/**
 * The parts of a crash report that distinguish one bug from another. `frames` is the top of the
 * stack. `isCheck` is set if the program ended itself after a failed check, such as an assertion.
 */
export type CrashCause = Pick<BugState, 'type' | 'frames' | 'isCheck'>;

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

/** The number of stack frames that are kept for a crash. */
export const FRAMES_MAX = 3;

export const STACK_OVERFLOW = 'stack-overflow';
export const FAILED_CHECK = 'failed-check';
/**
 * The crash type of an uncaught exception. In stored records it is followed by a space and the
 * exception's class name, if known.
 */
export const UNCAUGHT = 'uncaught-exception';

/** Separates a stored crash type from the exception's class name, if it includes one. */
export const splitType = (type: string): { type: string; exception?: string } =>
  type.startsWith(`${UNCAUGHT} `)
    ? { type: UNCAUGHT, exception: type.slice(UNCAUGHT.length + 1) }
    : { type };

/**
 * A grouping key made of the crash type and function names. It omits files and line numbers, so it
 * is the same on all hosts and survives source edits.
 */
export const groupingKeyOf = ({ type, frames }: CrashCause): string =>
  JSON.stringify([type, ...frames.map((frame) => frame.function)]);

/**
 * The line of a failed check (such as an assertion), or 0 for other crashes. Different checks in
 * one function are thus separate bugs, while other crashes in one function are grouped together.
 */
export const failedCheckLineOf = ({ isCheck, frames }: CrashCause): number =>
  isCheck === true ? (frames[0]?.line ?? 0) : 0;

/** Groups the bugs that crash at the same source line, in the order of each group's first bug. */
export const byLocation = <T extends Pick<CrashCause, 'frames'>>(bugs: readonly T[]): T[][] => {
  const groups = new Map<string | T, T[]>();
  for (const bug of bugs) {
    const [top] = bug.frames;
    const key = top?.line === undefined ? bug : `${top.file}:${top.line}`;
    groups.set(key, [...(groups.get(key) ?? []), bug]);
  }
  return [...groups.values()];
};

export const shortHash = (text: string): string => hash('sha256', text).slice(0, 16);

/**
 * Formats a stack frame, such as `parse (app.c:12)`. If the location is known only from an error
 * message, the file name stands in for the function name.
 */
export const formatCrashFrame = ({ function: name, file, line }: CrashFrame): string => {
  if (file === undefined) return name;
  const suffix = line === undefined ? '' : `:${line}`;
  return basename(name) === basename(file) ? name + suffix : `${name} (${basename(file)}${suffix})`;
};

export const bugTitleOf = ({
  type,
  exception,
  frames: [top],
}: CrashCause & { exception?: string }): string => {
  const what = exception === undefined ? type : `${type} ${exception}`;
  return top === undefined ? what : `${what} in ${formatCrashFrame(top)}`;
};
