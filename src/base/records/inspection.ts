/**
 * Types for the description of a file that `inspect` prints, and formatting helpers shared by all
 * record kinds.
 */
import { printable } from '../strings/words.ts';
import type { Opened } from './envelope.ts';

/** One labelled line of a description. */
export interface Fact {
  readonly name: string;
  readonly text: string;
}

export type OptionalFact = Fact | null | false;

/** The description of a record that was parsed and verified successfully. */
export interface Description {
  /** A one-line summary. */
  readonly headline: string;
  /** Null or false stands for a fact that this record lacks. */
  readonly facts?: readonly OptionalFact[];
  /** The rules that the record violates, one line each. Unrelated to an exploration's findings. */
  readonly findings?: readonly string[];
  /**
   * For a record that describes a failure: the closing line to print instead of the default when there
   * are no violations.
   */
  readonly verdict?: string;
}

/** What is known about the file besides its content. */
export interface InspectContext {
  /** Last component of its path; empty for standard input. */
  readonly name: string;
  /**
   * The key for checking the authentication codes (verifiers) of calls and replies. If null, they
   * are not checked.
   */
  readonly clusterKey: Uint8Array | null;
}

export type Describe<T> = (record: T, context: InspectContext) => Description;

/** The description, or the reason why the record could not be opened. */
export const describeOpened = <T>(
  opened: Opened<T>,
  describe: Describe<T>,
  context: InspectContext,
): Description | string => (opened.ok ? describe(opened.value, context) : opened.reason);

/** Programs select facts by `name` in the output of `inspect --json`, so names must not change. */
export const fact = (name: string, text: string): Fact => ({ name, text: printable(text) });

/**
 * A `more` fact with the number of omitted entries, if only `shown` of `count` entries are listed.
 */
export const moreFact = (count: number, shown: number, what: string): OptionalFact =>
  count > shown && fact('more', `${count - shown} ${what}`);

/** The number in a file name such as `12.json`; undefined for any other name. */
export const numberInName = ({ name }: InspectContext): number | undefined =>
  /^[1-9][0-9]{0,15}\.json$/.test(name) ? Number.parseInt(name, 10) : undefined;

/** The first twelve characters of an id, which are enough to distinguish ids on screen. */
export const short = (identity: string): string =>
  identity === '' ? '(none)' : identity.slice(0, 12);

const TEXT_CHARACTERS_MAX = 400;

/** A JSON value on one line, truncated if it is long. */
export const jsonLine = (value: unknown): string => {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > TEXT_CHARACTERS_MAX
    ? `${text.slice(0, TEXT_CHARACTERS_MAX)}… (${text.length} characters)`
    : text;
};

/** Counts equal names: "3 claim, 1 finish". */
export const tally = (names: readonly string[]): string => {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts].map(([name, count]) => `${count} ${name}`).join(', ');
};

/** A rule violation that `inspect` has found. */
export interface InspectionFinding {
  /** The relative path of the record, or of a directory if the finding concerns several records. */
  readonly path: string;
  readonly text: string;
}
