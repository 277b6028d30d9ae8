/** Parses the command line of `flockstep lock`. */
import { parseArgs } from 'node:util';
import { refuseUsage } from '../../../base/errors/errors.ts';
import { LOCK_TTL_MS } from '../../../base/records/timing.ts';
import { requireUtf8Path } from '../../../host/process/raw-bytes.ts';
import { LOCK_VALUES } from '../../../library/options/lock-values.ts';
import { readSwitch } from '../../../library/options/values.ts';

export interface LockArguments {
  readonly path: string;
  /** Empty if the holder is to be shown. */
  readonly command: readonly string[];
  readonly deadlineMs: number;
  readonly ttlMs: number;
  readonly isQuiet: boolean;
  readonly isJson: boolean;
}

/** A test checks that these are the flags in the command table. */
export const LOCK_OPTIONS = {
  deadline: { type: 'string' },
  ttl: { type: 'string' },
  quiet: { type: 'boolean' },
  json: { type: 'boolean' },
} as const;

type Name = keyof typeof LOCK_OPTIONS;

/** What to use instead of the options of flock(1). */
const HINTS: readonly (readonly [RegExp, string])[] = [
  [/^(n|nb|nonblock(ing)?)$/, 'use --deadline 0 to try once'],
  [/^(w|wait|timeout)$/, 'use --deadline to limit the wait'],
  [/^(c|command)$/, "put the command after --, as in -- sh -c 'COMMAND'"],
  [/^(s|shared|x|e|exclusive)$/, 'the lock is always exclusive'],
];

const splitAtDashes = (words: readonly string[]): [string[], string[] | null] => {
  const index = words.indexOf('--');
  return index < 0 ? [[...words], null] : [words.slice(0, index), words.slice(index + 1)];
};

export const asksForHelp = (words: readonly string[]): boolean =>
  splitAtDashes(words)[0].some((word) => word === '--help' || word === '-h');

/** Returns the operands, and the text of each flag. A switch has the text '1'. */
const readWords = (args: string[]): [string[], Map<Name, string>] => {
  const parsed = parseArgs({ args, options: LOCK_OPTIONS, strict: false, tokens: true });
  const typed = new Map<Name, string>();
  for (const token of parsed.tokens) {
    if (token.kind !== 'option') continue;
    if (!Object.hasOwn(LOCK_OPTIONS, token.name)) {
      const [, hint = 'put the command and its options after --'] =
        HINTS.find(([names]) => names.test(token.name)) ?? [];
      refuseUsage(`unknown option '${token.rawName}': ${hint}`);
    }
    const takesValue = LOCK_OPTIONS[token.name as Name].type === 'string';
    if (takesValue !== (token.value !== undefined))
      refuseUsage(`${token.rawName} ${takesValue ? 'needs a' : 'takes no'} value`);
    typed.set(token.name as Name, token.value ?? '1');
  }
  return [parsed.positionals, typed];
};

/** `words` follow `lock`. Throws E_USAGE. */
export const parseLockArguments = (
  words: readonly string[],
  environment: NodeJS.ProcessEnv,
): LockArguments => {
  const [before, command] = splitAtDashes(words);
  const [[path = '', ...others], typed] = readWords(before);
  if (path === '') refuseUsage('`lock` expects the path of a lock');
  if (others.length > 0) refuseUsage('`lock` expects one path; put the command after --');
  // An empty variable in `-- $CMD` must not pass for a command that succeeded.
  if (command !== null && !command[0]) refuseUsage('`lock` expects a command after --');
  for (const name of command === null ? (['deadline', 'ttl'] as const) : (['json'] as const))
    if (typed.has(name))
      refuseUsage(`--${name} ${command === null ? 'needs a' : 'cannot have a'} command after --`);
  requireUtf8Path('the lock', path);

  const read = <T>(
    name: Name,
    kind: { read: (text: string) => T | undefined; accepts: string },
  ) => {
    const variable = `FLOCKSTEP_${name.toUpperCase().replaceAll('-', '_')}`;
    const text = typed.get(name) ?? environment[variable];
    if (text === undefined) return undefined;
    const source = typed.has(name) ? `--${name}` : variable;
    return (
      kind.read(text) ?? refuseUsage(`${source} ${JSON.stringify(text)} is not ${kind.accepts}`)
    );
  };
  const toggle = { read: readSwitch, accepts: '1, 0, yes or no' };
  return {
    path,
    command: command ?? [],
    deadlineMs: read('deadline', LOCK_VALUES.deadline) ?? Infinity,
    ttlMs: read('ttl', LOCK_VALUES.ttl) ?? LOCK_TTL_MS.fallback,
    isQuiet: read('quiet', toggle) ?? false,
    isJson: read('json', toggle) ?? false,
  };
};
