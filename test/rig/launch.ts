/**
 * Starts a rig (a test file system with two clients; see rig.ts) in its own namespaces, runs the
 * scenario named by `Depth`, and returns the results.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UNSHARE } from './catalogue.ts';
import type { Found } from './records.ts';
import { removeTree } from '../support/remove-tree.ts';

export type Depth =
  | 'short'
  | 'full'
  | 'latency'
  | 'calls'
  | 'items'
  | 'locks'
  | 'named-locks'
  | 'commands'
  | 'replaced'
  | 'operations'
  | 'kmeans'
  | 'large-group'
  | 'busy-group'
  | 'mpi'
  | 'patterns'
  | 'faults'
  | 'failover'
  | 'pause'
  | 'shell';

export interface Launched {
  /** 0 if all checks passed, 1 if a check failed or the rig could not start, 130 if interrupted. */
  readonly status: number;
  /** Null if the rig was killed before writing its record. */
  readonly record: Found | null;
}

const inside = join(import.meta.dirname, 'inside.js');

export const launchRig = async (
  name: string,
  depth: Depth,
  only: readonly string[] = [],
): Promise<Launched> => {
  const directory = mkdtempSync(join(tmpdir(), `flockstep-rig-`));
  const record = join(directory, 'record.json');
  const place = mkdtempSync(join(directory, 'rig-'));
  const argv = [...UNSHARE, process.execPath, inside, name, place, record, depth, ...only];
  const [program = '', ...rest] = argv;
  // The IPC channel lets the rig detect when this process exits.
  const child = spawn(program, rest, { stdio: ['inherit', 'inherit', 'inherit', 'ipc'] });
  // Closing the channel makes the rig exit. A SIGINT from the terminal also reaches it directly.
  const forward = (): void => {
    if (child.connected) child.disconnect();
  };
  process.on('SIGINT', forward).on('SIGTERM', forward);
  try {
    const status = await new Promise<number>((settle, fail) => {
      child.once('error', fail);
      child.once('exit', (code) => settle(code ?? 130));
    });
    const text = existsSync(record) ? readFileSync(record, 'utf8') : 'null';
    return { status, record: JSON.parse(text) as Launched['record'] };
  } finally {
    process.off('SIGINT', forward).off('SIGTERM', forward);
    if (process.env['FLOCKSTEP_TEST_KEEP'] !== '1') removeTree(directory);
  }
};
