/** Finds the results for contents that their file no longer has. */
import type { Sources } from '../../../base/records/record-kinds.ts';

export interface FileVersion {
  /** The origin of the file, or its name in a job that identifies files by name. */
  readonly file: string;
  /** The last selection that named this content. */
  readonly selection: number;
  /** Unix milliseconds; null if the item has not ended. */
  readonly startedAt: number | null;
}

/**
 * The content of a file that was named last supersedes the others. A content from before a move of
 * its directory is not superseded, because the supposedly moved directory may really be another
 * batch of inputs.
 */
export const supersededAmong = <T extends FileVersion>(
  versions: readonly T[],
  roots: Sources['roots'],
): T[] => {
  const moved = roots.filter(({ moves }) => moves.length > 0);
  const isMovedBetween = (older: T, newer: T): boolean =>
    moved.some(
      ({ origin, moves }) =>
        older.file.startsWith(`${origin}/`) &&
        moves.some((move) => older.selection < move && move <= newer.selection),
    );
  const begun = ({ startedAt }: T): number => startedAt ?? Number.MAX_SAFE_INTEGER;
  const latest = new Map<string, T>();
  const superseded: T[] = [];
  for (const version of versions.toSorted(
    (a, b) => a.selection - b.selection || begun(a) - begun(b),
  )) {
    const older = latest.get(version.file);
    if (older !== undefined && !isMovedBetween(older, version)) superseded.push(older);
    latest.set(version.file, version);
  }
  return superseded;
};
