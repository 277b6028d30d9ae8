/** Removes the parts of a shell script that cannot run: other branches and unused functions. */
import { Scanner } from '../shell/scanner.ts';
import type { Landmark } from '../shell/syntax.ts';
import { otherBranches, type Branch } from './dispatch.ts';
import type { Script } from './uses.ts';

type Range = Pick<Branch, 'from' | 'to'>;
type Condition = Pick<Branch, 'subject' | 'labels'>;

/** Matches a test such as `"$1" = align`, and captures its two sides. */
const COMPARISON = /"?(\$\{?\w+\}?)"?\s+==?\s+["']?([\w.-]+)/g;
const UNCONDITIONAL: Condition = { subject: '', labels: [] };

const conditionOf = (text: string): Condition => {
  const comparisons = [...text.matchAll(COMPARISON)];
  const subject = comparisons[0]?.[1];
  if (subject === undefined) return UNCONDITIONAL;
  return { subject, labels: comparisons.map(([, , label = '']) => label) };
};

const branchesOf = (source: string, landmarks: readonly Landmark[]): Branch[] => {
  const branches: Branch[] = [];
  const open: (Condition & { readonly from: number })[] = [];
  const close = (to: number): string => {
    const branch = open.pop();
    if (branch !== undefined) branches.push({ ...branch, to });
    return branch?.subject ?? '';
  };
  for (const { kind, start, end, names } of landmarks) {
    const [subject = '', ...labels] = names;
    if (kind === 'pattern') open.push({ subject, labels, from: end });
    else if (kind === 'if') open.push({ ...UNCONDITIONAL, from: end });
    else if (kind === 'then')
      open.push({ ...conditionOf(source.slice(open.pop()?.from, start)), from: end });
    else if (kind === 'elif' || kind === 'else')
      open.push({ subject: close(start), labels: [], from: end });
    else if (kind === 'fi' || kind === ';;') close(start);
  }
  return branches;
};

/** The range of each function, from its name to the end of its body, if the body is in braces. */
const functionsOf = (landmarks: readonly Landmark[]): (Range & { readonly name: string })[] => {
  const functions: (Range & { readonly name: string })[] = [];
  const open: (Landmark | undefined)[] = [];
  for (const [index, { kind, end }] of landmarks.entries()) {
    if (kind === '{') open.push(landmarks[index - 1]);
    const before = kind === '}' ? open.pop() : undefined;
    if (before?.kind === 'function')
      functions.push({ name: before.names[0] ?? '', from: before.start, to: end });
  }
  return functions;
};

/** Replaces the ranges with blanks, so that all offsets remain valid. */
const blankOut = (source: string, ranges: readonly Range[]): string =>
  ranges.reduce(
    (text, { from, to }) => text.slice(0, from) + ' '.repeat(to - from) + text.slice(to),
    source,
  );

/** Returns the script without the code that cannot run when it is given its `words`. */
export const reachableCode = ({ source, words, isMain }: Script): string => {
  const scanner = new Scanner(source, 'bash');
  scanner.scan();
  const skipped = otherBranches(branchesOf(source, scanner.landmarks), words);
  const code = blankOut(source, skipped);
  const functions = functionsOf(scanner.landmarks);
  // A word may name a function, as in `"$@"`, or complete its name, as in `"run_$1"`.
  let unused = functions.filter(
    ({ name }) => ![...words].some((word) => name === word || name.endsWith(`_${word}`)),
  );
  // Any other script may compute a function's name, or define the function for its caller.
  const isDispatcher = isMain && (skipped.length > 0 || unused.length < functions.length);
  if (!isDispatcher) return code;
  for (;;) {
    const reachable = blankOut(code, unused);
    const mentioned = new Set(reachable.replaceAll(/(?<!\S)#.*/g, '').split(/[^\w.-]+/));
    const stillUnused = unused.filter(({ name }) => !mentioned.has(name));
    if (stillUnused.length === unused.length) return reachable;
    unused = stillUnused;
  }
};
