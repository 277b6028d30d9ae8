/**
 * The plain SHA-256 of an item, file or payload. Nothing is prepended to the bytes, so the result
 * matches `sha256sum`.
 */
import { hash } from 'node:crypto';

export const contentDigest = (bytes: Uint8Array): string => hash('sha256', bytes, 'hex');
