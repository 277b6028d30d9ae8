/** Converts the results of a job into the columns of its report. */
import { itemWord } from '../words/words.ts';
import type { ItemResult } from '../job/results/item-result.ts';
import { causeOf } from './causes.ts';
import type { AttemptColumns, Cause, ItemColumns, Parameter, ReportData } from './data.ts';

/** An attempt after which the item was tried again. */
export interface EarlierAttempt {
  readonly item: string;
  readonly startedAt: number;
  readonly durationMs: number;
  readonly host: string;
  readonly worker: number;
}

/**
 * The input of `reportData`. Inherited fields are copied as they are. Times are Unix milliseconds.
 */
export interface JobFacts extends Pick<
  ReportData,
  'madeAt' | 'place' | 'state' | 'events' | 'commands' | 'machines' | 'proof' | 'coverage' | 'bugs'
> {
  /** They are read twice, and none is kept. */
  readonly results: Iterable<ItemResult>;
  readonly attempts: readonly EarlierAttempt[];
}

const LETTERS: Readonly<Record<ItemResult['status'], string>> = {
  done: 'd',
  failed: 'f',
  running: 'r',
  waiting: 'w',
};

/**
 * Limits on the last lines of items that did not fail, each and in total, so the file can be
 * mailed.
 */
const LINE_CHARACTERS = 100;
const LINES_CHARACTERS = 4_000_000;
const CAUSES_MAX = 200;
const PARAMETERS_MAX = 8;
const FIELDS_MAX = 24;
/** The other headings of the table of items (page/items.ts). */
const HEADINGS = ['item', 'status', 'exit', 'took', 'tries', 'host', 'began', 'last line'];

/** Stores each distinct text once and gives it an index. */
class StringTable {
  readonly list: string[] = [];
  private readonly indexes = new Map<string, number>();

  indexOf(text: string): number {
    const known = this.indexes.get(text);
    if (known !== undefined) return known;
    this.indexes.set(text, this.list.length);
    return this.list.push(text) - 1;
  }
}

/** Returns a function like `indexOf`, which stores `otherwise` once the texts exceed LINES_CHARACTERS. */
const budgeted = (otherwise: string): ((words: StringTable, text: string) => number) => {
  let left = LINES_CHARACTERS;
  return (words, text) => {
    if (left < text.length) return words.indexOf(otherwise);
    const known = words.list.length;
    const place = words.indexOf(text);
    if (words.list.length > known) left -= text.length;
    return place;
  };
};

const outcomeOf = (result: ItemResult): string => {
  if (result.timedOut) return 'timed out';
  return result.signal ?? (result.exitStatus === null ? '' : `exit ${result.exitStatus}`);
};

const nameOf = ({ name, item }: ItemResult): string => name ?? item.slice(0, 12);

const shortLine = (line: string): string =>
  line.length > LINE_CHARACTERS ? `${line.slice(0, LINE_CHARACTERS)}…` : line;

const OTHERS = 'other causes';

/** The failed items by their cause, with the last line of the first. */
type Failures = Map<string, { readonly items: number[]; readonly said: string }>;

const noteFailure = (failures: Failures, result: ItemResult, index: number): void => {
  const { reason, finding, lastLine } = result;
  const text = causeOf({ name: nameOf(result), reason, finding, last: lastLine });
  if (!failures.has(text)) failures.set(text, { items: [], said: lastLine });
  failures.get(text)?.items.push(index);
};

/** Most frequent first. Fills the column `cause`. */
const causesOf = (failures: Failures, cause: number[]): Cause[] => {
  const sorted = [...failures].toSorted(([, a], [, b]) => b.items.length - a.items.length);
  const rest = sorted.splice(CAUSES_MAX).map(([, failed]) => failed);
  if (rest[0] !== undefined)
    sorted.push([OTHERS, { items: rest.flatMap(({ items }) => items), said: rest[0].said }]);
  return sorted.map(([text, { items, said }], place): Cause => {
    for (const item of items) cause[item] = place;
    return { text, item: items[0] ?? 0, said };
  });
};

const unknownColumn = (count: number): number[] => Array.from({ length: count }, () => -1);

interface TextColumn {
  readonly words: StringTable;
  readonly value: number[];
  readonly store: ReturnType<typeof budgeted>;
}

/** The columns of the first parameters and of the first fields. */
class NamedColumns {
  private readonly parameters = new Map<string, TextColumn>();
  private readonly fields = new Map<string, TextColumn>();
  private readonly count: number;

  constructor(count: number) {
    this.count = count;
  }

  add({ parameters, fields = [] }: ItemResult, index: number): void {
    for (const { name, value } of parameters) {
      const column =
        name === '#' ? undefined : this.columnIn(this.parameters, name, PARAMETERS_MAX);
      if (column !== undefined) column.value[index] = column.words.indexOf(value);
    }
    for (const { name, text } of fields) {
      const column = this.columnIn(this.fields, name, FIELDS_MAX);
      if (column !== undefined && text !== '')
        column.value[index] = column.store(column.words, shortLine(text));
    }
  }

