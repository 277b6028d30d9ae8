/**
 * The key of an item, in the ledger and under `results/`.
 *
 * The first item with a given content has the content's SHA-256 as its key, so a result can be
 * found from the content alone. A twin has the same content and another identity (item-input.ts),
 * and its key is a digest of both.
 */
import { hash } from 'node:crypto';

export const NAME_DIGEST_BYTES = 16;

export const twinKey = (name: string, content: string): string =>
  hash('sha256', `flockstep-twin-v1\0${content}\0${name}`);

/**
 * The content digest of an item that is a directory. Programs write into the directory, so only its
 * name counts.
 */
export const directoryContent = (name: string): string =>
  hash('sha256', `flockstep-input-directory-v1\0${name}`);

const unhashedSuffix = (identity: string): string =>
  hash('sha256', `flockstep-unhashed-v1\0${identity}`).slice(0, 24);

/**
 * The content digest of a file that is not read. Its end depends on the identity alone, so that the
 * key of a done item still shows that it is of this kind.
 */
export const unhashedContent = (
  identity: string,
  { bytes, modifiedNs }: { readonly bytes: number; readonly modifiedNs: bigint },
): string =>
  hash('sha256', `flockstep-unhashed-v1\0${identity}\0${bytes} ${modifiedNs}`).slice(0, 40) +
  unhashedSuffix(identity);

export const isUnhashedContent = (identity: string, content: string): boolean =>
  content.endsWith(unhashedSuffix(identity));

/** A run looks each name up when it lists the input, and again when it selects the input's batch. */
const recentDigests = new Map<string, string>();
const RECENT_DIGESTS_MAX = 4096;

/** A digest as a buffer would allocate memory outside the pool. */
const digestText = (name: string): string => {
  const recent = recentDigests.get(name);
  if (recent !== undefined) return recent;
  const text = hash('sha256', `flockstep-name-v1\0${name}`, 'binary').slice(0, NAME_DIGEST_BYTES);
  if (recentDigests.size === RECENT_DIGESTS_MAX) recentDigests.clear();
  recentDigests.set(name, text);
  return text;
};

/** Returns zeros for an item without a name. */
export const nameDigest = (name: string | null): Buffer =>
  name === null ? Buffer.alloc(NAME_DIGEST_BYTES) : Buffer.from(digestText(name), 'binary');
