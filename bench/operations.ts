/**
 * Counts the file server requests that each member of a group makes on real NFS. The server and the
 * two clients each run their own kernel.
 */
import assert from 'node:assert/strict';
import { reasonToSkip } from '../test/rig/catalogue.ts';
import { launchRig } from '../test/rig/launch.ts';
import type { MemberCounts } from '../test/rig/operations-member.ts';
import { nfs42 } from '../test/rig/systems/nfs.ts';

export interface OperationsPart {
  /** By rank; empty if the part was skipped. */
  readonly members: readonly MemberCounts[];
  readonly skipped: readonly string[];
}

export const benchOperations = async (): Promise<OperationsPart> => {
  const reason = reasonToSkip(nfs42);
  if (reason !== false) return { members: [], skipped: [`requests on NFS: ${reason}`] };
  const { record } = await launchRig(nfs42.name, 'operations');
  assert.ok(record?.operations !== undefined, record?.failed);
  return { members: record.operations, skipped: [] };
};
