/** Runs a packaging command, which creates its output file atomically in the given directory. */
import { mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Requirements } from './binaries.ts';
import { checkedRequirements, requirementsText } from './runtime.ts';

interface Packer {
  readonly fileName: (requirements: Requirements) => string;
  /** `staging` is an empty directory, which is removed afterwards. */
  readonly write: (path: string, staging: string, requirements: Requirements) => void;
}

const pack = (destination: string, { fileName, write }: Packer): void => {
  const requirements = checkedRequirements();
  const path = resolve(destination, fileName(requirements));
  const partial = `${path}.partial`;
  mkdirSync(destination, { recursive: true });
  const staging = mkdtempSync(join(tmpdir(), 'flockstep-pack-'));
  try {
    write(partial, staging, requirements);
    renameSync(partial, path);
  } finally {
    rmSync(staging, { recursive: true, force: true });
    rmSync(partial, { force: true });
  }
  console.log(`${path}\n${requirementsText(requirements)}`);
};

export const runPacker = (command: string, packer: Packer): void => {
  try {
    pack(process.argv[2] ?? '.', packer);
  } catch (error) {
    console.error(`${command}: ${error instanceof Error ? error.message : String(error)}`);
    process.exitCode = 1;
  }
};
