/**
 * Computes the identity of each call in a `Cluster.map`, which determines whether a stored result
 * is reused. Two calls are the same if all of these match: the value and its index, the function's
 * source, the version, the number of earlier maps with that source and version, and the results of
 * all maps that finished before this one started.
 *
 * The earlier results are a proxy for the variables that the function captures, which cannot be
 * inspected. A variable derived from earlier maps, such as the cluster centres in k-means, changes
 * only if those maps' results change.
 */
import { createHash, hash } from 'node:crypto';
import type { MapCall, MapOutcome } from '../../../base/ports/map-calls.ts';
import { FlockstepError, isFlockstepError } from '../../../base/errors/errors.ts';
import { mapCallKeyOf } from '../../../base/records/items/map-call.ts';
import { withoutMiddle } from '../../../coordinator/wire/reasons.ts';
import {
  stringifyParts,
  packParts,
  partsOf,
  sizeOf,
  type Parts,
} from '../../../coordinator/wire/values/pack.ts';

const SHOWN_CHARACTERS_MAX = 200;

export class MapHistory {
  /** How many maps have started, keyed by the digest of their source and version. */
  private readonly startCounts = new Map<string, number>();
  /**
   * The XOR of the digests of all finished maps. XOR is used because concurrent maps can finish in
   * any order.
   */
  private finishedDigestsXor = 0n;

  /** A digest of all maps and iterations that have finished. */
  get digest(): string {
    return this.finishedDigestsXor.toString(16).padStart(64, '0');
  }

  /** Registers the start of a map, and returns its identity. */
  begin(source: string, version: string | number | undefined): string {
    const codeDigest = hash('sha256', JSON.stringify([source, String(version ?? '')]));
    const earlierStartCount = this.startCounts.get(codeDigest) ?? 0;
    this.startCounts.set(codeDigest, earlierStartCount + 1);
    return hash(
      'sha256',
      `flockstep-map-v1 ${codeDigest} ${earlierStartCount} ${this.finishedDigestsXor.toString(16)}`,
    );
  }

  /**
   * Registers the end of a map. `results` holds the `outcomeDigestOf` of each result, or is null if
   * the map failed.
   */
  end(identity: string, results: readonly string[] | null): void {
    const digest = createHash('sha256').update(
      results === null ? `${identity} rejected` : identity,
    );
    for (const result of results ?? []) digest.update(result);
    this.finishedDigestsXor ^= BigInt(`0x${digest.digest('hex')}`);
  }
}

export const outcomeDigestOf = ({ file, stdout }: MapOutcome): string =>
  file?.sha256 ?? hash('sha256', stdout);

const describeValue = (parts: Parts): string => {
  const { json, arrays } = parts;
  const text = withoutMiddle(stringifyParts(parts), SHOWN_CHARACTERS_MAX);
  if (arrays.length === 0) return text;
  return `${json === null ? 'an array of' : `${text} with`} ${sizeOf(arrays)} bytes`;
};

/**
 * Builds the item key and display name for one call of a map. Throws E_USAGE if the value cannot be
 * serialized exactly.
 */
export const createMapCall = (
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
    return { item, name, shown: describeValue(parts) };
  } catch (error) {
    throw isFlockstepError(error)
      ? new FlockstepError(error.code, `${name}: ${error.message}`)
      : error;
  }
};
