/** Options in a batch system's own syntax, as the user has typed them. */
import { FlockstepError, type DeclaredDetails } from '../../base/errors/errors.ts';
import { RESOURCES, type Resources } from '../../base/records/items/needs.ts';
import { plural, sizeText, splitWords } from '../../base/strings/words.ts';

export const refuseOption = (text: string): never => {
  const details = { batchOptionFault: text } satisfies DeclaredDetails;
  throw new FlockstepError('E_USAGE', `--batch-option: ${text}`, { details });
};

const AMOUNT_FORMATTERS: Readonly<Record<keyof Resources, (amount: number) => string>> = {
  cpus: (amount) => plural(amount, 'CPU'),
  memoryBytes: (amount) => `${sizeText(amount)} of memory`,
  gpus: (amount) => plural(amount, 'GPU'),
};

/**
 * Explains why a batch job with the resources in `available` cannot run an item that requires
 * `needs`. Null if it can.
 */
export const describeResourceShortage = (
  available: Partial<Resources>,
  needs: Resources,
): string | null => {
  const lacking = RESOURCES.find((resource) => (available[resource] ?? Infinity) < needs[resource]);
  if (lacking === undefined) return null;
  const [has, needed] = [available[lacking] ?? 0, needs[lacking]].map(AMOUNT_FORMATTERS[lacking]);
  return `each batch job has ${has}, but an item needs ${needed}`;
};

/** Splits a text at the spaces outside quotes, and removes the quotes. */
export const wordsIn = (text: string): string[] =>
  splitWords(text) ?? refuseOption(`unterminated quote in ${text}`);

/** The name of an option, and its values. */
export type NativeOption = readonly [string, ...string[]];

/** The options that request the resources of one node. */
export interface NodeRequest {
  readonly options: readonly NativeOption[];
  /** The options to use instead if the site rejects a request for a whole node's memory. */
  readonly fallback?: readonly NativeOption[];
  readonly notice?: string | undefined;
}

/**
 * Groups arguments into options and their values, for programs that take each value as a separate
 * argument.
 */
export const groupOptions = (words: readonly string[]): NativeOption[] => {
  const options: [string, ...string[]][] = [];
  for (const word of words) {
    const last = options.at(-1);
    if (/^-[A-Za-z@]/.test(word)) options.push([word]);
    else if (last !== undefined) last.push(word);
    else refuseOption(`${JSON.stringify(word)} is neither an option nor an option's value`);
  }
  return options;
};

/**
 * Splits and groups the user's options for `program`, which has no long options. Throws E_USAGE.
 */
export const parseNativeOptions = (program: string, texts: readonly string[]): NativeOption[] => {
  const words = texts.flatMap(wordsIn);
  const longOption = words.find((word) => word.startsWith('--'));
  if (longOption !== undefined) refuseOption(`${longOption} is not an option of ${program}`);
  return groupOptions(words);
};

/** The values of the last option of this name. */
export const lastOptionValues = (
  options: readonly NativeOption[],
  name: string,
): string[] | undefined => options.findLast(([each]) => each === name)?.slice(1);
