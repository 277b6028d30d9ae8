/**
 * Checksums for the files in which group members exchange large values. A temporary file has a
 * CRC-32, which is several times cheaper than SHA-256. SHA-256 is used for a stored `iterate`
 * state, and by client libraries that lack CRC-32.
 */
import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { damagedValue } from './pack.ts';

/** The checksums that the sender computed for a file. At least one is present. */
interface Checksums {
  readonly crc32?: number;
  readonly sha256?: string;
}

export interface ChecksumVerifier {
  update(part: Uint8Array): void;
  /** Throws E_RECORD unless the parts match the sender's checksum. */
  finish(): void;
}

/**
 * Adds `part` to a running CRC-32. Empty parts are skipped: an empty array may have a null data
 * pointer, which makes zlib reset the checksum to 0.
 */
export const extendCrc32 = (sum: number, part: Uint8Array): number =>
  part.length === 0 ? sum : crc32(part, sum);

/**
 * If both checksums are given, verifies only the cheaper CRC-32. `path` is for the error message.
 */
export const createVerifier = (path: string, expected: Checksums): ChecksumVerifier => {
  const hash = expected.crc32 === undefined ? createHash('sha256') : null;
  let sum = 0;
  return {
    update: (part) => {
      if (hash === null) sum = extendCrc32(sum, part);
      else hash.update(part);
    },
    finish: () => {
      const matches = hash ? hash.digest('hex') === expected.sha256 : sum === expected.crc32;
      if (!matches) throw damagedValue(`the checksum of ${path} does not match`);
    },
  };
};
