/** Shortens item names that are too long for their column, so that they stay distinguishable. */

const ELLIPSIS = '…';

/** Splits a name into runs of letters, runs of digits, and single other characters. */
const partsOf = (name: string): string[] => name.match(/[\p{L}\p{M}]+|\p{N}+|./gsu) ?? [];

export class NameShortener {
  private readonly names: readonly string[];
  private counts: Map<string, number> | null = null;

  constructor(names: readonly string[]) {
    this.names = names;
  }

  /**
   * Omits the parts of `name` that most names share, until it fits or one part is left. The
   * neighbours of its rarest part go last, because they say what that part means.
   */
  shorten(name: string, fits: (text: string) => boolean): string {
    if (fits(name)) return name;
    const parts = partsOf(name);
    const counts = (this.counts ??= this.countParts());
    const countAt = (at: number): number => counts.get(parts[at] ?? '') ?? 0;
    const [rarest = 0] = [...parts.keys()].sort((a, b) => countAt(a) - countAt(b));
    const distance = (at: number): number => Math.abs(at - rarest);
    const order = [...parts.keys()].sort(
      (a, b) => countAt(b) - countAt(a) || distance(b) - distance(a),
    );
    const without = (count: number): string => {
      const kept = [...parts];
      for (const at of order.slice(0, count)) kept[at] = ELLIPSIS;
      return kept.join('').replaceAll(/…+/g, ELLIPSIS);
    };
    // Bisect, because a name can have thousands of parts and each measurement is slow.
    let [tooFew, enough] = [0, parts.length - 1];
    while (enough - tooFew > 1) {
      const count = (tooFew + enough) >> 1;
      if (fits(without(count))) enough = count;
      else tooFew = count;
    }
    return without(enough);
  }

  /** The number of names in which each part occurs. */
  private countParts(): Map<string, number> {
    const counts = new Map<string, number>();
    for (const name of this.names)
      for (const part of new Set(partsOf(name))) counts.set(part, (counts.get(part) ?? 0) + 1);
    return counts;
  }
}
