/** Lists the project's own files, for tests that inspect the source text. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The repository root. This file runs from dist/test/tidy. */
export const projectRoot = fileURLToPath(new URL('../../..', import.meta.url)).replace(/\/$/, '');

const SKIPPED = new Set(['node_modules', 'dist', '.git', 'coverage', 'flockstep-out']);

const walk = (directory: string): string[] =>
  readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    if (directory === projectRoot && SKIPPED.has(entry.name)) return [];
    const path = join(directory, entry.name);
    return entry.isDirectory() ? walk(path) : [path];
  });

/**
 * The files that git tracks or would add, relative to the root. Without git, all files except build
 * output.
 */
export const projectFiles = (): string[] => {
  try {
    const listed = execFileSync(
      'git',
      ['ls-files', '-z', '--cached', '--others', '--exclude-standard'],
      { cwd: projectRoot, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] },
    );
    const isFile = (path: string): boolean =>
      existsSync(join(projectRoot, path)) && statSync(join(projectRoot, path)).isFile();
    return listed.split('\0').filter((path) => path !== '' && isFile(path));
  } catch {
    return walk(projectRoot).map((path) => relative(projectRoot, path));
  }
};

export const isGenerated = (path: string): boolean =>
  path.startsWith('docs/evidence/') ||
  path === 'package-lock.json' ||
  /^docs\/reference\/(cli|errors)\.md$/.test(path) ||
  path === 'docs/flockstep.1';

export const isText = (path: string): boolean =>
  /\.(ts|mjs|js|json|md|py|sh|txt|1|c|yml)$/.test(path) ||
  /(^|\/)(LICENSE|run|\.[a-z.]+)$/.test(path);
