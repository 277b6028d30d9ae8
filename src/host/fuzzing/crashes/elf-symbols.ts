/**
 * Reads the function symbols of an ELF executable or library without external tools. Unlike
 * addr2line, it checks each symbol's size, so stripped code is not attributed to the preceding
 * function.
 */
import { open, type FileHandle } from 'node:fs/promises';
import { ELF_MAGIC } from '../../process/locate-program.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';

export interface ElfSymbols {
  /** The link-time virtual address of the first mapped byte of the file. */
  readonly base: number;
  /** The name of the function at this address, or '' if there is none. */
  nameAt(address: number): string;
}

/** The header of a 64-bit, little-endian ELF file. */
const MAGIC = `${ELF_MAGIC}\x02\x01`;
const [PT_LOAD, SHT_SYMTAB, SHT_DYNSYM, STT_FUNC] = [1, 2, 11, 2];
const [SEGMENT_BYTES, SECTION_BYTES, SYMBOL_BYTES] = [56, 64, 24];

/** Reads a 64-bit field. Only its low 48 bits are used, so that the value fits in a number. */
const numberAt = (bytes: Buffer, at: number): number => bytes.readUIntLE(at, 6);

const rowsOf = (table: Buffer, rowBytes: number): Buffer[] =>
  Array.from({ length: table.length / rowBytes }, (_, row) => table.subarray(row * rowBytes));

/**
 * Parses the symbol table. The numeric offsets are those of these fields in elf(5):
 *
 * - File header: e_phoff 32, e_shoff 40, e_phnum 56, e_shnum 60.
 * - Segment: p_type 0, p_offset 8, p_vaddr 16.
 * - Section: sh_type 4, sh_offset 24, sh_size 32, sh_link 40.
 * - Symbol: st_name 0, st_info 4, st_value 8, st_size 16.
 */
const symbolsIn = async (file: FileHandle): Promise<ElfSymbols | null> => {
  const { size } = await file.stat();
  const read = async (at: number, length: number): Promise<Buffer> =>
    (await file.read(Buffer.alloc(Math.min(length, size)), { position: at })).buffer;
  const header = await read(0, 64);
  if (header.toString('latin1', 0, MAGIC.length) !== MAGIC) return null;
  const readHeaderTable = async (
    at: number,
    countAt: number,
    rowBytes: number,
  ): Promise<Buffer[]> =>
    rowsOf(await read(numberAt(header, at), header.readUInt16LE(countAt) * rowBytes), rowBytes);
  const firstSegment = (await readHeaderTable(32, 56, SEGMENT_BYTES)).find(
    (row) => row.readUInt32LE() === PT_LOAD,
  );
  const sections = await readHeaderTable(40, 60, SECTION_BYTES);
  const table =
    sections.find((row) => row.readUInt32LE(4) === SHT_SYMTAB) ??
    sections.find((row) => row.readUInt32LE(4) === SHT_DYNSYM);
  const readSection = async (row?: Buffer): Promise<Buffer> =>
    row === undefined ? Buffer.alloc(0) : read(numberAt(row, 24), numberAt(row, 32));
  const symbols = await readSection(table);
  const names = await readSection(table && sections[table.readUInt32LE(40)]);
  return {
    base: firstSegment === undefined ? 0 : numberAt(firstSegment, 16) - numberAt(firstSegment, 8),
    nameAt: (address) => {
      for (let at = 0; at + SYMBOL_BYTES <= symbols.length; at += SYMBOL_BYTES) {
        const offsetInSymbol = address - numberAt(symbols, at + 8);
        if (offsetInSymbol < 0 || offsetInSymbol >= numberAt(symbols, at + 16)) continue;
        if ((symbols.readUInt8(at + 4) & 0xf) !== STT_FUNC) continue;
        const start = symbols.readUInt32LE(at);
        return names.toString('utf8', start, names.indexOf(0, start)).replace(/@.*/, '');
      }
      return '';
    },
  };
};

/** Returns null if the file is not 64-bit little-endian ELF, or cannot be read. */
export const readElfSymbols = async (path: string): Promise<ElfSymbols | null> => {
  const file = await open(path).catch(onFailure(null));
  if (file === null) return null;
  try {
    // In a damaged file, an offset may be out of range. The resulting RangeError has a Node error
    // code, so `onFailure` returns null instead of rethrowing it as a programming error.
    return await symbolsIn(file).catch(onFailure(null));
  } finally {
    await file.close();
  }
};

/**
 * A minimal demangler for hosts without a symbolizer. It extracts only the qualified name from a
 * C++ or Rust symbol.
 */
export const demangle = (symbol: string): string => {
  if (/^_Z(?:N[rVK]*)?S[tabsiod]/.test(symbol)) return `std::${symbol}`;
  if (/^_Z(?:n[wa]|d[la])/.test(symbol)) return `operator ${symbol[2] === 'n' ? 'new' : 'delete'}`;
  const parts: string[] = [];
  let rest = /^_Z(?:N[rVK]*)?(.*)/.exec(symbol)?.[1] ?? '';
  for (let next; (next = /^L?(\d+)(.*)/.exec(rest)) !== null;) {
    const [, length, after = ''] = next;
    parts.push(after.slice(0, Number(length)));
    rest = symbol.startsWith('_ZN') ? after.slice(Number(length)) : '';
  }
  return parts.filter((part) => !part.startsWith('_GLOBAL__N')).join('::') || symbol;
};
