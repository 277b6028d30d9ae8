/** Builds the master options for `--makes`, `--clean` and `{rel}`. */
import { relative, resolve } from 'node:path';
import { parseMakes, placeholdersIn } from '../../runner/template/template.ts';
import { isWithinDirectory } from '../../host/inputs/files/origins.ts';
import { inputPrefixesOf } from '../../host/inputs/files/source.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import type { MasterOptions } from '../../runner/master/options.ts';
import type { Parsed } from './parse.ts';
import { isExploring } from './unused.ts';
import { HOST_PATH_BYTES_MAX } from '../../base/records/limits.ts';

/**
 * The maximum number of `--makes` options, which is the length limit of the `made` array in
 * schemas/shared.json.
 */
const DECLARATIONS_MAX = 64;

interface PathContext {
  /** The `--input` paths, as the user typed them. */
  readonly inputs: readonly string[];
  /** Whether the items have values, from `--each-line`, `--table` or `:::`. */
  readonly hasValues: boolean;
  /** The working directory. */
  readonly directory: string;
  readonly output: string;
  /** The coordination directory. */
  readonly dir: string;
}

/** Validates one `--makes` value. `placeholder` is the value of `-I`, if any. */
const checkDeclaration = (
  text: string,
  placeholder: string | undefined,
  context: PathContext,
): void => {
  const refuse = (why: string): never => refuseUsage(`--makes ${text}: ${why}`);
  if (text.length > HOST_PATH_BYTES_MAX)
    refuseUsage(`the path given to --makes is longer than ${HOST_PATH_BYTES_MAX} characters`);
  if (
    placeholdersIn(parseMakes({ placeholder, makes: [text] })).some(
      ({ word }) => word === 'scratch',
    )
  )
    refuse('output cannot be in {scratch}, which is removed when the command exits');
  const stores = [outputLayout.results, outputLayout.files].map((it) => `${context.output}/${it}`);
  const reservedDirectory = [context.dir, ...stores].find((it) =>
    isWithinDirectory(resolve(context.directory, text), it),
  );
  if (reservedDirectory !== undefined)
    refuse(`${reservedDirectory} is reserved for flockstep; choose a path outside it`);
};

const checkCleanOption = (makes: readonly string[], placeholder: string | undefined): void => {
  if (makes.length === 0) refuseUsage('--clean requires --makes');
  const sharedPath = makes.find(
    (text) => placeholdersIn(parseMakes({ placeholder, makes: [text] })).length === 0,
  );
  if (sharedPath !== undefined)
    refuseUsage(
      `--clean cannot be used with --makes ${sharedPath}, which has no placeholder ` +
        'and is therefore shared by all items',
    );
};

/**
 * Returns a path relative to `here` if it is inside that directory, and an absolute path otherwise.
 * This matches how `{}` is expanded in --makes.
 */
const relativeIfInside = (here: string, typed: string): string => {
  const path = resolve(here, typed);
  return isWithinDirectory(path, here) ? relative(here, path) || '.' : path;
};

/** Throws E_USAGE if `--makes` or `--clean` is used incorrectly. */
export const pathOptionsOf = (
  parsed: Parsed,
  context: PathContext,
): Pick<MasterOptions, 'makes' | 'clean' | 'hasOneItem' | 'inputPrefixes' | 'items' | 'input'> => {
  const { values, operands } = parsed;
  const makes = [...new Set([values.makes ?? []].flat())];
  if (makes.length > DECLARATIONS_MAX)
    refuseUsage(`--makes may be given at most ${DECLARATIONS_MAX} times`);
  if (makes.length > 0 && (isExploring(parsed) || values.feedback === true))
    refuseUsage(
      '--makes cannot be used with --feedback or in an exploration; ' +
        'have the command write its files to {out} instead',
    );
  for (const text of makes) checkDeclaration(text, values.placeholder, context);
  if (values.clean === true) checkCleanOption(makes, values.placeholder);
  const usesRel = [...operands, ...makes, values.workdir ?? ''].some((it) => it.includes('{rel'));
  const { inputs, hasValues } = context;
  const prefixes = inputs.length === 0 ? undefined : inputPrefixesOf(inputs);
  if (makes.length === 0) return usesRel && prefixes ? { inputPrefixes: prefixes } : {};
  const gathersAll = values.gather === true && values['group-by'] === undefined;
  const items =
    values.from === undefined ? (prefixes ? 'files' : hasValues && 'values') : 'results';
  // `prefixes` is empty if every --input names the same path. Only then is there a single input
  // path to record.
  const [input] = prefixes?.length === 0 ? inputs : [];
  return {
    makes,
    ...(values.clean === true && { clean: true }),
    ...(gathersAll && !hasValues && { hasOneItem: true }),
    ...(prefixes && { inputPrefixes: prefixes }),
    ...(items && { items }),
    ...(input !== undefined && { input: relativeIfInside(context.directory, input) }),
  };
};