  /** As in `results`, a field with another column's name gets a leading dot. */
  all(): Parameter[] {
    const taken = new Set([...HEADINGS, ...this.parameters.keys()]);
    // The fields share one budget, which the first of them use first.
    const store = budgeted('…');
    const fields = [...this.fields].map(([name, column]) => {
      const words = new StringTable();
      const value = column.value.map((at) =>
        at < 0 ? at : store(words, column.words.list[at] ?? ''),
      );
      const heading = taken.has(name) || /^$|^\./.test(name) ? `.${name}` : name;
      return { name: shortLine(heading), values: words.list, value };
    });
    const parameters = [...this.parameters].map(([name, { words, value }]) => ({
      name,
      values: words.list,
      value,
    }));
    return [...parameters, ...fields];
  }

  private columnIn(
    columns: Map<string, TextColumn>,
    name: string,
    most: number,
  ): TextColumn | undefined {
    if (!columns.has(name) && columns.size < most)
      columns.set(name, {
        words: new StringTable(),
        value: unknownColumn(this.count),
        store: budgeted('…'),
      });
    return columns.get(name);
  }
}

interface Survey {
  readonly count: number;
  /** The earliest start. */
  readonly from: number;
  /** The attempts that are not the last of their item, which the item columns have. */
  readonly earlier: readonly (EarlierAttempt & { readonly index: number })[];
}

const surveyOf = ({ results, attempts, madeAt }: JobFacts): Survey => {
  const attempted = new Set(attempts.map(({ item }) => item));
  const lasts = new Map<string, { index: number; startedAt: number | null }>();
  let from = attempts.reduce((first, { startedAt }) => Math.min(first, startedAt), madeAt);
  let count = 0;
  for (const { item, startedAt } of results) {
    if (attempted.has(item)) lasts.set(item, { index: count, startedAt });
    from = Math.min(from, startedAt ?? from);
    count += 1;
  }
  const earlier = attempts.flatMap((attempt) => {
    const last = lasts.get(attempt.item);
    const isEarlier = last !== undefined && last.startedAt !== attempt.startedAt;
    return isEarlier ? [{ ...attempt, index: last.index }] : [];
  });
  return { count, from, earlier };
};

const retriedOf = ({ earlier, from }: Survey, hosts: StringTable): AttemptColumns => ({
  item: earlier.map(({ index }) => index),
  start: earlier.map(({ startedAt }) => startedAt - from),
  took: earlier.map(({ durationMs }) => durationMs),
  host: earlier.map(({ host }) => hosts.indexOf(host)),
  worker: earlier.map(({ worker }) => worker),
});

type NumberColumn = Exclude<keyof ItemColumns, 'names' | 'status' | 'cause'>;

export const reportData = (facts: JobFacts): ReportData => {
  const { results, attempts: _, events, ...rest } = facts;
  const survey = surveyOf(facts);
  const { count, from } = survey;
  const [hosts, outcomes, lines] = [new StringTable(), new StringTable(), new StringTable()];
  const storeLine = budgeted('');
  const numberOf: Record<NumberColumn, (result: ItemResult) => number> = {
    start: ({ startedAt }) => (startedAt === null ? -1 : startedAt - from),
    took: ({ durationMs }) => durationMs ?? -1,
    host: ({ host }) => (host === null ? -1 : hosts.indexOf(host)),
    worker: ({ worker }) => worker ?? -1,
    attempts: ({ attempts }) => attempts ?? -1,
    outcome: (result) => outcomes.indexOf(outcomeOf(result)),
    line: ({ status, lastLine }) =>
      status === 'failed' ? lines.indexOf(lastLine) : storeLine(lines, shortLine(lastLine)),
    cpu: ({ cpuMs }) => cpuMs ?? -1,
    memory: ({ peakMemoryBytes: bytes }) => (bytes === null ? -1 : Math.round(bytes / 2 ** 20)),
  };
  const keys = Object.keys(numberOf) as NumberColumn[];
  const empty = Object.fromEntries(keys.map((key) => [key, unknownColumn(count)]));
  const numbers = empty as Record<NumberColumn, number[]>;
  const names: string[] = [];
  const letters: string[] = [];
  const words: Record<number, string> = {};
  const failures: Failures = new Map();
  const named = new NamedColumns(count);
  for (const result of results) {
    const index = names.push(nameOf(result)) - 1;
    letters.push(LETTERS[result.status]);
    for (const key of keys) numbers[key][index] = numberOf[key](result);
    const word = itemWord(result.name, result.item);
    if (result.name !== null && word !== result.name) words[index] = word;
    if (result.status === 'failed') noteFailure(failures, result, index);
    named.add(result, index);
  }
  const cause = unknownColumn(count);
  return {
    version: 1,
    ...rest,
    from,
    items: { names, status: letters.join(''), ...numbers, cause },
    retried: retriedOf(survey, hosts),
    parameters: named.all(),
    words,
    hosts: hosts.list,
    outcomes: outcomes.list,
    lines: lines.list,
    causes: causesOf(failures, cause),
    events: events.map((event) => ({ ...event, at: event.at === null ? null : event.at - from })),
  };
};
