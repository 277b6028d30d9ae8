/** Which member gets which values of a completed round. */
import type { Part } from './round-keeper.ts';
import type { Carried } from './value-store.ts';

/** The value that the member `reader` gets from the member `writer`, if any. */
const valueFor = (parts: readonly Part[], reader: number, writer: number): Carried | undefined => {
  const { kind, root = null } = parts[reader] ?? {};
  const { values = [] } = parts[writer] ?? {};
  if (root === null) return values[0];
  if (kind === 'gather') return reader === root ? values[0] : undefined;
  if (writer !== root) return undefined;
  if (kind === 'scatter') return values[reader];
  return reader === root ? undefined : values[0];
};

/** What a member gets, by the rank of each writer. */
export const valuesFor = (parts: readonly Part[], reader: number): (Carried | undefined)[] =>
  parts.map((_, writer) => valueFor(parts, reader, writer));

/**
 * The files that a member must release, with their numbers of readers: those it reads, and its own
 * unread ones.
 */
export const filesToRelease = (
  parts: readonly Part[],
  rank: number,
): { readonly value: Carried; readonly readers: number }[] =>
  parts.flatMap(({ values }, writer) =>
    values
      .filter((value) => 'file' in value)
      .flatMap((value) => {
        const readers = [...parts.keys()].filter((each) => valueFor(parts, each, writer) === value);
        const isMine = readers.length === 0 ? writer === rank : readers.includes(rank);
        return isMine ? [{ value, readers: readers.length }] : [];
      }),
  );
