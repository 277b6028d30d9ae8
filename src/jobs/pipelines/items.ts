/**
 * Builds a step's items from upstream results. Normally, each upstream item name yields one item. A
 * step that gathers results instead has one item per --group-by group, or a single item for all
 * results.
 */
import { createHash, hash } from 'node:crypto';
import { basename } from 'node:path';
import { ExportNames } from '../export/names.ts';
import type { FoundInput } from '../../base/ports/inputs.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import type { Parameters } from '../../base/records/items/item.ts';
import { ITEM_NUMBER, valuesOf } from '../../base/records/items/values.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
import { truncateToJsonBytes } from '../../base/strings/error-text.ts';
import { compareNames } from '../../base/strings/name-order.ts';
import type { NamedItem, UpstreamRow } from './earlier-results.ts';
import { storeList, type StepStorage } from './lists.ts';
import type { ResolvedStep } from './step.ts';

/** The results that share a name, one from each upstream job. */
export type MatchedResults = readonly [UpstreamRow, ...UpstreamRow[]];

/**
 * Identifies an item's input, with one entry per upstream job: either a single result or, for a
 * group, the digest of its stored member list.
 */
export type References = NonNullable<FoundInput['from']>;

/** One entry in the stored list of a group's members. */
export interface ResultGroupMember {
  /** The subdirectory of `{}` that receives this member's files. */
  readonly folder: string;
  readonly from: References;
}

type NamedMatch = readonly [NamedItem, ...NamedItem[]];

export interface ResultGroup<M = MatchedResults> extends NamedItem {
  readonly matches: M[];
}

export type StepItem = FoundInput &
  NamedItem & {
    readonly origin: string;
  };

/**
 * The limits on an item's column count and name length, so that it fits the schemas of the stored
 * records.
 */
export const PARAMETERS_MAX = 256;
const NAME_BYTES_MAX = 4000;

/**
 * Turns a name into a single, non-hidden path component by escaping slashes and a leading dot. A
 * shell's `*` then matches every directory that is named this way.
 */
const flatName = (name: string): string => name.replaceAll('/', '%2F').replace(/^\./, '%2E');

/**
 * The names of the subdirectories of `{}`, one per upstream job. Empty if there is only one
 * upstream job, which needs no subdirectory.
 */
export const subdirectoryNamesOf = ({ from }: Pick<ResolvedStep, 'from'>): string[] => {
  if (from.length === 1) return [];
  const names = new ExportNames(
    from.map(({ output }, at) => ({ item: `${at + 1}`, name: flatName(basename(output)) })),
  );
  return from.map((_, at) => names.directoryOf(`${at + 1}`));
};

/** Merges the columns. If the jobs disagree on a value, the first job wins. */
export const parametersOf = (match: NamedMatch): Parameters => {
  if (match.length === 1) return match[0].parameters;
  const all = match.flatMap(({ parameters }) => parameters);
  const first = all.filter((each) => all.find(({ name }) => name === each.name) === each);
  return first.slice(0, PARAMETERS_MAX);
};

export const referencesOf = (match: MatchedResults): References =>
  match.map(({ epoch, item, token }) => (token === 0 ? { epoch, item } : { epoch, item, token }));

/**
 * The digest that identifies an item. It covers everything that the command receives, except `{#}`,
 * and does not depend on column order.
 */
const itemDigestOf = (
  { name, parameters }: NamedItem,
  origin: string,
  outputs: unknown,
): string => {
  const values = valuesOf(parameters).map((each) => JSON.stringify([each.name, each.value]));
  return hash(
    'sha256',
    `flockstep-step-v1\0${JSON.stringify([name, origin, values.toSorted(), outputs])}`,
  );
};

const outputsOf = (match: MatchedResults, labels: readonly string[]): string =>
  JSON.stringify(match.map(({ output }, at) => `${labels[at] ?? ''}/${output}`).toSorted());

