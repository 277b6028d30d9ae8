/** SHA-256 of an item, file or payload. It has no domain prefix, so it matches `sha256sum`. */
import { hash } from 'node:crypto';

export const contentDigest = (bytes: Uint8Array): string => hash('sha256', bytes, 'hex');
