/** Finds the files that R, Julia and JavaScript programs load by path. */
import { isAbsolute, join } from 'node:path';
import type { Language, Script, ScriptUses } from './uses.ts';

type IncludingLanguage = Exclude<Language, 'shell' | 'python'>;

interface Syntax {
  readonly comment: RegExp;
  /** Matches a statement that loads a file, and captures the expression for its path. */
  readonly include: RegExp;
  /** What the language appends to a path that does not exist. */
  readonly suffixes: readonly string[];
  /** Whether paths are relative to the working directory, unless the script says otherwise. */
  readonly usesWorkdir: boolean;
}

const SYNTAXES: Readonly<Record<IncludingLanguage, Syntax>> = {
  r: {
    comment: /#.*/g,
    include:
      /\b(?:source|sourceCpp)\(\s*((?:[\w.:]+\()?(?:[^()]|\([^()]*\))*?["'][^"'\n]+\.\w+["'])/g,
    suffixes: [''],
    usesWorkdir: true,
  },
  julia: {
    comment: /#=[^]*?(?:=#|$)|#.*/g,
    include: /\binclude\(([^)\n]*)/g,
    suffixes: [''],
    usesWorkdir: false,
  },
  javascript: {
    comment: /(?<!\S)(?:\/\*[^]*?(?:\*\/|$)|\/\/.*)/g,
    include: /\b(?:from|import|require)[\s(]*(["']\.\.?\/[^"'\n]*["'])/g,
    suffixes: ['', '.js', '/index.js'],
    usesWorkdir: false,
  },
};

export const includedUses = (
  { source, directory }: Script,
  language: IncludingLanguage,
  workdir: string,
): ScriptUses => {
  const { comment, include, suffixes, usesWorkdir } = SYNTAXES[language];
  const bases = usesWorkdir ? [workdir, directory] : [directory];
  const uses = [...source.replaceAll(comment, '').matchAll(include)].map(([, expression = '']) => {
    // Several strings are the components of one path, as in `file.path("lib", "fit.R")`.
    const path = [...expression.matchAll(/["']([^"']*)["']/g)].map(([, text]) => text).join('/');
    const paths = isAbsolute(path) ? [path] : bases.map((base) => join(base, path));
    return { candidates: paths.flatMap((each) => suffixes.map((end) => each + end)), language };
  });
  return { uses };
};
