/** Finds the shell scripts in a command, such as the argument of `sh -c`. */
import { EXPANDED } from './syntax.ts';
import { baseName } from '../../../base/strings/paths.ts';

const SHELL = /^(?:r?ba|da|a|z|m?k)?sh$/;
/** Programs that run the command that follows their own arguments. */
const WRAPPERS: ReadonlySet<string> = new Set([
  'busybox',
  'chroot',
  'chrt',
  'command',
  'doas',
  'env',
  'exec',
  'find',
  'flock',
  'ionice',
  'mpiexec',
  'mpirun',
  'nice',
  'nohup',
  'numactl',
  'prlimit',
  'setsid',
  'srun',
  'stdbuf',
  'strace',
  'sudo',
  'taskset',
  'time',
  'timeout',
  'unshare',
  'xargs',
]);
/** Matches a shell's long options that take the next word as their value. */
const TAKES_VALUE = /^--(?:rcfile|init-file|emulate)$/;
const LOOKS_LIKE_CODE = /[\s;&|<>()$`]/;

export interface Script {
  /** The position of the script among the arguments. */
  readonly index: number;
  /** The name of the shell, without its directory. */
  readonly shell: string;
}

export const isShell = (name: string): boolean => SHELL.test(name);

/**
 * The number of following arguments that a cluster of short options consumes. Each -o or -O takes
 * one, as in `-euo pipefail`.
 */
const valuesAfter = (cluster: string, shell: string): number =>
  // ksh and zsh treat any characters after `o` in the cluster as its value.
  /[zk]sh$/.test(shell) ? Number(/^[^o]*o$/.test(cluster)) : cluster.split(/o/i).length - 1;

/**
 * The position of the first operand of the shell at index `start`, and whether it has the option
 * -c.
 */
const operandAfter = (
  words: readonly string[],
  start: number,
): { readonly at: number; readonly hasScript: boolean } => {
  let hasScript = false;
  let at = start + 1;
  while (/^[-+]/.test(words[at] ?? '')) {
    const option = words[at++] as string;
    if (option === '-' || option === '--') break;
    if (option.startsWith('--')) at += TAKES_VALUE.test(option) ? 1 : 0;
    else {
      hasScript ||= option.includes('c');
      at += valuesAfter(option, baseName(words[start] ?? ''));
    }
  }
  return { at, hasScript };
};

/**
 * Finds each `SHELL -c SCRIPT` in the arguments. If it follows a program that is not a known
 * wrapper, the script must also look like code, because `grep bash -c {}` does not start a shell.
 */
export const scriptsIn = (words: readonly string[]): Script[] => {
  const scripts: Script[] = [];
  const isWrapped = WRAPPERS.has(baseName(words[0] ?? ''));
  for (let at = 0; at < words.length; at += 1) {
    const shell = baseName(words[at] as string);
    if (!isShell(shell)) continue;
    const { at: index, hasScript } = operandAfter(words, at);
    if (!hasScript || index >= words.length) continue;
    if (at > 0 && !isWrapped && !LOOKS_LIKE_CODE.test(words[index] as string)) continue;
    scripts.push({ index, shell });
    // Skip the argument after the script. It is the script's $0, often `sh`, and must not be
    // mistaken for another shell.
    at = index + 1;
  }
  return scripts;
};

/** The position of the first program that `pattern` matches, alone or behind a wrapper, or -1. */
export const programIn = (words: readonly string[], pattern: RegExp): number =>
  (WRAPPERS.has(baseName(words[0] ?? '')) ? words : words.slice(0, 1)).findIndex((word) =>
    pattern.test(baseName(word)),
  );

/**
 * Whether the command is a shell that reads its script from standard input: it has -s, or has
 * neither -c nor a script file.
 */
export const readsScriptFromInput = (words: readonly string[]): boolean => {
  const start = programIn(words, SHELL);
  if (start < 0) return false;
  const rest = words.slice(start + 1).join(' ');
  return /^(?:[-+]\w*o \w+ |-[^\sc]* |--\S+ )*(?:-[a-z]*s[a-z]* |\/dev\/stdin |$)/.test(
    rest === '' ? '' : `${rest} `,
  );
};

/** If the command is a shell, returns the indexes of the words that may name a script file. */
export const scriptFilesIn = (words: readonly string[]): number[] => {
  const start = programIn(words, SHELL);
  if (start < 0) return [];
  const { at, hasScript } = operandAfter(words, start);
  // An expansion may yield options, so any later word could be the file.
  const last = hasScript ? at - 1 : words[at] === EXPANDED ? words.length : at;
  return [...words.keys()].filter((index) => index > start && index <= last);
};

/**
 * Whether the command is a shell or starts one. The command's words may then become that shell's
 * arguments and variables.
 */
export const startsShell = (words: readonly string[]): boolean =>
  programIn(words, SHELL) >= 0 || scriptsIn(words).length > 0;

/** Matches programs, other than those in SHELL, whose -c option takes shell code. */
const TAKES_CODE = /^(?:su|runuser|sg|flock|script|t?csh|fish)$/;

/**
 * The indexes of -c arguments that may be code but that `scriptsIn` misses. This covers programs
 * such as `su` that start a shell, and shells whose options come from a variable.
 */
export const codeAfterOption = (words: readonly string[]): number[] => {
  const shell = programIn(words, SHELL);
  const hasComputedOptions = shell >= 0 && words[shell + 1] === EXPANDED;
  const start = hasComputedOptions ? shell : programIn(words, TAKES_CODE);
  const isOption = (at: number): boolean => /^(?:-[a-z]*c|--command)$/.test(words[at] ?? '');
  // flock accepts -c only directly after its lock file. A later -c belongs to the command that it
  // runs.
  const isOwnOption = (at: number): boolean =>
    baseName(words[start] ?? '') !== 'flock' ||
    words.slice(start + 1, at).filter((word) => !/^-|^[\d.]+$/.test(word)).length <= 1;
  return [...words.keys()].filter(
    (at) => start >= 0 && at > start && isOption(at - 1) && isOwnOption(at - 1),
  );
};

/** Matches a cluster of ssh options in which the last option takes the next word as its value. */
const SSH_TAKES_VALUE = /^-[^BbcDEeFIiJLlmOoPpQRSWw]*[BbcDEeFIiJLlmOoPpQRSWw]$/;

/**
 * The indexes at which ssh's options and its remote command start, or null if the command is not
 * ssh. The words of the remote command are joined and passed to the remote shell.
 */
export const remoteCommandIn = (
  words: readonly string[],
): { readonly options: number; readonly command: number } | null => {
  const options = programIn(words, /^ssh$/) + 1;
  if (options === 0) return null;
  const afterOptions = (start: number): number => {
    let at = start;
    while (words[at]?.startsWith('-') === true) at += SSH_TAKES_VALUE.test(words[at] ?? '') ? 2 : 1;
    return at;
  };
  // Options may appear before and after the destination.
  return { options, command: Math.min(words.length, afterOptions(afterOptions(options) + 1)) };
};
