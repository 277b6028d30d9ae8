/**
 * Generates `--help` from the command table. Short help fits a terminal of 80 columns and 24 lines,
 * which a test checks. `--help SUBJECT` shows one group of options, and `--help --all` shows
 * everything.
 */
import {
  groupFlags,
  FLAGS,
  environmentName,
  type FlagGroup,
  type FlagName,
  type FlagSpec,
} from '../../../library/options/flags.ts';
import { COMMANDS, type CommandSpec } from '../../../library/options/table.ts';
import { EXIT_STATUSES } from '../../terminal/exit-statuses.ts';
import { wrap } from '../../../display/text/format.ts';
import type { HelpRequest } from '../../../library/options/arguments.ts';
import { isReadFromEnvironment } from '../../../library/options/parse.ts';

const COLUMNS = 79;
/** The overview shows these commands with their summary, and the others only by name. */
const COMMON_COMMANDS = [
  'run',
  'submit',
  'explore',
  'findings',
  'results',
  'logs',
  'status',
  'top',
  'why',
  'wait',
  'stop',
  'cancel',
  'doctor',
];

export const flagUsage = (name: FlagName): string => {
  const spec: FlagSpec = FLAGS[name];
  const names = spec.short === undefined ? `--${name}` : `-${spec.short}, --${name}`;
  return spec.value === null ? names : `${names} ${spec.value.placeholder}`;
};

export const visibleFlags = (command: CommandSpec): FlagName[] =>
  command.flags.filter((name) => FLAGS[name].hidden !== true && command.hides !== name);

export const usageLineOf = (command: CommandSpec): string =>
  ['flockstep', command.name, visibleFlags(command).length > 0 ? '[options]' : '', command.operands]
    .filter((part) => part !== '')
    .join(' ');

/** The help text of a flag, followed by its alias. */
export const flagHelp = ({ help, alias }: FlagSpec): string =>
  alias === undefined ? help : `${help}; also spelled --${alias}`;

/** Lays out pairs of texts in two columns, wrapping the second column. */
const twoColumnLines = (pairs: readonly (readonly [string, string])[], width: number): string[] => {
  const column = Math.max(0, ...pairs.map(([left]) => left.length)) + 2;
  return pairs.flatMap(([left, right]) =>
    wrap(right, width - column - 2).map((line, index) =>
      `  ${(index === 0 ? left : '').padEnd(column)}${line}`.trimEnd(),
    ),
  );
};

const flagRow = (command: CommandSpec, name: FlagName): readonly [string, string] => {
  const commandSpecificHelp = command.meanings?.[name];
  if (commandSpecificHelp !== undefined) return [flagUsage(name), commandSpecificHelp];
  const spec: FlagSpec = FLAGS[name];
  const schema = name === 'json' && command.schema ? ` (schema ${command.schema})` : '';
  const fallback = spec.fallback === undefined ? '' : ` (default: ${spec.fallback})`;
  return [flagUsage(name), flagHelp(spec) + schema + fallback];
};

const shortHelpRows = (command: CommandSpec): (readonly [string, string])[] =>
  command.basics === undefined
    ? visibleFlags(command).map((name) => flagRow(command, name))
    : Object.entries(command.basics).map(([name, text]) => [flagUsage(name as FlagName), text]);

const EXAMPLES_SHOWN = 3;

/** The examples for short help, omitting any that do not fit on one line. */
const shortExamples = ({ examples }: CommandSpec, width: number): string[] =>
  examples
    .map(({ line }) => `  ${line}`)
    .filter((line) => line.length <= width)
    .slice(0, EXAMPLES_SHOWN);

const groupLines = (command: CommandSpec, { title, flags }: FlagGroup, width: number): string[] => [
  `${title}:`,
  ...twoColumnLines(
    flags.map((name) => flagRow(command, name)),
    width,
  ),
  '',
];

/**
 * The subjects for `--help SUBJECT`. Only commands that run a job have enough options to need them.
 */
const subjectsOf = (command: CommandSpec): string[] => {
  if (!command.flags.includes('workers')) return [];
  const parts = [...groupFlags(visibleFlags(command)), ...(command.topics ?? [])];
  return [...new Set(parts.flatMap(({ subject }) => subject ?? []))];
};

/**
 * `--help parameters` also shows the placeholders topic, which is the only place that explains
 * `:::`.
 */
const TOPIC_OF_GROUP: Readonly<Record<string, string>> = { parameters: 'placeholders' };

const subjectHelp = (command: CommandSpec, wanted: string, width: number): string =>
  [
    ...(command.topics ?? [])
      .filter(({ subject }) => subject === (TOPIC_OF_GROUP[wanted] ?? wanted))
      .flatMap(({ paragraphs }) => paragraphs)
      .flatMap((paragraph) => [...wrap(paragraph, width), '']),
    ...groupFlags(visibleFlags(command))
      .filter(({ subject }) => subject === wanted)
      .flatMap((group) => groupLines(command, group, width)),
  ].join('\n');

