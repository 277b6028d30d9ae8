/**
 * Decides whether two calls of `iterate` are the same computation.
 *
 * An `Identity` has two fields. `program` identifies the program that started the computation. It
 * never changes, because file names are derived from it. `caller` describes the program that is
 * running the computation now. Release 0.2.0 and its client libraries do not set `caller`.
 */
import type { Iteration } from './records.ts';

export type Identity = Pick<Iteration, 'program' | 'caller'>;

/**
 * The parts of an identity, and how messages refer to them. `position` is the ordinal number of the
 * call in its program; the other parts are digests.
 */
const PART_NAMES = {
  position: "position in the program's sequence of `iterate` calls",
  first: 'first state',
  step: 'step function',
  version: 'version',
  earlier: 'preceding `map` or `iterate` result',
} as const;
type Part = keyof typeof PART_NAMES;

/**
 * Marks the digests that let a computation survive a library upgrade, which may change the ordinary
 * digests in its identity. A program can supply a second digest for a part of the identity,
 * computed so that it is stable across upgrades. If two identities agree on that digest, the part
 * counts as unchanged.
 *
 * Stable digests are stored in `caller.firstParts`, a list that otherwise holds one digest for each
 * field of the first state. They are named with this prefix and a key of `PART_NAMES`, such as
 * `=first`.
 */
export const STABLE_DIGEST_PREFIX = '=';

const stableDigest = (part: Part, caller: Identity['caller']): string | undefined =>
  caller?.firstParts?.find(({ name }) => name === `${STABLE_DIGEST_PREFIX}${part}`)?.digest;

/**
 * Whether this program's identity matches `other` in one part. Equal stable digests always match.
 * Otherwise, the two `program` fields are normally compared.
 *
 * The first state and the step function have more lenient rules if `caller` is set. Any of the
 * following counts as a match:
 * - The digest in `caller` equals that of the program that started the other computation.
 * - It equals that of the program that last ran the other computation.
 * - `other` comes from release 0.2.0, which computed digests differently, and its digest equals the
 *   one in `caller.legacy`, which is computed in that way.
 * - The part is the step function, and the program passed `compareCode: false`.
 */
const hasSamePart = (part: Part, { program, caller }: Identity, other: Identity): boolean => {
  const ownStableDigest = stableDigest(part, caller);
  if (ownStableDigest !== undefined && ownStableDigest === stableDigest(part, other.caller))
    return true;
  if (caller === undefined || (part !== 'first' && part !== 'step'))
    return program[part] === other.program[part];
  if (part === 'step' && !caller.compareCode) return true;
  if (caller[part] === other.program[part]) return true;
  return other.caller === undefined
    ? caller.legacy?.[part] === other.program[part]
    : caller[part] === other.caller[part];
};

export const differingParts = (own: Identity, other: Identity): Part[] =>
  (Object.keys(PART_NAMES) as Part[]).filter((part) => !hasSamePart(part, own, other));

/**
 * Describes how two identities differ, for example "a different first state and a different
 * version". Returns null if `own` may continue `other`.
 */
export const describeDifference = (own: Identity, other: Identity): string | null =>
  differingParts(own, other)
    .map((part) => `a different ${PART_NAMES[part]}`)
    .join(' and ') || null;

/**
 * Finds the stored computation that `own` continues. `records` must list the most recently run
 * computation first.
 */
export const continuedRecord = (
  own: Identity,
  records: readonly Iteration[],
): Iteration | undefined => {
  const [latest, previous] = records.filter(
    (record) => record.state.round > 0 && describeDifference(own, record) === null,
  );
  if (latest === undefined || previous === undefined || own.caller?.compareCode !== false)
    return latest;
  // Users typically discover `compareCode` after a code change has restarted their computation.
  // When they turn it off, resume the computation from before the restart if it has more rounds.
  const hasRestarted =
    latest.caller?.compareCode === true && latest.program.step === own.caller.step;
  return hasRestarted && previous.state.round > latest.state.round ? previous : latest;
};
