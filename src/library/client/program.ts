/**
 * Describes the running program by digests, so that the agent can compare it with the one that
 * computed the stored results. The variables that a function captures cannot be inspected, so the
 * program's arguments, source files and environment variables stand in for them.
 */
import { hash } from 'node:crypto';
import type { MainProgram } from '../../coordinator/wire/channel.ts';
import type { AgentRequestOf } from '../../coordinator/wire/messages.ts';
import { withoutMiddle } from '../../coordinator/wire/reasons.ts';

type UsedValues = AgentRequestOf<'compare'>['used'];

const MAIN_FILE = 'the main file';
const NAME_CHARACTERS_MAX = 128;
const READS_ARGUMENTS = /\b(?:argv|parseArgs)\b/;
/** `env.NAME`, `env['NAME']` or `{ NAME, OTHER: local = 1 } = process.env`. */
const READS_VARIABLES =
  /\benv\s*(?:\??\.\s*|(?:\?\.)?\[\s*["'`])(\w+)|\{([^{}]*)\}\s*=\s*(?:process\.)?env\b/g;
const LISTED_NAME = /(?<=(?:^|,)\s*["']?)\w+/gm;
const VARIABLES_MAX = 100;

const entry = (name: string, text: string): UsedValues[number] => ({
  name: withoutMiddle(name, NAME_CHARACTERS_MAX),
  digest: hash('sha256', text),
});

const describeFiles = ({ source, modules = [] }: MainProgram): UsedValues => [
  ...(source === null ? [] : [entry(MAIN_FILE, source)]),
  ...modules.map((module) => entry(`the module \`${module.name}\``, module.source)),
];

const sourcesOf = ({ source, modules = [] }: MainProgram): (string | null)[] => [
  source,
  ...modules.map((module) => module.source),
];

/** The environment variables that the code names. Their digests belong only in a private job. */
const describeVariables = ({ variable }: MainProgram, code: (string | null)[]): UsedValues => {
  const names = [...code.join('\n').matchAll(READS_VARIABLES)].flatMap(
    ([, name, list = '']) => name ?? list.match(LISTED_NAME) ?? [],
  );
  return [...new Set(names)]
    .slice(0, VARIABLES_MAX)
    .map((name) => entry(`\`$${name}\``, JSON.stringify([variable?.(name)])));
};

export const describeProgram = (program: MainProgram): UsedValues => [
  entry('the list of arguments', JSON.stringify(program.words)),
  ...describeFiles(program),
];

export const describeMap = (program: MainProgram): UsedValues => [
  ...describeProgram(program),
  ...describeVariables(program, sourcesOf(program)),
];

/**
 * `step` and `until` are source texts. They are removed from the main file, because each is compared
 * by its own rule. The arguments, or a variable, count as part of `until` if no other code reads
 * them.
 */
export const describeIteration = (
  program: MainProgram | undefined,
  step: string,
  until: string,
): Pick<AgentRequestOf<'iterate'>, 'used' | 'until' | 'legacyUsed'> => {
  if (program === undefined) return { until: hash('sha256', until) };
  const { words, source } = program;
  const withoutStep = source?.replace(step, '') ?? null;
  const rest = { ...program, source: withoutStep?.replace(until, '') ?? null };
  const otherCode = [step, ...sourcesOf(rest)];
  const ownsArguments =
    READS_ARGUMENTS.test(until) &&
    otherCode.every((code) => code !== null && !READS_ARGUMENTS.test(code));
  return {
    used: [
      ...(ownsArguments ? describeFiles(rest) : describeProgram(rest)),
      ...describeVariables(program, otherCode),
    ],
    until: hash(
      'sha256',
      JSON.stringify([until, ownsArguments && words, ...describeVariables(program, [until])]),
    ),
    legacyUsed: withoutStep === null ? [] : [entry(MAIN_FILE, withoutStep)],
  };
};
