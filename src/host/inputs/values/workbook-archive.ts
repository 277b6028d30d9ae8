/**
 * Reads the parts of an .xlsx file, which are XML files in a ZIP archive. A part is unpacked only
 * when needed, and is parsed with SAX-style callbacks rather than into a DOM. The libraries are
 * loaded only when a workbook is opened.
 */
import { isUtf8 } from 'node:buffer';
import { posix } from 'node:path';
import { messageOf, refuseUsage } from '../../../base/errors/errors.ts';
import { hasUtf16Mark } from '../encoding.ts';
import { abbreviateName } from '../files/entry.ts';

const UNPACKED_BYTES_MAX = 256 * 1024 * 1024;
const CODE_POINT_MAX = 0x10ffff;
const ENTITIES = new Map(Object.entries({ amp: '&', apos: "'", gt: '>', lt: '<', quot: '"' }));

export const SAVE_AGAIN = 'save the table as .xlsx or CSV';

/** Returns the value of an attribute of the element that was just opened. */
export type Attribute = (name: string) => string | undefined;

/** Callbacks for XML events. Element names are passed without their namespace prefix. */
export interface Visitor {
  readonly open?: (name: string, attribute: Attribute) => void;
  readonly text?: (text: string) => void;
  readonly close?: (name: string) => void;
  /** Called after each element. Once it returns true, the rest of the part is skipped. */
  readonly isDone?: () => boolean;
}

/** A reference from one part of the archive to another, as listed in a `.rels` file. */
export interface Relation {
  readonly id: string;
  /**
   * The last segment of the relationship's type URI, which is the same in Transitional and Strict
   * OOXML.
   */
  readonly type: string;
  /** The path in the archive of the part that is referred to. */
  readonly part: string;
}

export const refuseDamaged = (cause: string): never =>
  refuseUsage(
    `the workbook is damaged (${cause.replaceAll(/\s+/g, ' ')}); ` +
      'open it in a spreadsheet program and save it again, or export it as CSV',
  );

export const isTrue = (value: string | undefined): boolean => value === '1' || value === 'true';

/**
 * Decodes XML entities. saxen's own decoder is not used because it corrupts code points above
 * U+FFFF.
 */
const decodeEntities = (text: string): string =>
  text.includes('&')
    ? text.replaceAll(/&(?:#(\d+|x[\da-f]+)|(\w+));/gi, (all, digits?: string, name?: string) => {
        if (name !== undefined) return ENTITIES.get(name.toLowerCase()) ?? all;
        const code = Number(`0${digits}`);
        return code > CODE_POINT_MAX ? '\uFFFD' : String.fromCodePoint(code);
      })
    : text;

const localName = (name: string): string => name.slice(name.indexOf(':') + 1);

/**
 * Normalizes a part name. Part names are case-insensitive, and some programs write them with
 * backslashes.
 */
