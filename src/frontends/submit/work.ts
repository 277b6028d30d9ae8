/** What the masters of a submission run, and the digest by which a later `submit` is compared with it. */
import { createHash } from 'node:crypto';
import {
  JOB_FLAGS,
  LEAVE_IDLE_SECONDS_DEFAULT,
  type FlagName,
} from '../../library/options/flags.ts';
import {
  flagArguments,
  pickFlags,
  textsOf,
  type JobFlags,
  type JobSpec,
} from '../../library/options/job-spec.ts';
import type { Parsed } from '../../library/options/parse.ts';
import { sourcesOfItems } from '../../library/options/settings.ts';
import { beginOfSources } from '../../base/records/items/combinations.ts';
import { isStream } from './lists.ts';

/** `submit` answers these job flags itself. All others go to the masters. */
const OWN_FLAGS: ReadonlySet<FlagName> = new Set(['dry-run', 'json', 'quiet']);

/**
 * Flags from the environment are written out too, because a site may not export it. The digest `work`
 * of stored submissions depends on the order of the flags.
 */
const masterFlagsOf = (given: JobFlags): JobFlags => {
  const listsOf = (name: FlagName): string[] =>
    textsOf(given, name).map((path) => (isStream(path) ? '-' : path));
  const flags: JobFlags = {
    'leave-idle': LEAVE_IDLE_SECONDS_DEFAULT,
    ...given,
    input: listsOf('input'),
    'each-line': listsOf('each-line'),
    table: listsOf('table'),
  };
  return pickFlags(flags, ['leave-idle', ...JOB_FLAGS.filter((name) => !OWN_FLAGS.has(name))]);
};

const commandOf = (parsed: Parsed): string[] => {
  const { command, combinations } = sourcesOfItems(parsed);
  let areFiles = false;
  const sources = combinations.map((word) => {
    if (beginOfSources([word]) === 0) areFiles = word.startsWith('::::');
    return areFiles && isStream(word) ? '-' : word;
  });
  return [...command, ...sources];
};

export const masterSpecOf = (parsed: Parsed): JobSpec => ({
  flags: masterFlagsOf(parsed.flags),
  operands: commandOf(parsed),
});

interface Work {
  readonly directory: string;
  readonly spec: JobSpec;
  readonly replacementsMax: number;
}

export const digestOfWork = (
  { directory, spec, replacementsMax }: Work,
  lists: string | Buffer,
): string =>
  createHash('sha256')
    .update(JSON.stringify([directory, flagArguments(spec.flags), spec.operands, replacementsMax]))
    .update(lists)
    .digest('hex');
