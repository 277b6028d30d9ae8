/** Files and directories of tests. */
import { createHash } from 'node:crypto';
import { mkdtempSync, realpathSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { isFlockstepError, type ErrorCode } from '../../src/base/errors/errors.ts';
import { LockProcess } from '../../src/host/fs/locks/lock-process.ts';
import { probeCapabilities, type ProbeOptions } from '../../src/host/fs/mount/probes.ts';
import { removeTree } from './remove-tree.ts';

/** Removed after the test, whatever happened, unless FLOCKSTEP_TEST_KEEP is 1. */
export const temporaryDirectory = (test: TestContext, parent = tmpdir()): string => {
  const path = mkdtempSync(join(realpathSync(parent), 'flockstep-tmp-'));
  test.after(() => {
    if (process.env['FLOCKSTEP_TEST_KEEP'] === '1') test.diagnostic(`kept ${path}`);
    else removeTree(path);
  });
  return path;
};

/** The whole lines of a file that may not exist yet. */
export const linesIn = (path: string): string[] =>
  existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];

/** The names in a directory that may not exist yet. */
export const namesIn = (path: string): string[] => (existsSync(path) ? readdirSync(path) : []);

export const sha256 = (bytes: Uint8Array | string): string =>
  createHash('sha256').update(bytes).digest('hex');

/** As a master does it: its lock process is the other one that tries the lock. */
export const probe = async (options: Omit<ProbeOptions, 'locks'>): Promise<void> => {
  const locks = new LockProcess({ root: options.stateRoot, callTimeoutMs: 30_000 });
  try {
    await probeCapabilities({ ...options, locks });
  } finally {
    locks.close();
  }
};

/** A predicate for assert.throws and assert.rejects: our error, that code, a text that matches. */
export const failsWith =
  (code: ErrorCode, text: RegExp) =>
  (error: unknown): boolean =>
    isFlockstepError(error) && error.code === code && text.test(error.message);

export const bytesOf = (text: string): Uint8Array => Buffer.from(text);

/** A register line: `text` padded with spaces to the capacity, the newline last. */
export const lineOf = (text: string, capacity: number): Uint8Array => {
  const line = Buffer.alloc(capacity, 0x20);
  line.write(text);
  line[capacity - 1] = 0x0a;
  return line;
};
