/**
 * Measures how far this host's clock is ahead of the one that sets file times, which on most network
 * file systems is the server's. It creates an empty file and removes it at once.
 */
import { randomBytes } from 'node:crypto';
import { closeSync, fstatSync, openSync, unlinkSync } from 'node:fs';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { layout } from '../../base/records/layout.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

/** Null if the file cannot be created, as for a user who may only read. */
export const clockLeadMs = (directory: Pick<SharedDirectory, 'hostPath'>): number | null => {
  const path = directory.hostPath(`${layout.temporary}/${randomBytes(16).toString('hex')}`);
  return unlessFailing(() => {
    const descriptor = openSync(path, 'wx');
    try {
      return Date.now() - fstatSync(descriptor).mtimeMs;
    } finally {
      closeSync(descriptor);
      unlinkSync(path);
    }
  });
};
