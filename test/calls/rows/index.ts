/**
 * Lists all conformance tests (../slot-conformance.md) for the replier, the callee of remote calls.
 */
import type { Row } from '../world.ts';
import { rows as bounds } from './bounds.ts';
import { rows as createSession } from './create-session.ts';
import { rows as destroy } from './destroy.ts';
import { rows as exchangeId } from './exchange-id.ts';
import { rows as envelope } from './envelope.ts';
import { rows as files } from './files.ts';
import { rows as falseRetries } from './false-retries.ts';
import { rows as inProgress } from './in-progress.ts';
import { rows as limits } from './limits.ts';
import { rows as leases } from './leases.ts';
import { rows as restarts } from './restarts.ts';
import { rows as resizing } from './resizing.ts';
import { rows as retries } from './retries.ts';
import { rows as sequence } from './sequence.ts';
import { rows as wrapping } from './wrapping.ts';

export const replierRows: readonly Row[] = [
  ...envelope,
  ...exchangeId,
  ...createSession,
  ...sequence,
  ...wrapping,
  ...retries,
  ...inProgress,
  ...falseRetries,
  ...limits,
  ...resizing,
  ...leases,
  ...destroy,
  ...restarts,
  ...files,
  ...bounds,
];
