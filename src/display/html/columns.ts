/** Converts the results of a job into the columns of its report. */
import { pythonCallOf } from '../../base/records/items/python-call.ts';
import { beginningOf } from '../../base/strings/numbers.ts';
import { itemWord } from '../../base/strings/words.ts';
import type { ItemResult } from '../../jobs/reader/results/item-result.ts';
import { valuesOf } from '../../base/records/items/values.ts';
import type { ItemPlan } from '../../runner/plan/plan.ts';
import { reasonsText } from '../../runner/plan/reasons.ts';
import { isStale } from '../../runner/plan/verdict.ts';
import { FailureCauses, type GroupedCause } from '../text/causes.ts';
import { headingsOf } from '../text/headings.ts';
import {
  ITEM_HEADINGS,
  type AttemptColumns,
  type ReportCause,
  type ItemColumns,
  type Parameter,
  type ReportData,
} from './data.ts';
import { PackedList, type Packed } from './packed-list.ts';

/** An attempt after which the item was tried again. */
export interface EarlierAttempt {
  readonly item: string;
  readonly startedAt: number;
  readonly durationMs: number;
  readonly host: string;
  readonly worker: number;
}

export interface AttemptFailure {
  readonly reason: string;
  /** The command's own error message, or '' if it is unknown. */
  readonly message: string;
}

/**
 * The input of `packReport`. Inherited fields are copied unchanged. Times are Unix milliseconds.
 */
export interface ReportFacts extends Pick<
  ReportData,
  'madeAt' | 'place' | 'state' | 'resume' | 'commands' | 'machines' | 'proof' | 'coverage' | 'bugs'
> {
  /** Iterated twice, so that the results need not be held in memory. */
  readonly results: Iterable<ItemResult>;
  readonly attempts: readonly EarlierAttempt[];
  /** Returns the error message of a failed item, which may differ from its last line of output. */
  readonly messageOf?: (result: ItemResult) => string;
  /** Returns the item's plan, or null if the job has none for it. */
  readonly planOf?: (result: ItemResult) => ItemPlan | null;
  /** Returns the error of an unfinished item's last failed attempt, or null if none has failed. */
  readonly failureOf?: (result: ItemResult) => AttemptFailure | null;
  /** Returns the job's events, given the time at which its last command ended. */
  readonly events: (endedAt: number) => ReportData['events'];
}

const LETTERS: Readonly<Record<ItemResult['status'], string>> = {
  done: 'd',
  failed: 'f',
  running: 'r',
  waiting: 'w',
};

/** The item's letter in `ItemColumns.status`. */
const letterOf = ({ current, status, state }: ItemResult): string => {
  if (!current) return 'e';
  return state !== undefined && isStale({ state }) ? 's' : LETTERS[status];
};

/**
 * The report shows each item's last line of output. For items that did not fail, these constants
 * limit the length of one such line and of all of them together, to keep the report small enough to
 * email.
 */
const LINE_CHARACTERS_MAX = 100;
const TOTAL_CHARACTERS_MAX = 4_000_000;
/** Less frequent causes of failure are merged into one entry, `OTHER_CAUSES_TEXT`. */
const CAUSES_MAX = 200;
const PARAMETERS_MAX = 8;
const FIELDS_MAX = 24;
const OMITTED_NAMES_MAX = 3;

const REMEMBERED_TEXTS_MAX = 100_000;

/**
 * Interns strings, assigning each an index. The lookup map is bounded, so a string may be stored
 * twice if there are very many distinct strings.
 */
class StringTable {
  readonly list = new PackedList<string>();
  private readonly indexes = new Map<string, number>();

  indexOf(text: string): number {
    const known = this.indexes.get(text);
    if (known !== undefined) return known;
    if (this.indexes.size === REMEMBERED_TEXTS_MAX) this.indexes.clear();
    this.indexes.set(text, this.list.length);
    this.list.push(text);
    return this.list.length - 1;
  }
}

/**
 * Returns a function that interns strings like `StringTable.indexOf`, within a total budget of
 * TOTAL_CHARACTERS_MAX. A string that no longer fits is replaced by `fallback`.
 */
