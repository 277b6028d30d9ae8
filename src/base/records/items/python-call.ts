/**
 * Defines how the Python `Executor` stores a function call as an item: the item's key, its values,
 * and the files that those values refer to.
 */
import { hash } from 'node:crypto';
import type { Parameters } from './item.ts';
import { parseJson } from '../../strings/json.ts';

/** The executor's subdirectory of the output directory. */
export const PYTHON_DIRECTORY = 'python';

/**
 * The names of an item's two values: its function and its arguments. Values normally become
 * environment variables, but these do not, because their names contain a hyphen.
 */
export const FUNCTION_PARAMETER = 'python-function';
export const ARGUMENTS_PARAMETER = 'python-arguments';

/** Whether the command runs a Python executor's worker. */
export const isWorkerCommand = (command: string): boolean =>
  command.endsWith(` {${FUNCTION_PARAMETER}} {${ARGUMENTS_PARAMETER}}`);

/**
 * Builds the key of a call's item. `identity` is the same for all runs of one call, and `version`
 * distinguishes its versions, as after the function is edited. `generation` starts at 0 and
 * increases each time the call must run again, so that every rerun is a new item.
 *
 * The key has four parts, in hex digits: a hash of the other three parts (12), the identity (32),
 * the version (16) and the generation (4).
 */
export const callKeyOf = (identity: string, version: string, generation: number): string => {
  const parts = identity + version + generation.toString(16).padStart(4, '0');
  return hash('sha256', parts).slice(0, 12) + parts;
};

export const IDENTITY_IN_KEY = { start: 12, end: 44 };

export const identityIn = (key: string): string =>
  key.slice(IDENTITY_IN_KEY.start, IDENTITY_IN_KEY.end);
export const versionIn = (key: string): string => key.slice(44, 60);
export const generationIn = (key: string): number => parseInt(key.slice(60), 16);

/**
 * The name of the pickle file that a serialized value refers to, or undefined if the value is
 * inline.
 */
export const pickleNameIn = (packed = ''): string | undefined =>
  /^@([0-9a-f]{32})$/.exec(packed)?.[1];

/**
 * Returns the name of the function's file and the serialized arguments, or null if the item is not
 * a Python call.
 */
export const pythonCallOf = ({
  parameters,
}: {
  readonly parameters?: Parameters | undefined;
}): { readonly function: string; readonly arguments: string } | null => {
  const valueOf = (wanted: string): string =>
    parameters?.find(({ name }) => name === wanted)?.value ?? '';
  const file = valueOf(FUNCTION_PARAMETER);
  return /^[0-9a-f]{32}$/.test(file)
    ? { function: file, arguments: valueOf(ARGUMENTS_PARAMETER) }
    : null;
};

/**
 * Whether this is the temporary name of a pickle that is being written. Such names are never
 * reused.
 */
export const isPartialPickle = (name: string): boolean =>
  /^[0-9a-f]{32}\.[0-9a-f]{16}\.tmp$/.test(name);

/**
 * A file used by a call. `stamp` identifies its version, normally by size and mtime. If the call
 * used a relative name, `relative` is the path from the parent of the output directory.
 */
export type UsedFile = readonly [
  path: string,
  stamp: string,
  relative?: string | null,
  digest?: string | null,
];

/**
 * The fields, other than the result, of the JSON line that ends a call's output
 * (src/python/flockstep/_executor/outcome.py).
 */
export interface OutcomeFields {
  readonly pickle?: string;
  /** A module was edited between the call's submission and its run. */
  readonly edited?: boolean;
  /**
   * The files that the call read or that its arguments name, in the state in which the call found
   * them.
   */
  readonly files?: readonly UsedFile[];
  readonly written?: readonly UsedFile[];
  /**
   * The files that appeared or changed, without an observed write, in a directory that the call
   * named. They are backed up if edited, but never make the call outdated.
   */
  readonly produced?: readonly UsedFile[];
  /** The directories that the call listed. The stamp is a digest of the entry names. */
  readonly listed?: readonly UsedFile[];
  /** The symbolic links that the call has resolved. The stamp is a digest of the link's text. */
  readonly links?: readonly UsedFile[];
  /**
   * Directories that were passed as arguments or declared. The stamp contains digests of their
   * contents.
   */
  readonly directories?: readonly UsedFile[];
  /**
   * The directories that changed during the call, in their final state. The stamp is "absent" if
   * the directory was empty before the call.
   */
  readonly filled?: readonly UsedFile[];
  /**
   * The parent of the output directory at the time of the call. Set if a recorded absolute path is
   * inside it.
   */
  readonly project?: string;
  /** A digest of the script's command-line options, if the user's code read them in the worker. */
  readonly argv?: string;
  /**
   * A digest of the aliasing among the arguments: which containers were the same object. Absent if
   * none were.
   */
  readonly shared?: string;
}

/** The last line of a call lies within this many bytes of the end of its output. */
export const OUTCOME_BYTES_MAX = 256 * 1024;

/** Returns null if the line was truncated. */
export const parseOutcomeFields = (line: string): OutcomeFields | null =>
  (parseJson(line) ?? null) as OutcomeFields | null;

const RESULT_KEY = '{"result": ';
/** Matches a JSON string (possibly truncated), bracket, brace or comma. */
const JSON_TOKEN = /"(?:[^"\\]|\\.)*"?|[[\]{},]/g;

/**
 * Extracts the return value from a call's last line, which may be truncated. Strings are returned
 * unquoted, and other values as JSON.
 */
export const valueTextIn = (line: string): string => {
  if (!line.startsWith(RESULT_KEY)) return '';
  const rest = line.slice(RESULT_KEY.length);
  let depth = 0;
  for (const { 0: token, index } of rest.matchAll(JSON_TOKEN)) {
    if (depth === 0 && (token === ',' || token === '}')) {
      const json = rest.slice(0, index);
      const value = parseJson(json);
      return typeof value === 'string' ? value : json;
    }
    if (token === '[' || token === '{') depth += 1;
    if (token === ']' || token === '}') depth -= 1;
  }
  return `${rest.replace(/^"/, '')}…`;
};
