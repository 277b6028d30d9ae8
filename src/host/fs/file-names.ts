/**
 * Converts file names to text. Bytes that are not UTF-8 are escaped as \xNN.
 *
 * Two different names never get the same text.
 */
import { isUtf8 } from 'node:buffer';
import { dirname } from 'node:path';
import { escapeRawBytes, textOfBytes } from '../../base/strings/bytes.ts';

/**
 * A UTF-8 name that looks like an escaped name is escaped too, so that the two cannot be confused.
 */
const LOOKS_ESCAPED = /\\x(?:[89a-f][0-9a-f]|5c)/;

export interface FileName {
  readonly text: string;
  /** True if nothing was escaped, so that the text can be used to open the file. */
  readonly isExact: boolean;
}

export const decodeFileName = (bytes: Buffer): FileName => {
  const isText = isUtf8(bytes);
  const text = isText ? bytes.toString('utf8') : textOfBytes(bytes);
  if (isText && !LOOKS_ESCAPED.test(text)) return { text, isExact: true };
  return { text: escapeRawBytes(text.replaceAll('\\', '\\x5c')), isExact: false };
};

/** Recovers the original bytes of a name that `decodeFileName` converted to text. */
export const unescapeName = (text: string): Buffer => {
  const byteOf = (escape: string): string => String.fromCharCode(parseInt(escape.slice(2), 16));
  const latin1 = Buffer.from(text).toString('latin1');
  return Buffer.from(latin1.replaceAll(new RegExp(LOOKS_ESCAPED, 'g'), byteOf), 'latin1');
};

/** Joins a directory and a name. Returns bytes if either of them is bytes. */
export const pathBelow = (parent: string | Buffer, leaf: string | Buffer): string | Buffer =>
  typeof parent === 'string' && typeof leaf === 'string'
    ? `${parent}/${leaf}`
    : Buffer.concat([Buffer.from(parent), Buffer.from('/'), Buffer.from(leaf)]);

/** Like `dirname`, but also accepts an absolute path as a Buffer. */
export const directoryOf = (path: string | Buffer): string | Buffer =>
  typeof path === 'string'
    ? dirname(path)
    : Buffer.from(dirname(path.toString('latin1')), 'latin1');