export const itemOfMatch = (match: MatchedResults, labels: readonly string[]): StepItem => {
  const [{ name, origin, position }] = match;
  // Drop each column's `origin`, which ties it to an input file of the upstream job. In this step,
  // that file's path is just a value.
  const parameters = parametersOf(match).map(({ origin: _, ...column }) => column);
  const outputs = outputsOf(match, labels);
  const idWith = (values: Parameters): string =>
    itemDigestOf({ name, parameters: values }, origin, outputs);
  const item = { name, parameters, origin, id: idWith(parameters), bytes: 0 };
  return {
    ...item,
    from: referencesOf(match),
    ...(position !== undefined && { position }),
    ...(valuesOf(parameters).length > 0 && { idWith }),
  };
};

export const columnValueIn = (
  parameters: Parameters,
  column: string | undefined,
): string | undefined => valuesOf(parameters).find(({ name }) => name === column)?.value;

/** Throws E_USAGE if the item lacks the column. */
export const groupValueOf = ({ name, parameters }: NamedItem, column: string): string => {
  const value = columnValueIn(parameters, column);
  if (value !== undefined) return value;
  const columns = [...new Set(valuesOf(parameters).map((each) => each.name))];
  const columnsText =
    columns.length === 0
      ? 'is a file rather than a table row, so it has no columns'
      : `has only these columns: ${columns.join(', ')}`;
  return refuseUsage(
    `cannot group by column '${column}': item '${name}' of the --from job ${columnsText}`,
  );
};

/**
 * Groups the matches by `column`, sorted by value. Without a column, there is exactly one group,
 * even if it is empty. `lacking` holds the column values of upstream items that have no result;
 * each also gets a group, which may be empty.
 */
export const groupResults = <M extends NamedMatch>(
  matches: M[],
  column: string | undefined,
  lacking: Iterable<string | undefined>,
): ResultGroup<M>[] => {
  if (column === undefined)
    return [{ name: 'all', parameters: [{ name: ITEM_NUMBER, value: '1' }], matches }];
  const byValue = new Map<string, M[]>();
  for (const value of lacking) if (value !== undefined) byValue.set(value, []);
  for (const match of matches) {
    const value = groupValueOf({ name: match[0].name, parameters: parametersOf(match) }, column);
    if (!byValue.has(value)) byValue.set(value, []);
    byValue.get(value)?.push(match);
  }
  return [...byValue]
    .toSorted(([a], [b]) => compareNames(a, b))
    .map(([value, members], at) => ({
      name:
        value === ''
          ? '""'
          : truncateToJsonBytes(escapeRawBytes(value), NAME_BYTES_MAX, 'beginning'),
      parameters: [
        { name: ITEM_NUMBER, value: `${at + 1}` },
        { name: column, value },
      ],
      matches: members,
    }));
};

export const itemOfGroup = async (
  { matches, ...named }: ResultGroup,
  labels: readonly string[],
  storage: StepStorage | null,
): Promise<StepItem> => {
  const keyOf = ([{ origin }]: MatchedResults): string => hash('sha256', origin);
  // Sorted, so that neither the directory names nor the digest depend on the order in which the
  // items finished.
  const sorted = matches.toSorted(([a], [b]) => (a.origin < b.origin ? -1 : 1));
  const exportNames = new ExportNames(
    sorted.map((match) => ({ item: keyOf(match), name: flatName(match[0].name) })),
  );
  const outputs = createHash('sha256');
  function* members(): Generator<ResultGroupMember> {
    for (const match of sorted) {
      const folder = exportNames.directoryOf(keyOf(match));
      outputs.update(`${folder}\0${outputsOf(match, labels)}`);
      yield { folder, from: referencesOf(match) };
    }
  }
  const list = await storeList(storage, members());
  const { name: origin } = named;
  const id = itemDigestOf(named, origin, outputs.digest('hex'));
  const from = sorted[0]?.map(({ epoch }) => ({ epoch, list })) ?? [];
  return { ...named, origin, id, bytes: 0, from };
};
