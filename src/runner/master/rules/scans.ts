/**
 * Tracks whether a master has added its inputs to the ledger, as a pure state machine. A master
 * scans the inputs once when work starts, and again when it takes over another master's part of
 * them. The transitions are:
 * - `unbegun` or `imported` to `scanning`, when a scan is requested
 * - `scanning` to `imported`, when all requested scans have completed
 * - `scanning` to `abandoned`, when a scan is interrupted
 *
 * Guarantee: a master that has abandoned a scan never reports its inputs as imported.
 */
import { check } from '../../../base/errors/assert.ts';

export type Scans =
  | { readonly kind: 'unbegun' | 'imported' | 'abandoned' }
  /** `count` scans are queued or in progress. */
  | { readonly kind: 'scanning'; readonly count: number };

/** A scan is abandoned when this master is asked to stop. */
export type ScanEvent = 'requested' | 'completed' | 'abandoned';

export const NO_SCANS: Scans = { kind: 'unbegun' };

export const stepScans = (scans: Scans, event: ScanEvent): Scans => {
  if (scans.kind === 'abandoned') return scans;
  const count = scans.kind === 'scanning' ? scans.count : 0;
  if (event === 'requested') return { kind: 'scanning', count: count + 1 };
  check(count > 0, 'only a requested scan ends');
  if (event === 'abandoned') return { kind: 'abandoned' };
  return count === 1 ? { kind: 'imported' } : { kind: 'scanning', count: count - 1 };
};
