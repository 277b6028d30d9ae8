/**
 * Creates and rebuilds the temporary copies of the project to which mutants (deliberate bugs) are
 * applied.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { projectFiles, projectRoot } from '../tidy/files.ts';
import type { Mutant } from './catalogue.ts';

const RELATIVE_IMPORT = /((?:from |import\(|import )"\.[^"]*)\.ts"/g;
const PARSE_PYTHON = 'import ast, sys; ast.parse(open(sys.argv[1], "rb").read())';

export const copyProject = (from: string, to: string): void => {
  const entries = new Set(projectFiles().map((path) => path.split('/')[0]!));
  mkdirSync(to);
  execFileSync('cp', ['-a', ...entries, 'dist', to], { cwd: from });
  symlinkSync(join(projectRoot, 'node_modules'), join(to, 'node_modules'));
};

/** Compiles one file in src, checking its syntax but not its types. */
export const compile = (root: string, file: string): void => {
  const source = join(root, 'src', file);
  if (file.endsWith('.py')) {
    execFileSync('python3', ['-c', PARSE_PYTHON, source], { stdio: 'pipe' });
    return;
  }
  const { code } = transformSync(readFileSync(source, 'utf8'), {
    loader: 'ts',
    sourcefile: file,
    charset: 'utf8',
    tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
  });
  const target = join(root, 'dist/src', file.replace(/\.ts$/, '.js'));
  writeFileSync(target, code.replaceAll(RELATIVE_IMPORT, '$1.js"'));
};

export const bundle = (root: string): void => {
  execFileSync(process.execPath, ['test/tools/build/bundle.mjs'], { cwd: root, stdio: 'pipe' });
};

/**
 * Whether the mutant's tests need the bundle, which takes longer to build than most tests take to
 * run. Unit tests and simulations import individual modules instead.
 */
export const needsBundle = ({ file, tests }: Mutant): boolean =>
  !file.startsWith('python/') && tests.some((name) => !/^(unit|model)\//.test(name));

export const applyMutant = (root: string, mutant: Mutant): void => {
  const path = join(root, 'src', mutant.file);
  const parts = readFileSync(path, 'utf8').split(mutant.text);
  if (parts.length !== 2)
    throw new Error(`its text occurs ${parts.length - 1} times in src/${mutant.file}`);
  writeFileSync(path, parts.join(mutant.replacement));
  compile(root, mutant.file);
  if (needsBundle(mutant)) bundle(root);
};

/**
 * Restores the files that `applyMutant` may have changed, which is much faster than copying the
 * project again.
 */
export const revertMutant = (original: string, root: string, mutant: Mutant): void => {
  const bundles = needsBundle(mutant) ? ['dist/src', 'dist/library'] : [];
  execFileSync('cp', ['-a', '--parents', `src/${mutant.file}`, ...bundles, root], {
    cwd: original,
  });
  compile(root, mutant.file);
};
