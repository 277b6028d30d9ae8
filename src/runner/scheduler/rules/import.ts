/**
 * A pure state machine for one master's import of inputs into the ledger (input-import.ts).
 *
 * The masters divide the inputs into shares. Each master scans its share, waits for the others,
 * scans all inputs a second time to find any that were missed, and reports the counts. It may
 * inherit a dropped master's share at any point, so these steps can overlap, and the state tracks
 * each in a separate field.
 *
 * Guarantee: from the start of the first scan to the end of the second, `mayAddInputs` is true,
 * which prevents the job from ending. The exceptions are an import that was stopped and a watched
 * directory that is idle. A stopped import never waits for other masters.
 */
import { check } from '../../../base/errors/assert.ts';
import type { Share } from '../../../base/records/items/input-share.ts';

export interface ImportState {
  readonly phase: 'importing' | 'ended';
  /** The number of scans in progress. */
  readonly scans: number;
  /**
   * With `--watch`, this becomes `idle` once the job has had no new inputs and no work for the
   * configured idle time.
   */
  readonly watch: 'active' | 'idle';
  /**
   * The share that this master has finished scanning, while the second scan has yet to start.
   * Otherwise null.
   */
  readonly scannedShare: Share | null;
  /**
   * If the masters saw different sets of inputs, each adds the missing ones in its second scan.
   * This is `counting` for a short time afterwards, while this master collects the names of the
   * inputs that the others add, so that the total it reports includes them.
   */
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

/**
 * True if this master has scanned its share, and must wait for the other masters to scan theirs
 * before it starts the second scan.
 */
export const awaitsOthers = ({ phase, scans, scannedShare }: ImportState): boolean =>
  phase === 'importing' && scans === 0 && scannedShare !== null;

/** True while more inputs may be added. */
export const mayAddInputs = (state: ImportState): boolean =>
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
