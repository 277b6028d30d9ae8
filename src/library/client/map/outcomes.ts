/**
 * Stores and reads the outcome of one call in a `Cluster.map`. A short, JSON-compatible result is
 * stored as the item's standard output, so that `flockstep results` shows it. Any other result is
 * serialized to a file.
 */
import type { MapOutcome } from '../../../base/ports/map-calls.ts';
import { contentDigest } from '../../../base/records/content.ts';
import { boundedText } from '../../../base/errors/errors.ts';
import { parseJson } from '../../../base/strings/json.ts';
import { callForeign } from '../../../base/errors/expected-failures.ts';
import type { ItemFiles } from '../../../coordinator/wire/channel.ts';
import { stacksOf, type Item } from '../item.ts';
import { REASON_CHARACTERS_MAX, withoutMiddle } from '../../../coordinator/wire/reasons.ts';
import {
  damagedValue,
  packParts,
  partsOf,
  sizeOf,
  unpack,
} from '../../../coordinator/wire/values/pack.ts';
import { isError } from '../../../base/errors/is-error.ts';
import { THREW_PREFIX } from '../../../base/records/items/failure-reasons.ts';

/** The error with which a map rejects if a call fails. */
export interface MapError extends Error {
  /** The position of the first value whose call failed. */
  readonly index: number;
  /** The `code` of the thrown error, if it is a string. */
  readonly code?: string;
}

/**
 * These limits keep stdout and stderr small enough to be stored inline in the result record
 * (STDOUT_KEPT_BYTES).
 */
const INLINE_BYTES_MAX = 32 * 1024;
const MESSAGE_CHARACTERS_MAX = 8 * 1024;
const STACK_CHARACTERS_MAX = 16 * 1024;
const NAME_CHARACTERS_MAX = 256;

/**
 * Serializes a result, and resolves to the text to store as the item's standard output. If the
 * result needs a file, writes it to the item's `out` directory and resolves to ''.
 */
export const stageResult = async (item: Item, result: unknown): Promise<string> => {
  const parts = partsOf(result);
  const chunks = packParts(parts);
  // `marks` lists the parts that JSON cannot represent, such as typed arrays.
  if (parts.marks.length === 0 && sizeOf(chunks) <= INLINE_BYTES_MAX)
    return `${JSON.stringify(parts.json)}\n`;
  await item.write('value', Buffer.concat(chunks));
  return '';
};

export const readMapResult = async (
  { stdout, file }: MapOutcome,
  files: ItemFiles,
): Promise<unknown> => {
  if (file === undefined) return JSON.parse(stdout);
  const bytes = await files.read(file.path);
  if (contentDigest(bytes) !== file.sha256) throw damagedValue(`${file.path} has changed`);
  return unpack(bytes);
};

/**
 * Fails the item. The error's fields are stored as JSON in standard output. Standard error holds
 * the stack followed by a one-line reason, because listings show the last line.
 */
export const failCall = (item: Item, thrown: unknown): Promise<unknown> => {
  const error: Error & { code?: unknown } = isError(thrown) ? thrown : new Error(textOf(thrown));
  const fields = {
    name: withoutMiddle(textOf(error.name), NAME_CHARACTERS_MAX),
    message: withoutMiddle(textOf(error.message), MESSAGE_CHARACTERS_MAX),
    ...(typeof error.code === 'string' && { code: withoutMiddle(error.code, NAME_CHARACTERS_MAX) }),
  };
  const reason = `${THREW_PREFIX}${fields.name}: ${fields.message}`;
  const stack = withoutMiddle(stacksOf(error).trimEnd(), STACK_CHARACTERS_MAX);
  const stderr = `${stack}\n${boundedText(withoutMiddle(reason, REASON_CHARACTERS_MAX))}\n`;
  return item.failWith(reason, { stdout: `${JSON.stringify(fields)}\n`, stderr });
};

/**
 * Converts any value to text without throwing. A program may throw a value of any type, and an
 * error's fields need not be strings.
 */
const textOf = (thrown: unknown): string =>
  typeof thrown === 'string'
    ? thrown
    : (callForeign(() => JSON.stringify(thrown)).value ?? typeof thrown);

/**
 * Rebuilds the error of a failed call. If the call failed without throwing, for example by timing
 * out, only the reason is available.
 */
export const mapErrorOf = ({ index, stdout, failure }: MapOutcome): MapError => {
  const { reason = '', stderr = '' } = failure ?? {};
  const error = new Error(`the mapped function failed for the value at index ${index}: ${reason}`);
  if (stderr !== '') error.stack = stderr.slice(0, stderr.trimEnd().lastIndexOf('\n'));
  return Object.assign(error, parseJson(stdout) as object | undefined, { index });
};
