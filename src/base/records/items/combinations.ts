/**
 * `::: a b ::: 1 2` after a command yields all combinations of the values of several sources, as in
 * GNU parallel. The last source changes fastest. A linked source (`:::+`) advances together with
 * the preceding one, until the shorter of them ends.
 */
export interface ValueSource {
  readonly isLinked: boolean;
  /** The values, or a file with one value per line. */
  readonly from: { readonly words: readonly string[] } | { readonly file: string };
}

/** Matches `:::`, or `::::` for files of values. Either may end in `+` to link the source. */
const SOURCE_MARKER = /^:::(:?)(\+?)$/;

/** The index of the first source marker among the arguments, or -1. */
export const indexOfSourceMarker = (words: readonly string[]): number =>
  words.findIndex((word) => SOURCE_MARKER.test(word));

/** `words` must begin with a source marker. */
export const parseValueSources = (words: readonly string[]): ValueSource[] => {
  const sources: ValueSource[] = [];
  let at = 0;
  while (at < words.length) {
    const [, fileMark = '', linkMark = ''] = SOURCE_MARKER.exec(words[at] as string) ?? [];
    const next = indexOfSourceMarker(words.slice(at + 1));
    const end = next < 0 ? words.length : at + 1 + next;
    const operands = words.slice(at + 1, end);
    const isLinked = linkMark !== '' && at > 0;
    if (fileMark === '' || operands.length === 0)
      sources.push({ isLinked, from: { words: operands } });
    else for (const each of operands) sources.push({ isLinked, from: { file: each } });
    at = end;
  }
  return sources;
};

export interface SourceValues {
  readonly isLinked: boolean;
  readonly values: readonly string[];
}

export class Combinations {
  readonly size: number;
  /** Linked sources form one group. */
  private readonly groups: { readonly size: number; readonly sources: (readonly string[])[] }[];

  constructor(sources: readonly SourceValues[]) {
    const groups: (readonly string[])[][] = [];
    for (const { isLinked, values } of sources)
      if (isLinked) groups.at(-1)?.push(values);
      else groups.push([values]);
    this.groups = groups.map((members) => ({
      size: Math.min(...members.map(({ length }) => length)),
      sources: members,
    }));
    this.size = this.groups.reduce((product, { size }) => product * size, 1);
  }

  /** Computes a combination on demand, because there may be millions. */
  at(index: number): string[] {
    const values: string[][] = [];
    let rest = index;
    for (const { size, sources } of this.groups.toReversed()) {
      const indexInGroup = rest % size;
      rest = Math.floor(rest / size);
      values.unshift(sources.map((source) => source[indexInGroup] as string));
    }
    return values.flat();
  }
}
