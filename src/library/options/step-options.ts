/** Parses the flags that turn a job into a pipeline step. */
import { refuseUsage } from '../../base/errors/errors.ts';
import type { StepOptions } from '../../jobs/pipelines/step.ts';
import { isUnnamed, nameOfPath } from '../../base/records/shared-names.ts';
import type { Parsed } from './parse.ts';
import { isExploring } from './unused.ts';
import { NAME_CHARACTERS_MAX } from '../../runner/template/item-names.ts';
import { PATH_NAME } from './values.ts';

/**
 * Limits on --from, --with and --group-by. Their values are stored with the job, so they must fit
 * the schema of that record.
 */
const FROM_AND_WITH_MAX = 64;
const PATH_CHARACTERS_MAX = 4096;
const COLUMN_CHARACTERS_MAX = 256;

const RESERVED_PLACEHOLDERS: ReadonlySet<string> = new Set(['id', 'out', 'scratch']);

/**
 * Parses the `--with` options, which name data that all items share. Returns the placeholder name
 * of each, and its path as the user typed it (`given`).
 */
const parseWithOptions = (parsed: Parsed): NonNullable<StepOptions['shared']> => {
  const shared = new Map<string, string>();
  for (const text of [parsed.values.with ?? []].flat()) {
    const [start = '', name = nameOfPath(text)] = PATH_NAME.exec(text) ?? [];
    const given = text.slice(start.length);
    if (given === '' || given.length > PATH_CHARACTERS_MAX)
      refuseUsage('--with takes PATH or NAME=PATH, such as ref=genome.fa');
    // Without `NAME=`, the name is derived from the path, so this is the same path given twice.
    if (isUnnamed(name) && shared.has(name)) continue;
    if (RESERVED_PLACEHOLDERS.has(name) || shared.has(name))
      refuseUsage(`--with ${name}: {${name}} is already a placeholder, so choose a different name`);
    if (isExploring(parsed) || parsed.values.feedback === true)
      refuseUsage(
        '--with cannot be used with --feedback or in an exploration; ' +
          'write the file’s path directly in the command instead',
      );
    shared.set(name, given);
  }
  return [...shared].map(([name, given]) => ({ name, given }));
};

/** Parses --from and its related flags. Returns undefined if --from is not given. */
const fromOptionsOf = (parsed: Parsed): StepOptions | undefined => {
  const { values, typed } = parsed;
  const { 'group-by': groupBy, gather = false, 'allow-failed': allowsFailed = false } = values;
  const from = [values.from ?? []].flat();
  if (from.length === 0) {
    const flagNeedingFrom = (['gather', 'group-by', 'allow-failed'] as const).find((name) =>
      typed.has(name),
    );
    return flagNeedingFrom === undefined
      ? undefined
      : refuseUsage(
          `--${flagNeedingFrom} requires --from, which names the earlier job to read results from`,
        );
  }
  if (isExploring(parsed))
    refuseUsage(
      '--from cannot be used with an exploration; pass the seed files with --input instead',
    );
  for (const name of ['feedback', 'watch', 'once-per-content'] as const)
    if (values[name] === true)
      refuseUsage(
        `--from and --${name} are mutually exclusive, ` +
          'because --from takes all items from the results of an earlier job',
      );
  if (groupBy === undefined) return { from, gathers: gather, allowsFailed };
  if (groupBy.length > COLUMN_CHARACTERS_MAX)
    refuseUsage(
      `the column name given to --group-by is longer than ${COLUMN_CHARACTERS_MAX} characters`,
    );
  return { from, gathers: true, groupBy, allowsFailed };
};

/**
 * Returns undefined if none of --from, --with and --name is given. Throws E_USAGE if they are used
 * incorrectly. `hasValues` is true if --each-line, --table or `:::` supplies values. With --from,
 * each result of the earlier job is then combined with all of them (`multiplies`).
 */
export const stepOptionsOf = (parsed: Parsed, hasValues: boolean): StepOptions | undefined => {
  const options = fromOptionsOf(parsed);
  const shared = parseWithOptions(parsed);
  const { name: nameTemplate, input } = parsed.values;
  if ((options ?? shared[0] ?? nameTemplate) === undefined) return undefined;
  if ((options?.from.length ?? 0) + shared.length > FROM_AND_WITH_MAX)
    refuseUsage(`--from and --with may be given at most ${FROM_AND_WITH_MAX} times in total`);
  if (options === undefined && !hasValues) {
    if (nameTemplate !== undefined)
      refuseUsage(
        '--name needs --table, --each-line, ::: or --from; items from --input are named after their files',
      );
    if (input === undefined)
      refuseUsage('--with requires --input, --table, --each-line, ::: or --from');
  }
  if ((nameTemplate?.length ?? 0) > NAME_CHARACTERS_MAX)
    refuseUsage(`the value of --name is longer than ${NAME_CHARACTERS_MAX} characters`);
  return {
    ...(options ?? { from: [], gathers: false, allowsFailed: false }),
    ...(shared.length > 0 && { shared }),
    ...(nameTemplate !== undefined && { nameTemplate }),
    ...(options !== undefined && hasValues && { multiplies: true }),
  };
};
