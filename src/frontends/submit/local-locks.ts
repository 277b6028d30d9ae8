/**
 * Prevents a node from starting a job if its mount options show that locks are local to the host.
 * As the only member, such a node would pass the lock proof, and the proof would then fail for
 * every node that tried to join it. A node that joins a running job needs no such check, because
 * its locks are tested before it is admitted.
 */
import type { Start } from '../../jobs/batch/rules/replacement.ts';
import type { StoredSubmission } from '../../jobs/batch/submission.ts';
import type { ClientIdentity } from '../../base/ports/identity.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { DIAGNOSES } from '../../base/mounts/diagnoses.ts';
import { optionThatKeepsLocal } from '../../base/mounts/lock-advice.ts';
import type { LockOption } from '../../base/records/lock-kinds.ts';
import { onFailure } from '../../base/errors/expected-failures.ts';

interface Node {
  readonly identity: ClientIdentity;
  readonly lock: LockOption;
  readonly start: Start;
  readonly batchJob: string;
}

/**
 * Whether the submission has other nodes, either started earlier or still in the queue. A started
 * node leaves marker files whose names begin with its slot, its position among the --nodes.
 */
const hasOtherNodes = async (submission: StoredSubmission, node: Node): Promise<boolean> => {
  if (submission.marks.some((name) => !name.startsWith(`${node.start.slot}.`))) return true;
  const jobs = await submission.system.queue(submission.record).catch(onFailure([]));
  return jobs.some(({ id, state }) => id !== node.batchJob && state !== 'ending');
};

/**
 * Returns an error if this node must not be the first in a run, and null otherwise. A submission's
 * only node is always allowed, because it needs no cross-host locks.
 */
export const validateFirstNode = async (
  submission: StoredSubmission,
  node: Node,
): Promise<FlockstepError | null> => {
  const { host, mount } = node.identity;
  const localLockOption = optionThatKeepsLocal(mount, node.lock);
  if (localLockOption === null || !(await hasOtherNodes(submission, node))) return null;
  const { remedy } = DIAGNOSES[localLockOption.code];
  const refused = `host ${host} cannot start a multi-node job without \`--lock names\``;
  return new FlockstepError(
    'E_NOT_QUALIFIED',
    `${refused}, because its file locks do not exclude other hosts (${localLockOption.detail}). ` +
      remedy,
  );
};
