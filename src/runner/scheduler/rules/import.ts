/**
 * A pure state machine for one master's import of inputs (input-import.ts). The master scans its
 * share of the inputs, waits for the other masters, scans all inputs a second time, and reports the
 * counts. It may inherit a dropped master's share at any point, so the steps can overlap and each
 * has its own field.
 *
 * Guarantee: the import stays open from the scan of a share to the end of the second scan, unless
 * it is stopped or a watched input is idle. A stopped import never waits for other masters.
 */
import { check } from '../../../base/errors/assert.ts';
import type { Share } from '../../../base/records/items/input-share.ts';

export interface ImportState {
  readonly phase: 'importing' | 'ended';
  /** The number of scans in progress. */
  readonly scans: number;
  /** `idle` once a watched input has had nothing new for its idle time. */
  readonly watch: 'active' | 'idle';
  /** Set from the end of a scan that covered only a share until the second scan starts. */
  readonly scannedShare: Share | null;
  /** `counting` while the second scan waits for the names that other masters add. */
  readonly names: 'ignored' | 'counting';
  /** `due` until the number of inputs found has been reported to the user. */
  readonly report: 'made' | 'due';
}

export type ImportEvent =
  | { readonly kind: 'scan-began' | 'second-scan-began' | 'scan-ended' }
  | { readonly kind: 'share-scanned'; readonly share: Share }
  | { readonly kind: 'counting-began' | 'reported' }
  /** The scan of a watched directory has found every input that currently exists. */
  | { readonly kind: 'paused'; readonly hasFound: boolean }
  | { readonly kind: 'watch'; readonly watch: ImportState['watch'] }
  | { readonly kind: 'end' };

export const NEW_IMPORT: ImportState = {
  phase: 'importing',
  scans: 0,
  watch: 'active',
  scannedShare: null,
  names: 'ignored',
  report: 'made',
};

/** True if this master has scanned its share, and the second scan waits for the other masters. */
export const awaitsOthers = ({ phase, scans, scannedShare }: ImportState): boolean =>
  phase === 'importing' && scans === 0 && scannedShare !== null;

/** True while more inputs may be added. */
export const isOpen = (state: ImportState): boolean =>
  (state.scans > 0 && state.watch === 'active') || awaitsOthers(state);

/**
 * True while this master must read the names of the inputs that other masters add, in order to
 * count them. This is needed only if the masters saw different sets of inputs.
 */
export const needsNames = ({ phase, names }: ImportState): boolean =>
  phase === 'importing' && names === 'counting';

export const stepImport = (state: ImportState, event: ImportEvent): ImportState => {
  switch (event.kind) {
    case 'scan-began':
      return { ...state, scans: state.scans + 1, report: 'due' };
    case 'share-scanned':
      return { ...state, scannedShare: event.share };
    case 'second-scan-began':
      check(state.scannedShare !== null, 'a second scan follows the scan of a share');
      return { ...state, scans: state.scans + 1, scannedShare: null };
    case 'scan-ended':
      check(state.scans > 0, 'only a scan in progress ends');
      return { ...state, scans: state.scans - 1 };
    case 'counting-began':
      return { ...state, names: 'counting' };
    case 'reported':
      return { ...state, names: 'ignored', report: 'made' };
    case 'paused':
      return { ...state, report: event.hasFound ? 'due' : 'made' };
    case 'watch':
      // Avoid copying the state: this event occurs for every input that a scan finds.
      return state.watch === event.watch ? state : { ...state, watch: event.watch };
    case 'end':
      return { ...state, phase: 'ended' };
  }
};
