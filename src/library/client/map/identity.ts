/**
 * Decides which stored result belongs to a call. Two calls are the same if these are: the value and
 * its index, the text of the function, the version, the number of earlier maps with that text and
 * version, and what all maps have returned that had ended when this one began.
 *
 * The last part stands for the variables that a function captures, which cannot be read. Those that
 * come from earlier maps, such as the centres of a round, change only with what those maps return.
 */
import { createHash, hash } from 'node:crypto';
import type { MapCall, MapOutcome } from '../../../base/ports/map-calls.ts';
import { FlockstepError, isFlockstepError } from '../../../base/errors/errors.ts';
import { mapCallKeyOf } from '../../../base/records/items/map-call.ts';
import { withoutMiddle } from '../../../coordinator/wire/reasons.ts';
import {
  jsonTextOf,
  packParts,
  partsOf,
  sizeOf,
  type Parts,
} from '../../../coordinator/wire/values/pack.ts';

const SHOWN_CHARACTERS_MAX = 200;

export class MapHistory {
  private readonly begun = new Map<string, number>();
  /** The XOR of a digest for each ended map, because concurrent maps end in any order. */
  private ended = 0n;

  /** Of all that has ended. */
  get digest(): string {
    return this.ended.toString(16).padStart(64, '0');
  }

  /** Returns the identity of a map that begins now. */
  begin(source: string, version: string | number | undefined): string {
    const code = hash('sha256', JSON.stringify([source, String(version ?? '')]));
    const earlier = this.begun.get(code) ?? 0;
    this.begun.set(code, earlier + 1);
    return hash('sha256', `flockstep-map-v1 ${code} ${earlier} ${this.ended.toString(16)}`);
  }

  /** `results` has a `digestOf` for each result. It is null if the map has rejected. */
  end(identity: string, results: readonly string[] | null): void {
    const digest = createHash('sha256').update(
      results === null ? `${identity} rejected` : identity,
    );
    for (const result of results ?? []) digest.update(result);
    this.ended ^= BigInt(`0x${digest.digest('hex')}`);
  }
}

export const digestOf = ({ file, stdout }: MapOutcome): string =>
  file?.sha256 ?? hash('sha256', stdout);

const shownOf = (parts: Parts): string => {
  const { json, arrays } = parts;
  const text = withoutMiddle(jsonTextOf(parts), SHOWN_CHARACTERS_MAX);
  if (arrays.length === 0) return text;
  return `${json === null ? 'an array of' : `${text} with`} ${sizeOf(arrays)} bytes`;
};

/** Throws E_USAGE for a value that cannot be compared exactly. */
export const callOf = (
  map: { readonly identity: string; readonly number: number },
  value: unknown,
  index: number,
): MapCall => {
  const name = `map ${map.number}[${index}]`;
  try {
    const parts = partsOf(value);
    const digest = createHash('sha256');
    for (const chunk of packParts(parts)) digest.update(chunk);
    const item = mapCallKeyOf(`${map.identity} ${index} ${digest.digest('hex')}`);
    return { item, name, shown: shownOf(parts) };
  } catch (error) {
    throw isFlockstepError(error)
      ? new FlockstepError(error.code, `${name}: ${error.message}`)
      : error;
  }
};
