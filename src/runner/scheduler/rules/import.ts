/**
 * The states of one master's import of inputs (input-import.ts), as a pure state machine. A share is
 * scanned, waits for the other masters, is scanned a second time with all inputs, and is reported.
 * The share of a dropped master may arrive during any of these steps, so each has its own field.
 *
 * Guarantee: the import stays open from the scan of a share to the end of the second scan, unless it
 * is ended or a watched input is idle. An import that has ended waits for no other master.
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
  /** `due` while the user has not been told what was found. */
  readonly report: 'made' | 'due';
}

export type ImportEvent =
  | { readonly kind: 'scan-began' | 'second-scan-began' | 'scan-ended' }
  | { readonly kind: 'share-scanned'; readonly share: Share }
  | { readonly kind: 'counting-began' | 'reported' }
  /** A watching scan has found all that there is now. */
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

/** True while the names that other masters add must be read, because the listings differed. */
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
      // Each input that a scan finds passes here.
      return state.watch === event.watch ? state : { ...state, watch: event.watch };
    case 'end':
      return { ...state, phase: 'ended' };
  }
};
