/**
 * Decides which calls of `iterate` are the same computation.
 *
 * A computation keeps the `program` with which it began, because its files are named after that.
 * `caller` describes the program that runs it now. Release 0.2.0 and its clients give no `caller`.
 */
import type { Iteration } from './records.ts';

export type Identity = Pick<Iteration, 'program' | 'caller'>;

const PART_NAMES = {
  position: 'number of earlier calls of iterate',
  first: 'first state',
  step: 'step function',
  version: 'version',
  earlier: 'result of an earlier map or iterate',
} as const;
type Part = keyof typeof PART_NAMES;

/** Starts the name of an entry of `firstParts` that holds a digest which survives library upgrades. */
export const LASTING_MARK = '=';

const lastingDigest = (part: Part, caller: Identity['caller']): string | undefined =>
  caller?.firstParts?.find(({ name }) => name === `${LASTING_MARK}${part}`)?.digest;

const hasSame = (part: Part, { program, caller }: Identity, other: Identity): boolean => {
  const lasting = lastingDigest(part, caller);
  if (lasting !== undefined && lasting === lastingDigest(part, other.caller)) return true;
  if (caller === undefined || (part !== 'first' && part !== 'step'))
    return program[part] === other.program[part];
  if (part === 'step' && !caller.compareCode) return true;
  if (caller[part] === other.program[part]) return true;
  return other.caller === undefined
    ? caller.legacy?.[part] === other.program[part]
    : caller[part] === other.caller[part];
};

export const differingParts = (own: Identity, other: Identity): Part[] =>
  (Object.keys(PART_NAMES) as Part[]).filter((part) => !hasSame(part, own, other));

/** For example "another first state and another version". Empty if `own` may continue `other`. */
export const differenceOf = (own: Identity, other: Identity): string =>
  differingParts(own, other)
    .map((part) => `another ${PART_NAMES[part]}`)
    .join(' and ');

/** The stored computation that `own` continues. In `records`, the one that has run last comes first. */
export const continuedRecord = (
  own: Identity,
  records: readonly Iteration[],
): Iteration | undefined => {
  const [last, before] = records.filter(
    (record) => record.state.round > 0 && differenceOf(own, record) === '',
  );
  if (last === undefined || before === undefined || own.caller?.compareCode !== false) return last;
  // A user learns of the option from a run that has begun anew, and then wants the rounds before it.
  const hasBegunAnew = last.caller?.compareCode === true && last.program.step === own.caller.step;
  return hasBegunAnew && before.state.round > last.state.round ? before : last;
};
