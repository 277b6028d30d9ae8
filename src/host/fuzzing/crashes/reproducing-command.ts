/** The command with which a person repeats a crash. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { OUT_OF_MEMORY } from '../../../base/records/exploration/memory.ts';
import type { CoverageBuild } from '../../../base/records/exploration/options.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { assignments, commandLine, invocationOf, SANITIZERS, shellWord } from './invocation.ts';
import type { Invocation } from './invocation.ts';
import { limitingWords } from './out-of-memory.ts';
import { sanitizerVariables } from './sanitizer-options.ts';

/**
 * These options only decide how a report looks, where it goes and how the program ends after it, or
 * are on by default. Any other may decide whether the program fails: even the way in which a stack is
 * recorded changes what uninitialised memory holds.
 */
const LEFT_OUT = [
  'symbolize',
  'log_path',
  'color',
  'print_summary',
  'print_suppressions',
  'stack_trace_format',
  'symbolize_vs_style',
  'strip_path_prefix',
  'abort_on_error',
  'exitcode',
  'exit_code',
  'handle_segv',
  'handle_sigbus',
  'handle_sigfpe',
];
const LEFT_OUT_OPTION = new RegExp(
  String.raw`(?<=^|[\s,:])(?:${LEFT_OUT.join('|')})=(?:"[^"]*"|'[^']*'|[^\s,:]*)[\s,:]*`,
  'g',
);

/** The variables with which the crash was examined. */
const variablesOf = ({ program, variables, sanitizers }: Invocation): Record<string, string> => {
  const shown: Record<string, string> = { ...variables, AFL_CRASH_EXITCODE: '' };
  const used = sanitizerVariables(variables, 'report');
  // The command may be meant for another host, whose build cannot be read here.
  const linked = existsSync(bytesOfText(program)) ? sanitizers : SANITIZERS;
  for (const sanitizer of SANITIZERS) {
    const name = `${sanitizer}_OPTIONS`;
    if (linked.includes(sanitizer) || name in variables)
      shown[name] = (used[name] ?? '').replaceAll(LEFT_OUT_OPTION, '').replace(/:$/, '');
  }
  return Object.fromEntries(Object.entries(shown).filter(([, value]) => value !== ''));
};

/** A line for a POSIX shell in any directory. The program gets a copy of the file. */
export const reproducingCommand = (
  build: CoverageBuild,
  inputPath: string,
  isOfSanitizerBuild: boolean,
  bugType = '',
): string => {
  const invocation = invocationOf(build, isOfSanitizerBuild);
  const { inputName } = invocation;
  const stored = shellWord(resolve(inputPath));
  const command = commandLine(invocation, '"$f"');
  const isLimited = bugType === OUT_OF_MEMORY.type && build.memoryBytes !== undefined;
  const limit = isLimited ? [limitingWords(build, invocation.sanitizers.length > 0)] : [];
  const steps = [
    // The program may open other files by relative paths.
    ...(build.directory === undefined ? [] : [`cd ${shellWord(build.directory)}`]),
    `f=$(mktemp -d)/${shellWord(inputName)}`,
    `cat ${stored} >"$f"`,
    [...assignments(variablesOf(invocation)), ...limit, command].join(' '),
  ];
  return `(${steps.join(' && ')})`;
};
