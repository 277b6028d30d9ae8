/**
 * Keeps shell commands that came from the environment as private as the environment is. They often
 * contain a token or a secret address. One that was typed is public, like any command line.
 */
import { shellWord } from '../../base/strings/words.ts';
import { environmentName, type FlagName } from './flags.ts';
import { flagNamesOf, pickFlags, textsOf, type JobFlags } from './job-spec.ts';
import type { Parsed } from './parse.ts';

const SCRIPT_FLAGS: readonly FlagName[] = ['setup', 'notify'];

export const SECRET_VARIABLES = SCRIPT_FLAGS.map(environmentName);

export const secretFlagsOf = ({ flags, typed }: Pick<Parsed, 'flags' | 'typed'>): JobFlags =>
  pickFlags(
    flags,
    SCRIPT_FLAGS.filter((name) => !typed.has(name)),
  );

export const omitFlags = (flags: JobFlags, omitted: JobFlags): JobFlags =>
  pickFlags(
    flags,
    flagNamesOf(flags).filter((name) => !(name in omitted)),
  );

/** The shell lines that pass these flags in the environment. */
export const exportLines = (flags: JobFlags): string[] =>
  flagNamesOf(flags).flatMap((name) =>
    textsOf(flags, name).map((text) => `export ${environmentName(name)}=${shellWord(text)}`),
  );