const normalizePartName = (name: string): string =>
  name.replaceAll('\\', '/').replace(/^\//, '').toLowerCase();

type Libraries = Pick<typeof import('fflate'), 'unzipSync'> &
  typeof import('saxen') &
  Pick<typeof import('@exodus/bytes/encoding-lite.js'), 'legacyHookDecode'>;

export class Archive {
  private readonly bytes: Buffer;
  private readonly libraries: Libraries;
  /** The unpacked size of each part in bytes, by its normalized name. */
  private readonly sizes = new Map<string, number>();
  /** The parts already counted in `unpackedBytes`, so that reading one again does not add to it. */
  private readonly unpacked = new Set<string>();
  private unpackedBytes = 0;

  private constructor(bytes: Buffer, libraries: Libraries) {
    this.bytes = bytes;
    this.libraries = libraries;
    this.unzip(({ name, size, originalSize, compression }) => {
      this.sizes.set(
        normalizePartName(name),
        compression === 0 ? Math.max(size, originalSize) : originalSize,
      );
      return false;
    });
  }

  static async open(bytes: Buffer): Promise<Archive> {
    const [{ unzipSync }, { Parser }, { legacyHookDecode }] = await Promise.all([
      import('fflate'),
      import('saxen'),
      import('@exodus/bytes/encoding-lite.js'),
    ]);
    return new Archive(bytes, { unzipSync, Parser, legacyHookDecode });
  }

  has(part: string): boolean {
    return this.sizes.has(normalizePartName(part));
  }

  /** Throws E_USAGE if the part is missing, too large or not well-formed. */
  read(part: string, { open, text, close, isDone }: Visitor): void {
    const parser = new this.libraries.Parser();
    const refuse = ({ message }: Error): never =>
      refuseDamaged(abbreviateName(`${part} is not XML: ${message}`));
    parser.on('error', refuse);
    // Text outside the root element is harmless. Any other warning means that an attribute was
    // lost, and is treated as an error.
    parser.on('warn', (warning) => warning.message.includes('outside of root') || refuse(warning));
    parser.on('openTag', (name, attributes) =>
      open?.(localName(name), (wanted) => {
        const all = attributes();
        // The relationship id is the only attribute we need that has a namespace prefix, and the
        // prefix varies between programs.
        const key = wanted === 'id' ? Object.keys(all).find((it) => it.endsWith(':id')) : wanted;
        const value = all[key ?? wanted];
        return value === undefined ? undefined : decodeEntities(value);
      }),
    );
    if (text !== undefined) parser.on('text', (raw) => text(decodeEntities(raw))).on('cdata', text);
    parser.on('closeTag', (name) => {
      close?.(localName(name));
      if (isDone?.() === true) parser.stop();
    });
    parser.parse(this.textOf(part));
  }

  /** The parts that `part` refers to. '' stands for the archive itself. */
  relationsOf(part: string): Relation[] {
    const directory = posix.dirname(part);
    const relationsPart = posix.join(directory, '_rels', `${posix.basename(part)}.rels`);
    const relations: Relation[] = [];
    const open: Visitor['open'] = (name, attribute) => {
      if (name !== 'Relationship') return;
      const target = (attribute('Target') ?? '').replaceAll('\\', '/');
      relations.push({
        id: attribute('Id') ?? '',
        type: posix.basename(attribute('Type') ?? ''),
        part: posix.resolve('/', directory, target).slice(1),
      });
    };
    if (this.has(relationsPart)) this.read(relationsPart, { open });
    return relations;
  }

  private textOf(part: string): string {
    const key = normalizePartName(part);
    const size = this.sizes.get(key) ?? refuseDamaged(`${abbreviateName(part)} is missing`);
    if (!this.unpacked.has(key)) this.unpackedBytes += size;
    this.unpacked.add(key);
    if (this.unpackedBytes > UNPACKED_BYTES_MAX)
      refuseUsage(
        `the workbook unpacks to more than ${UNPACKED_BYTES_MAX} bytes; save the table as CSV`,
      );
    const [content = new Uint8Array(), duplicate] = this.unzip(
      ({ name, originalSize }) => normalizePartName(name) === key && originalSize <= size,
    );
    if (duplicate !== undefined) refuseDamaged(`it contains ${abbreviateName(part)} twice`);
    if (!isUtf8(content) && !hasUtf16Mark(content))
      refuseDamaged(`${abbreviateName(part)} is neither UTF-8 nor UTF-16`);
    // XML 1.0, section 2.11, requires line endings to be normalized to LF, which saxen leaves to
    // its caller.
    return this.libraries.legacyHookDecode(content).replaceAll(/\r\n?/g, '\n');
  }

  private unzip(filter: import('fflate').UnzipFileFilter): Uint8Array[] {
    try {
      return Object.values(this.libraries.unzipSync(this.bytes, { filter }));
    } catch (error) {
      // fflate trusts the sizes in an archive, so a damaged one can also cause a RangeError.
      return refuseDamaged(abbreviateName(messageOf(error)));
    }
  }
}
