/**
 * Groups crashes into bugs, and gives them titles.
 */
import { hash } from 'node:crypto';
import { basename } from 'node:path';
import type { CrashCause, CrashFrame } from '../../base/ports/exploration.ts';

/** The number of stack frames that are kept for a crash. */
export const FRAMES_MAX = 3;

export const STACK_OVERFLOW = 'stack-overflow';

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
