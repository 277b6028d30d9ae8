/** Determines which expansions in a shell script are certain to give one of its arguments. */
import type { Landmark } from '../shell/syntax.ts';
import { maskOf, type Range } from './dispatch.ts';
import type { Script } from './uses.ts';

export interface ShellFunction extends Range {
  readonly name: string;
}

/** Returns the value of an expansion such as `"$1"` or `$step` at an offset, if it is known. */
export type ArgumentAt = (expansion: string, offset: number) => string | undefined;

const EXPANSION = /^"?\$(?:(\w+|@)|\{(\w+)(?::?[-?][^}]*)?\})"?$/;
const SHIFTS = /^[^#\n]*?\b(shift\b|set +--)/dm;
const ASSIGNMENT = /\b(\w+)\+?=([^\s;"]*(?:"[^"\n]*")?)/g;
const READS_INTO = /\b(?:for|select|getopts|read)\b([^\n;<]*)/g;

const loopsOf = (landmarks: readonly Landmark[]): Range[] => {
  const starts: number[] = [];
  return landmarks.flatMap(({ kind, start, end }) => {
    if (kind === 'do') starts.push(start);
    return kind === 'done' ? { from: starts.pop() ?? 0, to: end } : [];
  });
};

/** The only assignment to each variable, or null if the script may also set it elsewhere. */
const assignmentsOf = (source: string): Map<string, RegExpExecArray | null> => {
  const assignments = new Map<string, RegExpExecArray | null>();
  for (const match of source.matchAll(ASSIGNMENT)) {
    const [, name = ''] = match;
    assignments.set(name, assignments.has(name) ? null : match);
  }
  for (const [, names = ''] of source.matchAll(READS_INTO))
    for (const name of names.split(/\s+/)) assignments.set(name, null);
  return assignments;
};

export const argumentFinder = (
  { source, args }: Script,
  landmarks: readonly Landmark[],
  functions: readonly ShellFunction[],
): ArgumentAt => {
  // A function has arguments of its own, except in the idiom that ends a script with `main "$@"`.
  const forwardsToMain = /\smain "\$@"\s*$/.test(source) && source.split(/\bmain\b/).length === 3;
  const hasOtherArguments = maskOf(source.length, [
    ...loopsOf(landmarks),
    ...functions.filter(({ name }) => !(forwardsToMain && name === 'main')),
    { from: SHIFTS.exec(source)?.indices?.[1]?.[0] ?? source.length, to: source.length },
  ]);
  const assignments = assignmentsOf(source);
  const nameIn = (expansion: string): string => EXPANSION.exec(expansion)?.slice(1).join('') ?? '';
  const positional = (name: string, offset: number): string | undefined =>
    hasOtherArguments[offset] === 1 ? undefined : args[name === '@' ? 0 : Number(name) - 1];
  return (expansion, offset) => {
    const name = nameIn(expansion);
    const assignment = assignments.get(name);
    return assignment
      ? positional(nameIn(assignment[2] ?? ''), assignment.index)
      : positional(name, offset);
  };
};
