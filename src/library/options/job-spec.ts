/**
 * Defines `JobSpec`, the flags and operands that describe a job. The CLI, the library, `submit` and
 * the Python executor all produce one. Values are represented as a user would type them, because
 * `submit` stores and compares them in that form. `readSpec` in parse.ts validates them.
 */
import type { FLAGS, FlagName, FlagSpec } from './flags.ts';

/** If a single-valued flag is given several values, the last one wins. */
type FlagTexts = string | number | readonly string[];

export type JobFlags = {
  readonly [Name in FlagName]?:
    ((typeof FLAGS)[Name] extends FlagSpec<boolean> ? boolean : FlagTexts) | undefined;
};

export interface JobSpec {
  readonly flags: JobFlags;
  /** The user's command, followed by its `:::` arguments. */
  readonly operands: readonly string[];
}

/**
 * Returns the values given for a flag, as strings. The list is empty if the flag is absent, or is a
 * switch such as --quiet.
 */
export const textsOf = (flags: JobFlags, name: FlagName): string[] => {
  const given = flags[name] ?? [];
  return typeof given === 'boolean' ? [] : [given].flat().map(String);
};

/** Returns the names of the flags that are switched on or have at least one value. */
export const flagNamesOf = (flags: JobFlags): FlagName[] =>
  (Object.keys(flags) as FlagName[]).filter(
    (name) => flags[name] === true || textsOf(flags, name).length > 0,
  );

/** The returned flags are in the order of `names`. */
export const pickFlags = (flags: JobFlags, names: readonly FlagName[]): JobFlags =>
  Object.fromEntries(names.filter((name) => name in flags).map((name) => [name, flags[name]]));

/** Merges two sets of flags, as if `second` followed `first` on one command line. */
export const joinFlags = (first: JobFlags, second: JobFlags): JobFlags => {
  const joined = flagNamesOf(second).map((name) => [
    name,
    second[name] === true || [...textsOf(first, name), ...textsOf(second, name)],
  ]);
  return { ...first, ...(Object.fromEntries(joined) as JobFlags) };
};

export const flagArguments = (flags: JobFlags): string[] =>
  flagNamesOf(flags).flatMap((name) =>
    flags[name] === true ? `--${name}` : textsOf(flags, name).map((text) => `--${name}=${text}`),
  );

/** Returns the arguments that follow the flockstep subcommand. `fromArguments` is the inverse. */
export const toArguments = ({ flags, operands }: JobSpec): string[] => [
  ...flagArguments(flags),
  ...(operands.length === 0 ? [] : ['--', ...operands]),
];
