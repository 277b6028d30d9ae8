/** Lists the keywords that `Master` and `Executor` pass on as flags, from the flag table. */
import { UNSUPPORTED_FLAGS } from '../../../../src/frontends/executor/configuration.ts';
import { visibleFlags } from '../../../../src/frontends/cli/help/help.ts';
import {
  FLAGS,
  groupFlags,
  type FlagName,
  type FlagSpec,
} from '../../../../src/library/options/flags.ts';
import { COMMANDS, type CommandSpec } from '../../../../src/library/options/table.ts';

type Meanings = CommandSpec['meanings'];

/**
 * Flag groups that are omitted for `Executor`. It accepts some of these flags, but determines its
 * own items.
 */
const GROUPS_OF_ITEMS = ['Inputs', 'Parameters', 'Pipelines', 'Exploration'];
/**
 * Flags that are omitted for `Executor` because it ignores them, or because they affect only
 * explorations or the CLI's output and exit status.
 */
const OF_COMMAND_LINE = ['print', 'keep-order', 'tag', 'json', 'stopped-ok', 'notify-bugs'];
const EXECUTOR_MEANINGS: Meanings = {
  results: `${FLAGS.results.help} (default: table)`,
  'retry-on':
    'the kinds of failure that get another attempt: exit (the call has raised an exception), ' +
    'signal, timeout or memory (default: every failure except an exception)',
};

const keywordOf = (flag: string): string => flag.replaceAll('-', '_');

const lineOf = (name: FlagName, meanings: Meanings): string => {
  const { value, help, fallback }: FlagSpec = FLAGS[name];
  const text = (meanings?.[name] ?? help)
    .replaceAll(/(?<!")--([a-z-]+)/g, (_, flag: string) => `\`${keywordOf(flag)}\``)
    .replace('may be repeated', 'may be a list');
  const range = value?.range?.replace(', or a {column}', '') ?? value?.words?.join(', ');
  return [
    `- \`${keywordOf(name)}=${value?.placeholder ?? 'True'}\`: ${text}.`,
    ...(range === undefined ? [] : [`Takes ${range}.`]),
    ...(fallback === undefined || meanings?.[name] ? [] : [`Default: \`${fallback}\`.`]),
  ].join(' ');
};

/**
 * Lists the flags by group, omitting parameters that the class's own documentation (`entry`)
 * already describes.
 */
const listOf = (flags: readonly FlagName[], meanings: Meanings, entry: string): string =>
  groupFlags(flags.filter((name) => !entry.includes(`\n- \`${keywordOf(name)}\` (`)))
    .map((group) => [`**${group.title}**\n`, ...group.flags.map((name) => lineOf(name, meanings))])
    .map((lines) => lines.join('\n'))
    .join('\n\n');

const commandNamed = (name: string): CommandSpec => {
  const command = COMMANDS.find((each) => each.name === name);
  if (command === undefined) throw new Error(`there is no command ${name}`);
  return command;
};

export const masterOptions = (entry: string): string => {
  const agent = commandNamed('agent');
  return listOf(visibleFlags(agent), agent.meanings, entry);
};

export const executorOptions = (entry: string): string => {
  const flags = groupFlags(visibleFlags(commandNamed('submit')))
    .flatMap((group) => (GROUPS_OF_ITEMS.includes(group.title) ? [] : group.flags))
    .filter((name) => !UNSUPPORTED_FLAGS.includes(name) && !OF_COMMAND_LINE.includes(name));
  return listOf(flags, EXECUTOR_MEANINGS, entry);
};