const createBudgetedInterner = (
  fallback: string,
): ((words: StringTable, text: string) => number) => {
  let left = TOTAL_CHARACTERS_MAX;
  return (words, text) => {
    if (left < text.length) return words.indexOf(fallback);
    const lengthBefore = words.list.length;
    const index = words.indexOf(text);
    if (words.list.length > lengthBefore) left -= text.length;
    return index;
  };
};

const outcomeOf = (result: ItemResult): string => {
  if (result.timedOut) return 'timed out';
  return result.signal ?? (result.exitStatus === null ? '' : `exit ${result.exitStatus}`);
};

/** A listing calls edited output lost, so only the plan tells the two apart. */
const stateOf = (result: ItemResult, { planOf }: ReportFacts): string | undefined => {
  if (!result.current) return undefined;
  return result.state === 'lost' && planOf?.(result)?.state === 'edited' ? 'edited' : result.state;
};

const reasonOf = (result: ItemResult, { planOf, failureOf }: ReportFacts): string | undefined => {
  const failure = failureOf?.(result);
  if (failure) return `an attempt failed: ${failure.reason}`;
  if (result.status !== 'waiting') return result.stateReason;
  return reasonsText(planOf?.(result)?.reasons ?? []);
};

const nameOf = ({ name, item }: ItemResult): string => name ?? item.slice(0, 12);

const shortLine = (line: string): string =>
  line.length > LINE_CHARACTERS_MAX ? `${beginningOf(line, LINE_CHARACTERS_MAX)}…` : line;

/**
 * Prepares a result for display. A failed item, or one that awaits a retry, shows its error message.
 * A Python call shows only its result or error, because its parameters and the rest of its last
 * line are internal to the Python executor.
 */
const prepareForDisplay = (
  stored: ItemResult,
  { messageOf, failureOf }: ReportFacts,
): ItemResult => {
  const message = stored.status === 'failed' ? messageOf?.(stored) : failureOf?.(stored)?.message;
  const result = message === undefined ? stored : { ...stored, lastLine: message };
  if (pythonCallOf(result) === null) return result;
  const fields = (result.fields ?? []).filter(({ name }) => /^result(?:$|\.)/.test(name));
  const error = result.fields?.find(({ name }) => name === 'error')?.text;
  const lastLine = result.status === 'failed' ? (error ?? result.lastLine) : (message ?? '');
  return { ...result, parameters: [], fields, lastLine };
};

/** The text of the entry that stands for all causes after the first `CAUSES_MAX`. */
const OTHER_CAUSES_TEXT = 'other causes';

/** Groups the failed items by cause. */
class Failures {
  private readonly causes = new FailureCauses();
  /**
   * An example for each failure cause (the first item that had it), indexed by the cause's number.
   */
  private readonly examples: (Omit<ReportCause, 'text'> & { readonly cause: GroupedCause })[] = [];

  /** Records a failed item, and returns the number that identifies its cause. */
  add(result: ItemResult, item: number): number {
    const { reason, finding, lastLine: message } = result;
    const values = valuesOf(result.parameters).map(({ value }) => value);
    const cause = this.causes.add({ name: nameOf(result), values, reason, finding, message });
    this.examples[cause.number] ??= { cause, item, said: message };
    return cause.number;
  }

  /**
   * Sorts the causes by descending frequency, and converts the cause numbers in `numbers` to
   * indexes into the sorted list.
   */
  sortCauses(numbers: PackedList<number>): { causes: ReportCause[]; cause: PackedList<number> } {
    const sorted = this.examples.toSorted((a, b) => b.cause.count - a.cause.count);
    const indexes = new Map(
      sorted.map(({ cause }, at) => [cause.number, Math.min(at, CAUSES_MAX)]),
    );
    return {
      causes: sorted.slice(0, CAUSES_MAX + 1).map(({ cause, item, said }, at) => ({
        text: at < CAUSES_MAX ? cause.text : OTHER_CAUSES_TEXT,
        item,
        said,
      })),
      cause: numbers.map((number) => indexes.get(number) ?? -1),
    };
  }
}

