/** `--makes`: expands the paths that an item's command is declared to write. */
import { resolve } from 'node:path';
import { replacementOf, textOf, withSource, type CommandValues } from './expansion.ts';
import { parseMakes, slotsIn, type Argument, type CommandSource } from './template.ts';

export interface DeclaredPath {
  /** Absolute, or relative to where the user stands. It has no final slash. */
  readonly path: string;
  /**
   * `own`: the item must make it, and is lost without it. `out`: it must make it in `{out}`, which
   * the job stores. `common`: all items may write it, and it is only exempt from comparison.
   */
  readonly kind: 'own' | 'out' | 'common';
  /** Why the item must not run. */
  readonly refusal?: string;
}

export type DeclaredPaths = (values: CommandValues) => DeclaredPath[];

const isAtOrBelow = (path: string, directory: string): boolean =>
  `${path}/`.startsWith(`${directory}/`);

/** A path that `{}` has made absolute is kept relative, so that it moves with the project. */
const spelled = (text: string, template: string): string => {
  const here = `${process.cwd()}/`;
  const path = !template.startsWith('/') && text.startsWith(here) ? text.slice(here.length) : text;
  return path.replace(/^(?:\.\/+)+(?=[^/])/, '').replace(/(?<=[^/])\/+$/, '');
};

const whyUnfit = (parts: Argument, path: string, values: CommandValues): string | null => {
  const slots = slotsIn([parts]);
  const unknown = slots.find(({ word }) => replacementOf(word, values) === undefined);
  if (unknown !== undefined) return `${unknown.text} is no placeholder of this item`;
  if (values.from !== undefined && slots.some(({ word }) => word === ''))
    return 'with --from, {} is removed after the command';
  if (path === '') return 'the path is empty';
  const isShared = Object.values(values.shared ?? {}).some((shared) =>
    isAtOrBelow(resolve(path), shared),
  );
  return isShared ? `--with names ${path}, so every item would depend on it` : null;
};

/** Parses `--makes`, and returns the function that expands it for an item. */
export const declaredPathsOf = (source: CommandSource): DeclaredPaths => {
  const parsed = parseMakes(source);
  return (given) => {
    const values = withSource(given, source);
    return parsed.map((parts, at): DeclaredPath => {
      const template = source.makes?.[at] ?? '';
      const words = slotsIn([parts]).map(({ word }) => word);
      const path = spelled(textOf(parts, values), template);
      const isOwn = words.length > 0 || source.hasOneItem === true;
      const kind = words.includes('out') ? 'out' : isOwn ? 'own' : 'common';
      const why = kind === 'out' && path === '' ? null : whyUnfit(parts, path, values);
      return { path, kind, ...(why !== null && { refusal: `--makes ${template}: ${why}` }) };
    });
  };
};