const furtherHelp = (command: CommandSpec, width: number): string[] => {
  const help = `flockstep ${command.name} --help`;
  const subjects = subjectsOf(command);
  return subjects.length === 0
    ? [`Full help: ${help} --all`]
    : [
        `More: ${help} SUBJECT, or ${help} --all`,
        ...wrap(`Subjects: ${subjects.join(', ')}`, width),
      ];
};

const environmentLines = (command: CommandSpec, width: number): string[] => {
  const flags = visibleFlags(command);
  const example = flags.find((name) => isReadFromEnvironment(command, name));
  if (example === undefined) return [];
  const unread = flags.filter((name) => !isReadFromEnvironment(command, name));
  const except =
    unread.length === 0 ? '' : ` except ${unread.map((name) => `--${name}`).join(', ')}`;
  const text =
    `Each option${except} can also be set in the environment ` +
    `(${environmentName(example)} for --${example}); the command line takes precedence.`;
  return [...wrap(text, width), ''];
};

/** Short help: the options that most users need. */
export const commandHelp = (command: CommandSpec, width = COLUMNS): string => {
  const options = twoColumnLines(shortHelpRows(command), width);
  return [
    ...wrap(`flockstep ${command.name}: ${command.summary}`, width),
    `Usage: ${usageLineOf(command)}`,
    ...(command.legend === undefined ? [] : wrap(command.legend, width)),
    '',
    ...(options.length === 0 ? [] : [...options, '']),
    'Examples:',
    ...shortExamples(command, width),
    ...furtherHelp(command, width),
    '',
  ].join('\n');
};

/** Full help: the description, all options and all examples. */
export const fullHelp = (command: CommandSpec, width = COLUMNS): string => {
  const groups = groupFlags(visibleFlags(command));
  const topics = command.topics?.flatMap(({ paragraphs }) => paragraphs) ?? [];
  return [
    ...wrap(`flockstep ${command.name}: ${command.summary}`, width),
    '',
    `Usage: ${usageLineOf(command)}`,
    '',
    ...[...command.description, ...topics].flatMap((paragraph) => [...wrap(paragraph, width), '']),
    ...groups.flatMap((group) => groupLines(command, group, width)),
    ...environmentLines(command, width),
    'Examples:',
    ...command.examples.flatMap(({ line, what }) => [`  # ${what}`, `  ${line}`]),
    '',
  ].join('\n');
};

const commandRows = (commands: readonly CommandSpec[]): (readonly [string, string])[] =>
  commands.map(({ name, summary }) => [name, summary]);

export const overview = (width = COLUMNS): string => {
  const commonCommands = COMMON_COMMANDS.flatMap((name) =>
    COMMANDS.filter((command) => command.name === name),
  );
  const others = COMMANDS.filter(({ name }) => !COMMON_COMMANDS.includes(name)).map(
    ({ name }) => name,
  );
  return [
    'flockstep coordinates programs on hosts that share only a directory, and runs a',
    'command on every input. An interrupted job resumes where it stopped.',
    '',
    'Usage: flockstep COMMAND [options]',
    '       flockstep run --input DIR -- CMD {}',
    '',
    ...twoColumnLines(commandRows(commonCommands), width),
    ...wrap(`Also: ${others.join(', ')}`, width),
    '',
    'flockstep COMMAND --help    the most common options and an example',
    'flockstep --help --all      every command, and what exit statuses mean',
    '',
  ].join('\n');
};

export const fullOverview = (width = COLUMNS): string =>
  [
    'Usage: flockstep COMMAND [options]',
    '',
    'Commands:',
    ...twoColumnLines(commandRows(COMMANDS), width),
    '',
    'Exit status, the most severe first:',
    ...twoColumnLines(
      EXIT_STATUSES.map(({ code, meaning }) => [String(code), meaning]),
      width,
    ),
    '',
    'flockstep COMMAND --help --all    full help for one command',
    'flockstep --version               the version',
    '',
  ].join('\n');

/** Returns the requested help text. `columns` is the width of the terminal, if there is one. */
export const helpFor = (
  { command, isWhole, subject }: HelpRequest,
  columns: number | undefined,
): string => {
  const width = Math.min(COLUMNS, (columns ?? COLUMNS + 1) - 1);
  if (command === null) return isWhole ? fullOverview(width) : overview(width);
  if (isWhole) return fullHelp(command, width);
  const known = subjectsOf(command).find((each) => each === subject?.toLowerCase());
  return known === undefined ? commandHelp(command, width) : subjectHelp(command, known, width);
};