/** A column of strings, in which each distinct string is stored once. */
interface TextColumn {
  readonly words: StringTable;
  /** For each item, an index into `words`, or -1 if the item has no value. */
  readonly value: PackedList<number>;
  /** Interns a string within this column's own size budget. */
  readonly store: ReturnType<typeof createBudgetedInterner>;
}

/**
 * Builds the columns for the first PARAMETERS_MAX item parameters and the first FIELDS_MAX output
 * fields.
 */
class NamedColumns {
  readonly omitted = new Set<string>();
  private readonly parameters = new Map<string, TextColumn>();
  private readonly fields = new Map<string, TextColumn>();

  /**
   * Adds the values of the item at `index`. The parameter `#`, the item's position among the
   * inputs, gets no column.
   */
  add({ parameters, fields = [] }: ItemResult, index: number): void {
    for (const { name, value } of parameters) {
      const column =
        name === '#' ? undefined : this.findOrCreateColumn(this.parameters, name, PARAMETERS_MAX);
      column?.value.padTo(index, -1).padTo(index + 1, column.words.indexOf(value));
    }
    for (const { name, text } of fields) {
      const column = this.findOrCreateColumn(this.fields, name, FIELDS_MAX);
      if (column !== undefined && text !== '')
        column.value.padTo(index, -1).padTo(index + 1, column.store(column.words, shortLine(text)));
    }
  }

  /** Returns the finished columns, each padded to `count` items. */
  all(count: number): Packed<Parameter>[] {
    const headings = headingsOf(ITEM_HEADINGS, this.parameters.keys(), this.fields.keys());
    // So far, each field's column has had a size budget of its own. In the report, all fields must
    // fit in one, so intern their strings again, column by column. Earlier fields thus take
    // priority, and a string that no longer fits becomes '…'.
    const store = createBudgetedInterner('…');
    const fields = [...this.fields].map(([name, column]) => {
      const words = new StringTable();
      const texts = [...column.words.list];
      const value = column.value
        .padTo(count, -1)
        .map((at) => (at < 0 ? at : store(words, texts[at] ?? '')));
      return { name: shortLine(headings.fields.get(name) ?? name), values: words.list, value };
    });
    const parameters = [...this.parameters].map(([name, { words, value }]) => ({
      name: headings.parameters.get(name) ?? name,
      values: words.list,
      value: value.padTo(count, -1),
    }));
    return [...parameters, ...fields];
  }

  /**
   * Finds or creates the named column. Returns undefined if `columnsMax` other columns exist
   * already.
   */
  private findOrCreateColumn(
    columns: Map<string, TextColumn>,
    name: string,
    columnsMax: number,
  ): TextColumn | undefined {
    if (!columns.has(name) && columns.size < columnsMax)
      columns.set(name, {
        words: new StringTable(),
        value: new PackedList(),
        store: createBudgetedInterner('…'),
      });
    if (!columns.has(name) && this.omitted.size < OMITTED_NAMES_MAX) this.omitted.add(name);
    return columns.get(name);
  }
}

/** What the first pass over the results finds. The second pass needs it to build the columns. */
interface Survey {
  readonly count: number;
  /** The earliest start. */
  readonly from: number;
  /** When the last command ended, or 0 if none has. */
  readonly endedAt: number;
  /**
   * The attempts that were followed by a retry. An item's last attempt is excluded, because its
   * result already describes it. `index` is the item's position among the results.
   */
  readonly earlier: readonly (EarlierAttempt & { readonly index: number })[];
}

const surveyResults = ({ results, attempts, madeAt }: ReportFacts): Survey => {
  const attempted = new Set(attempts.map(({ item }) => item));
  const lastAttempts = new Map<string, { index: number; startedAt: number | null }>();
  let from = madeAt;
  let count = 0;
  let endedAt = 0;
  for (const { item, startedAt, durationMs, current } of results) {
    const index = count++;
    if (!current) continue;
    if (attempted.has(item)) lastAttempts.set(item, { index, startedAt });
    from = Math.min(from, startedAt ?? from);
    endedAt = Math.max(endedAt, (startedAt ?? 0) + (durationMs ?? 0));
  }
  const earlier = attempts.flatMap((attempt) => {
    const last = lastAttempts.get(attempt.item);
    const isEarlier = last !== undefined && last.startedAt !== attempt.startedAt;
    return isEarlier ? [{ ...attempt, index: last.index }] : [];
  });
  for (const { startedAt } of earlier) from = Math.min(from, startedAt);
  return { count, from, endedAt, earlier };
};

