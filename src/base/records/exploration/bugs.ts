/** What a second run says about a crash, and how a bug is named. */
import { hash } from 'node:crypto';
import { basename } from 'node:path';
import type { Coverage } from '../generated/coverage.ts';
import type { Finding } from './features.ts';

/** A group of findings, as the coverage log stores it. */
export type BugState = NonNullable<Coverage['bugs']>[number];
export type Frame = BugState['frames'][number];
/** The part of a report that tells bugs apart. */
export type Cause = Pick<BugState, 'type' | 'frames' | 'isCheck'>;

export interface Diagnosis extends Cause {
  /** The whole report, in a file on this host. Absent if there is only a signal. */
  readonly report?: { readonly path: string; readonly content: string; readonly bytes: number };
  readonly isOfSanitizerBuild?: true;
  /** NAME=VALUE: the user's variables with which the program has crashed. */
  readonly variables?: readonly string[];
}

/** `unexamined` means that the crash was not run again, or that this run gave no answer. */
export type Examination = Diagnosis | 'unreproduced' | 'unexamined';

/** What the sanitizer build shows on a file that the coverage build runs well. */
export interface SanitizerCrash {
  readonly finding: Finding;
  readonly examination: Diagnosis;
}

export const FRAMES_MAX = 3;

export const OVERFLOW = 'stack-overflow';
export const FAILED_CHECK = 'failed-check';
/** In a stored type, a space and the class of the exception follow. */
export const UNCAUGHT = 'uncaught-exception';

export const splitType = (type: string): { type: string; exception?: string } =>
  type.startsWith(`${UNCAUGHT} `)
    ? { type: UNCAUGHT, exception: type.slice(UNCAUGHT.length + 1) }
    : { type };

/** Leaves out files and lines, so that it is the same on all hosts and survives an edit. */
export const familyOf = ({ type, frames }: Cause): string =>
  JSON.stringify([type, ...frames.map((frame) => frame.function)]);

/** Two failed checks in one function are two bugs. Other crashes in one function are one. */
export const siteOf = ({ isCheck, frames }: Cause): number =>
  isCheck === true ? (frames[0]?.line ?? 0) : 0;

/** Groups the bugs that crash at the same source line, in the order of each group's first bug. */
export const byLocation = <T extends Pick<Cause, 'frames'>>(bugs: readonly T[]): T[][] => {
  const groups = new Map<string | T, T[]>();
  for (const bug of bugs) {
    const [top] = bug.frames;
    const key = top?.line === undefined ? bug : `${top.file}:${top.line}`;
    groups.set(key, [...(groups.get(key) ?? []), bug]);
  }
  return [...groups.values()];
};

export const shortHash = (text: string): string => hash('sha256', text).slice(0, 16);

/** As in `parse (app.c:12)`. A place that is known only from a message has its file for a name. */
export const frameText = ({ function: name, file, line }: Frame): string => {
  if (file === undefined) return name;
  const suffix = line === undefined ? '' : `:${line}`;
  return basename(name) === basename(file) ? name + suffix : `${name} (${basename(file)}${suffix})`;
};

export const titleOf = ({
  type,
  exception,
  frames: [top],
}: Cause & { exception?: string }): string => {
  const what = exception === undefined ? type : `${type} ${exception}`;
  return top === undefined ? what : `${what} in ${frameText(top)}`;
};
