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
 * A substitute content digest for an input that is a directory. It depends only on the name,
 * because commands may write into the directory, and that must not make it a different item.
 */
export const directoryContent = (name: string): string =>
  hash('sha256', `flockstep-input-directory-v1\0${name}`);

const unhashedSuffix = (identity: string): string =>
  hash('sha256', `flockstep-unhashed-v1\0${identity}`).slice(0, 24);

/**
 * A substitute content digest for a file that is identified by size and mtime instead of being
 * hashed.
 *
 * A substitute must be recognizable from its value, because the ledger retains the key of a done
 * item but not the details of its input. Its last 24 digits therefore depend only on the file's
 * identity. `isUnhashedContent` recomputes those digits to tell a substitute from a real digest.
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
 * Caches name digests, because each is needed twice in quick succession: when the input is listed,
 * and when it is added to the run's selection.
 */
const recentDigests = new Map<string, string>();
const RECENT_DIGESTS_MAX = 4096;

/**
 * Computes a name's digest as a 'binary' (latin1) string. Converting that to a Buffer uses Node's
 * buffer pool, which is cheaper than the separate allocation made when `hash` returns a Buffer.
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
