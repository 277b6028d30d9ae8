/** Removes the parts of a shell script that cannot run: other branches and unused functions. */
import { Scanner } from '../shell/scanner.ts';
import { EXPANDED, type Landmark } from '../shell/syntax.ts';
import { maskOf, otherBranches, type Branch, type Condition, type Range } from './dispatch.ts';
import { argumentFinder, type ArgumentAt, type ShellFunction } from './shell-arguments.ts';
import type { Script } from './uses.ts';

/** Matches one whole test such as `[ "$1" = align ]`, and captures its two sides. */
const COMPARISON = /^(?:\[\[?|test)?\s*(\S+)\s+==?\s+["']?([\w.-]+)["']?(?:\s+\]\]?)?;?$/;
const LITERAL_LABEL = /^[\w.-]+$/;
const FALLS_THROUGH = /;&/;

const conditionOf = (
  [subject = '', ...labels]: readonly string[],
  offset: number,
  argumentAt: ArgumentAt,
): Condition | null => {
  const value = argumentAt(subject, offset);
  const isExact = labels.every((label) => LITERAL_LABEL.test(label));
  return value === undefined || !isExact ? null : { subject, value, labels };
};

/** The subject and labels of a condition that has only alternatives for one subject, or nothing. */
const comparedIn = (text: string): string[] => {
  const tests = text.split(/\|\|| -o /).map((each) => COMPARISON.exec(each.trim()));
  const subject = tests[0]?.[1];
  if (subject === undefined || tests.some((each) => each?.[1] !== subject)) return [];
  return [subject, ...tests.map((each) => each?.[2] ?? '')];
};

const branchesOf = (
  source: string,
  landmarks: readonly Landmark[],
  argumentAt: ArgumentAt,
): Branch[] => {
  const branches: Branch[] = [];
  /** The current branch of each statement that has begun, innermost last. */
  const open: Omit<Branch, 'to'>[] = [];
  for (const { kind, start, end, names } of landmarks) {
    if (kind === 'if' || kind === 'case')
      open.push({ statement: start, condition: null, from: end });
    if (!/^(?:then|elif|else|fi|pattern|;;|esac)$/.test(kind)) continue;
    const last = open.pop();
    if (last === undefined) continue;
    const isCondition = kind === 'then' || kind === 'pattern';
    if (!isCondition && kind !== 'esac') branches.push({ ...last, to: start });
    if (kind === 'fi' || kind === 'esac') continue;
    const compared = kind === 'then' ? comparedIn(source.slice(last.from, start)) : names;
    // The subject of `case` is expanded once, before any branch can shift the arguments.
    const condition = isCondition ? conditionOf(compared, last.statement, argumentAt) : null;
    open.push({ statement: last.statement, condition, from: end });
  }
  return branches;
};

/** The range of each function, from its name to the end of its body, if the body is in braces. */
const functionsOf = (landmarks: readonly Landmark[]): ShellFunction[] => {
  const functions: ShellFunction[] = [];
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
const blankOut = (source: string, ranges: readonly Range[]): string => {
  const mask = maskOf(source.length, ranges);
  return ranges.length === 0 ? source : source.replaceAll(/./gs, (it, at) => (mask[at] ? ' ' : it));
};

const scanned = (code: string): Scanner => {
  const scanner = new Scanner(code, 'bash');
  scanner.scan();
  return scanner;
};

/**
 * The names of the commands that `code` computes, as in `"run_$1"`, with EXPANDED for each unknown
 * part. `code` starts at `offset` in the script.
 */
const computedNames = (code: string, offset: number, argumentAt: ArgumentAt): string[] =>
  scanned(code).commands.flatMap(({ kind, words: [name] }) => {
    if (kind !== 'simple' || !name?.value.includes(EXPANDED) || /[=/]/.test(name.value)) return [];
    const at = offset + code.lastIndexOf(name.text);
    const text = name.text
      .replaceAll('"', '')
      .replaceAll(/\$(?:\w+|@|\{[^}]*\})/g, (expansion) => argumentAt(expansion, at) ?? '$');
    return /^[\w.-]+$/.test(text) ? text : name.value;
  });

/** Returns the functions that `code` never calls, directly or indirectly. */
const unusedFunctions = (
  code: string,
  functions: readonly ShellFunction[],
  argumentAt: ArgumentAt,
): ShellFunction[] => {
  const unused = new Set(functions);
  const reached = [{ text: blankOut(code, functions), from: 0 }];
  for (const { text, from } of reached) {
    const computed = computedNames(text, from, argumentAt);
    const mentioned = new Set(text.replaceAll(/(?<!\S)#.*/g, '').split(/[^\w.:-]+/));
    const patterns = [...new Set(computed)].map((name) => name.split(EXPANDED));
    const mayCall = (name: string): boolean =>
      patterns.some(([start = '', ...rest]) =>
        rest.length === 0 ? name === start : name.startsWith(start),
      );
    for (const each of unused) {
      if (!mentioned.has(each.name) && !mayCall(each.name)) continue;
      unused.delete(each);
      reached.push({ text: code.slice(each.from, each.to), from: each.from });
    }
  }
  return [...unused];
};

/** Returns the script without the code that cannot run when it is given its arguments. */
export const reachableCode = (script: Script): string => {
  const { source, args } = script;
  if (args.length === 0 || FALLS_THROUGH.test(source)) return source;
  const { landmarks } = scanned(source);
  const functions = functionsOf(landmarks);
  const argumentAt = argumentFinder(script, landmarks, functions);
  const skipped = otherBranches(branchesOf(source, landmarks, argumentAt));
  const code = blankOut(source, skipped);
  // Any other script may define a function for a file that it sources.
  const namesFunction = functions.some(({ name }) => `_${name}`.endsWith(`_${args[0]}`));
  const isDispatcher = skipped.length > 0 || namesFunction;
  return isDispatcher ? blankOut(code, unusedFunctions(code, functions, argumentAt)) : code;
};
