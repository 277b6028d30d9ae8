/** File and directory helpers for tests. */
import { createHash } from 'node:crypto';
import { mkdtempSync, realpathSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { isFlockstepError, type ErrorCode } from '../../src/base/errors/errors.ts';
import { LockProcess } from '../../src/host/fs/locks/lock-process.ts';
import { probeCapabilities, type ProbeOptions } from '../../src/host/fs/mount/probes.ts';
import { removeTree } from './remove-tree.ts';

/**
 * Creates a directory that is removed after the test, even on failure, unless FLOCKSTEP_TEST_KEEP
 * is 1.
 */
export const temporaryDirectory = (test: TestContext, parent = tmpdir()): string => {
  const path = mkdtempSync(join(realpathSync(parent), 'flockstep-tmp-'));
  test.after(() => {
    if (process.env['FLOCKSTEP_TEST_KEEP'] === '1') test.diagnostic(`kept ${path}`);
    else removeTree(path);
  });
  return path;
};

/** Returns a file's complete lines, or an empty array if it does not exist yet. */
export const linesIn = (path: string): string[] =>
  existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];

/** The names in a directory that may not exist yet. */
export const namesIn = (path: string): string[] => (existsSync(path) ? readdirSync(path) : []);

export const sha256 = (bytes: Uint8Array | string): string =>
  createHash('sha256').update(bytes).digest('hex');

/**
 * Probes the file system as a master does, with a helper process as the second contender for the
 * lock.
 */
export const probe = async (options: Omit<ProbeOptions, 'locks'>): Promise<void> => {
  const locks = new LockProcess({ root: options.stateRoot, callTimeoutMs: 30_000 });
  try {
    await probeCapabilities({ ...options, locks });
  } finally {
    locks.close();
  }
};

/**
 * Returns a predicate for assert.throws and assert.rejects that accepts a flockstep error with the
 * given code and a matching message.
 */
export const failsWith =
  (code: ErrorCode, text: RegExp) =>
  (error: unknown): boolean =>
    isFlockstepError(error) && error.code === code && text.test(error.message);

export const bytesOf = (text: string): Uint8Array => Buffer.from(text);

/**
 * Builds one line of a register (a master's state file): `text`, padded with spaces to `capacity`
 * bytes and ending in a newline.
 */
export const lineOf = (text: string, capacity: number): Uint8Array => {
  const line = Buffer.alloc(capacity, 0x20);
  line.write(text);
  line[capacity - 1] = 0x0a;
  return line;
};
