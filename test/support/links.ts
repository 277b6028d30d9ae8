/** Finds and checks the relative links and images in Markdown pages. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';

const withoutBlocks = (page: string): string => page.replaceAll(/^ *```[\s\S]*?^ *```/gm, '');

/**
 * Derives anchors from headings as GitHub does: lower case, no punctuation, hyphens for spaces, and
 * a numeric suffix for duplicates.
 */
const anchorsOf = (page: string): string[] =>
  [...withoutBlocks(page).matchAll(/^#+ (.*)/gm)]
    .map(({ 1: heading = '' }) =>
      heading
        .replaceAll(/\]\([^)]*\)/g, '')
        .toLowerCase()
        .replaceAll(/[^\p{L}\p{N}_ -]/gu, '')
        .replaceAll(' ', '-'),
    )
    .map((anchor, at, all) => {
      const before = all.slice(0, at).filter((each) => each === anchor).length;
      return before === 0 ? anchor : `${anchor}-${before}`;
    });

const LINK = /\]\(([^)\s]+)|^\[[^\]]+\]: (\S+)|\b(?:src|href)="([^"]+)"/gm;

const targetsOf = (page: string): string[] =>
  [
    ...withoutBlocks(page)
      .replaceAll(/`[^`\n]*`/g, '')
      .matchAll(LINK),
  ]
    .map(({ 1: inline, 2: reference, 3: html }) => inline ?? reference ?? html ?? '')
    .filter((target) => !/^[a-z]+:/.test(target));

export interface Link {
  readonly page: string;
  readonly target: string;
  /** The target as a path from the root, without its anchor. */
  readonly path: string;
  readonly works: boolean;
}

/**
 * Returns the links in the pages among `files`, which are relative to `root`. A link works only if
 * it leads to one of `files`, or to a directory that contains one.
 */
export const linksIn = (root: string, files: readonly string[]): Link[] => {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const linkOf = (page: string, target: string): Link => {
    const [name = '', anchor] = target.split('#');
    const path = name === '' ? page : normalize(join(dirname(page), name)).replace(/\/$/, '');
    const works = files.includes(path)
      ? anchor === undefined || anchorsOf(read(path)).includes(anchor)
      : anchor === undefined && files.some((file) => file.startsWith(`${path}/`));
    return { page, target, path, works };
  };
  return files
    .filter((path) => path.endsWith('.md'))
    .flatMap((page) => targetsOf(read(page)).map((target) => linkOf(page, target)));
};

export const deadOf = (links: readonly Link[]): string[] =>
  links.filter(({ works }) => !works).map(({ page, target }) => `${page}: ${target}`);

/** Throws if the package has no README, so that a wrong directory cannot pass. */
export const deadLinksOfPackage = (root: string): string[] => {
  const files = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter(
    (path) => !path.startsWith('node_modules/'),
  );
  return deadOf(linksIn(root, [...new Set(['README.md', ...files])]));
};