const buildRetriedColumns = ({ earlier, from }: Survey, hosts: StringTable): AttemptColumns => ({
  item: earlier.map(({ index }) => index),
  start: earlier.map(({ startedAt }) => startedAt - from),
  took: earlier.map(({ durationMs }) => durationMs),
  host: earlier.map(({ host }) => hosts.indexOf(host)),
  worker: earlier.map(({ worker }) => worker),
});

type NumberColumn = Exclude<keyof ItemColumns, 'names' | 'status'>;

export const packReport = (facts: ReportFacts): Packed<ReportData> => {
  const { results, attempts: _, messageOf: _m, planOf: _p, failureOf: _f, events, ...rest } = facts;
  const survey = surveyResults(facts);
  const { count, from, endedAt } = survey;
  const [hosts, outcomes, lines] = [new StringTable(), new StringTable(), new StringTable()];
  const stateTexts = new StringTable();
  const storeStateText = (text?: string): number => (text ? stateTexts.indexOf(text) : -1);
  const storeLine = createBudgetedInterner('');
  const failures = new Failures();
  const numberOf: Record<NumberColumn, (result: ItemResult, index: number) => number> = {
    state: (result) => storeStateText(stateOf(result, facts)),
    reason: (result) => storeStateText(reasonOf(result, facts)),
    start: ({ startedAt, current }) => (startedAt === null || !current ? -1 : startedAt - from),
    took: ({ durationMs }) => durationMs ?? -1,
    host: ({ host }) => (host === null ? -1 : hosts.indexOf(host)),
    worker: ({ worker }) => worker ?? -1,
    attempts: ({ attempts }) => attempts ?? -1,
    outcome: (result) => outcomes.indexOf(outcomeOf(result)),
    line: ({ status, lastLine }) =>
      status === 'failed' ? lines.indexOf(lastLine) : storeLine(lines, shortLine(lastLine)),
    cpu: ({ cpuMs }) => cpuMs ?? -1,
    memory: ({ peakMemoryBytes: bytes }) => (bytes === null ? -1 : Math.round(bytes / 2 ** 20)),
    cause: (result, index) => (result.status === 'failed' ? failures.add(result, index) : -1),
  };
  const keys = Object.keys(numberOf) as NumberColumn[];
  const empty = Object.fromEntries(keys.map((key) => [key, new PackedList<number>()]));
  const numbers = empty as Record<NumberColumn, PackedList<number>>;
  const names = new PackedList<string>();
  const letters = Buffer.alloc(count);
  const logsArguments: Record<number, string> = {};
  const named = new NamedColumns();
  for (const stored of results) {
    const result = prepareForDisplay(stored, facts);
    const index = names.length;
    names.push(nameOf(result));
    letters.write(letterOf(result), index);
    for (const key of keys) numbers[key].push(numberOf[key](result, index));
    const logsArgument = itemWord(result.name, result.item);
    if (result.name !== null && logsArgument !== result.name) logsArguments[index] = logsArgument;
    named.add(result, index);
  }
  const { causes, cause } = failures.sortCauses(numbers.cause);
  return {
    version: 1,
    ...rest,
    from,
    items: { names, status: letters.toString(), ...numbers, cause },
    retried: buildRetriedColumns(survey, hosts),
    parameters: named.all(count),
    omitted: [...named.omitted].map(shortLine),
    words: logsArguments,
    hosts: hosts.list,
    outcomes: outcomes.list,
    lines: lines.list,
    stateTexts: stateTexts.list,
    causes,
    events: events(endedAt).map((event) => ({
      ...event,
      at: event.at === null ? null : event.at - from,
    })),
  };
};
