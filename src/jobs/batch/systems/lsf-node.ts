/**
 * Builds the bsub options that request a whole node. The exclusive option -x is not enough: only
 * some queues accept it, and a master uses only the slots (CPUs) that were granted to its job. The
 * request therefore asks for a range of slots, from the size of the queue's smallest host to that
 * of its largest.
 */
import { onFailure } from '../../../base/errors/expected-failures.ts';
import { plural } from '../../../base/strings/words.ts';
import { lastOptionValues, type NativeOption, type NodeRequest } from '../native-options.ts';
import { runLsfCommand, limitIn } from './lsf-commands.ts';

interface Queue {
  readonly allowsExclusive: boolean;
  /** The most slots that one job can have on a host. */
  readonly slotsMax: number;
  /** Names of hosts and their groups. Empty for all hosts. */
  readonly hosts: readonly string[];
}

/**
 * Hosts in these states are ignored. LSF cannot count the CPUs of a host that is down, and reports
 * one slot.
 */
const OUT_OF_USE = /^(closed_Adm|closed_LIM|unavail|unreach)$/;

const outputOrEmpty = (command: string[]): Promise<string[]> =>
  runLsfCommand(command).catch(onFailure([]));

const wordsOf = (text: string | undefined): string[] => text?.match(/\S+/g) ?? [];

/**
 * Parses a host list, stripping the group and preference suffixes (/, +, !). A list with exclusions
 * is treated as all hosts.
 */
const hostsIn = (list: string | undefined): string[] => {
  const names = wordsOf(list).map((name) => name.replace(/[/+!].*/, ''));
  return names.some((name) => /^(all|others)$|^~/.test(name)) ? [] : names;
};

/** Maps each column heading of a table to its value in `row`. */
const rowOf = (headings: string | undefined, row: string | undefined): Map<string, string> => {
  const values = wordsOf(row);
  return new Map(wordsOf(headings).map((heading, index) => [heading, values[index] ?? '']));
};

const queueIn = (text: string): Queue => {
  const lines = text.split('\n');
  const at = lines.findIndex((line) => line.startsWith('PRIO'));
  const row = rowOf(lines[at], lines[at + 1]);
  // PROCLIMIT or TASKLIMIT lists up to three numbers: the minimum, default and maximum tasks per
  // job. The last one is always the maximum.
  const tasks = /^[0-9 ]+/.exec(limitIn(lines, /(PROC|TASK)LIMIT/))?.[0];
  // MAX, JL/U and JL/H are the queue's slot limits: in total, per user and per host.
  const limits = [row.get('MAX'), row.get('JL/U'), row.get('JL/H'), wordsOf(tasks).at(-1)];
  return {
    allowsExclusive: /^SCHEDULING POLICIES:.* EXCLUSIVE/m.test(text),
    slotsMax: Math.min(...limits.map((limit) => Number(limit) || Infinity)),
    hosts: hostsIn(/^HOSTS:(.*)/m.exec(text)?.[1]),
  };
};

const defaultQueues = async (): Promise<string | undefined> =>
  process.env['LSB_DEFAULTQUEUE'] ||
  /^Default Queues:(.*)/m.exec((await outputOrEmpty(['bparams'])).join('\n'))?.[1];

/**
 * Describes the first queue in the list, because LSF uses the first that accepts the job. Null if
 * the query fails.
 */
const firstQueue = async (queueList: string | undefined): Promise<Queue | null> => {
  const [name] = wordsOf(queueList ?? (await defaultQueues()));
  const lines = name === undefined ? [] : await outputOrEmpty(['bqueues', '-l', name]);
  return lines.length === 0 ? null : queueIn(lines.join('\n'));
};

/** The slots that one user can have on each host. Hosts without a limit are left out. */
const slotsPerHost = async (hosts: readonly string[]): Promise<number[]> => {
  // Try -X first, because without it LSF may condense a host group into one row. volclava, an LSF
  // descendant, lacks that option.
  const expanded = await runLsfCommand(['bhosts', '-w', '-X', ...hosts]).catch(onFailure(null));
  const lines = expanded ?? (await outputOrEmpty(['bhosts', '-w', ...hosts]));
  const at = lines.findIndex((line) => line.startsWith('HOST_NAME'));
  return lines
    .slice(at + 1)
    .map((line) => rowOf(lines[at], line))
    .filter((host) => !OUT_OF_USE.test(host.get('STATUS') ?? '') && Number(host.get('MAX')) > 0)
    .map((host) => Math.min(Number(host.get('MAX')), Number(host.get('JL/U')) || Infinity));
};

/**
 * Builds the request for a whole node with at least `slotsMin` slots. `options` may select the
 * queue (-q) and the hosts (-m).
 */
export const wholeNodeRequest = async (
  options: readonly NativeOption[],
  slotsMin: number,
): Promise<NodeRequest> => {
  const queue = await firstQueue(lastOptionValues(options, '-q')?.[0]);
  const chosen = hostsIn(lastOptionValues(options, '-m')?.[0]);
  const slots = (await slotsPerHost(chosen.length > 0 ? chosen : (queue?.hosts ?? [])))
    .map((count) => Math.min(count, queue?.slotsMax ?? Infinity))
    .filter((count) => count >= slotsMin)
    .toSorted((a, b) => a - b);
  const exclusive: NativeOption[] = queue?.allowsExclusive === true ? [['-x']] : [];
  if (slots.length === 0)
    return {
      options: [['-n', `${slotsMin}`]],
      notice:
        'warning: the batch jobs may never start, because each requests the ' +
        `${plural(slotsMin, 'slot')} that an item needs and LSF reports no host that large; ` +
        'check --cpus-per-item and the choice of queue',
    };
  return { options: [['-n', [...new Set([slots[0], slots.at(-1)])].join()], ...exclusive] };
};
