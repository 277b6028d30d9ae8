/**
 * Checks that this release supports the format features (capabilities) that a job requires. A job
 * declares each one with a subdirectory of its coordination directory. A release that lacks
 * a capability could misread or damage the job, so it refuses to open it.
 */
import { listNamesSync } from './read.ts';
import { anotherReleaseText } from '../../base/async/record-reader.ts';
import { isSupportedCapability } from '../../base/records/capabilities.ts';
import { missingCapabilityReason } from '../../base/records/envelope.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';

/**
 * Throws E_RECORD if the job requires an unknown capability. `root` is the coordination directory.
 */
export const checkCapabilities = (root: string): void => {
  const lacking = (listNamesSync(root) ?? [])
    .filter((name) => name.startsWith(layout.requiresPrefix))
    .map((name) => name.slice(layout.requiresPrefix.length))
    .filter((name) => !isSupportedCapability(name));
  if (lacking.length === 0) return;
  const reason = missingCapabilityReason(lacking.toSorted());
  throw new FlockstepError('E_RECORD', `${root}: ${anotherReleaseText(reason)}`, {
    details: { path: root, reason },
  });
};
