/** Builds the fault tools from their C sources, and writes their control files. */
import { join } from 'node:path';
import { spawnSync } from 'node:child_process';
import { renameSync, writeFileSync } from 'node:fs';
import { refuseUsage } from '../../base/errors/errors.ts';
import { packageRoot } from '../../host/process/package-files.ts';

const sourceOf = (name: string): string => join(packageRoot(), 'src/testing/faults', name);

const compilerOf = (): string => process.env['CC'] ?? 'cc';

export const hasCompiler = (): boolean => spawnSync(compilerOf(), ['--version']).status === 0;

/** Compiles a C source file. `what` is the tool's name, for the error message. */
export const compile = (what: string, source: string, flags: readonly string[]): void => {
  const args = ['-O1', sourceOf(source), ...flags, '-lpthread'];
  const built = spawnSync(compilerOf(), args, { encoding: 'utf8' });
  if (built.status === 0) return;
  const why = built.error?.message ?? built.stderr;
  refuseUsage(`${compilerOf()} cannot build ${what}: ${why}`);
};

/** Replaces the file atomically, so that a fault tool never reads a partially written file. */
export const writeLines = (path: string, lines: readonly string[]): void => {
  writeFileSync(`${path}.new`, lines.map((line) => `${line}\n`).join(''));
  renameSync(`${path}.new`, path);
};
