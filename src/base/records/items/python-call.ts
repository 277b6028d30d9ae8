/** How a Python executor stores a call: the item's key and values, and the files that they name. */
import { hash } from 'node:crypto';
import type { Parameters } from './item.ts';
import { parseJson } from '../../strings/json.ts';

/** The executor's folder in the output directory. */
export const PYTHON_FOLDER = 'python';

/** The names of an item's two values. With a hyphen, they do not become environment variables. */
export const FUNCTION = 'python-function';
export const ARGUMENTS = 'python-arguments';

/** Whether the text of a command is that of an executor's worker. */
export const isWorkerCommand = (command: string): boolean =>
  command.endsWith(` {${FUNCTION}} {${ARGUMENTS}}`);

/**
 * Each version of a call is an item of its own, whose key has four parts: 12 digits that depend on
 * the rest, 32 of the call's identity, 16 of its version, and 4 that count its earlier results.
 */
export const callKeyOf = (identity: string, version: string, generation: number): string => {
  const parts = identity + version + generation.toString(16).padStart(4, '0');
  return hash('sha256', parts).slice(0, 12) + parts;
};

export const identityIn = (key: string): string => key.slice(12, 44);
export const versionIn = (key: string): string => key.slice(44, 60);
export const generationIn = (key: string): number => parseInt(key.slice(60), 16);

/** The file that a packed value names. Undefined if the value is in the text itself. */
export const pickleNameIn = (packed = ''): string | undefined =>
  /^@([0-9a-f]{32})$/.exec(packed)?.[1];

/** The name of the function's file, and the arguments. Null for the item of a command. */
export const callOf = ({
  parameters,
}: {
  readonly parameters?: Parameters | undefined;
}): { readonly function: string; readonly arguments: string } | null => {
  const valueOf = (wanted: string): string =>
    parameters?.find(({ name }) => name === wanted)?.value ?? '';
  const file = valueOf(FUNCTION);
  return /^[0-9a-f]{32}$/.test(file) ? { function: file, arguments: valueOf(ARGUMENTS) } : null;
};

/** A pickle that is being written. No writer uses such a name twice. */
export const isPartialPickle = (name: string): boolean =>
  /^[0-9a-f]{32}\.[0-9a-f]{16}\.tmp$/.test(name);

/** `relative` is given for a relative name, from the folder that holds the output directory. */
export type UsedFile = readonly [
  path: string,
  stamp: string,
  relative?: string | null,
  digest?: string | null,
];

/** What the last line of a call has besides its result (src/python/flockstep/_executor/outcome.py). */
export interface OutcomeFields {
  readonly pickle?: string;
  /** A module was edited between the call's submission and its run. */
  readonly edited?: boolean;
  /** The files that the call has read or that its arguments name, as it found them. */
  readonly files?: readonly UsedFile[];
  readonly written?: readonly UsedFile[];
  /** The stamp of a folder is a digest of its names. */
  readonly listed?: readonly UsedFile[];
  /** The symbolic links that the call has resolved. The stamp is a digest of the link's text. */
  readonly links?: readonly UsedFile[];
  /** Directories that are arguments or declared. The stamp has digests of what is below them. */
  readonly directories?: readonly UsedFile[];
  /**
   * The directories that have changed during the call, as the call left them. The stamp is "absent" for
   * one that was empty before.
   */
  readonly filled?: readonly UsedFile[];
  /** The folder that held the output directory, if an absolute path lies in it. */
  readonly project?: string;
  /** A digest of the script's options, if the user's code has read them in the worker. */
  readonly argv?: string;
  /** A digest of which containers in the arguments were one object, if any were. */
  readonly shared?: string;
}

/** The last line of a call lies within this many bytes of the end of its output. */
export const OUTCOME_BYTES_MAX = 256 * 1024;

/** Null if the line was cut. */
export const outcomeFieldsIn = (line: string): OutcomeFields | null =>
  (parseJson(line) ?? null) as OutcomeFields | null;

const RESULT_KEY = '{"result": ';
/** A string, whose end may be cut off, or a character that structures JSON. */
const JSON_TOKEN = /"(?:[^"\\]|\\.)*"?|[[\]{},]/g;

/** The returned value in the beginning of a call's last line: a string as text, and otherwise JSON. */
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
