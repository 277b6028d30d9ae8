/**
 * Writes a zip file with Unix modes and fixed timestamps. Compression uses Node's zlib, which is
 * faster than fflate's.
 */
import { crc32, deflateRawSync } from 'node:zlib';
import { Zip, type ZipInputFile } from 'fflate';

export interface Entry {
  readonly name: string;
  readonly content: Buffer;
  readonly mode: number;
}

const UNIX = 3;
const DEFLATED = 8;
/** Zip timestamps are in local time, and cannot be earlier than 1980. */
const MODIFIED = new Date(2000, 0, 1);

export const zipOf = (entries: readonly Entry[]): Buffer => {
  const chunks: Uint8Array[] = [];
  const zip = new Zip((error, chunk) => {
    if (error !== null) throw error;
    chunks.push(chunk);
  });
  for (const { name, content, mode } of entries) {
    const file: ZipInputFile = {
      filename: name,
      size: content.length,
      crc: crc32(content),
      compression: DEFLATED,
      os: UNIX,
      attrs: mode << 16,
      mtime: MODIFIED,
    };
    zip.add(file);
    file.ondata?.(null, deflateRawSync(content), true);
  }
  zip.end();
  return Buffer.concat(chunks);
};
