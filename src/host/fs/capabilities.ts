/**
 * A job names each capability without which a program would misread or damage it, by an empty
 * directory beside its marker. This release refuses a job that names one which it lacks.
 */
import { listNames } from './read.ts';
import { anotherReleaseText } from '../../base/async/record-reader.ts';
import { isCapability } from '../../base/records/capabilities.ts';
import { lackingReason } from '../../base/records/envelope.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';

/** Throws E_RECORD. `root` is the coordination directory. */
export const checkCapabilities = (root: string): void => {
  const lacking = (listNames(root) ?? [])
    .filter((name) => name.startsWith(layout.requiresPrefix))
    .map((name) => name.slice(layout.requiresPrefix.length))
    .filter((name) => !isCapability(name));
  if (lacking.length === 0) return;
  const reason = lackingReason(lacking.toSorted());
  throw new FlockstepError('E_RECORD', `${root}: ${anotherReleaseText(reason)}`, {
    details: { path: root, reason },
  });
};
