/**
 * Builds the output of `why`: the JSON record (flockstep-why-v1), and the text rendered from it.
 */
import type { Why } from '../../base/records/generated/why.ts';
import { printable } from '../../base/strings/words.ts';
import { causesOf, needsAction, type WhyCause } from '../../jobs/reader/rules/why.ts';
import type { GatheredFacts } from '../../jobs/reader/why/facts.ts';
import { wrap } from './format.ts';
import { withinSelection } from './selection-text.ts';
import { describeCause, type JobArguments } from './why.ts';
import { jobCause } from './allocations.ts';

const COLUMNS = 79;

const rankOf = (cause: WhyCause): number | null => {
  if (cause.kind === 'slow-client') return cause.clients[0]?.rank ?? null;
  return 'master' in cause ? cause.master.rank : 'note' in cause ? cause.note.rank : null;
};

const causeRecord = (cause: WhyCause, job: JobArguments): Why['causes'][number] => {
  const { text, remedy } = describeCause(cause, job);
  return {
    cause: cause.kind,
    text: text.replaceAll(/[0-9a-f]{32,}/g, (id) => `${id.slice(0, 8)}…`),
    remedy,
    master: rankOf(cause),
    item: 'item' in cause ? cause.item.name : null,
  };
};

/** `typed` holds the arguments that the user gave to identify the job. */
export const buildWhyRecord = (
  { dir, run, epoch, facts }: GatheredFacts,
  typed: readonly string[],
): Why => {
  const causes = causesOf(facts);
  return {
    schema: 'flockstep-why-v1',
    exitCode: causes[0] !== undefined && needsAction(causes[0].kind) ? 1 : 0,
    run,
    epoch,
    causes: causes.map((cause) => causeRecord(cause, { typed, dir })),
    items: facts.job?.items ?? null,
    readMs: facts.readMs,
  };
};

const CAUSES_WITH_COMMANDS = new Set([
  'finished',
  'nobody-works',
  'earlier-step',
  'allocations-ended',
]);
/** The maximum length that the schema allows. */
const REMEDY_CHARACTERS_MAX = 4096;

/** Adds the commands that complete the job to the remedy of the cause that they concern. */
export const whyWithCommands = (why: Why, lines: readonly string[]): Why => {
  const concerned = why.causes.find(({ cause }) => CAUSES_WITH_COMMANDS.has(cause));
  let remedy = concerned?.remedy ?? '';
  for (const line of lines) {
    const longer = `${remedy}\n  ${line}`;
    if (longer.length > REMEDY_CHARACTERS_MAX) break;
    remedy = longer;
  }
  const causes = why.causes.map((each) => (each === concerned ? { ...each, remedy } : each));
  return { ...why, causes };
};

/**
 * The record to print when reading the job hangs. `step` describes the operation that did not
 * return within `waitedMs`.
 */
export const hangingRecord = (step: string, waitedMs: number): Why => ({
  schema: 'flockstep-why-v1',
  exitCode: 1,
  run: null,
  epoch: null,
  items: null,
  readMs: null,
  causes: [
    jobCause(
      'hanging-files',
      `The file system does not answer: flockstep gave up after ${waitedMs / 1000} s ` +
        `while ${printable(step)}.`,
      'Check that the file server is up and reachable from this host.',
    ),
  ],
});

/** The causes that describe a parallel program, rather than the items of a job. */
const GROUP_CAUSES = new Set(['deadlock', 'held-up-group', 'working-group', 'interrupted-group']);

/** The parts of the last line of `why`: the item counts and the file system's read latency. */
const summaryStatistics = ({ items: counts, readMs, causes }: Why): string[] => {
  const figures: string[] = [];
  if (counts?.items === 0 && GROUP_CAUSES.has(causes[0]?.cause ?? '')) return figures;
  if (counts !== null && counts.items > 0) {
    const { done, committing, failed, pending, leased, items } = withinSelection(counts);
    figures.push(
      `${done + committing} done, ${failed} failed, ${pending + leased} left of ${items}`,
    );
  }
  if (readMs !== null) {
    const time = readMs.toFixed(readMs < 10 ? 2 : 0);
    figures.push(`measured file system read latency: ${time} ms`);
  }
  return figures;
};

/** An indented line holds a command for the user to copy, so it is not wrapped. */
const isIndented = (line: string): boolean => line.startsWith('  ');

export const formatWhy = (record: Why): string => {
  const [main, ...others] = record.causes;
  const figures = summaryStatistics(record);
  const label = record.exitCode === 0 ? 'Hint' : 'To do';
  return [
    main?.text ?? '',
    ...(main === undefined || main.remedy === ''
      ? []
      : [isIndented(main.remedy) ? main.remedy : `${label}: ${main.remedy}`]),
    ...others.flatMap(({ text, remedy }) => [
      '',
      `Also: ${text}${isIndented(remedy) ? '\n' : ' '}${remedy}`.trimEnd(),
    ]),
    ...(figures.length === 0 ? [] : ['', `${figures.join('; ')}.`]),
    '',
  ]
    .flatMap((paragraph) => paragraph.split('\n'))
    .flatMap((line) => (isIndented(line) ? line : wrap(line, COLUMNS)))
    .join('\n');
};
