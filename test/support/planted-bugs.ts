/**
 * Describes the targets in unit/vectors/planted: their deliberately planted bugs, which are marked
 * by comments, and the ways in which each target is built.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { CrashEvidence } from '../../src/host/fuzzing/crashes/cause.ts';
import type { Trait } from '../../src/host/fuzzing/crashes/invocation.ts';

export const PLANTED = fileURLToPath(
  new URL('../../../test/unit/vectors/planted', import.meta.url),
);

export const REPORTS = `${PLANTED}/reports.json.gz`;

export interface Recording {
  readonly traits: readonly Trait[];
  /** The recorded crashes, keyed by input. */
  readonly crashes: Record<string, CrashEvidence>;
}

export interface PlantedBuild {
  readonly source: string;
  readonly command: string;
  /** The inputs whose bugs this build detects. Default: all. */
  readonly only?: string;
}

const buildsOf = (source: string, commands: readonly string[], only?: string): PlantedBuild[] =>
  commands.map((command) => ({ source, command, ...(only && { only }) }));

const MODES = ['-g -O0', '-g -O2', '-O2', '-g -O0 -fsanitize=address', '-g -O2 -fsanitize=address'];
const inEachMode = (...compilers: string[]): string[] =>
  compilers.flatMap((compiler) => MODES.map((mode) => `${compiler} ${mode}`));

const sanitized = (sanitizer: string, only: string, compilers = ['clang', 'gcc']): PlantedBuild[] =>
  compilers.flatMap((compiler) => {
    const commands = ['-g -O0', '-O2'].map((mode) => `${compiler} ${mode} -fsanitize=${sanitizer}`);
    return buildsOf('memory.c', commands, only);
  });

/** Crashes of builds without a sanitizer are examined with gdb. */
export const BUILDS: readonly PlantedBuild[] = [
  ...buildsOf('checks.c', [...inEachMode('clang', 'gcc'), 'gcc -O2 -s']),
  ...buildsOf('checks.cc', inEachMode('clang++', 'g++')),
  ...sanitized('address', 'o f'),
  ...sanitized('leak', 'l'),
  ...sanitized('undefined', 'i j'),
  ...sanitized('thread', 'r'),
  ...sanitized('memory', 'u', ['clang']),
  ...buildsOf('memory.c', ['afl-clang-fast -g -O0 -fsanitize=thread'], '0'),
  ...buildsOf('panics.rs', [
    'rustc -g',
    'rustc -O',
    'rustc -g -C panic=abort',
    'rustc -O -C panic=abort',
    'rustc -O -g -C panic=abort',
    'rustc -O -C panic=abort -C strip=symbols',
    'rustc +nightly -O -g -C panic=abort -Z sanitizer=address',
  ]),
];

export const nameOf = ({ command, source }: PlantedBuild): string => `${command} ${source}`;

export const plantedIn = ({ source, only }: PlantedBuild): { line: number; inputs: string[] }[] =>
  readFileSync(`${PLANTED}/${source}`, 'utf8')
    .split('\n')
    .map((text, at) => ({
      line: at + 1,
      inputs: /\/\/ bug: (.*)/.exec(text)?.[1]?.split(' ') ?? [],
    }))
    .filter(({ inputs }) => inputs.some((input) => only?.split(' ').includes(input) ?? true));
