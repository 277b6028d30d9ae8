/**
 * Computes the keys that identify items in the ledger and under `results/`.
 *
 * The first item with a given content uses the content's SHA-256 as its key, so a result can be
 * found from the content alone. A further item with the same content but a different path or name
 * (its identity, see item-input.ts) is called a twin. Its key is a digest of both content and
 * identity.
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
 * A substitute content digest for a file that is identified by size and mtime instead of being
 * hashed. The suffix depends only on the identity, so such an item can be recognized from its key
 * even after it is done.
 */
export const unhashedContent = (
  identity: string,
  { bytes, modifiedNs }: { readonly bytes: number; readonly modifiedNs: bigint },
): string =>
  hash('sha256', `flockstep-unhashed-v1\0${identity}\0${bytes} ${modifiedNs}`).slice(0, 40) +
  unhashedSuffix(identity);

export const isUnhashedContent = (identity: string, content: string): boolean =>
  content.endsWith(unhashedSuffix(identity));

/**
 * Caches name digests, because each is needed twice: when the input is listed, and when its batch
 * is selected.
 */
const recentDigests = new Map<string, string>();
const RECENT_DIGESTS_MAX = 4096;

/**
 * Returns a binary string, because requesting the digest as a Buffer would allocate outside Node's
 * buffer pool.
 */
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
